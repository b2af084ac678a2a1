// Finds writes that were sent more than once and carried out once: transactions under one ClientRequestToken, and all
// attempts of a call when the router recognises them. Every repetition is answered alike, so the judges of a drill must
// see one request, not several.
import { happened } from "./item-histories.ts";
import type { ParsedRequest } from "./parsed-request.ts";

/** What all repetitions of a write have in common; undefined when each is a write of its own. */
export function identityOf({ plan, request }: ParsedRequest): string | undefined {
  if (plan.kind === "transact-write" && plan.clientToken !== undefined) return plan.clientToken;
  const { isRecognised, invocation, operation } = request;
  const isSingle = plan.kind === "write" || plan.kind === "transact-write";
  return isRecognised && isSingle && invocation !== null ? `${operation}\n${invocation}` : undefined;
}

/** Each such write is there once, from its first attempt to the answer that its client heard. */
export function withoutRepetitions(requests: readonly ParsedRequest[]): readonly ParsedRequest[] {
  const repeated = Map.groupBy(requests, identityOf);
  const others = repeated.get(undefined) ?? [];
  repeated.delete(undefined);
  if (repeated.size === 0) return requests;
  return [...others, ...[...repeated.values()].flatMap(joinAttempts)]
    .toSorted((one, other) => one.request.began - other.request.began);
}

function joinAttempts(attempts: readonly ParsedRequest[]): readonly ParsedRequest[] {
  if (attempts.length === 1) return attempts;
  const joined: ParsedRequest[] = [];
  let unacknowledged: ParsedRequest[] = [];
  for (const attempt of attempts.toSorted((one, other) => one.request.began - other.request.began)) {
    const { request, parts: [part] } = attempt;
    const did = part === undefined ? "no" : happened({ part, request });
    if (did === "maybe" || (did === "yes" && request.status !== 200)) {
      unacknowledged.push(attempt);
      continue;
    }
    // A refusal says that no earlier attempt was carried out.
    joined.push(did === "yes" ? since(unacknowledged, attempt) : attempt);
    unacknowledged = [];
    if (did === "yes") return joined;
  }
  const end = unacknowledged.find(({ request }) => request.status === 0 && request.error === null) ??
    unacknowledged.at(-1);
  return end === undefined ? joined : [...joined, since(unacknowledged, end)];
}

function since(unacknowledged: readonly ParsedRequest[], attempt: ParsedRequest): ParsedRequest {
  const began = Math.min(attempt.request.began, ...unacknowledged.map(({ request }) => request.began));
  return { ...attempt, request: { ...attempt.request, began } };
}

// Joins the two records of a service's DynamoDB calls. The routers know what a call contained and what became of it.
// The relays know its stack, and measure its time with the clock of the users' requests.
import { isJson } from "@azimuth/harness/data/item.ts";
import { accessOf, partsOf, type RequestPart } from "@azimuth/harness/data/request-parts.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { SourceLine } from "@azimuth/problems/problem.ts";
import type { RelayedCall, UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import { callsOf, hasFailed, type Call } from "../../evidence/traffic/calls.ts";
import { CallIndex, instanceOf, overlaps } from "../routes/impairments.ts";
import { Times } from "./instance-activity.ts";

export interface ProgramCall extends Call {
  /** Null if the call passed through no relay. */
  readonly instance: string | null;
  readonly stack: readonly SourceLine[];
  readonly parts: readonly RequestPart[];
  readonly isWrite: boolean;
  /** Whether the program got an error that a fault has caused, or no response. */
  readonly hasFailed: boolean;
  /** The request without its values. */
  readonly shape: string;
  /** The shape with the stack, which the calls of one path through the code share. */
  readonly origin: string;
}

const shapeMembers = [
  "IndexName",
  "ConsistentRead",
  "KeyConditionExpression",
  "UpdateExpression",
  "ConditionExpression",
] as const;
/** The number of relayed attempts on each side of a recorded one that may be the same attempt. */
const neighboursMax = 4;
const clockErrorMs = 20;
const addition = /(?<![#:\w])(ADD\s|list_append\s*\()|[+-]/i;

/** Whether the call adds to what an item already has. */
export function isAddition({ parts }: Pick<ProgramCall, "parts">): boolean {
  return parts.some(({ members }) => addition.test(String(members["UpdateExpression"] ?? "")));
}

/** Returns the calls in the order in which they began. */
export function programCallsOf(
  records: readonly RequestRecord[],
  relayed: readonly RelayedCall[],
): readonly ProgramCall[] {
  const findRelayed = relayedFinder(relayed);
  return callsOf(records)
    .map((call) => {
      const [first, last] = [call.attempts[0] as RequestRecord, call.attempts.at(-1) as RequestRecord];
      const seen = findRelayed(call);
      const request = parseJson(first.input ?? "");
      const parts = partsOf(call.operation, isJson(request) ? request : {});
      const actions = parts.map(({ action, table, members }) =>
        JSON.stringify([action, table, ...shapeMembers.map((name) => members[name])]),
      );
      const shape = [call.operation, ...[...new Set(actions)].sort()].join();
      const stack = seen.find((each) => each.stack !== undefined)?.stack ?? [];
      return {
        ...call,
        began: seen[0]?.began ?? call.began,
        ended: seen.at(-1)?.ended ?? call.ended,
        instance: instanceOf(first) ?? null,
        stack,
        parts,
        shape,
        origin: `${shape} ${JSON.stringify(stack)}`,
        isWrite: accessOf(call.operation, parts) === "write",
        hasFailed: hasFailed(last) || seen.at(-1)?.status === 0,
      };
    })
    .sort((one, other) => one.began - other.began);
}

/**
 * Undoes the inferred retries (inferred-retries.ts) that join the equal calls of different users. A call for a
 * request ends with that request.
 */
export function splitAtResponses(
  records: readonly RequestRecord[],
  requests: readonly UserRequest[],
): readonly RequestRecord[] {
  const indexByInstance = new Map(
    [...Map.groupBy(requests, ({ instance }) => instance)].map(([name, own]) => [name, new CallIndex(own)]),
  );
  const inferred = callsOf(records.filter((record) => record.inferred !== undefined)).flatMap(({ attempts }) => {
    let { invocation } = attempts[0] as RequestRecord;
    return attempts.map((record, position) => {
      const [before, index] = [attempts[position - 1], indexByInstance.get(instanceOf(record) ?? null)];
      const request = before && index?.find(before);
      if (request !== undefined && request.ended < record.began && index?.find(record)) invocation = record.requestId;
      return { ...record, invocation };
    });
  });
  return [...records.filter((record) => record.inferred === undefined), ...inferred];
}

/** Without an invocation id, an attempt is recognised by its instance, its operation and its times. */
function relayedFinder(all: readonly RelayedCall[]): (call: Call) => readonly RelayedCall[] {
  const sorted = all.toSorted((one, other) => one.began - other.began);
  const byInvocation = Map.groupBy(sorted, ({ invocation }) => invocation);
  const unmarked = Map.groupBy(byInvocation.get(undefined) ?? [], (each) => `${each.instance} ${each.operation}`);
  const startsByKind = new Map([...unmarked].map(([kind, own]) => [kind, new Times(own.map(({ began }) => began))]));
  const findNearest = (record: RequestRecord): readonly RelayedCall[] => {
    const kind = `${instanceOf(record)} ${record.operation}`;
    const position = startsByKind.get(kind)?.countUntil(record.began) ?? 0;
    const span = { began: record.began - clockErrorMs, ended: record.ended + clockErrorMs };
    const distanceOf = ({ began, ended }: RelayedCall): number =>
      Math.abs(began - record.began) + Math.abs(ended - record.ended);
    return (unmarked.get(kind) ?? [])
      .slice(Math.max(0, position - neighboursMax), position + neighboursMax)
      .filter((each) => overlaps(each, span))
      .sort((one, other) => distanceOf(one) - distanceOf(other))
      .slice(0, 1);
  };
  return ({ attempts }) => byInvocation.get(attempts[0]?.invocation ?? "") ?? attempts.flatMap(findNearest);
}

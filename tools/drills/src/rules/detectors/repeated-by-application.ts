// Finds changes that the application's own retry applied twice. To the SDK such a retry is a new call, so neither the
// invocation id nor the idempotency token connects it with the first. Two patterns do:
//
// - A call is applied but the application receives an error, and an identical request follows.
// - A conditional write is applied, its retry fails the condition, and a later write makes the same change to the item.
//
// The second request could also be a new operation that happens to look the same. So the finding is certain only if the
// application's requests, or its changes, do not otherwise repeat.
import type { AttributeValue, Item } from "@azimuth/model/attribute-value.ts";
import { decodeItem } from "@azimuth/model/item-codec.ts";
import type { WriteCommand } from "@azimuth/operations/operation.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { repeatedTransactionFix } from "@azimuth/problems/advice/fixes.ts";
import { membersOf } from "../../evidence/traffic/attribute-members.ts";
import { wasApplied } from "../../evidence/traffic/calls.ts";
import type { ItemHistory, ItemWrite } from "../../evidence/traffic/item-histories.ts";
import type { ParsedRequest } from "../../evidence/traffic/parsed-request.ts";
import { identityOf } from "../../evidence/traffic/repetitions.ts";
import { seenItem } from "../../evidence/traffic/seen-item.ts";
import type { Traffic } from "../../evidence/traffic/traffic.ts";
import { accumulatedBy, assignedBy, writeShape } from "../../evidence/traffic/written-attributes.ts";
import type { Finding } from "../../measure/findings/finding.ts";
import { keyText, laterText, showRequest, timeText } from "../../measure/findings/show-request.ts";
import type { Tolerate } from "../../measure/tolerances.ts";
import { amountsMin, repeatWithinMs, repeatedShareMax } from "../../spec/thresholds.ts";
import { findOwnFailures } from "./retry-failed-own-condition.ts";
import { likenessToTime, type TimeLikeness } from "./time-likeness.ts";

export function findRepeatedByApplication(traffic: Traffic, tolerate?: Tolerate): readonly Finding[] {
  return [...findRepeatedRequests(traffic), ...findRepeatedChanges(traffic, tolerate)];
}

interface AppliedCall {
  readonly write: ParsedRequest;
  readonly attempts: readonly RequestRecord[];
  readonly isAcknowledged: boolean;
}

function findRepeatedRequests({ calls, parsed }: Traffic): readonly Finding[] {
  const applied = calls.flatMap(({ attempts, outcome }): readonly AppliedCall[] => {
    const write = parsed.get(attempts.find(wasApplied) as RequestRecord);
    const accumulates = write?.parts.some(({ command }) => accumulatedBy(command as WriteCommand).length > 0) === true;
    return write !== undefined && accumulates ? [{ write, attempts, isAcknowledged: outcome === "completed" }] : [];
  });
  if (applied.every(({ isAcknowledged }) => isAcknowledged)) return [];
  return [...Map.groupBy(applied, ({ write }) => writeShape(write)).values()].flatMap((sameShape) => {
    const pairs = [...Map.groupBy(sameShape, ({ write }) => bodyOf(write)).values()]
      .flatMap((same) => same.slice(1).map((second, at) => ({ first: same[at] as AppliedCall, second })))
      .filter(({ first, second }) => isRepetition(first, second));
    const usual = pairs.filter(({ first }) => first.isAcknowledged).length;
    const isCertain = usual <= repeatedShareMax * sameShape.filter(({ isAcknowledged }) => isAcknowledged).length;
    return pairs
      .filter(({ first }) => !first.isAcknowledged)
      .map(({ first, second }) => describeRequest(first, second, isCertain));
  });
}

function isRepetition(first: AppliedCall, second: AppliedCall): boolean {
  const waitedMs = second.write.request.began - (first.attempts.at(-1) as RequestRecord).began;
  const identity = identityOf(first.write);
  return waitedMs > 0 && waitedMs < repeatWithinMs && (identity === undefined || identity !== identityOf(second.write));
}

function bodyOf({ request }: ParsedRequest): string {
  return (request.input ?? "").replace(/"ClientRequestToken":\s*"[^"]*"/, "");
}

function describeRequest(first: AppliedCall, second: AppliedCall, isCertain: boolean): Finding {
  const { request, parts, plan } = first.write;
  const own = parts.filter(({ command }) => accumulatedBy(command as WriteCommand).length > 0);
  const { table, key } = own[0] as (typeof own)[number];
  const isTransaction = plan.kind === "transact-write";
  return {
    type: "applied twice",
    level: isCertain ? "error" : "warning",
    table: table.name,
    key,
    attributes: [...new Set(own.flatMap(({ command }) => accumulatedBy(command as WriteCommand)))].sort(),
    message:
      `${request.operation} on ${table.name} (${keyText(key)}) was applied at ${timeText(request.ended)}, ` +
      "but failed for the application, which sent the same request " +
      laterText(request.ended, second.write.request.began) +
      `${isTransaction ? " with a new ClientRequestToken" : ""}. ` +
      (isCertain ? "Both were applied." : "Both were applied, but the application also repeats it without a failure."),
    fix: isTransaction
      ? repeatedTransactionFix
      : "Send the update in a TransactWriteItems, with one ClientRequestToken for all retries of the operation.",
    requests: [...first.attempts, ...second.attempts].map((attempt) => showRequest(attempt)),
  };
}

/** A list member or an amount that a write added to one attribute. */
interface Addition {
  readonly attribute: string;
  readonly text: string;
  readonly isAmount: boolean;
  /** The difference between two timestamps is not evidence. */
  readonly time?: TimeLikeness;
}

function findRepeatedChanges(traffic: Traffic, tolerate?: Tolerate): readonly Finding[] {
  const failures = findOwnFailures(traffic);
  const failed = new Map(failures.map(({ applied, rejected }) => [applied.request, rejected]));
  const tables = new Set(failures.map(({ part }) => part.table.name));
  const additions = [...traffic.items.values()]
    .filter(({ writes }) => tables.has(writes[0]?.part.table.name ?? ""))
    .flatMap(additionsIn);
  return [
    ...Map.groupBy(additions, ({ write, attribute }) => `${write.part.table.name} ${attribute}`).values(),
  ].flatMap((all) => {
    const pairs = [...Map.groupBy(all, ({ write, text }) => `${write.part.item} ${text}`).values()]
      .flatMap((same) => same.slice(1).map((second, at) => ({ first: same[at] as (typeof same)[number], second })))
      .filter(({ first, second }) => second.write.request.began - first.write.request.ended < repeatWithinMs);
    const usual = pairs.filter(({ first }) => !failed.has(first.write.request)).length;
    const distinct = new Set(all.map(({ text }) => text)).size;
    const isRoutine = usual > repeatedShareMax * all.length || (all[0]?.isAmount === true && distinct < amountsMin);
    return pairs.flatMap(({ first, second }) => {
      const rejected = failed.get(first.write.request);
      if (rejected === undefined) return [];
      if (!isRoutine && first.time !== "near") return [describeChange([first.write, second.write], rejected, first)];
      tolerate?.(isRoutine ? "routine-change" : "timestamp", `${first.write.part.table.name}.${first.attribute}`);
      return [];
    });
  });
}

function additionsIn({ writes, reads }: ItemHistory): readonly (Addition & { readonly write: ItemWrite })[] {
  let read = 0;
  let last: Item | undefined;
  return writes.flatMap((write) => {
    while (Number(reads[read]?.request.ended) <= write.request.began) read++;
    const basis = reads[read - 1];
    // A write that passed its condition follows the previous one, also if their times overlap.
    const before = write.before ? decodeItem(write.before) : (last ?? (basis && seenItem(basis)));
    const assigned = assignedBy(write.part.command as WriteCommand);
    last = write.isCertain && write.part.command.operation === "PutItem" ? assigned : undefined;
    const after = write.after ? decodeItem(write.after) : assigned;
    if (!write.isCertain || before === undefined) return [];
    return [...after].flatMap(([attribute, value]) =>
      additionsTo(before.get(attribute), value, write).map((each) => ({ ...each, attribute, write })),
    );
  });
}

function additionsTo(
  before: AttributeValue | undefined,
  after: AttributeValue,
  write: ItemWrite,
): readonly Omit<Addition, "attribute">[] {
  if (after.type === "N" && before?.type === "N") {
    const amount = Number((Number(after.value) - Number(before.value)).toPrecision(12));
    return amount === 0 ? [] : [{ text: String(amount), isAmount: true, time: likenessToTime(after, write) }];
  }
  const known = before?.type === "L" ? before.value.length : 0;
  if (after.type !== "L" || after.value.length <= known) return [];
  return (membersOf({ type: "L", value: after.value.slice(known) }) ?? []).map((text) => ({ text, isAmount: false }));
}

function describeChange(
  [first, second]: readonly [ItemWrite, ItemWrite],
  rejected: RequestRecord,
  { attribute, text, time }: Addition,
): Finding {
  const {
    request,
    part: { table, key },
  } = first;
  return {
    type: "applied twice",
    level: time === "far" ? "warning" : "error",
    table: table.name,
    key,
    attributes: [attribute],
    message:
      `${request.operation} on ${table.name} (${keyText(key)}) added ${text} to "${attribute}" at ` +
      `${timeText(request.ended)}, but its response was lost and its retry failed the condition. The application ` +
      `took that for a conflict, and added ${text} again ${laterText(request.ended, second.request.began)}.`,
    fix:
      "Give each change a unique id that is stored with it. After a failed condition, look for that id in the " +
      "item before you apply the change again.",
    requests: [first.request, rejected, second.request].map((request) => showRequest(request)),
  };
}

// Computes the history of each item from the recorded requests: its writes in order, and its state before and after
// each. The state is known only if no other write was concurrent, and an earlier write or a strongly consistent read
// shows what was there. The detectors (findings/) rely only on known states.
import { nothingChanged } from "@azimuth/cluster/client/outcomes.ts";
import { encodeItemFromJson } from "@azimuth/model/item-codec.ts";
import type { JsonObject } from "@azimuth/model/attribute-json.ts";
import type { PointReadCommand, WriteCommand } from "@azimuth/operations/operation.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { wasResponseLost } from "./injected-effects.ts";
import type { ItemImage } from "./single-copy.ts";
import { writeItem } from "./single-copy.ts";
import type { ItemPart, ParsedRequest } from "./parsed-request.ts";

export interface ItemWrite {
  readonly part: ItemPart;
  readonly request: RequestRecord;
  /** False if the outcome is unknown: the write may have been applied, even some seconds later. */
  readonly isCertain: boolean;
  /** The item before and after the write; undefined if unknown. */
  readonly before: ItemImage | undefined;
  readonly after: ItemImage | undefined;
}

export interface ItemRead {
  readonly part: ItemPart;
  readonly request: RequestRecord;
}

export interface ItemHistory {
  /** The writes, ordered by start time. */
  readonly writes: readonly ItemWrite[];
  /** The successful reads by key, ordered by start time. */
  readonly reads: readonly ItemRead[];
}

/** A write with an unknown outcome may still be applied this long after its router gave up. */
const lateWriteMs = 10_000;

/** Returns the history of each item. The states of an item whose changes are not all recorded are always unknown. */
export function writeHistories(
  requests: readonly Pick<ParsedRequest, "request" | "parts">[],
  isUntracked: (part: ItemPart) => boolean,
): ReadonlyMap<string, ItemHistory> {
  const byItem = new Map<string, { part: ItemPart; request: RequestRecord }[]>();
  for (const { request, parts } of requests) {
    for (const part of parts) {
      const list = byItem.get(part.item);
      if (list === undefined) byItem.set(part.item, [{ part, request }]);
      else list.push({ part, request });
    }
  }
  return new Map(
    [...byItem].map(([item, accesses]) => [item, historyOf(accesses, isUntracked((accesses[0] as ItemRead).part))]),
  );
}

type Happened = "yes" | "no" | "maybe";

function historyOf(accesses: readonly ItemRead[], isUntracked: boolean): ItemHistory {
  const ordered = accesses.toSorted((one, other) => one.request.began - other.request.began);
  const isWrite = ({ part: { command } }: ItemRead): boolean =>
    command.kind === "write" && command.operation !== "ConditionCheck";
  const writes = ordered.filter((access) => isWrite(access) && happened(access) !== "no");
  const reads = ordered.filter(
    ({ part: { command, isUnprocessed }, request }) =>
      command.kind === "point-read" && request.status === 200 && !isUnprocessed,
  );
  const isolated = isUntracked ? new Set() : findIsolated(writes);
  let state: ItemImage | undefined;
  let next = 0;
  /** Takes the item's state from the strongly consistent reads between two writes. */
  const learn = (until: number, since: number): void => {
    for (; next < reads.length && (reads[next] as ItemRead).request.ended <= until; next++) {
      const read = reads[next] as ItemRead;
      if (state === undefined && read.request.began >= since) state = wholeItem(read);
    }
  };
  let settledAt = -Infinity;
  const known = writes.map((write): ItemWrite => {
    const { part, request } = write;
    const isCertain = happened(write) === "yes";
    learn(request.began, settledAt);
    const before = isolated.has(write) ? state : undefined;
    const after = isCertain && isolated.has(write) ? imageAfter(part.command as WriteCommand, before, part) : undefined;
    state = after;
    settledAt = Math.max(settledAt, endOf(write));
    return { part, request, isCertain, before, after };
  });
  return { writes: known, reads };
}

/** Returns whether a write was applied. */
export function happened({ part, request }: ItemRead): Happened {
  const { status, error } = request;
  if (part.isUnprocessed) return "maybe";
  if (status === 200 || (wasResponseLost(request) && error === null)) return "yes";
  // A region without a quorum rejects every write. As unknown outcomes, they would be too many to check.
  const isRejected =
    request.region !== undefined &&
    /^(Put|Update|Delete)Item$/.test(request.operation) &&
    request.output?.includes(nothingChanged) === true &&
    status === 500;
  if (isRejected) return "no";
  return status >= 500 || status === 0 ? "maybe" : "no";
}

function endOf(write: ItemRead): number {
  const { ended } = write.request;
  return happened(write) === "yes" ? ended : ended + lateWriteMs;
}

/** Returns the writes that no other write can have overlapped. */
function findIsolated(writes: readonly ItemRead[]): ReadonlySet<ItemRead> {
  const isolated = new Set<ItemRead>();
  let latest = -Infinity;
  for (const [at, write] of writes.entries()) {
    const next = writes[at + 1];
    const end = endOf(write);
    if (latest <= write.request.began && (next === undefined || next.request.began >= end)) isolated.add(write);
    latest = Math.max(latest, end);
  }
  return isolated;
}

function imageAfter(command: WriteCommand, before: ItemImage | undefined, { table }: ItemPart): ItemImage | undefined {
  // The result of a put or a delete does not depend on the previous state.
  if (command.operation === "PutItem") return command["item"] as Uint8Array;
  if (command.operation === "DeleteItem") return null;
  return before === undefined ? undefined : writeItem(command, before, table).after;
}

/** Returns the item that a strongly consistent GetItem returned, or undefined if the read does not show all of it. */
export function wholeItem({ part, request }: ItemRead): ItemImage | undefined {
  const command = part.command as PointReadCommand;
  if (request.operation !== "GetItem" || !command.consistent || command["projection"] !== undefined) return undefined;
  if (!request.output) return undefined;
  const { Item } = JSON.parse(request.output) as { readonly Item?: JsonObject };
  return Item === undefined ? null : encodeItemFromJson(Item);
}

// Models the writes that a router has served and then lost with its request log. Each took effect within a short known
// period, but may have given any item any state. So the history of an item is checked in pieces between those periods,
// and then as a whole: most items had no such write, and the loss of one of their writes shows only across a period.
import type { WriteCommand } from "@azimuth/operations/operation.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import { writeHistories } from "../../evidence/traffic/item-histories.ts";
import { itemText } from "../../evidence/traffic/item-text.ts";
import type { Traffic } from "../../evidence/traffic/traffic.ts";
import type { HistoryOperation } from "./history-operations.ts";
import type { ItemsState } from "./items-model.ts";

export interface UnseenPeriod extends Timed {
  /** The keys that its writes had, if the log lacks only their bodies. */
  readonly keys?: ReadonlySet<string>;
}

/** Operations on some items, and the state of those items before them. */
export interface Piece {
  readonly items: readonly string[];
  readonly history: readonly HistoryOperation[];
  readonly initial: ItemsState;
}

/** The number of a piece's last writes whose loss is considered. */
const lostWritesMax = 8;

/** Returns the periods in which these items may have been written, in order and without overlaps. */
export function periodsOf({ history }: Piece, periods: readonly UnseenPeriod[]): readonly Timed[] {
  const merged: Timed[] = [];
  const applies = ({ keys }: UnseenPeriod): boolean =>
    keys === undefined || history.some(({ parts }) => parts.some(({ key }) => key === "" || keys.has(key)));
  for (const { began, ended } of periods.filter(applies).toSorted((one, other) => one.began - other.began)) {
    const last = merged.at(-1);
    if (last === undefined || began > last.ended) merged.push({ began, ended });
    else merged[merged.length - 1] = { began: last.began, ended: Math.max(last.ended, ended) };
  }
  return merged;
}

/** Returns the pieces before, between and after the periods. */
export function splitAt(whole: Piece, periods: readonly Timed[]): readonly Piece[] {
  if (periods.length === 0) return [whole];
  const begun = new Set(whole.history.flatMap(({ request }) => (request.attempt === 1 ? request.invocation : [])));
  return [...periods, undefined].map((next, at) => {
    const [from, to] = [periods[at - 1]?.ended ?? -Infinity, next?.began ?? Infinity];
    const history = whole.history.flatMap((entry) => {
      const { request, isRead, operation } = entry;
      // The response to a retry may be that of its unseen first attempt, which took effect earlier.
      const followsUnseen = at > 0 && !isRead && request.attempt > 1 && !begun.has(request.invocation);
      const isOpen = operation.outcome === "unknown";
      if (request.began >= from && request.ended <= to && !followsUnseen) return [entry];
      if (isRead || operation.outcome === "refused" || request.began > to) return [];
      return request.ended >= from || isOpen ? [withUnknownOutcome(entry, Math.min(from, request.began), at)] : [];
    });
    return pieceOf(whole.items, history);
  });
}

/** A write that reaches beyond a piece may have taken effect inside it or outside. */
function withUnknownOutcome(entry: HistoryOperation, earliest: number, piece: number): HistoryOperation {
  const { request, operation } = entry;
  const began = piece === 0 ? request.began : earliest;
  const invokeIndex = operation.invokeIndex + began - request.began;
  return {
    ...entry,
    returned: [],
    request: { ...request, began, status: 500 },
    operation: { ...operation, outcome: "unknown", invokeIndex, returnIndex: Infinity, returnTime: Infinity },
  };
}

function pieceOf(items: readonly string[], history: readonly HistoryOperation[]): Piece {
  const historyByItem = writeHistories(history, () => false);
  return { items, history, initial: items.map((item) => historyByItem.get(item)?.writes[0]?.before) };
}

/**
 * Returns whether an item went back, across one of the periods, to its state before an acknowledged write. That write
 * was lost, unless an unseen one happened to undo it. `holds` checks a piece.
 */
export function hasGoneBack(whole: Piece, periods: readonly Timed[], holds: (piece: Piece) => boolean): boolean {
  const { items, history } = whole;
  const within = (from: number, to: number) =>
    history.filter(({ request }) => request.began >= from && request.began < to);
  return periods.some(({ ended }, at) => {
    const earlier = within(periods[at - 1]?.ended ?? -Infinity, ended);
    const next = periods[at + 1]?.began ?? Infinity;
    const later = within(ended, next).filter(({ request }) => request.ended <= next);
    const writes = earlier
      .filter(({ isRead, operation }) => !isRead && operation.outcome !== "refused")
      .toSorted((one, other) => one.request.began - other.request.began);
    const { initial } = pieceOf(items, earlier);
    if (!holds({ items, initial, history: writes }) || holds({ items, initial, history: [...writes, ...later] })) {
      return false;
    }
    // An item whose first state is unknown has gone back only if it is absent.
    const first = initial.map((image) => image ?? null);
    return writes
      .map((_, kept) => kept)
      .slice(-lostWritesMax)
      .some((kept) => holds({ items, initial: first, history: [...writes.slice(0, kept), ...later] }));
  });
}

/** Returns the tables in which the application itself deletes items, or gives one a state that it has had before. */
export function findRestoringTables({ items }: Traffic): ReadonlySet<string> {
  const restoring = [...items.values()].filter(({ writes }) => {
    const states = writes
      .flatMap(({ before, after }) => [before, after].flatMap((image) => (image === undefined ? [] : itemText(image))))
      .filter((text, at, all) => text !== all[at - 1]);
    const hasDelete = writes.some(({ part }) => (part.command as WriteCommand).operation === "DeleteItem");
    return hasDelete || new Set(states).size < states.length;
  });
  return new Set(restoring.flatMap(({ writes }) => writes[0]?.part.table.name ?? []));
}

/** Returns whether each read has returned no item, or a state that the recorded requests account for. */
export function hasOnlyKnownStates({ items, history }: Piece, traffic: Traffic): boolean {
  const known = new Set(
    items
      .flatMap((item) => traffic.items.get(item)?.writes ?? [])
      .flatMap(({ part: { command }, after }, at, writes) => [
        command.operation === "PutItem" ? (command["item"] as Uint8Array) : after,
        at === 0 ? writes[0]?.before : undefined,
      ])
      .flatMap((image) => (image === undefined ? [] : itemText(image))),
  ).add(itemText(null));
  const reads = history.filter(({ isRead }) => isRead);
  return reads.length > 0 && reads.every(({ returned }) => returned.every((text) => known.has(text ?? "")));
}

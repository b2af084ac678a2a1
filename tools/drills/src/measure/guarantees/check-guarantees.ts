// Checks the database's consistency guarantees for a drill: writes and strongly consistent reads are linearizable, so
// that no acknowledged write is lost, and transactions are serializable. It searches for one order of all these
// operations that explains every response. Items that transactions connect are checked together, all others one by one.
import { countText } from "@azimuth/foundation/text/words.ts";
import { checkLinearizable } from "@azimuth/history/linearizable.ts";
import { explainAsSvg } from "@azimuth/history/explain-svg.ts";
import type { Anomaly, Verdict } from "@azimuth/history/verdict.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import type { Guarantee } from "../../evidence/guarantee.ts";
import type { Traffic } from "../../evidence/traffic/traffic.ts";
import { historyOperationsOf, withoutUnseen, type HistoryOperation } from "./history-operations.ts";
import { createItemsModel, type ItemsState } from "./items-model.ts";
import {
  findRestoringTables,
  hasGoneBack,
  hasOnlyKnownStates,
  periodsOf,
  splitAt,
  type Piece,
  type UnseenPeriod,
} from "./unseen-writes.ts";

/** The step limit of the search for each guarantee, which takes some seconds. A step executes one operation. */
const stepsMax = 2_000_000;
const diagramsMax = 5;
/** The step limit for the histories as a whole, which fail wherever an unseen write has changed an item. */
const wholeStepsMax = 500_000;

interface Group extends Piece {
  readonly traffic: Traffic;
}

/** What the logs of routers that went down lack (../calls/unchecked-calls.ts). */
export interface LostLogs {
  readonly unseen: readonly UnseenPeriod[];
  /** The periods in which a router did not respond before it restarted, so that it has probably served nothing. */
  readonly silent: readonly Timed[];
}

export interface CheckedGuarantees {
  readonly guarantees: readonly Guarantee[];
  /** A clause for each guarantee that was violated unless a router has served an unseen write. */
  readonly doubts: readonly string[];
}

/** Checks each segment of the request log separately, because unrecorded writes may lie between them (segments.ts). */
export function checkGuarantees(segments: readonly Traffic[], slackMs: number): readonly Guarantee[] {
  return checkWithLostLogs(segments, slackMs, { unseen: [], silent: [] }).guarantees;
}

/** Like `checkGuarantees`, for segments that extend over the periods of `lost` (unseen-writes.ts). */
export function checkWithLostLogs(segments: readonly Traffic[], slackMs: number, lost: LostLogs): CheckedGuarantees {
  const groups = segments.flatMap((traffic) => {
    const known = traffic.requests.filter(({ parts }) =>
      parts.every(({ table }) => !traffic.untrackedTables.has(table.name)),
    );
    return groupOperations(historyOperationsOf(known, slackMs))
      .filter(({ items }) => !items.some((item) => traffic.untrackedItems.has(item)))
      .map((group) => ({ ...group, traffic, initial: group.items.map((item) => initialStateOf(item, traffic)) }));
  });
  const restoring = new Set(lost.unseen.length === 0 ? [] : segments.flatMap((each) => [...findRestoringTables(each)]));
  const [transacted, single] = [groups.filter(isTransacted), groups.filter((group) => !isTransacted(group))];
  const checked = [
    checkGuarantee("reads and writes are linearizable", single, { ...lost, restoring }),
    checkGuarantee("transactions are serializable", transacted, { ...lost, restoring }),
  ].filter((guarantee) => guarantee !== undefined);
  return {
    guarantees: checked.map(({ isDoubtful: _, ...guarantee }) => guarantee),
    doubts: checked.flatMap(({ isDoubtful, message }) => (isDoubtful ? message : [])),
  };
}

function isTransacted({ items }: Group): boolean {
  return items.length > 1;
}

function checkGuarantee(
  name: Guarantee["name"],
  groups: readonly Group[],
  lost: LostLogs & { readonly restoring: ReadonlySet<string> },
): (Guarantee & { readonly isDoubtful?: true }) | undefined {
  if (groups.length === 0) return undefined;
  const anomalies: Anomaly[] = [];
  const [steps, wholeSteps] = [{ left: stepsMax }, { left: wholeStepsMax }];
  const holds = (piece: Piece): boolean => wholeSteps.left > 0 && findOrder(piece, wholeSteps).verdict === "ok";
  const itemCount = new Set(groups.flatMap(({ items }) => items)).size;
  const [undecided, interrupted] = [new Set<string>(), new Set<string>()];
  const doubtful: Group[] = [];
  let count = 0;
  for (const group of groups) {
    const periods = periodsOf(group, lost.unseen);
    const pieces = splitAt(group, periods);
    const results = pieces.map((piece) => findOrder(piece, steps));
    const found = results.flatMap((result) => result.anomalies);
    if (found.length > 0) {
      if (mayBeOfSilentRouter(group, lost, steps)) doubtful.push(group);
      else anomalies.push(...found);
    } else if (results.some(({ verdict }) => verdict === "unknown")) {
      for (const item of group.items) undecided.add(item);
    } else if (periods.length === 0 || holds(group)) {
      count += group.history.length;
    } else {
      count += pieces
        .flatMap(({ history }) => history)
        .filter(({ operation }) => operation.outcome !== "unknown").length;
      for (const item of group.items) interrupted.add(item);
      const isRestored = lost.restoring.has(group.history[0]?.parts[0]?.table.name ?? "");
      if (!isTransacted(group) && !isRestored && hasGoneBack(group, periods, holds)) doubtful.push(group);
    }
  }
  const [first] = anomalies;
  if (first !== undefined) {
    const pictures = anomalies.slice(0, diagramsMax).map(explainAsSvg);
    return { name, result: "violated", message: first.explanation, pictures };
  }
  if (doubtful.length > 0)
    return { name, result: "unknown", message: doubtText(doubtful), pictures: [], isDoubtful: true };
  const all = itemCount === 1 ? "1 item" : `${itemCount} items`;
  if (undecided.size === 0) {
    // An operation that is alone on its items has nothing to contradict.
    if (groups.every(({ history }) => history.length < 2)) return undefined;
    const limit =
      interrupted.size === 0 ? "" : `, ${interrupted.size} of them only before and after a router lost its log`;
    return {
      name,
      result: "held",
      message: `checked ${count} ${count === 1 ? "operation" : "operations"} on ${all}${limit}`,
      pictures: [],
    };
  }
  const open = undecided.size === itemCount ? all : `${undecided.size} of ${all}`;
  const message = `too many concurrent operations to check ${open}; lower the rate or shorten the drill`;
  return { name, result: "unknown", message, pictures: [] };
}

/** Returns whether an anomaly may instead show that a router kept serving while it did not respond to the drill. */
function mayBeOfSilentRouter(group: Group, { unseen, silent }: LostLogs, steps: { left: number }): boolean {
  if (silent.length === 0 || hasOnlyKnownStates(group, group.traffic)) return false;
  return splitAt(group, periodsOf(group, [...unseen, ...silent])).every(
    (piece) => findOrder(piece, steps).anomalies.length === 0,
  );
}

function doubtText(groups: readonly Group[]): string {
  const { history, items } = groups[0] as Group;
  const others = groups.length === 1 ? "" : ` and ${countText(groups.length - 1, "other item")}`;
  const subject = `a write to ${nameOf(history, items)}${others}`;
  return `${subject} was lost or misread, unless a router lost the record of a later one`;
}

/**
 * Searches for a linearization. Each write with an unknown outcome doubles the orders to try. An order that omits the
 * unobserved ones is a valid proof, so they are included only if no such order exists.
 */
function findOrder({ items, history, initial }: Piece, steps: { left: number }): Verdict {
  const model = createItemsModel(items, initial, history);
  const step = (...args: Parameters<typeof model.step>): ReturnType<typeof model.step> => {
    steps.left--;
    return model.step(...args);
  };
  const check = (some: readonly HistoryOperation[], stepsMax: number): Verdict => {
    const operations = new Map([[nameOf(history, items), some.map(({ operation }) => operation)]]);
    return checkLinearizable(operations, { ...model, step }, { stepsMax: Math.max(1, stepsMax) });
  };
  const few = withoutUnseen(history);
  if (few.length === history.length) return check(history, steps.left);
  // A failing search also minimises its counterexample, at several times the cost.
  const verdict = check(few, steps.left / 4);
  return verdict.verdict === "ok" ? verdict : check(history, steps.left);
}

/** Groups the operations by item. Items that occur in one transaction share a group. */
function groupOperations(history: readonly HistoryOperation[]): readonly Omit<Piece, "initial">[] {
  const parent = new Map<string, string>();
  const rootOf = (item: string): string => {
    let root = item;
    while (parent.get(root) !== root) root = parent.get(root) as string;
    parent.set(item, root);
    return root;
  };
  for (const { parts } of history) {
    for (const { item } of parts) if (!parent.has(item)) parent.set(item, item);
    const [first] = parts;
    if (first !== undefined) for (const { item } of parts) parent.set(rootOf(item), rootOf(first.item));
  }
  const itemsByRoot = Map.groupBy(parent.keys(), rootOf);
  const operationsByRoot = Map.groupBy(history, ({ parts }) => rootOf(parts[0]?.item ?? ""));
  return [...operationsByRoot].map(([root, own]) => ({ items: itemsByRoot.get(root) ?? [], history: own }));
}

/** Returns the state of an item before its first write, if a strongly consistent read showed it. */
function initialStateOf(item: string, { items }: Traffic): ItemsState[number] {
  return items.get(item)?.writes[0]?.before;
}

function nameOf(history: readonly HistoryOperation[], items: readonly string[]): string {
  const part = history[0]?.parts[0];
  const name = `${part?.table.name ?? ""} ${part?.key ?? ""}`;
  return items.length === 1 ? name : `${name} and ${items.length - 1} more`;
}

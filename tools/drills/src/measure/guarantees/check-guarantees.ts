// Checks the database's consistency guarantees for a drill: writes and strongly consistent reads are linearizable, so
// that no acknowledged write is lost, and transactions are serializable. It searches for one order of all these
// operations that explains every response. Items that transactions connect are checked together, all others one by one.
import { checkLinearizable } from "@azimuth/history/linearizable.ts";
import { explainAsSvg } from "@azimuth/history/explain-svg.ts";
import type { Anomaly, Verdict } from "@azimuth/history/verdict.ts";
import type { Guarantee } from "../../evidence/guarantee.ts";
import type { Traffic } from "../../evidence/traffic/traffic.ts";
import { historyOperationsOf, withoutUnseen, type HistoryOperation } from "./history-operations.ts";
import { createItemsModel, type ItemsState } from "./items-model.ts";

/** The step limit of the search for each guarantee, which takes some seconds. A step executes one operation. */
const stepsMax = 2_000_000;
const diagramsMax = 5;

interface Group {
  readonly traffic: Traffic;
  readonly items: readonly string[];
  readonly history: readonly HistoryOperation[];
}

/** Checks each segment of the request log separately, because unrecorded writes may lie between them (segments.ts). */
export function checkGuarantees(segments: readonly Traffic[], slackMs: number): readonly Guarantee[] {
  const groups = segments.flatMap((traffic) => {
    const known = traffic.requests.filter(({ parts }) =>
      parts.every(({ table }) => !traffic.untrackedTables.has(table.name)),
    );
    return groupOperations(historyOperationsOf(known, slackMs))
      .map((group) => ({ ...group, traffic }))
      .filter(({ items }) => !items.some((item) => traffic.untrackedItems.has(item)));
  });
  const [transacted, single] = [groups.filter(isTransacted), groups.filter((group) => !isTransacted(group))];
  return [
    checkGuarantee("reads and writes are linearizable", single),
    checkGuarantee("transactions are serializable", transacted),
  ].filter((guarantee) => guarantee !== undefined);
}

function isTransacted({ items }: Group): boolean {
  return items.length > 1;
}

function checkGuarantee(name: Guarantee["name"], groups: readonly Group[]): Guarantee | undefined {
  if (groups.length === 0) return undefined;
  const anomalies: Anomaly[] = [];
  const steps = { left: stepsMax };
  const itemCount = new Set(groups.flatMap(({ items }) => items)).size;
  const undecided = new Set<string>();
  let count = 0;
  for (const group of groups) {
    count += group.history.length;
    const result = findOrder(group, steps);
    if (result.verdict === "unknown") for (const item of group.items) undecided.add(item);
    anomalies.push(...result.anomalies);
  }
  const [first] = anomalies;
  if (first !== undefined) {
    const pictures = anomalies.slice(0, diagramsMax).map(explainAsSvg);
    return { name, result: "violated", message: first.explanation, pictures };
  }
  const all = itemCount === 1 ? "1 item" : `${itemCount} items`;
  if (undecided.size === 0) {
    // An operation that is alone on its items has nothing to contradict.
    if (groups.every(({ history }) => history.length < 2)) return undefined;
    const message = `checked ${count} ${count === 1 ? "operation" : "operations"} on ${all}`;
    return { name, result: "held", message, pictures: [] };
  }
  const open = undecided.size === itemCount ? all : `${undecided.size} of ${all}`;
  const message = `too many concurrent operations to check ${open}; lower the rate or shorten the drill`;
  return { name, result: "unknown", message, pictures: [] };
}

/**
 * Searches for a linearization. Each write with an unknown outcome doubles the orders to try. An order that omits the
 * unobserved ones is a valid proof, so they are included only if no such order exists.
 */
function findOrder({ items, history, traffic }: Group, steps: { left: number }): Verdict {
  const initial = items.map((item) => initialStateOf(item, traffic));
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
function groupOperations(history: readonly HistoryOperation[]): readonly Omit<Group, "traffic">[] {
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

// Describes what a request has left in DynamoDB, and how that deviates from what the requests of its route left in the
// steady state. judge-deviations.ts decides which deviations are findings.
import { timesText } from "@azimuth/foundation/text/words.ts";
import type { Item } from "@azimuth/harness/data/item.ts";
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { factsOf, isIncomplete, type Facts } from "@azimuth/zonal-service/traffic/facts.ts";
import { numberOf } from "@azimuth/zonal-service/traffic/json.ts";
import type { StoredItem, StoredItems } from "../../evidence/service-record.ts";
import type { RouteFindingType } from "../../spec/ignore-rules.ts";
import { transientShareMin } from "../../spec/thresholds.ts";
import { Norm, type Difference } from "./differences.ts";
import { addressOf } from "./item-writes.ts";
import { isOwnItem, type Trace, type Traces } from "./traces.ts";

/** What a request has left in one table. */
interface TableState {
  readonly items: StoredItem[];
  /** How often the request's values occur in them. */
  occurrences: number;
  /** The items that belong to the request alone. */
  readonly own: Item[];
}

export interface ItemState {
  readonly trace: Trace;
  readonly stateByTable: ReadonlyMap<string, TableState>;
}

/** One route with the time that its workers need. */
export interface Route {
  readonly name: string;
  readonly norm: RouteNorm;
  readonly normal: ItemState;
  readonly lagMs: number;
  readonly checked: number;
}

export interface Deviation {
  readonly type: RouteFindingType;
  readonly table: string;
  /** The attribute that differs, if the number of items does not. */
  readonly path?: string;
  /** What the request left, such as "2 items in Shipments", and what each left in the steady state. */
  readonly found: string;
  readonly usual: string;
  /** The instances of another program that write this table after the response. */
  readonly workers?: readonly string[];
}

/** What all requests of the steady state have left in one table. */
interface TableNorm {
  readonly table: string;
  readonly count: number;
  readonly occurrences: number | undefined;
  /** The numbers of values by which they were traced. With fewer values, a request has fewer occurrences. */
  readonly valueCounts: ReadonlySet<number>;
  readonly norm: Norm | undefined;
  readonly isPartial: boolean;
  /** Whether the table is written after the acknowledgement, and how many writes it takes at least. */
  readonly isDeferred: boolean;
  readonly writesMin: number;
  /** How many items a request has usually written by its acknowledgement. A worker may add others to the table. */
  readonly immediateCount: number;
  readonly workers: readonly string[];
}

/** Returns undefined if an item was not read. */
export function stateOf(
  trace: Trace,
  { index }: Traces,
  storedByAddress: ReadonlyMap<string, StoredItem>,
  occurrencesByItem: Map<StoredItem, ReadonlyMap<Trace, readonly Trace[]>>,
): ItemState | undefined {
  const stateByTable = new Map<string, TableState>();
  for (const [address, traced] of trace.items) {
    const stored = storedByAddress.get(address);
    if (stored === undefined) return undefined;
    // An item that many requests share is searched only once.
    const found = occurrencesByItem.get(stored) ?? Map.groupBy(index.ownersIn(stored.item), (owner) => owner);
    if (traced.lastWriteByTrace.size > 1) occurrencesByItem.set(stored, found);
    const { length = 0 } = found.get(trace) ?? {};
    if (length === 0) continue;
    const state = stateByTable.get(stored.table) ?? { items: [], occurrences: 0, own: [] };
    stateByTable.set(stored.table, state);
    state.items.push(stored);
    state.occurrences += length;
    if (isOwnItem(trace, traced)) state.own.push(stored.item as Item);
  }
  return { trace, stateByTable };
}

export class RouteNorm {
  readonly #norms: readonly TableNorm[];
  /** The tables in which the requests of the steady state left different numbers of items, and a clause for each. */
  readonly varyingTables: readonly string[];
  readonly varying: readonly string[];

  constructor(steady: readonly ItemState[]) {
    const tables = [...new Set(steady.flatMap(({ trace }) => trace.writes.map(({ table }) => table)))].sort();
    const countsOf = (table: string): readonly number[] => [
      ...new Set(steady.map(({ stateByTable }) => stateByTable.get(table)?.items.length ?? 0)),
    ];
    this.varyingTables = tables.filter((table) => countsOf(table).length > 1);
    this.varying = this.varyingTables.map(
      (table) =>
        `already in the steady state they left ${countsOf(table)
          .toSorted((one, other) => one - other)
          .slice(0, 3)
          .join(" or ")} items in ${table}`,
    );
    this.#norms = tables
      .filter((table) => countsOf(table).length === 1)
      .map((table) => normOf(table, steady))
      .filter(
        ({ table, count }) =>
          count > 0 ||
          steady.filter(({ trace }) => trace.writes.some((write) => write.table === table && write.isDelete)).length >=
            transientShareMin * steady.length,
      );
  }

  /** Whether there is any table to compare. */
  get isUsable(): boolean {
    return this.#norms.length > 0;
  }

  /** Whether some items are too deep, too long or too wide to be compared whole. */
  get isPartial(): boolean {
    return this.#norms.some(({ isPartial }) => isPartial);
  }

  /** Whether the request's writes were done when it was acknowledged. */
  get isImmediate(): boolean {
    return this.#norms.some(({ count, isDeferred }) => count > 0 && !isDeferred);
  }

  /** The gravest deviations come first. */
  deviationsOf(state: ItemState): readonly Deviation[] {
    const order: readonly RouteFindingType[] = ["lost", "duplicated", "never completed", "changed"];
    return this.#norms
      .toSorted((one, other) => other.count - one.count)
      .flatMap((norm) => deviationsIn(norm, state))
      .sort((one, other) => order.indexOf(one.type) - order.indexOf(other.type));
  }
}

function normOf(table: string, steady: readonly ItemState[]): TableNorm {
  const states = steady.map(({ stateByTable }) => stateByTable.get(table));
  const { items = [], occurrences = 0 } = states[0] ?? {};
  const writes = steady.map(({ trace }) => trace.writes.filter((write) => write.table === table && write.isApplied));
  const lags = writes.map((own, position) => (own[0]?.began ?? Infinity) - (steady[position]?.trace.last.ended ?? 0));
  const isOwn = items.length > 0 && states.every((state) => state?.own.length === items.length);
  const samples = isOwn ? steady.map((state) => factsIn(state, table)) : [];
  // The members of a wide object share the path "*", so that one that varies hides a change of the others.
  const isWide = (facts: Facts): boolean => Object.keys(facts).some((path) => path.endsWith(".*"));
  return {
    table,
    count: items.length,
    valueCounts: new Set(steady.map(({ trace }) => trace.values.length)),
    occurrences: states.every((state) => state?.occurrences === occurrences) ? occurrences : undefined,
    norm: isOwn ? new Norm(samples) : undefined,
    isPartial: samples.some((facts) => isWide(facts) || isIncomplete(facts)),
    isDeferred: (percentileOf(lags, 50) as number) > 0,
    workers: [...new Set(writes.flat().flatMap(({ instance }) => instance ?? []))].filter(
      (name) => serviceNameOf(name) !== serviceNameOf(steady[0]?.trace.last.instance ?? ""),
    ),
    immediateCount: percentileOf(
      steady.map(({ trace }) => countWritten(trace, table, trace.last.ended)),
      50,
    ) as number,
    writesMin: percentileOf(
      writes.map(({ length }) => length),
      0,
    ) as number,
  };
}

/** Returns the number of a table's items that the request's writes had reached by this time. */
function countWritten({ writes }: Trace, table: string, until: number): number {
  const applied = writes.filter((write) => write.table === table && write.isApplied && write.began <= until);
  return new Set(applied.map(({ key }) => key)).size;
}

/** Whether the request has kept all that it usually writes before its response, and the rest was never written. */
function lacksOnlyLaterItems({ table, count, immediateCount }: TableNorm, { trace, stateByTable }: ItemState): boolean {
  const kept = stateByTable.get(table)?.items.length ?? 0;
  const hasImmediateItems = immediateCount > 0 && countWritten(trace, table, trace.last.ended) >= immediateCount;
  return hasImmediateItems && kept < count && kept === countWritten(trace, table, Infinity);
}

function deviationsIn(tableNorm: TableNorm, state: ItemState): readonly Deviation[] {
  const { table, count, occurrences, valueCounts, norm, isDeferred, writesMin, workers } = tableNorm;
  const { items = [], own = [], occurrences: found = 0 } = state.stateByTable.get(table) ?? {};
  const applied = state.trace.writes.filter((write) => write.table === table && write.isApplied);
  if (items.length !== count) {
    // A request may have reached its worker through a queue, which is not recorded.
    const lacksLaterTable =
      isDeferred &&
      applied.length === 0 &&
      (workers.length > 0 || state.trace.writes.some(({ isApplied }) => isApplied));
    const isWaiting = lacksLaterTable || lacksOnlyLaterItems(tableNorm, state);
    const type =
      items.length < count ? (isWaiting ? "never completed" : "lost") : count === 0 ? "never completed" : "duplicated";
    const usual = count === 0 ? "none" : `${count}`;
    return [{ type, table, found: `${itemsText(items.length)} in ${table}`, usual, ...(isWaiting && { workers }) }];
  }
  const isShared = own.length < count;
  const isComparable = occurrences !== undefined && valueCounts.has(state.trace.values.length);
  if (isComparable && (found > occurrences || (found < occurrences && isShared))) {
    const type = found > occurrences ? "duplicated" : "lost";
    return [{ type, table, found: `its id ${timesText(found)} in ${table}`, usual: `it ${timesText(occurrences)}` }];
  }
  const differences: readonly Difference[] = isShared
    ? []
    : (norm?.differencesOf(factsIn(state, table)).filter(({ isUncertain }) => !isUncertain) ?? []);
  return differences.map(({ path, found: text, usual }) => ({
    type: applied.length < writesMin ? "never completed" : "changed",
    table,
    path: path.replace(/^\[\]\.?/, ""),
    found: `${text.replace('"[].', '"')} in ${table}`,
    usual: usual.replace('"[].', '"'),
  }));
}

function factsIn({ trace, stateByTable }: ItemState, table: string): Facts {
  const values = [...new Set([...trace.values, ...(trace.last.sent ?? [])])].sort(
    (one, other) => other.length - one.length,
  );
  const options = { now: trace.last.ended, placeholderByValue: new Map(values.map((value) => [value, "{id}"])) };
  return factsOf((stateByTable.get(table)?.own ?? []).map(plainItem), { ...options, hasAllPaths: true });
}

function plainItem(item: Item): unknown {
  const plain = ({ M, L, N, NS, NULL, ...other }: Item[string]): unknown => {
    if (M !== undefined) return plainItem(M);
    if (N !== undefined) return numberOf(N);
    return L?.map(plain) ?? NS?.map(numberOf) ?? (NULL === undefined ? Object.values(other)[0] : null);
  };
  return Object.fromEntries(Object.entries(item).map(([name, value]) => [name, plain(value)]));
}

export function storedByAddressOf({ items }: Pick<StoredItems, "items">): ReadonlyMap<string, StoredItem> {
  return new Map(items.map((item) => [addressOf(item), item]));
}

function itemsText(count: number): string {
  return count === 0 ? "no item" : `${count} ${count === 1 ? "item" : "items"}`;
}

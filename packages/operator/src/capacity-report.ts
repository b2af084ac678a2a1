// Collects from all routers and nodes the capacity that tables, indexes and partitions have consumed, and how often
// they exceeded a limit. `azimuth capacity` and the console show the report.
import { isDeletedTableName } from "@azimuth/model/table.ts";
import type { FetchJson } from "./http.ts";
import { listAt, numberAt, stringAt } from "./json-fields.ts";
import type { Member } from "./members.ts";
import { membersIn } from "./regions/region-sources.ts";

export interface Usage {
  readUnits: number;
  writeUnits: number;
  /** The number of throttled requests by reason, such as TableWriteKeyRangeThroughputExceeded. */
  readonly throttled: Record<string, number>;
  /** The same for requests that exceeded a limit and were served because the limit is not enforced. */
  readonly over: Record<string, number>;
}

/** The usage of a table or a global index, as a router returns it from GET /capacity. */
export interface TableOrIndexUsage {
  readonly table: string;
  readonly index?: string;
  /** The time of its first use since the routers started, in milliseconds since 1970. */
  readonly since: number;
  /** The total since the routers started. */
  readonly sinceStart: Usage;
  readonly lastHour: Usage;
  /** The approximate rate over the last minute. */
  readonly lastMinute: Rate;
  /** The peak read and write rates of the last hour. With several routers, this is an upper bound. */
  readonly busiestMinute: Rate;
}

/** A rate in capacity units per second. */
interface Rate {
  readonly readUnits: number;
  readonly writeUnits: number;
}

/** The units that a partition consumed and the requests that exceeded its limit, since its replicas were opened. */
export interface PartitionUsage {
  readonly partition: number;
  /** The table's name, followed by the index's if there is one, as in "Orders/ByDate". */
  readonly table: string;
  readonly readUnits: number;
  readonly writeUnits: number;
  readonly readsOver: number;
  readonly writesOver: number;
  /** How many of those requests were throttled. */
  readonly refused: number;
}

/** An item that received a large share of the requests that the routers have recorded. */
export interface HotKey {
  readonly table: string;
  /** The key as JSON: {"Id":{"S":"user-17"}}. */
  readonly key: string;
  readonly requests: number;
  readonly throttled: number;
}

export interface CapacityReport {
  readonly tables: readonly TableOrIndexUsage[];
  /** The hot keys, the most requested first. */
  readonly keys: readonly HotKey[];
  readonly partitions: readonly PartitionUsage[];
  /** One message for each process that did not respond. */
  readonly problems: readonly string[];
}

export interface CapacitySources {
  readonly routers: readonly Member[];
  readonly nodes: readonly Member[];
  readonly timeoutMs: number;
}

export function noUsage(): Usage {
  return { readUnits: 0, writeUnits: 0, throttled: {}, over: {} };
}

export function addUsage(left: Usage, right: Usage): Usage {
  return {
    readUnits: left.readUnits + right.readUnits,
    writeUnits: left.writeUnits + right.writeUnits,
    throttled: addCounts(left.throttled, right.throttled),
    over: addCounts(left.over, right.over),
  };
}

function addCounts(left: Usage["over"], right: Usage["over"]): Usage["over"] {
  const sums = { ...left };
  for (const [reason, count] of Object.entries(right)) sums[reason] = (sums[reason] ?? 0) + count;
  return sums;
}

/** Collects the report of the first region. */
export async function collectCapacity(fetchJson: FetchJson, sources: CapacitySources): Promise<CapacityReport> {
  const { timeoutMs } = sources;
  const { nodes, routers } = membersIn(sources);
  const problems: string[] = [];
  const askAll = async (members: readonly Member[], path: string): Promise<readonly unknown[]> => {
    const replies = await Promise.all(
      members.map(async ({ name, http }) => {
        const reply = await fetchJson(`http://${http}${path}`, { timeoutMs });
        if (reply.kind === "reply" && reply.status === 200) return [reply.body];
        problems.push(`${name} does not respond, so its counts are missing.`);
        return [];
      }),
    );
    return replies.flat();
  };
  const [ofRouters, ofNodes] = await Promise.all([askAll(routers, "/capacity"), askAll(nodes, "/status")]);
  const usages = ofRouters.flatMap((body) => listAt(body, "tables") as readonly TableOrIndexUsage[]);
  const keys = ofRouters.flatMap((body) => listAt(body, "keys") as readonly HotKey[]);
  const partitions = ofNodes.flatMap((body) => listAt(body, "groups").flatMap(usageOfReplica));
  return {
    tables: sumsByKey(usages, ({ table, index = "" }) => `${table}/${index}`, addTables),
    keys: sumsByKey(keys, ({ table, key }) => `${table} ${key}`, addKeys).toSorted(
      (left, right) => right.requests - left.requests,
    ),
    partitions: sumsByKey(partitions, ({ partition }) => String(partition), addPartitions),
    problems: problems.toSorted(),
  };
}

function usageOfReplica(group: unknown): readonly PartitionUsage[] {
  const { metered } = group as { readonly metered?: unknown };
  const [partition, table] = [numberAt(group, "group"), stringAt(group, "table")];
  if (metered === undefined || partition === null || table === null || isDeletedTableName(table)) return [];
  const count = (name: string): number => numberAt(metered, name) ?? 0;
  return [
    {
      partition,
      table,
      readUnits: count("readUnits"),
      writeUnits: count("writeUnits"),
      readsOver: count("readsOver"),
      writesOver: count("writesOver"),
      refused: count("refused"),
    },
  ];
}

/** Sums the values that have the same key, and returns the sums sorted by key. */
function sumsByKey<Value>(
  all: readonly Value[],
  keyOf: (one: Value) => string,
  add: (a: Value, b: Value) => Value,
): readonly Value[] {
  const byKey = new Map<string, Value>();
  for (const one of all) {
    const before = byKey.get(keyOf(one));
    byKey.set(keyOf(one), before === undefined ? one : add(before, one));
  }
  return [...byKey]
    .toSorted(([left], [right]) => left.localeCompare(right, "en", { numeric: true }))
    .map(([, sum]) => sum);
}

function addTables(left: TableOrIndexUsage, right: TableOrIndexUsage): TableOrIndexUsage {
  return {
    ...left,
    sinceStart: addUsage(left.sinceStart, right.sinceStart),
    lastHour: addUsage(left.lastHour, right.lastHour),
    since: Math.min(left.since, right.since),
    lastMinute: addRates(left.lastMinute, right.lastMinute),
    busiestMinute: addRates(left.busiestMinute, right.busiestMinute),
  };
}

function addKeys(left: HotKey, right: HotKey): HotKey {
  const { requests, throttled } = right;
  return { ...left, requests: left.requests + requests, throttled: left.throttled + throttled };
}

function addRates(left: Rate, right: Rate): Rate {
  return { readUnits: left.readUnits + right.readUnits, writeUnits: left.writeUnits + right.writeUnits };
}

function addPartitions(left: PartitionUsage, right: PartitionUsage): PartitionUsage {
  return {
    ...left,
    readUnits: left.readUnits + right.readUnits,
    writeUnits: left.writeUnits + right.writeUnits,
    readsOver: left.readsOver + right.readsOver,
    writesOver: left.writesOver + right.writesOver,
    refused: left.refused + right.refused,
  };
}

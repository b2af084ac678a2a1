// Gathers what tables, indexes and partitions have used of their capacity, and how often that was too much, from all
// routers and nodes. `azimuth capacity` and the console show it.
import type { FetchJson } from "./http.ts";
import { listAt, numberAt, stringAt } from "./json-fields.ts";
import type { Member } from "./members.ts";

export interface Usage {
  readUnits: number;
  writeUnits: number;
  /** Requests by the reason for which they were refused, such as TableWriteKeyRangeThroughputExceeded. */
  readonly throttled: Record<string, number>;
  /** The same for requests that were let through because the limit is only counted. */
  readonly over: Record<string, number>;
}

/** Of a table, or of one of its global indexes; what a router answers under GET /capacity. */
export interface UsageOfOne {
  readonly table: string;
  readonly index?: string;
  /** When it was first used since the routers were started, in milliseconds since 1970. */
  readonly since: number;
  /** Since the routers were started. */
  readonly sinceStart: Usage;
  readonly lastHour: Usage;
  /** Units per second over the last minute, about. */
  readonly lastMinute: Rate;
  /** Of the last hour, the most for reads and the most for writes; over several routers, no less than it was. */
  readonly busiestMinute: Rate;
}

/** Units per second. */
interface Rate {
  readonly readUnits: number;
  readonly writeUnits: number;
}

/** Units and requests over the limit of one partition, since its replicas were opened. */
export interface UsageOfPartition {
  readonly partition: number;
  /** With its index, as in "Orders/ByDate". */
  readonly table: string;
  readonly readUnits: number;
  readonly writeUnits: number;
  readonly readsOver: number;
  readonly writesOver: number;
}

/** An item that many of the requests were for that the routers remember. */
export interface HotKey {
  readonly table: string;
  /** As JSON: {"Id":{"S":"user-17"}}. */
  readonly key: string;
  readonly requests: number;
  readonly throttled: number;
}

export interface CapacityReport {
  readonly tables: readonly UsageOfOne[];
  /** Those asked for most come first. */
  readonly keys: readonly HotKey[];
  readonly partitions: readonly UsageOfPartition[];
  /** Sentences on processes that did not answer. */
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

export async function collectCapacity(
  fetchJson: FetchJson, { routers, nodes, timeoutMs }: CapacitySources,
): Promise<CapacityReport> {
  const problems: string[] = [];
  const askAll = async (members: readonly Member[], path: string): Promise<readonly unknown[]> => {
    const replies = await Promise.all(members.map(async ({ name, http }) => {
      const reply = await fetchJson(`http://${http}${path}`, { timeoutMs });
      if (reply.kind === "reply" && reply.status === 200) return [reply.body];
      problems.push(`${name} does not answer: what it has counted is left out.`);
      return [];
    }));
    return replies.flat();
  };
  const [ofRouters, ofNodes] = await Promise.all([askAll(routers, "/capacity"), askAll(nodes, "/status")]);
  const usages = ofRouters.flatMap((body) => listAt(body, "tables") as readonly UsageOfOne[]);
  const keys = ofRouters.flatMap((body) => listAt(body, "keys") as readonly HotKey[]);
  const partitions = ofNodes.flatMap((body) => listAt(body, "groups").flatMap(usageOfReplica));
  return {
    tables: sumsBy(usages, ({ table, index = "" }) => `${table}/${index}`, addTables),
    keys: sumsBy(keys, ({ table, key }) => `${table} ${key}`, addKeys)
      .toSorted((left, right) => right.requests - left.requests),
    partitions: sumsBy(partitions, ({ partition }) => String(partition), addPartitions),
    problems: problems.toSorted(),
  };
}

function usageOfReplica(group: unknown): readonly UsageOfPartition[] {
  const { metered } = group as { readonly metered?: unknown };
  const [partition, table] = [numberAt(group, "group"), stringAt(group, "table")];
  if (metered === undefined || partition === null || table === null) return [];
  const count = (name: string): number => numberAt(metered, name) ?? 0;
  return [{
    partition, table, readUnits: count("readUnits"), writeUnits: count("writeUnits"),
    readsOver: count("readsOver"), writesOver: count("writesOver"),
  }];
}

/** In the order of their names. */
function sumsBy<One>(all: readonly One[], nameOf: (one: One) => string, add: (a: One, b: One) => One): readonly One[] {
  const byName = new Map<string, One>();
  for (const one of all) {
    const before = byName.get(nameOf(one));
    byName.set(nameOf(one), before === undefined ? one : add(before, one));
  }
  return [...byName].toSorted(([left], [right]) => left.localeCompare(right, "en", { numeric: true }))
    .map(([, sum]) => sum);
}

function addTables(left: UsageOfOne, right: UsageOfOne): UsageOfOne {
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

function addPartitions(left: UsageOfPartition, right: UsageOfPartition): UsageOfPartition {
  return {
    ...left,
    readUnits: left.readUnits + right.readUnits,
    writeUnits: left.writeUnits + right.writeUnits,
    readsOver: left.readsOver + right.readsOver,
    writesOver: left.writesOver + right.writesOver,
  };
}

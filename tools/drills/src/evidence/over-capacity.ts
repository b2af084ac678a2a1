// Counts the requests of a drill that exceeded a limit of capacity and were served, because the limit is not enforced.
// Routers count them for tables and indexes, and storage nodes for partitions. A process that restarts loses its
// counts since the last reading, so every result is a lower bound.
import { excessOfPartition, usageName, type Excess } from "@azimuth/operator/capacity-messages.ts";
import type { CapacityReport } from "@azimuth/operator/capacity-report.ts";
import type { CapacityReading } from "./consumed-capacity.ts";

interface Counter extends Omit<Excess, "reason"> {
  /** The reason of the requests that exceeded a limit. Without it, the counter has those that were throttled. */
  readonly reason?: string;
  readonly partition?: number;
}

/** `readings` are in the order of time, from the drill's start to its end. */
export function findOverCapacity(readings: readonly CapacityReading[]): readonly Excess[] {
  const bySource = Map.groupBy(
    readings.flatMap(({ sources }) => sources),
    ({ name }) => name,
  );
  const rises = [...bySource.values()].flatMap(risesOf);
  // Where the limits are enforced, the few requests that cannot be refused also count as served.
  const enforced = new Set(rises.filter(({ reason }) => reason === undefined).map(({ table }) => table));
  return sumExcess(rises.filter((each): each is Counter & Excess => !enforced.has(each.table)));
}

/** Returns one entry for each table or index and each reason. */
export function sumExcess(all: readonly Excess[]): readonly Excess[] {
  return [...Map.groupBy(all, (each) => `${usageName(each)} ${each.reason}`).values()].map((own) => {
    const { table, index, reason } = own[0] as Excess;
    return { table, ...(index && { index }), reason, count: own.reduce((sum, { count }) => sum + count, 0) };
  });
}

/** Returns by how much the counters of one source have risen since its first reading. */
function risesOf([first, ...later]: CapacityReading["sources"]): readonly Counter[] {
  if (first === undefined) return [];
  const idOf = ({ table, index, partition, reason }: Counter) => JSON.stringify([table, index, partition, reason]);
  const countById = new Map(countersOf(first.report).map((counter) => [idOf(counter), counter.count]));
  const rises: Counter[] = [];
  for (const { report } of later) {
    for (const counter of countersOf(report)) {
      const before = countById.get(idOf(counter)) ?? 0;
      // A counter falls only when it begins anew.
      const count = counter.count < before ? counter.count : counter.count - before;
      if (count > 0) rises.push({ ...counter, count });
      countById.set(idOf(counter), counter.count);
    }
  }
  return rises;
}

function countersOf({ tables, partitions }: CapacityReport): readonly Counter[] {
  return [
    ...tables.flatMap(({ table, index, sinceStart: { over, throttled } }) => [
      ...Object.entries(over).map(([reason, count]) => ({ table, index, reason, count })),
      { table, index, count: Object.values(throttled).reduce((sum, count) => sum + count, 0) },
    ]),
    ...partitions.flatMap((usage) => {
      const { partition, refused } = usage;
      const over = excessOfPartition(usage.table, usage).map((excess) => ({ ...excess, partition }));
      const { table, index } = over[0] as Excess;
      return [...over, { table, index, partition, count: refused }];
    }),
  ];
}

// Measures the capacity units that the tables consumed during a drill, from the routers' counters at its start and end.
import {
  collectCapacity,
  type CapacityReport,
  type CapacitySources,
  type TableOrIndexUsage,
} from "@azimuth/operator/capacity-report.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { allNodesOf, type RegionalMembers } from "@azimuth/operator/regions/region-sources.ts";

export interface ConsumedCapacity {
  readonly readUnits: number;
  readonly writeUnits: number;
}

type Counters = readonly TableOrIndexUsage[];

/** The cluster's counters of capacity at one time. */
export interface CapacityReading {
  /** Those of the routers of all regions, or undefined if one is missing. */
  readonly tables: Counters | undefined;
  /** Those of each process that responded. */
  readonly sources: readonly { readonly name: string; readonly report: CapacityReport }[];
}

/** Returns undefined if a reading is missing, or if a counter began anew, as when its table was deleted. */
export function consumedBetween(before?: Counters, after?: Counters): ConsumedCapacity | undefined {
  if (before === undefined || after === undefined) return undefined;
  const continues = (first: TableOrIndexUsage): boolean =>
    after.some(({ table, index, since }) => table === first.table && index === first.index && since === first.since);
  if (!before.every(continues)) return undefined;
  const total = (counters: Counters, units: keyof ConsumedCapacity): number =>
    counters.reduce((sum, { sinceStart }) => sum + sinceStart[units], 0);
  const difference = (units: keyof ConsumedCapacity): number => total(after, units) - total(before, units);
  return { readUnits: difference("readUnits"), writeUnits: difference("writeUnits") };
}

/** Reads each process separately, so that the restart of one does not hide the counts of the others. */
export async function readCapacity(
  fetchJson: FetchJson,
  cluster: RegionalMembers & CapacitySources,
): Promise<CapacityReading> {
  const read = async (name: string, members: Partial<CapacitySources>) => ({
    name,
    report: await collectCapacity(fetchJson, { routers: [], nodes: [], timeoutMs: cluster.timeoutMs, ...members }),
  });
  const [routers, nodes] = await Promise.all([
    Promise.all(cluster.routers.map((router) => read(router.name, { routers: [router] }))),
    Promise.all(allNodesOf(cluster).map((node) => read(node.name, { nodes: [node] }))),
  ]);
  const hasResponded = ({ report }: { report: CapacityReport }): boolean => report.problems.length === 0;
  return {
    tables: routers.every(hasResponded) ? routers.flatMap(({ report }) => report.tables) : undefined,
    sources: [...routers, ...nodes].filter(hasResponded),
  };
}

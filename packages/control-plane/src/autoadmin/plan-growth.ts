// Plans splits that give a table the partitions that its capacity needs. A local cluster begins its tables with one
// partition, which serves a quarter of what a new on-demand table may have. That matters only where limits are
// enforced, so a table that is tagged for it (packages/capacity/src/enforcement.ts) is split until it has as many
// partitions as on a cluster that enforces them for all.
import { enforcementTag } from "@azimuth/capacity/enforcement.ts";
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { TableDefinition, Throughput } from "@azimuth/model/table.ts";
import { tokenToNumber } from "@azimuth/placement/token.ts";
import { initialPartitionCount } from "../decide/partition-count.ts";
import { command, type Action } from "./action.ts";
import type { ClusterView } from "./observations.ts";

/** Plans one split at a time for each table and index: it takes milliseconds, and then the next is planned. */
export function planGrowth(view: ClusterView): readonly Action[] {
  return [...view.state.tables.values()]
    .filter(({ status, tags }) => status === "ACTIVE" && tags[enforcementTag] === "enforce")
    .flatMap((table) => throughputsOf(table).flatMap(([id, throughput]) => planSplit(view, table, id, throughput)));
}

/** Returns the throughput of the table and of each global index, with their ids. */
function throughputsOf(
  { tableId, throughput, indexes = [] }: TableDefinition,
): readonly (readonly [number, Throughput])[] {
  const others = indexes.filter(({ kind, status }) => kind === "global" && status === "ACTIVE");
  return [[tableId, throughput], ...others.map((index) => [index.indexId, index.throughput] as const)];
}

function planSplit(
  view: ClusterView, { billingMode }: TableDefinition, id: number, throughput: Throughput,
): readonly Action[] {
  const records = view.state.partitionsOf(id);
  const isSplitting = records.some(({ splitting }) => splitting !== undefined);
  if (isSplitting || records.length >= initialPartitionCount({ billingMode, throughput })) return [];
  const [widest] = records.filter((record) => canBeSplit(view, record))
    .toSorted((left, right) => Number(widthOf(right) - widthOf(left)));
  if (widest === undefined) return [];
  const { partition, epoch } = widest;
  return [command({ operation: "StartSplit", partition, epoch, why: { cause: "capacity" } })];
}

/** `splitRests` means that a split would have to wait, as for an index that lags. */
function canBeSplit(view: ClusterView, { partition, replacing, firstToken, lastToken }: PartitionRecord): boolean {
  const { leader } = view.group(partition);
  return leader !== undefined && leader.splitRests !== true && replacing === undefined && firstToken < lastToken;
}

function widthOf({ firstToken, lastToken }: PartitionRecord): bigint {
  return tokenToNumber(lastToken) - tokenToNumber(firstToken);
}

// Decides whether the cluster map allows a split within a partition key (decision 35).
import type { IndexDefinition, TableDefinition } from "@azimuth/model/table.ts";
import type { SplitBlocker } from "@azimuth/placement/boundary.ts";
import type { NodeRecord } from "./cluster-map.ts";

/**
 * The version that nodes register and routers send with their pings. Version 0 routes by the token alone, version 1
 * stops without asking the control plane, and version 2 stores one change in each record of the index queue.
 */
export const protocolVersion = 3;
/** The first version that routes within a partition key. */
export const keySplitsVersion = 1;
/** The first version that reads packed records of the index queue. */
export const packedQueueVersion = 3;

interface IndexedTable extends Pick<TableDefinition, "tableId" | "name"> {
  readonly indexes?: readonly Pick<IndexDefinition, "indexId" | "kind" | "vector">[] | undefined;
}

/** Returns why a table, or its global index with this id, keeps each partition key whole; undefined if it need not. */
export function wholeKeysReason(
  { tableId, name, indexes = [] }: IndexedTable,
  tableOrIndexId: number,
): SplitBlocker | undefined {
  if (name.startsWith("$")) return "system-table";
  if (tableOrIndexId === tableId) return indexes.some(({ kind }) => kind === "local") ? "local-index" : undefined;
  return indexes.find(({ indexId }) => indexId === tableOrIndexId)?.vector ? "vector-index" : undefined;
}

/** Returns whether a node that may return has last run an earlier version. */
export function hasOutdatedNode(nodes: Iterable<NodeRecord>, version = keySplitsVersion): boolean {
  for (const { retired, protocol = 0 } of nodes) if (retired !== true && protocol < version) return true;
  return false;
}

/** Returns the earliest version that may join the cluster or return to it. */
export function requiredProtocol(nodes: Iterable<NodeRecord>): number {
  return Math.max(0, ...Array.from(nodes, ({ protocolMin = 0 }) => protocolMin));
}

/** Returns whether a version may become required. A node that is down could be rolled back before it learns of that. */
export function mayRequireProtocol(nodes: Iterable<NodeRecord>, version: number): boolean {
  const members = [...nodes].filter(({ retired }) => retired !== true);
  return !hasOutdatedNode(members, version) && members.every(({ state }) => state !== "down");
}

// What membership changes need to know about the replication of items. Any router of the region may ask, repeatedly.
// A promise may reject if the answer is not available now; the question is then asked again.
import type { GlobalMember } from "@azimuth/model/global-table.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";

/** The progress of an eventually consistent table's changes from this region to others. */
export interface EventualProgress {
  /** Whether this region has sent a new replica everything that it must have before it becomes ACTIVE. */
  isBackfilled(table: TableDefinition, destination: GlobalMember): Promise<boolean>;
  /** Whether all other replicas have every write that this region made up to `time`, in milliseconds since 1970. */
  isDelivered(table: TableDefinition, time: number): Promise<boolean>;
}

/** The progress of a strongly consistent table's journal in this region. */
export interface StrongProgress {
  /** Whether this region's table has every write that was acknowledged, in any region, before the call. */
  isCaughtUp(table: TableDefinition): Promise<boolean>;
}

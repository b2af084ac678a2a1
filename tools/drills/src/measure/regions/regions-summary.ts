// The part of a drill's verdict that concerns regions and global tables, as the JSON report has it. Times are in
// milliseconds since 1970.
import type { Consistency } from "@azimuth/model/global-table.ts";

export interface RegionsSummary {
  readonly traffic: readonly RegionTraffic[];
  /** The global tables that the application used. */
  readonly tables: readonly { name: string; consistency: Consistency; regions: readonly string[] }[];
  /** The number of acknowledged writes to eventually consistent tables that were checked for conflicts. */
  readonly checkedWrites: number;
  /** The number of acknowledged writes to strongly consistent tables. */
  readonly strongWrites: number;
  /** The acknowledged writes that last-writer-wins discarded, oldest first. */
  readonly discardedWrites: readonly DiscardedWrite[];
  /** The reason why more writes may have been discarded; null if the evidence is complete. */
  readonly missingEvidence: string | null;
  readonly lag: readonly LinkLag[];
  readonly failovers: readonly Failover[];
  /**
   * The span of acknowledged writes that the new region lacked at the worst failover. Without a failover, the longest
   * time for which a write existed in one region only. Null if no write was measured.
   */
  readonly recoveryPointMs: number | null;
  /** The longest time without a successful write at a failover, or else the longest outage of a global table. */
  readonly recoveryTimeMs: number | null;
}

export interface RegionTraffic {
  readonly region: string;
  readonly calls: number;
  readonly failed: number;
  /** How long none of the region's routers ran. The calls of that time are not recorded. */
  readonly downMs: number;
}

export interface DiscardedWrite {
  readonly table: string;
  /** The item's key as JSON. */
  readonly key: string;
  readonly discarded: ShownWrite;
  readonly replacedBy: ShownWrite;
}

export interface ShownWrite {
  readonly region: string;
  /** The time of the response. For a write without a record, the time of its version. */
  readonly at: number;
  /** The time that decided the conflict, by the clock of the storage node. */
  readonly versionTime: number;
  /** Null if the request was not recorded, such as a deletion by TTL. */
  readonly requestId: string | null;
  /** For example "UpdateItem ADD visits 1". */
  readonly request: string;
  /** The item after the write, as text: "deleted" if there is none, and null if it is unknown. */
  readonly item: string | null;
}

export interface LinkLag {
  readonly table: string;
  readonly from: string;
  readonly to: string;
  readonly writes: number;
  readonly medianMs: number | null;
  readonly longestMs: number | null;
  /** The writes that had not arrived at the end. They count with their age. */
  readonly pending: number;
  /** The writes whose arrival is missing from the logs. */
  readonly unmeasured: number;
}

export interface Failover {
  readonly table: string;
  readonly from: string;
  readonly to: string;
  /** The start of the first successful write in the new region. */
  readonly at: number;
  /** The number of acknowledged writes that had not arrived there. */
  readonly unreplicated: number;
  /** The time from the oldest of them to the last successful write in the old region. */
  readonly recoveryPointMs: number;
  /** The time from that write to the first successful one in the new region. */
  readonly recoveryTimeMs: number;
  /** False if records are missing, so that more writes may have been unreplicated. */
  readonly isComplete: boolean;
}

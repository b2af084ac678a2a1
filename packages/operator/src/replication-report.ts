// What a router reports about the eventually consistent global tables of its region. Drills, the status and the
// console read it from the admin API of a cluster with regions:
//
//   GET /replication                      → ReplicationReport: the backlog for each table and destination. Every router
//                                           of a region reports the same, so one is enough
//   GET /replication/arrivals?after=17    → RecordedArrivals: the changes that this router received from other regions,
//                                           after number 17. There may be more: repeat the call with the last number
//
// Times are milliseconds since 1970 on the router's clock, except those of versions.
import type { ItemVersion } from "@azimuth/model/item-version.ts";

export interface ReplicationReport {
  readonly router: string;
  readonly region: string;
  /** The time at which the router began to ask the partitions. */
  readonly now: number;
  readonly backlogs: readonly ReplicationBacklog[];
}

/** The changes of a table that this region has accepted, and that another region has not acknowledged. */
export interface ReplicationBacklog {
  readonly table: string;
  readonly destination: string;
  readonly unsent: number;
  /** The age of the oldest unsent change; 0 if there is none. */
  readonly oldestAgeMs: number;
  /** Whether the items that existed when the destination was added are still being copied. */
  readonly isCopying: boolean;
  /** False if a partition did not respond. The figures above then cover only the others. */
  readonly isComplete: boolean;
  /** Every write that was acknowledged here before this time has arrived. Null while copying, or if not complete. */
  readonly arrivedThrough: number | null;
}

export interface RecordedArrivals {
  readonly router: string;
  readonly region: string;
  /** Identifies the router's current start. Numbers begin at 1 again when it changes. */
  readonly run: string;
  readonly now: number;
  /** The number of arrivals after the given number that had already been discarded. */
  readonly missed: number;
  readonly arrivals: readonly Arrival[];
  /** The number of the newest arrival. */
  readonly newest: number;
}

/** A change that arrived from another region. The same one may arrive again, also at another router. */
export interface Arrival {
  readonly number: number;
  readonly table: string;
  /** The item's key, in the form of RequestRecord.keys. */
  readonly key: string;
  /** The region that sent the change. While items are copied, it may differ from the version's region. */
  readonly from: string;
  readonly version: ItemVersion;
  readonly isDeletion: boolean;
  /** The CRC-32 of the item's stored encoding; 0 for a deletion. */
  readonly checksum: number;
  /** That encoding in base64. Present for an item of at most 1 KB, while the router records whole requests. */
  readonly item?: string;
  /** The time at which the partition's response reached the router. */
  readonly at: number;
  /** "lost": a newer version was stored. "repeated": this version had arrived before. */
  readonly result: "applied" | "lost" | "repeated";
  /** The version that was stored before; null if there was neither an item nor a tombstone. */
  readonly found: ItemVersion | null;
}

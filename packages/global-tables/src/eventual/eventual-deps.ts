// The dependencies of eventually consistent replication, beyond those of all parts of global tables.
import type { StateTable } from "@azimuth/consumers/state-table.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Arrival } from "@azimuth/operator/replication-report.ts";
import type { GlobalTablesDeps } from "../global-tables-deps.ts";

export interface EventualDeps extends GlobalTablesDeps {
  /** Unlike `clock`, this clock keeps advancing while the process is paused. */
  readonly steadyClock: Clock;
  /** The system table in which routers write their heartbeats. */
  readonly heartbeats: StateTable;
  /** Records a change that has arrived in this region. */
  arrived(arrival: ArrivedChange): void;
  /** Adds a value to CloudWatch's ReplicationLatency. */
  replicated(table: string, destination: string, latencyMs: number): void;
}

export interface ArrivedChange extends Omit<Arrival, "number" | "table" | "key" | "at" | "item" | "checksum"> {
  readonly table: TableDefinition;
  /** ItemPosition.key. */
  readonly key: Uint8Array;
  /** Null for a deletion. */
  readonly item: Uint8Array | null;
}

// What a drill knows about the replication between regions, besides the request log: the changes that arrived in each
// region, and where the evidence is incomplete. arrival-reader.ts collects it.
import type { Arrival } from "@azimuth/operator/replication-report.ts";

export interface ReplicationLog {
  /** All regions of the cluster, the first region first. */
  readonly regions: readonly string[];
  readonly arrivals: readonly RegionArrival[];
  /** The regions in which some arrivals may not have been recorded. */
  readonly lacksArrivals: ReadonlySet<string>;
  /** The regions in which some requests may not have been recorded. */
  readonly lacksRequests: ReadonlySet<string>;
  /** Whether every write that was acknowledged before `ended` has arrived in all replicas. */
  readonly isDrained: boolean;
  /** When the drill began to wait for that, in milliseconds since 1970. */
  readonly ended: number;
}

/** `at` is by this process's clock. */
export interface RegionArrival extends Omit<Arrival, "number" | "from"> {
  /** The receiving region. */
  readonly region: string;
}

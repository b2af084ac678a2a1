// The `cluster` of a drill, which docs/reference/experiments.md describes. A value keeps the name that it has in the
// file. Times are in milliseconds, sizes in bytes, and rates in bytes per second.

export interface ClusterSpec {
  readonly zones?: number;
  readonly nodesPerZone?: number;
  readonly routers?: number;
  readonly replicas?: number;
  readonly placement?: "balanced" | "ring";
  readonly ringPoints?: number;

  readonly partitions?: number;
  readonly partitionSize?: number;
  readonly tableSize?: number;
  readonly capacity?: "count" | "enforce";
  readonly partitionReads?: number;
  readonly partitionWrites?: number;
  readonly splitSize?: number;
  readonly splitAfter?: number;

  readonly electionTimeout?: number;
  readonly electionJitter?: number;
  readonly heartbeatInterval?: number;
  readonly failureTimeout?: number;
  readonly routerTimeout?: number;
  readonly maskGrayFailures?: boolean;
  readonly loadShedding?: boolean;
  readonly concurrentRepairs?: number;
  readonly snapshotRate?: number;

  readonly zoneLatency?: number;
  readonly localLatency?: number;
  readonly jitter?: number;
  readonly bandwidth?: number;
  readonly syncTime?: number;
  readonly serviceTime?: number;
  readonly restoreRate?: number;
}

// The parameters of DynamoDB's throttling. The rules in this package take them as arguments, and have no I/O.
import { tableUnitsMax, type Throughput } from "@azimuth/model/table.ts";

export interface CapacityRules {
  /** The units per second of a partition (developer guide, "Partitions and data distribution"). */
  readonly ceiling: Throughput;
  /** The read units of all replicas together with eventual consistency, as a multiple of the ceiling's. */
  readonly eventualReadFactor: number;
  /** The seconds of unused provisioned capacity that are kept (developer guide, "Burst capacity"). */
  readonly burstSeconds: number;
  /**
   * The writes that may wait for a global index before its table is throttled, in seconds of the ceiling. AWS
   * documents the buffer, but not its size.
   */
  readonly indexBufferSeconds: number;
  /** The account's quota of units per second for one table or index, for reads and for writes. */
  readonly tableQuota: number;
  /** The multiple of its previous peak for which an on-demand table has partitions. */
  readonly peakFactor: number;
  /** The minutes after which traffic counts as a previous peak. */
  readonly peakMinutes: number;
  /**
   * The minutes from a breach of auto scaling's target to the new capacity. The developer guide gives no figure: the
   * alarm can lag by a few minutes, and the update takes several.
   */
  readonly scalingDelayMinutes: number;
  /** The seconds of an unused on-demand maximum that are kept. AWS may allow more, but promises none. */
  readonly maximumBurstSeconds: number;
}

export const dynamoDbRules: CapacityRules = {
  ceiling: { readUnits: 3000, writeUnits: 1000 },
  eventualReadFactor: 1.5,
  burstSeconds: 300,
  indexBufferSeconds: 10,
  tableQuota: tableUnitsMax,
  peakFactor: 2,
  peakMinutes: 30,
  scalingDelayMinutes: 3,
  maximumBurstSeconds: 1,
};

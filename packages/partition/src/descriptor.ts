// The description of a partition: its number, its table or index, its range of tokens (partition key hashes), and the
// version of that range (epoch), which detects requests routed by a stale cluster map. A storage node creates each
// replica from one and stores it, to find the replica's data again after a restart.
export interface PartitionDescriptor {
  readonly partition: number;
  readonly tableId: number;
  readonly firstToken: string;
  readonly lastToken: string;
  readonly epoch: number;
  /** The ids of the local secondary indexes stored in this partition; absent if there are none. */
  readonly localIndexes?: readonly number[];
}

/** The part of a partition's range that a split changes. */
export interface RangeVersion {
  readonly epoch: number;
  readonly lastToken: string;
}

export function rangeVersionOf({ epoch, lastToken }: PartitionDescriptor): RangeVersion {
  return { epoch, lastToken };
}

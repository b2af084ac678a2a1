// The hidden version of an item of a global table. Clients never see it. The regions compare versions to agree on the
// last writer of an item.

export interface ItemVersion {
  /**
   * With eventual consistency, the time of the write in microseconds since 1970, by the clock of the partition's
   * leader; 0 for an item that was written before its table became global. With strong consistency, an index in the
   * table's journal.
   */
  readonly time: number;
  /** The region that accepted the write. It decides between equal times. */
  readonly region: string;
}

/** The versions that a write to a global table created and replaced. */
export interface WriteVersions {
  readonly created: ItemVersion;
  /** The version of the item or its tombstone before the write; null if there was neither. */
  readonly replaced: ItemVersion | null;
  readonly isDeletion: boolean;
  /**
   * Present if `replaced` is null and tombstones have been removed. The write then follows every version of its item
   * with a time up to this one.
   */
  readonly purgedThrough?: number;
}

export const microsecondsPerMs = 1000;

/** Returns a negative number if `left` is older, a positive one if it is newer, and 0 if both are the same. */
export function compareVersions(left: ItemVersion, right: ItemVersion): number {
  if (left.time !== right.time) return left.time - right.time;
  return left.region === right.region ? 0 : left.region < right.region ? -1 : 1;
}

// A node's memory budget for the vectors of its partitions, in bytes. A partition evicts others only if they have not
// been searched for a while. A search goes to all partitions of an index, so in an index that is too large each would
// otherwise evict the next, and none would ever be searched in memory.
import { vectorsIdleMs } from "../limits.ts";

/** A replica. It may drop its vectors by itself. */
export interface VectorOwner {
  vectors: { readonly bytes: number } | undefined;
}

export class VectorMemory {
  readonly #bytesMax: number;
  /** The time of each owner's last search, least recent first. */
  readonly #searchedAtByOwner = new Map<VectorOwner, number>();

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Returns whether a replica that is searched `now` may hold `bytes`. If not, its vectors are evicted. */
  grant(owner: VectorOwner, bytes: number, now: number): boolean {
    const owners = this.#searchedAtByOwner;
    owners.delete(owner);
    let missing = bytes - this.#bytesMax;
    for (const other of owners.keys()) {
      if (other.vectors === undefined) owners.delete(other);
      else missing += other.vectors.bytes;
    }
    const leaving: VectorOwner[] = [];
    for (const [other, searchedAt] of owners) {
      if (missing <= 0 || now - searchedAt < vectorsIdleMs) break;
      missing -= other.vectors!.bytes;
      leaving.push(other);
    }
    for (const each of missing > 0 ? [owner] : leaving) each.vectors = undefined;
    if (missing <= 0) owners.set(owner, now);
    return missing <= 0;
  }
}

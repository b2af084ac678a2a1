// Finds the point at which the leader would divide a partition that has grown too large: before the partition key at
// which half of its bytes are reached, so that both halves are about the same size, however the keys are spread. A walk
// over the first half of the items finds it; it is recomputed when the partition has grown by a quarter or has a new
// leader. The previous point stays valid during the walk; otherwise a partition that grows by a quarter between two
// calls would never have one.
//
// A partition that holds a single partition key cannot be divided.
import type { Engine } from "@azimuth/storage/engine.ts";
import { partitionRange, tablePrefixBytes } from "@azimuth/storage/keys/item-key.ts";
import { readToken } from "@azimuth/storage/keys/token-bytes.ts";
import { walkRange } from "@azimuth/storage/walk-range.ts";
import { rangeChunkBytes } from "../limits.ts";
import type { ReplicaState } from "../replica-state.ts";
import type { SplitCause } from "@azimuth/cluster/events/cluster-event.ts";

interface SplitSearch {
  readonly epoch: number;
  readonly term: number;
  /** The partition's size when the search started. */
  readonly bytes: number;
  /** The split point, or during a search the previous one for this range; undefined if there is none. */
  at: string | undefined;
}

const growthBeforeRecompute = 1.25;
/** The minimum share of all bytes in the first half, if there is a choice. */
const smallestPart = 0.25;

export class SplitPoint {
  readonly #engine: Pick<Engine, "iterate">;
  readonly #state: ReplicaState;
  #found: SplitSearch | undefined;
  #bytesMax = Infinity;

  constructor(engine: Pick<Engine, "iterate">, state: ReplicaState) {
    this.#engine = engine;
    this.#state = state;
  }

  /**
   * Returns the first token (key hash) of the second half; undefined while it is unknown or not needed. Call it
   * periodically.
   */
  find(bytesMax: number): string | undefined {
    const { readyTerm: term, statistics: { bytes }, descriptor: { epoch } } = this.#state;
    this.#bytesMax = bytesMax;
    if (term === 0 || bytes <= bytesMax) return undefined;
    const found = this.#found;
    const isStale = found?.epoch !== epoch || found.term !== term || bytes >= found.bytes * growthBeforeRecompute;
    if (!isStale) return found.at;
    this.#found = { epoch, term, bytes, at: found?.epoch === epoch ? found.at : undefined };
    this.#walk(this.#found);
    return this.#found.at;
  }

  /** The size and the limit, if `find` has just returned a point. */
  get cause(): SplitCause | undefined {
    const { readyTerm, statistics: { bytes } } = this.#state;
    const isFound = readyTerm !== 0 && bytes > this.#bytesMax && this.#found?.at !== undefined;
    return isFound ? { cause: "size", bytes, limitBytes: this.#bytesMax } : undefined;
  }

  #walk(found: SplitSearch): void {
    const { tableId, firstToken, lastToken } = this.#state.descriptor;
    const range = { ...partitionRange(tableId, firstToken, lastToken), chunkBytes: rangeChunkBytes };
    let passed = 0;
    let current: { readonly token: string; readonly passedBefore: number } | undefined;
    walkRange(this.#engine, range, (pairs) => {
      if (this.#found !== found) return "stop";
      for (const { key, value } of pairs) {
        const token = readToken(key, tablePrefixBytes);
        if (token !== current?.token) current = { token, passedBefore: passed };
        passed += value.length;
        const isHere = passed >= found.bytes / 2 && current.passedBefore >= found.bytes * smallestPart;
        if (isHere) return "stop";
      }
      return undefined;
    }, () => {
      const at = current?.passedBefore === 0 ? undefined : current?.token;
      found.at = at === firstToken ? undefined : at;
    });
  }
}

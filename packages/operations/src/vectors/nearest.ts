// Keeps the k nearest of the entries offered to it, in a max-heap with the farthest on top, so that most offers cost
// one comparison. Ties in rank are broken by key, so that the result never depends on the order of the offers.
import { compareBytes } from "@azimuth/foundation/bytes.ts";

export interface Ranked {
  /** The nearest entry has the lowest rank. */
  readonly rank: number;
  readonly key: Uint8Array;
}

export class Nearest<Entry extends Ranked = Ranked> {
  readonly #countMax: number;
  /** A binary heap: each entry is farther than its two children. */
  readonly #heap: Entry[] = [];

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /** Whether an entry of this rank may be among the nearest; one of an equal rank may. */
  mayTake(rank: number): boolean {
    return this.#heap.length < this.#countMax || rank <= this.#heap[0]!.rank;
  }

  offer(entry: Entry): void {
    const heap = this.#heap;
    if (heap.length < this.#countMax) {
      heap.push(entry);
      this.#siftUp(heap.length - 1);
    } else if (compareRanked(entry, heap[0]!) < 0) {
      heap[0] = entry;
      this.#siftDown();
    }
  }

  /** Returns the entries from the nearest to the farthest. */
  all(): readonly Entry[] {
    return this.#heap.toSorted(compareRanked);
  }

  #siftUp(from: number): void {
    const heap = this.#heap;
    for (let at = from; at > 0;) {
      const parent = (at - 1) >> 1;
      if (compareRanked(heap[at]!, heap[parent]!) <= 0) return;
      [heap[at], heap[parent]] = [heap[parent]!, heap[at]!];
      at = parent;
    }
  }

  #siftDown(): void {
    const heap = this.#heap;
    for (let at = 0; ;) {
      const [left, right] = [2 * at + 1, 2 * at + 2];
      let farthest = at;
      if (left < heap.length && compareRanked(heap[left]!, heap[farthest]!) > 0) farthest = left;
      if (right < heap.length && compareRanked(heap[right]!, heap[farthest]!) > 0) farthest = right;
      if (farthest === at) return;
      [heap[at], heap[farthest]] = [heap[farthest]!, heap[at]!];
      at = farthest;
    }
  }
}

export function compareRanked(left: Ranked, right: Ranked): number {
  return left.rank === right.rank ? compareBytes(left.key, right.key) : left.rank - right.rank;
}

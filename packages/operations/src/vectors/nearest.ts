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
      this.#rise(heap.length - 1);
    } else if (compareRanked(entry, heap[0]!) < 0) {
      heap[0] = entry;
      this.#sink();
    }
  }

  /** Returns the entries from the nearest to the farthest. */
  all(): readonly Entry[] {
    return this.#heap.toSorted(compareRanked);
  }

  #rise(from: number): void {
    const heap = this.#heap;
    for (let place = from; place > 0;) {
      const above = (place - 1) >> 1;
      if (compareRanked(heap[place]!, heap[above]!) <= 0) return;
      [heap[place], heap[above]] = [heap[above]!, heap[place]!];
      place = above;
    }
  }

  #sink(): void {
    const heap = this.#heap;
    for (let place = 0; ;) {
      const [left, right] = [2 * place + 1, 2 * place + 2];
      let farthest = place;
      if (left < heap.length && compareRanked(heap[left]!, heap[farthest]!) > 0) farthest = left;
      if (right < heap.length && compareRanked(heap[right]!, heap[farthest]!) > 0) farthest = right;
      if (farthest === place) return;
      [heap[place], heap[farthest]] = [heap[farthest]!, heap[place]!];
      place = farthest;
    }
  }
}

export function compareRanked(left: Ranked, right: Ranked): number {
  return left.rank === right.rank ? compareBytes(left.key, right.key) : left.rank - right.rank;
}

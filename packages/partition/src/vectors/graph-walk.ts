// A best-first walk over one layer of the vector graph (HNSW), whose nodes are rows: the numbers of vectors. It always
// follows the links of the nearest row that it has not expanded yet, and ends when that row is farther than all of the
// `width` nearest so far. It goes step by step, so that its caller can pause it or abandon it.
import { RowHeap } from "./row-heap.ts";

/** For each row, the rows that it links to. */
export type Layer = (number[] | undefined)[];

/** Returns a row's distance from the query vector; the nearest row has the lowest rank. */
export type RowRanker = (row: number) => number;

export interface RankedRow {
  readonly row: number;
  readonly rank: number;
}

export interface Goal {
  readonly rank: RowRanker;
  /** How many rows are kept. A wider walk takes longer and misses less. */
  readonly width: number;
  /** Rows that fail this are walked through, but not kept. */
  readonly accepts: (row: number) => boolean;
}

export class GraphWalk {
  readonly #layer: Layer;
  readonly #goal: Goal;
  readonly #seen = new Set<number>();
  readonly #open = new RowHeap();
  /** The best rows so far, with negated ranks so that the farthest is on top. */
  readonly #kept = new RowHeap();

  constructor(layer: Layer, start: number, goal: Goal) {
    this.#layer = layer;
    this.#goal = goal;
    this.#visit(start);
  }

  /** Rows that have been compared. */
  get compared(): number {
    return this.#seen.size;
  }

  /** Follows the links of one row; false when the walk has ended. */
  step(): boolean {
    if (this.#open.size === 0 || this.#open.lowestRank > this.#bound()) return false;
    for (const row of this.#layer[this.#open.pop()]!) {
      if (!this.#seen.has(row)) this.#visit(row);
    }
    return true;
  }

  /** Walks to the end, and returns the rows that were kept, nearest first. */
  finish(): readonly RankedRow[] {
    while (this.step());
    const found: RankedRow[] = [];
    while (this.#kept.size > 0) found.push({ rank: -this.#kept.lowestRank, row: this.#kept.pop() });
    return found.toReversed();
  }

  #visit(row: number): void {
    this.#seen.add(row);
    const rank = this.#goal.rank(row);
    if (rank >= this.#bound()) return;
    this.#open.push(row, rank);
    if (!this.#goal.accepts(row)) return;
    this.#kept.push(row, -rank);
    if (this.#kept.size > this.#goal.width) this.#kept.pop();
  }

  #bound(): number {
    return this.#kept.size < this.#goal.width ? Number.POSITIVE_INFINITY : -this.#kept.lowestRank;
  }
}

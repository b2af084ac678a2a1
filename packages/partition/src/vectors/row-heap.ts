// A binary heap of row numbers with the lowest rank on top. A walk of the vector graph pushes thousands of rows, so
// ranks and rows are stored in two arrays and no object is allocated for an entry.

export class RowHeap {
  readonly #ranks: number[] = [];
  readonly #rows: number[] = [];

  get size(): number {
    return this.#rows.length;
  }

  /** The heap must not be empty. */
  get lowestRank(): number {
    return this.#ranks[0]!;
  }

  push(row: number, rank: number): void {
    let place = this.size;
    while (place > 0) {
      const above = (place - 1) >> 1;
      if (this.#ranks[above]! <= rank) break;
      this.#set(place, this.#rows[above]!, this.#ranks[above]!);
      place = above;
    }
    this.#set(place, row, rank);
  }

  /** Removes and returns the row with the lowest rank. The heap must not be empty. */
  pop(): number {
    const ranks = this.#ranks;
    const top = this.#rows[0]!;
    const row = this.#rows.pop()!;
    const rank = ranks.pop()!;
    let place = 0;
    for (let below = 1; below < ranks.length; below = 2 * place + 1) {
      if (below + 1 < ranks.length && ranks[below + 1]! < ranks[below]!) below++;
      if (ranks[below]! >= rank) break;
      this.#set(place, this.#rows[below]!, ranks[below]!);
      place = below;
    }
    if (ranks.length > 0) this.#set(place, row, rank);
    return top;
  }

  #set(place: number, row: number, rank: number): void {
    this.#rows[place] = row;
    this.#ranks[place] = rank;
  }
}

// A binary heap of row numbers (one row per vector) with the lowest rank (distance) on top. A walk of the vector graph
// pushes thousands of rows, so ranks and rows are stored in two arrays and no object is allocated for an entry.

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
    let position = this.size;
    while (position > 0) {
      const parent = (position - 1) >> 1;
      if (this.#ranks[parent]! <= rank) break;
      this.#set(position, this.#rows[parent]!, this.#ranks[parent]!);
      position = parent;
    }
    this.#set(position, row, rank);
  }

  /** Removes and returns the row with the lowest rank. The heap must not be empty. */
  pop(): number {
    const ranks = this.#ranks;
    const top = this.#rows[0]!;
    const row = this.#rows.pop()!;
    const rank = ranks.pop()!;
    let position = 0;
    for (let child = 1; child < ranks.length; child = 2 * position + 1) {
      if (child + 1 < ranks.length && ranks[child + 1]! < ranks[child]!) child++;
      if (ranks[child]! >= rank) break;
      this.#set(position, this.#rows[child]!, ranks[child]!);
      position = child;
    }
    if (ranks.length > 0) this.#set(position, row, rank);
    return top;
  }

  #set(position: number, row: number, rank: number): void {
    this.#rows[position] = row;
    this.#ranks[position] = rank;
  }
}

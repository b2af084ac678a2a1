// Finds out whether a column of numbers with a decimal point has versions, of which a number would lose the last zero:
// 1.10 follows 1.9, and is not 1.1. A program writes decimals either all with the same length (1.50, 2.75) or without
// such a zero (12.75, 980.0, 3.5), so neither kind of column is taken for versions.

/** Neither part of a version has a sign or a leading zero. The length of its first part bounds the memory. */
const version = /^(\d{1,4})(?:\.(0+|[1-9]\d*))?$/;

export class VersionGuess<Cell> {
  #isPossible = true;
  /** The fewest decimals of any cell that has some, in all and by the part before the point. */
  #decimalsMin = Infinity;
  readonly #decimalsMinByMajor = new Map<string, number>();
  /** The first cell such as 1.10 for each part before the point. */
  readonly #paddedByMajor = new Map<string, { readonly cell: Cell; readonly decimals: number }>();

  see(text: string, cell: Cell): void {
    if (!this.#isPossible) return;
    const [, major, minor] = version.exec(text) ?? [];
    if (major === undefined) return void (this.#isPossible = false);
    if (minor === undefined) return;
    const decimals = minor.length;
    this.#decimalsMin = Math.min(this.#decimalsMin, decimals);
    this.#decimalsMinByMajor.set(major, Math.min(this.#decimalsMinByMajor.get(major) ?? Infinity, decimals));
    if (/^[1-9]\d*0$/.test(minor) && !this.#paddedByMajor.has(major))
      this.#paddedByMajor.set(major, { cell, decimals });
  }

  /** Returns a cell that may be a version. It is likely one beside a shorter cell with the same first part. */
  result(): { readonly cell: Cell; readonly isLikely: boolean } | undefined {
    if (!this.#isPossible) return undefined;
    const candidates = [...this.#paddedByMajor]
      .filter(([, { decimals }]) => decimals > this.#decimalsMin)
      .map(([major, { cell, decimals }]) => ({
        cell,
        isLikely: decimals > (this.#decimalsMinByMajor.get(major) ?? Infinity),
      }));
    return candidates.find(({ isLikely }) => isLikely) ?? candidates[0];
  }
}

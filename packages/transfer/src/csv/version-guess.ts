// Finds out whether a column of numbers with a decimal point has versions, of which a number would lose the last zero:
// 1.10 follows 1.9, and is not 1.1. A column has none if a cell cannot be a version (4.05, 12.00, -2.5), or if it is
// written like a price list: with the same number of decimals throughout, and with several first parts. A column
// of years and months (22.04, 22.10) may have versions too.

/** Neither part of a version has a sign or a leading zero. The length of its first part bounds the memory. */
const version = /^(\d{1,4})(?:\.(0|[1-9]\d*))?$/;
const yearAndMonth = /^(\d\d){1,2}\.(0[1-9]|1[0-2])$/;
const rememberedCellsMax = 10_000;
/** Versions with more first parts would not all have second parts of one length. Prices such as 2.49 and 2.50 do. */
const majorsMax = 3;

interface PaddedCell<Cell> {
  readonly cell: Cell;
  readonly major: string;
  readonly minor: string;
}

export class VersionGuess<Cell> {
  #isPossible = true;
  #hasOnlyMonths = true;
  #october: Cell | undefined;
  /** The numbers of decimals among the cells that have some. */
  readonly #lengths = new Set<number>();
  readonly #decimalsMinByMajor = new Map<string, number>();
  /** The first cell such as 1.10 for each first part and length. */
  readonly #padded = new Map<string, PaddedCell<Cell>>();
  readonly #texts = new Set<string>();

  see(text: string, cell: Cell): void {
    this.#hasOnlyMonths &&= yearAndMonth.test(text);
    if (this.#hasOnlyMonths && text.endsWith("0")) this.#october ??= cell;
    if (!this.#isPossible) return;
    const [, major, minor] = version.exec(text) ?? [];
    if (major === undefined) return void (this.#isPossible = false);
    if (minor === undefined) return;
    this.#lengths.add(minor.length);
    this.#decimalsMinByMajor.set(major, Math.min(this.#decimalsMinByMajor.get(major) ?? Infinity, minor.length));
    if (this.#texts.size < rememberedCellsMax) this.#texts.add(text);
    const key = `${major} ${minor.length}`;
    if (/^[1-9]\d*0$/.test(minor) && !this.#padded.has(key)) this.#padded.set(key, { cell, major, minor });
  }

  /** Returns a cell that may be a version. It is likely one beside a shorter cell with the same first part. */
  result(): { readonly cell: Cell; readonly isLikely: boolean } | undefined {
    if (this.#hasOnlyMonths && this.#october !== undefined) return { cell: this.#october, isLikely: false };
    if (!this.#isPossible) return undefined;
    const padded = [...this.#padded.values()];
    const likely = padded.find(({ major, minor }) => minor.length > this.#decimalsMinByMajor.get(major)!);
    if (likely !== undefined) return { cell: likely.cell, isLikely: true };
    const isLikePrices = this.#lengths.size === 1 && this.#decimalsMinByMajor.size > 1;
    if (isLikePrices && this.#decimalsMinByMajor.size > majorsMax) return undefined;
    const possible = isLikePrices ? padded.find((each) => this.#hasNeighbour(each)) : padded[0];
    return possible && { cell: possible.cell, isLikely: false };
  }

  /** Versions are consecutive, as 3.10 and 3.11 are. */
  #hasNeighbour({ major, minor }: PaddedCell<Cell>): boolean {
    return [-1, 1].some((step) => this.#texts.has(`${major}.${Number(minor) + step}`));
  }
}

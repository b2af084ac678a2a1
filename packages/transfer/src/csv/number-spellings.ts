// Finds what a column's cells lose as numbers: a final zero, or the difference between two cells such as 250.10 and
// 250.1. It compares the cells with the column's first values only, so that its memory is bounded. A later pair that
// differs in final zeros is still reported as a changed cell.
import type { Cell, CellNumber } from "./cell-numbers.ts";

export interface ChangedCell extends Cell {
  /** The number that the cell becomes. */
  readonly value: string;
}

export class NumberSpellings {
  /** The first two cells with decimals that differ in their final zeros. A price list may well have 10 and 10.00. */
  merged: { readonly first: Cell; readonly second: Cell } | undefined;
  readonly #firstByValue = new Map<string, { readonly cell: Cell; readonly decimals: number }>();
  #changed: ChangedCell | undefined;
  /** The first cell such as 980.0, which is how programs write a whole number in a column of floats. */
  #wholeFloat: ChangedCell | undefined;
  #hasInteger = false;
  readonly #valuesMax: number;

  constructor(valuesMax: number) {
    this.#valuesMax = valuesMax;
  }

  see({ plain, decimals }: CellNumber, cell: Cell): void {
    const hasFinalZero = decimals > 0 && plain.endsWith("0");
    const value = hasFinalZero ? plain.replace(/\.?0+$/, "").replace(/^-0$/, "0") : plain;
    this.#hasInteger ||= decimals === 0;
    if (hasFinalZero && decimals === 1) this.#wholeFloat ??= { ...cell, value };
    else if (hasFinalZero) this.#changed ??= { ...cell, value };
    const first = this.#firstByValue.get(value);
    if (first === undefined) {
      if (this.#firstByValue.size < this.#valuesMax) this.#firstByValue.set(value, { cell, decimals });
    } else if (first.decimals !== decimals && first.decimals > 0 && decimals > 0) {
      this.merged ??= { first: first.cell, second: cell };
    } else if (first.cell.text !== value && cell.text === value) this.#changed ??= { ...first.cell, value };
    else if (first.cell.text !== cell.text) this.#changed ??= { ...cell, value };
  }

  /** A cell that loses a final zero, or that spells an earlier number in another way. */
  get changed(): ChangedCell | undefined {
    return this.#changed ?? (this.#hasInteger ? this.#wholeFloat : undefined);
  }
}

// Decides whether the spaces around unquoted cells are a part of their text, as RFC 4180 says, or only pad the
// separators. A file is padded if its header has such spaces, if spaces precede an opening quote, or if every separator
// before an unquoted cell is followed by one.
import { shown } from "../file-problem.ts";
import type { Cell } from "./cell-numbers.ts";
import type { UnquotedCell } from "./csv-rows.ts";
import type { Column } from "./header.ts";

/** Stops the reading of a file that must be read again as a padded one, because its cells may end elsewhere. */
export class Padding extends Error {
  constructor(row: number) {
    super(`Row ${row} has spaces around its separators, so only quoted cells keep their outer spaces`);
  }
}

export class SpaceGuess {
  readonly #headerRow: number;
  readonly #spacedByIndex = new Map<number, Cell>();
  #firstIndentedRow: number | undefined;
  #hasUnindented = false;

  constructor(headerRow: number) {
    this.#headerRow = headerRow;
  }

  /** Records an unquoted cell. Throws a Padding if the cell proves it. */
  readonly see: UnquotedCell = (text, row, index) => {
    if (text === "") return;
    const start = text.trimStart();
    const isIndented = start.length < text.length;
    if (isIndented && start.startsWith('"')) throw new Padding(row);
    if (row < this.#headerRow) return;
    if (row > this.#headerRow && index > 0) {
      if (isIndented) this.#firstIndentedRow ??= row;
      else this.#hasUnindented = true;
    }
    if (start.trimEnd().length === text.length) return;
    if (row === this.#headerRow) throw new Padding(row);
    if (!this.#spacedByIndex.has(index)) this.#spacedByIndex.set(index, { row, text });
  };

  /** Throws a Padding if every separator was followed by a space. */
  checkIndentation(): void {
    if (this.#firstIndentedRow !== undefined && !this.#hasUnindented) throw new Padding(this.#firstIndentedRow);
  }

  /** Returns a note for each of the text columns that has outer spaces. */
  notesOn(columns: readonly Column[]): readonly string[] {
    return columns.flatMap(({ name, index }) => {
      const cell = this.#spacedByIndex.get(index);
      if (cell === undefined) return [];
      return `${shown(name)} keeps the spaces around its text, such as ${shown(cell.text)} in row ${cell.row}`;
    });
  }
}

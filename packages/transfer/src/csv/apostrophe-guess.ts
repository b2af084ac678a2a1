// Decides whether the apostrophe of a cell such as '-1 is an escape (text-escaping.ts) or a part of the text. An export
// has no mark, so it is recognised by its form (write-csv.ts): the header is the first row and has no surplus quotes or
// spaces, every row is complete, lines end in CRLF, and no text begins like a formula. In any other file such a cell is
// ambiguous, because the file may also be an export that was edited.
import { FileProblem, shown } from "../file-problem.ts";
import type { Cell } from "./cell-numbers.ts";
import type { CsvRow } from "./csv-rows.ts";
import type { Column, Header } from "./header.ts";
import { isGuarded, textOfCell } from "./text-escaping.ts";
import { csvLine } from "./write-csv.ts";

export type Apostrophes = "keep" | "remove";

/** The start of a formula, except in a negative number, which an export does not escape. */
const formula = /^(?:[=+@]|-(?!\d[\d.,eE+-]*$))/;

export class ApostropheGuess {
  readonly #header: Header;
  readonly #opening: string;
  readonly #escapedByIndex = new Map<number, Cell>();
  #hasExportsRows = true;
  #ending = "";

  /** `opening` is the beginning of the file. */
  constructor(header: Header, opening: string) {
    this.#header = header;
    this.#opening = opening;
  }

  /** Passes the file's text on, and notes how it ends. */
  async *watch(chunks: AsyncIterable<string>): AsyncGenerator<string> {
    for await (const chunk of chunks) {
      this.#ending = (this.#ending + chunk.slice(-2)).slice(-2);
      yield chunk;
    }
  }

  see({ row, cells }: CsvRow): void {
    const { row: headerRow, columns, separator } = this.#header;
    if (row <= headerRow) {
      this.#hasExportsRows &&= headerRow === 1 && this.#opening.startsWith(csvLine(cells, separator));
      return;
    }
    this.#hasExportsRows &&= cells.length === columns.length && !cells.some((cell) => formula.test(cell));
    cells.forEach((text, index) => {
      if (isGuarded(text) && !this.#escapedByIndex.has(index)) this.#escapedByIndex.set(index, { row, text });
    });
  }

  /** Returns a note if the columns have escapes to remove. Throws a FileProblem if that is ambiguous. */
  notesOn(columns: readonly Column[]): readonly string[] {
    const column = columns.find(({ index }) => this.#escapedByIndex.has(index));
    if (column === undefined) return [];
    const { row, text } = this.#escapedByIndex.get(column.index)!;
    const [cell, unescaped] = [`Row ${row}, column ${shown(column.name)}: ${shown(text)}`, shown(textOfCell(text))];
    if (this.#hasExportsRows && this.#ending === "\r\n") {
      return [`${cell} is read as ${unescaped}, as in an export; --apostrophes keep reads such cells as they are`];
    }
    throw new FileProblem(`${cell} can be that text, or ${unescaped} as an export escapes it; `, {
      flags: "pass --apostrophes keep or --apostrophes remove",
      file: "use a JSON file",
    });
  }
}

// Iterates over the rows of a CSV file, numbered as in a spreadsheet: empty rows and rows above the header count too.
// Line endings may be those of any system, even mixed, and quoted cells may contain line breaks.
import { Readable } from "node:stream";
import { CsvError, parse, type Options, type Parser } from "csv-parse";
import { FileProblem } from "../file-problem.ts";
import { columnsReadMax, figure, rowLengthMax } from "../limits.ts";

export interface CsvRow {
  /** The row number, starting at 1. */
  readonly row: number;
  /** The cells. Quoted cells are kept as written; the others are trimmed unless the reader keeps spaces. */
  readonly cells: readonly string[];
}

/** Receives each unquoted cell. A reader that is given this function keeps the spaces around such cells. */
export type UnquotedCell = (text: string, row: number, index: number) => void;

const batchRowsMax = 256;

/** The members of csv-parse's internal state that this file uses. */
interface ParserState {
  readonly quoting: boolean;
  expectedRecordLength: number;
}

const stateOf = (parser: Parser): ParserState => (parser as unknown as { readonly state: ParserState }).state;

/** `onCell` receives the number of cells that the current row has so far. */
export function csvOptions(
  separator: string,
  onCell?: (cells: number) => void,
  rowsBefore = 0,
  keep?: UnquotedCell,
): Options {
  return {
    delimiter: separator,
    record_delimiter: ["\r\n", "\n", "\r"],
    relax_quotes: true,
    relax_column_count: true,
    max_record_size: rowLengthMax,
    ltrim: keep === undefined && separator !== " ",
    cast(cell, { quoting, index, records }) {
      onCell?.(index + 1);
      if (index < columnsReadMax) return quoting ? cell : unquoted(cell, rowsBefore + records + 1, index, keep);
      throw new FileProblem(
        `Row ${rowsBefore + records + 1} has more than the limit of ${figure(columnsReadMax)} columns`,
      );
    },
  };
}

function unquoted(text: string, row: number, index: number, keep: UnquotedCell | undefined): string {
  if (keep === undefined) return text.trim();
  keep(text, row, index);
  return text;
}

/**
 * Yields the rows in batches, because a promise for each row costs more than splitting it. It splits the lines before
 * the first quote or very long line itself, which takes a fifth of csv-parse's time.
 */
export async function* csvRows(
  chunks: AsyncIterable<string>,
  separator: string,
  keep?: UnquotedCell,
): AsyncGenerator<readonly CsvRow[]> {
  const iterator = chunks[Symbol.asyncIterator]();
  let [row, text] = [0, ""];
  try {
    for (let next = await iterator.next(); next.done !== true; next = await iterator.next()) {
      text += next.value;
      // A carriage return at the end may be followed by a line feed.
      const plainLine = /([^"\r\n]*)(?:\r\n|\n|\r(?!$))/y;
      let end = 0;
      const rows: CsvRow[] = [];
      for (let line; (line = plainLine.exec(text)?.[1]) !== undefined && line.length < columnsReadMax;) {
        end = plainLine.lastIndex;
        const number = ++row;
        rows.push({ row, cells: line.split(separator).map((cell, index) => unquoted(cell, number, index, keep)) });
        if (rows.length === batchRowsMax) yield rows.splice(0);
      }
      yield rows;
      text = text.slice(end);
      if (text.length >= columnsReadMax || text.includes('"')) break;
    }
    yield* parsedRows(withRest(text, iterator), separator, keep, row);
  } finally {
    await iterator.return?.();
  }
}

async function* withRest(first: string, rest: AsyncIterator<string>): AsyncGenerator<string> {
  yield first;
  yield* { [Symbol.asyncIterator]: () => rest };
}

/** Parses the text that follows `rowsBefore` rows with csv-parse. */
export async function* parsedRows(
  chunks: AsyncIterable<string>,
  separator: string,
  keep?: UnquotedCell,
  rowsBefore = 0,
): AsyncGenerator<readonly CsvRow[]> {
  // csv-parse builds an Error with a stack trace for every row of an unexpected length, even when it accepts the row.
  // That makes a file of blank lines many times slower to read, so every length is declared as the expected one.
  const options = csvOptions(separator, (cells) => (stateOf(parser).expectedRecordLength = cells), rowsBefore, keep);
  // Without `rtrim`, the padding after a closing quote would make both quotes a part of the cell.
  const parser: Parser = parse({ ...options, rtrim: options.ltrim === true });
  const text = Readable.from(chunks, { highWaterMark: 2 });
  text.once("error", (error) => parser.destroy(error));
  let row = rowsBefore;
  try {
    for await (const cells of text.pipe(parser) as AsyncIterable<string[]>) {
      yield [{ row: ++row, cells }];
    }
  } catch (error) {
    const { code, records } = error as CsvError & { readonly records?: number };
    const rowLabel = `Row ${(records === undefined ? row : rowsBefore + records) + 1}`;
    if (code === "CSV_QUOTE_NOT_CLOSED") throw new FileProblem(`${rowLabel} has a quote (") that does not end`);
    if (code === "CSV_NON_TRIMABLE_CHAR_AFTER_CLOSING_QUOTE") {
      throw new FileProblem(`${rowLabel} has text after a closing quote (")`);
    }
    if (code === "CSV_MAX_RECORD_SIZE") {
      const { quoting } = stateOf(parser);
      throw new FileProblem(
        `${rowLabel} is longer than the limit of ${figure(rowLengthMax)} bytes` +
          (quoting ? ', perhaps because it has a quote (") that does not end' : ""),
      );
    }
    throw error instanceof CsvError ? new FileProblem(`${rowLabel} is not valid CSV: ${error.message}`) : error;
  } finally {
    text.destroy();
  }
}

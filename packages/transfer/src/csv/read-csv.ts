// Reads the items of a CSV file in two passes. `surveyCsv` infers each column's type, and rejects an ambiguous file
// before anything is imported; `csvItems` then reads the rows.
//
// DynamoDB's ImportTable reads every non-key column as text. Here numeric and boolean columns get those types, because
// that is what the sheet's author meant; `allText` selects DynamoDB's rule.
import type { AttributeType, AttributeValue, Item } from "@azimuth/model/attribute-value.ts";
import { parseNumber } from "@azimuth/model/number.ts";
import type { KeyAttribute, KeySchema } from "@azimuth/model/table.ts";
import { isDamaged, rejectDamage } from "../decode-text.ts";
import { FileProblem, messageForFile, shown } from "../file-problem.ts";
import type { ReadRow } from "../read-row.ts";
import { parsePlainJson, typedValue, valueOfPlain } from "../json/plain-json.ts";
import { parseJson } from "../json/read-json.ts";
import { comparedValuesInFileMax, comparedValuesMax, headerEndMax } from "../limits.ts";
import { ApostropheGuess, type Apostrophes } from "./apostrophe-guess.ts";
import { readCellNumber, type DecimalMark } from "./cell-numbers.ts";
import { ColumnGuess, type GuessedType } from "./column-guess.ts";
import { consoleDocument, consoleSet } from "./console-cells.ts";
import { csvRows, type CsvRow } from "./csv-rows.ts";
import { Padding, SpaceGuess } from "./space-guess.ts";
import { isMarkedCell, textOfCell } from "./text-escaping.ts";
import { findHeader, type Column, type Header } from "./header.ts";
import { notesOnLastRow, notesOnText } from "./cell-warnings.ts";

export interface CsvOptions {
  readonly key: KeySchema;
  /** Key attributes of the table's indexes, which a file may lack; those of the table itself may be among them. */
  readonly indexKeys?: readonly KeyAttribute[];
  readonly separator: string | undefined;
  readonly decimalMark: DecimalMark | undefined;
  /** Column types by name, which override the header's. */
  readonly types: ReadonlyMap<string, AttributeType>;
  readonly allText: boolean;
  /** Whether an ambiguous column without a declared type is text, for a reader that needs only its size. */
  readonly isUnclearText?: boolean;
  /** Reads each cell literally, as DynamoDB does: a leading apostrophe or {"$dynamodb" has no special meaning. */
  readonly isLiteral?: boolean;
  /** What becomes of an apostrophe that may be an escape. By default the form of the file decides. */
  readonly apostrophes?: Apostrophes | undefined;
  /** Names of the columns, if the file does not begin with them. */
  readonly headers?: readonly string[] | undefined;
}

export interface CsvPlan {
  readonly header: Header;
  /** The columns by index; undefined where the header has no name. */
  readonly columns: readonly (PlannedColumn | undefined)[];
  readonly isLiteral: boolean;
  readonly apostrophes: Apostrophes;
  /** Whether the spaces around unquoted cells are no part of their text. */
  readonly isPadded: boolean;
  /** The estimated number of rows with items. */
  readonly rows: number;
  /** Messages about decisions that may surprise the user. */
  readonly notes: readonly string[];
}

interface PlannedColumn extends Column {
  readonly type: AttributeType;
  /** The decimal mark of the column's numbers. */
  readonly mark: DecimalMark;
  /** Whether the column's lists, maps and sets are in the AWS console's format. */
  readonly isOfConsole?: boolean;
}

export async function surveyCsv(open: () => AsyncIterable<string>, options: CsvOptions): Promise<CsvPlan> {
  try {
    return await survey(open, options, false);
  } catch (error) {
    if (!(error instanceof Padding)) throw error;
    const plan = await survey(open, options, true);
    return { ...plan, notes: [error.message, ...plan.notes] };
  }
}

async function survey(open: () => AsyncIterable<string>, options: CsvOptions, isPadded: boolean): Promise<CsvPlan> {
  const { key, indexKeys = [], separator, headers, isLiteral = false, apostrophes } = options;
  const keys = [key.partition.name, ...(key.sort ? [key.sort.name] : [])];
  const opening = await openingOf(open());
  const header = findHeader(opening, {
    keys,
    indexKeys: indexKeys.map(({ name }) => name),
    separator,
    headers,
  });
  const valuesMax = Math.min(comparedValuesMax, Math.floor(comparedValuesInFileMax / header.columns.length));
  const guesses = header.columns.map(
    (column) => new ColumnGuess(options.allText || givenTypeOf(column, options) ? 0 : valuesMax),
  );
  // The work for a row depends on its own cells, not on the width of the header.
  const guessByIndex = neededGuesses(header, guesses, options);
  const keyColumns = header.columns.filter(({ name }) => keys.includes(name));
  const keyIndex = header.columns.find(({ name }) => name === key.partition.name)?.index ?? 0;
  let rows = 0;
  let lastKey = { row: 0, text: "" };
  const escapes = new ApostropheGuess(header, opening);
  const see = ({ row, cells }: CsvRow): void => {
    escapes.see({ row, cells });
    if (row < header.row || isBlank(cells, header)) return;
    if (cells.some(isDamaged)) rejectDamageIn(cells, row, header);
    if (row === header.row) return;
    rows++;
    // Units below the header and totals below the rows are not items, and must not make a column text.
    if (keyColumns.some(({ index }) => (cells[index] ?? "").trim() === "")) return;
    lastKey = { row, text: (cells[keyIndex] ?? "").trim() };
    cells.forEach((cell, index) => guessByIndex.get(index)?.see(cell.trim(), row));
  };
  const spaces = new SpaceGuess(header.row);
  const batches = csvRows(escapes.watch(open()), header.separator, isPadded ? undefined : spaces.see);
  for await (const batch of batches) batch.forEach(see);
  if (!isLiteral) spaces.checkIndentation();
  const { columns, notes } = planColumns(header, guesses, options);
  const byIndex: PlannedColumn[] = [];
  for (const column of columns) byIndex[column.index] = column;
  const isDecided = isLiteral || options.isUnclearText || apostrophes !== undefined;
  const texts = columns.filter(({ type }) => type === "S");
  const undecided = isDecided ? [] : texts.filter(({ isOfConsole }) => !isOfConsole);
  return {
    header,
    rows,
    isLiteral,
    isPadded,
    apostrophes: apostrophes ?? "remove",
    columns: byIndex,
    notes: [...notes, ...spaces.notesOn(texts), ...escapes.notesOn(undecided), ...notesOnLastRow(lastKey)],
  };
}

/** Removes a cell's outer spaces, unless its column is text. */
function textOf(cell: string, type: AttributeType | undefined): string {
  return type === "S" ? cell : cell.trim();
}

/** A sheet that was copied out of Markdown has a code fence above its header and another below its rows. */
function isBlank(cells: readonly string[], header: Header): boolean {
  return cells.every((cell) => cell.trim() === "") || (header.row > 1 && cells.length === 1 && cells[0] === "```");
}

/** Returns the beginning of a file, in which the header is searched. */
export async function openingOf(chunks: AsyncIterable<string>): Promise<string> {
  let opening = "";
  for await (const chunk of chunks) {
    opening += chunk;
    if (opening.length >= headerEndMax) break;
  }
  return opening.slice(0, headerEndMax);
}

function rejectDamageIn(cells: readonly string[], row: number, { columns }: Header): void {
  const index = cells.findIndex(isDamaged);
  const name = columns.find((column) => column.index === index)?.name;
  rejectDamage(cells[index] as string, `Row ${row}, column ${name === undefined ? index + 1 : shown(name)},`);
}

/** Returns the type that the table, the options or the header give a column. */
function givenTypeOf({ name, type }: Column, { key, indexKeys = [], types }: CsvOptions): AttributeType | undefined {
  const attribute = [key.partition, key.sort, ...indexKeys].find((each) => each?.name === name);
  return attribute?.type ?? types.get(name) ?? type;
}

/** Returns, by column index, the guesses that can decide a column's type or the file's decimal mark. */
function neededGuesses({ columns }: Header, guesses: readonly ColumnGuess[], options: CsvOptions) {
  const types = columns.map((column) => givenTypeOf(column, options));
  const hasNumbers = !options.allText || types.includes("N");
  return new Map(
    columns.flatMap(({ index }, at) =>
      hasNumbers && (types[at] ?? "N") === "N" ? [[index, guesses[at]!] as const] : [],
    ),
  );
}

function planColumns(
  header: Header,
  guesses: readonly ColumnGuess[],
  options: CsvOptions,
): { readonly columns: readonly PlannedColumn[]; readonly notes: readonly string[] } {
  const { types, allText, decimalMark, isUnclearText } = options;
  const unknown = [...types.keys()].find((name) => header.columns.every((column) => column.name !== name));
  if (unknown !== undefined) {
    throw new FileProblem(`There is no column ${shown(unknown)} to give a type`);
  }
  const notes = header.row > 1 ? [`The header is row ${header.row}`] : [];
  const givenTypes = header.columns.map((column) => givenTypeOf(column, options));
  // A column declared as text, such as a list 1,2, is no evidence for the decimal mark.
  const numericGuesses = guesses.filter((_, at) => (givenTypes[at] ?? "N") === "N");
  const fileMark = decimalMark ?? fileDecimalMark(header.separator, numericGuesses);
  const columns = header.columns.map((column, at): PlannedColumn => {
    const { name } = column;
    const guess = guesses[at] as ColumnGuess;
    const declaredType = givenTypes[at] ?? (allText ? "S" : undefined);
    if (header.isOfConsole === true) return { ...column, type: declaredType ?? "S", mark: ".", isOfConsole: true };
    if (declaredType !== undefined && declaredType !== "N") return { ...column, type: declaredType, mark: "." };
    if (declaredType === "N" && decimalMark !== undefined) return { ...column, type: declaredType, mark: decimalMark };
    const found = declaredType === "N" ? guess.numberType(fileMark) : guess.type(fileMark);
    if (found.kind === "unclear" && isUnclearText && !declaredType) return { ...column, type: "S", mark: "." };
    if (found.kind === "unclear") throw unclear(name, found);
    if (found.kind === "document") {
      notes.push(`${shown(name)} has lists or maps, as the AWS console writes them`);
      return { ...column, type: "M", mark: ".", isOfConsole: true };
    }
    if (found.kind === "number") {
      if (found.mark === ",") notes.push(`${shown(name)} has decimal commas`);
      if (found.changed !== undefined) {
        const { text, row, value } = found.changed;
        const remedy = `--types '${name}:S' keeps the text`;
        notes.push(`${shown(name)} has numbers, so ${text} in row ${row} becomes ${value}; ${remedy}`);
      }
      return { ...column, type: "N", mark: found.mark };
    }
    if (found.kind === "text" && found.because !== undefined) {
      notes.push(`${shown(name)} is text, because row ${found.because.row} has ${shown(found.because.text)}`);
    } else if (guess.firstText !== undefined) notes.push(...notesOnText(name, guess.firstText));
    return { ...column, type: found.kind === "boolean" ? "BOOL" : "S", mark: "." };
  });
  return { columns, notes };
}

/**
 * Returns the file's decimal mark, or undefined if there is no evidence or it conflicts. One column with decimal commas
 * decides for the file: 10.12 is then a date or a version. If commas separate the cells, numbers have points.
 */
function fileDecimalMark(separator: string, guesses: readonly ColumnGuess[]): DecimalMark | undefined {
  const marks = new Set(guesses.map((guess) => guess.provenMark));
  const hasPoints = separator === "," || guesses.some((guess) => guess.provesGroupedPoint);
  if (marks.has(",")) return hasPoints ? undefined : ",";
  return hasPoints || marks.has(".") ? "." : undefined;
}

function unclear(name: string, { cell, choices }: Extract<GuessedType, { kind: "unclear" }>): FileProblem {
  const isText = choices.includes("text");
  return new FileProblem(`Row ${cell.row}, column ${shown(name)}: ${cell.text} can be ${choices.join(" or ")}; `, {
    flags: isText ? `pass --types '${name}:N' or '${name}:S'` : "pass --decimal . or --decimal ,",
    file: isText
      ? `write ${name}:N or ${name}:S in the header`
      : "write its numbers without separators between thousands, and with a decimal point",
  });
}

export async function* csvItems(chunks: AsyncIterable<string>, plan: CsvPlan): AsyncGenerator<ReadRow> {
  for await (const batch of csvRows(chunks, plan.header.separator, plan.isPadded ? undefined : () => undefined)) {
    for (const row of batch)
      if (row.row > plan.header.row && !isBlank(row.cells, plan.header)) yield readRow(row, plan);
  }
}

function readRow(row: CsvRow, plan: CsvPlan): ReadRow {
  const place = `row ${row.row}`;
  try {
    return { place, item: itemOf(row, plan) };
  } catch (error) {
    return { place, problem: (error as Error).message, forFile: messageForFile(error), source: row.cells };
  }
}

function itemOf({ cells }: CsvRow, { columns, isLiteral, apostrophes }: CsvPlan): Item {
  const item = new Map<string, AttributeValue>();
  for (let index = 0; index < cells.length; index++) {
    const column = columns[index];
    const cell = textOf(cells[index]!, column?.type);
    if (cell === "") continue;
    if (column === undefined) throw new FileProblem(`column ${index + 1} has ${shown(cell)} and no name in the header`);
    try {
      const isKept = apostrophes === "keep" && cell.startsWith("'");
      const isText = column.type === "S" && (isLiteral || isKept || column.isOfConsole === true);
      item.set(column.name, isText ? { type: "S", value: cell } : valueOfCell(cell, column));
    } catch (error) {
      throw new FileProblem(`column ${shown(column.name)}: ${(error as Error).message}`);
    }
  }
  return item;
}

function valueOfCell(cell: string, { type, mark, isOfConsole }: PlannedColumn): AttributeValue {
  if (isMarkedCell(cell)) return valueOfPlain(parsePlainJson(cell));
  switch (type) {
    case "S":
      return { type, value: textOfCell(cell) };
    case "N":
      return { type, value: parseNumber(readCellNumber(cell, mark)?.plain ?? withPoint(cell)) };
    case "BOOL":
      if (/^(true|false)$/i.test(cell)) return { type, value: cell.length === 4 };
      throw new FileProblem(`${shown(cell)} is neither true nor false`);
    case "B":
      return typedValue({ B: textOfCell(cell) });
    case "NULL":
      return { type, value: true };
    case "L":
    case "M":
      return isOfConsole ? consoleDocument(cell) : typeChecked(valueOfPlain(parsePlainJson(cell)), type);
    case "SS":
    case "NS":
    case "BS":
      return isOfConsole ? consoleSet(cell, type) : typedValue({ [type]: parseJson(cell) });
  }
}

/** Converts the decimal comma of a number that is too long for a spreadsheet, unless it separates thousands. */
function withPoint(cell: string): string {
  return /^-?\d+,\d+$/.test(cell) ? cell.replace(",", ".") : cell;
}

function typeChecked(value: AttributeValue, type: AttributeType): AttributeValue {
  if (value.type === type) return value;
  throw new FileProblem(`the cell has a value of type ${value.type}, not ${type}`);
}

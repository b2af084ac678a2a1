// Infers a column's type from all its cells: number, boolean or text. One cell that is neither a number nor a boolean
// makes the column text, so that no column has two types. An ambiguous cell is reported with its row, not guessed.
import { parseNumber } from "@azimuth/model/number.ts";
import { documentKind } from "./console-cells.ts";
import { isGuarded, isMarkedCell } from "./text-escaping.ts";
import { isShortened, readCellNumber, type Cell, type CellNumber, type DecimalMark } from "./cell-numbers.ts";
import { NumberSpellings, type ChangedCell } from "./number-spellings.ts";
import { VersionGuess } from "./version-guess.ts";

export type GuessedType =
  /** `because` is the cell that made a mostly numeric column text. */
  | { readonly kind: "text"; readonly because?: Cell }
  | { readonly kind: "boolean" }
  /** Lists and maps as the AWS console writes them. */
  | { readonly kind: "document" }
  | { readonly kind: "number"; readonly mark: DecimalMark; readonly changed?: ChangedCell | undefined }
  /** An ambiguous cell. `choices` are its interpretations. */
  | { readonly kind: "unclear"; readonly cell: Cell; readonly choices: readonly string[] };

const sampledCells = 1000;
/** 192.168.100.200 would read as billions. */
const networkAddress = /^[12]?\d?\d(\.[12]\d\d){3}$/;

export class ColumnGuess {
  #cells = 0;
  #booleans = 0;
  #numbers = 0;
  /** The number of sampled cells that can only be text, including the first. */
  #words = 1;
  /** The number of leading cells that are lists or maps in the AWS console's format. */
  #documents = 0;
  #hasTypedDocument = false;
  /** The first cell that is neither a number nor a boolean. */
  #text: Cell | undefined;
  readonly #interpretations: Readonly<Record<DecimalMark, Interpretation>>;
  readonly #versions = new VersionGuess<Cell>();
  /** The first cell whose value differs between a decimal point and a decimal comma. */
  #ambiguous: Cell | undefined;
  /** The first cell that may be a number or text, such as 4.9E+10 or 555 123. */
  #doubtful: { readonly cell: Cell; readonly choices: readonly string[] } | undefined;

  /** `valuesMax` is the number of distinct values with which the other numbers are compared. */
  constructor(valuesMax: number) {
    this.#interpretations = { ".": new Interpretation(valuesMax), ",": new Interpretation(valuesMax) };
  }

  /** Records a trimmed cell. Empty cells and cells with an explicit type are ignored. */
  see(text: string, row: number): void {
    if (text === "" || isMarkedCell(text)) return;
    const kind = this.#documents === this.#cells++ ? documentKind(text) : undefined;
    if (kind !== undefined) this.#documents++;
    this.#hasTypedDocument ||= kind === "typed";
    if (this.#text !== undefined) return void this.#sample(text);
    if (/^(true|false)$/i.test(text)) this.#booleans++;
    else this.#seeNumber(text, row);
  }

  /** Samples the first cells to find out whether a text column is mostly numbers. */
  #sample(text: string): void {
    if (this.#cells > sampledCells) return;
    if (isWord(text)) this.#words++;
    else this.#numbers++;
  }

  #seeNumber(text: string, row: number): void {
    if (isWord(text)) return void (this.#text = { row, text });
    const point = readCellNumber(text, ".");
    const comma = readCellNumber(text, ",");
    if (point === undefined && comma === undefined && isShortened(text)) {
      const number = Number(text.replace(",", "."));
      this.#doubtful ??= { cell: { row, text }, choices: [`the number ${number}`, "text"] };
      return void this.#numbers++;
    }
    this.#numbers++;
    this.#interpretations["."].see(point, { row, text });
    this.#interpretations[","].see(comma, { row, text });
    this.#versions.see(text, { row, text });
    if (point && comma && point.plain !== comma.plain) this.#ambiguous ??= { row, text };
    const { isSpaced, decimals, plain } = (point ?? comma) as CellNumber;
    if (!isSpaced || decimals > 0) return;
    this.#doubtful ??= { cell: { row, text }, choices: [`the number ${plain}`, "text"] };
  }

  /** Returns the type. `fileMark` is the file's decimal mark; if it is unknown, each column may have its own. */
  type(fileMark: DecimalMark | undefined): GuessedType {
    if (this.#hasTypedDocument && this.#documents === this.#cells) return { kind: "document" };
    if (this.#text !== undefined) return { kind: "text", ...(this.#numbers >= this.#words && { because: this.#text }) };
    if (this.#cells === 0 || (this.#booleans > 0 && this.#numbers > 0)) return { kind: "text" };
    if (this.#booleans > 0) return { kind: "boolean" };
    if (this.#doubtful !== undefined) return { kind: "unclear", ...this.#doubtful };
    const firstNonNumber = fileMark && this.#interpretations[fileMark].firstNonNumber;
    if (firstNonNumber !== undefined) return { kind: "text", because: firstNonNumber };
    const marks = ([".", ","] as const).filter((mark) => this.#interpretations[mark].firstNonNumber === undefined);
    const [only] = marks;
    if (only === undefined) return { kind: "text" };
    const mark = marks.length === 1 || this.#ambiguous === undefined ? only : fileMark;
    if (mark === undefined) return this.#unclearMark(this.#ambiguous as Cell);
    const version = mark === "." ? this.#versions.result() : undefined;
    if (version === undefined) {
      const { merged, changed } = this.#interpretations[mark].spellings;
      if (merged === undefined) return { kind: "number", mark, changed };
      const { first, second } = merged;
      const same = `the same number as ${first.text} in row ${first.row}`;
      return { kind: "unclear", cell: second, choices: [same, "text"] };
    }
    const { cell, isLikely } = version;
    if (isLikely) return { kind: "text", because: cell };
    return { kind: "unclear", cell, choices: [`the number ${parseNumber(cell.text)}`, "text"] };
  }

  get firstText(): Cell | undefined {
    return this.#text;
  }

  /** The decimal mark that this column's cells prove, if any. */
  get provenMark(): DecimalMark | undefined {
    if (this.#text !== undefined || this.#numbers === 0) return undefined;
    const { ".": point, ",": comma } = this.#interpretations;
    if ((point.firstNonNumber === undefined) === (comma.firstNonNumber === undefined)) return undefined;
    if (point.firstNonNumber === undefined) return ".";
    // 612.345.678 may be a telephone number.
    return comma.hasDecimals ? "," : undefined;
  }

  /** Whether the column has a number such as 1,234.5, which is neither a date nor a version. */
  get provesGroupedPoint(): boolean {
    return this.provenMark === "." && this.#interpretations["."].isGrouped;
  }

  /** Like `type`, for a column that is known to hold numbers: a lone point is then a decimal point. */
  numberType(fileMark: DecimalMark | undefined): GuessedType {
    const hasMillions =
      this.#interpretations["."].firstNonNumber !== undefined &&
      this.#interpretations[","].firstNonNumber === undefined;
    const mark = this.provenMark ?? (hasMillions ? "," : this.#ambiguous?.text.includes(",") ? fileMark : ".");
    return mark === undefined ? this.#unclearMark(this.#ambiguous as Cell) : { kind: "number", mark };
  }

  #unclearMark(cell: Cell): GuessedType {
    const choices = ([".", ","] as const).map((mark) => readCellNumber(cell.text, mark)?.plain ?? "");
    return { kind: "unclear", cell, choices };
  }
}

/** Returns whether a cell makes its column text. */
export function isWord(cell: string): boolean {
  if (isGuarded(cell) || networkAddress.test(cell)) return true;
  const isOther = isMarkedCell(cell) || /^(true|false)$/i.test(cell) || isShortened(cell);
  return !isOther && readCellNumber(cell, ".") === undefined && readCellNumber(cell, ",") === undefined;
}

/** The interpretation of a column's cells under one decimal mark. */
class Interpretation {
  /** The first cell that is not a number with this mark. */
  firstNonNumber: Cell | undefined;
  isGrouped = false;
  hasDecimals = false;
  readonly spellings: NumberSpellings;

  constructor(valuesMax: number) {
    this.spellings = new NumberSpellings(valuesMax);
  }

  see(number: CellNumber | undefined, cell: Cell): void {
    if (number === undefined) return void (this.firstNonNumber ??= cell);
    this.hasDecimals ||= number.decimals > 0;
    this.isGrouped ||= number.isGrouped;
    this.spellings.see(number, cell);
  }
}

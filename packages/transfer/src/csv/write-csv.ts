// Writes items as CSV that a spreadsheet opens correctly and that `read-csv.ts` reads back as the same items. The
// columns are known only after all items have been seen, so `CsvColumns` collects them in a first pass. A column gets
// the most preferred of its values' types; values of other types are written as DynamoDB JSON inside {"$dynamodb": …}.
// The header names a column's type only if a reader would infer another.
import type { AttributeType, AttributeValue, Item } from "@azimuth/model/attribute-value.ts";
import { base64 } from "@azimuth/model/attribute-json.ts";
import type { KeySchema } from "@azimuth/model/table.ts";
import { FileProblem } from "../file-problem.ts";
import { plainText, typedText } from "../json/plain-json.ts";
import { readCellNumber, type DecimalMark } from "./cell-numbers.ts";
import { isWord } from "./column-guess.ts";
import { documentKind } from "./console-cells.ts";
import { cellOfText } from "./text-escaping.ts";
import { endsInType, headerCell } from "./header.ts";

/** The number of columns in an Excel sheet. */
const columnsMax = 16_384;

export interface CsvStyle {
  readonly separator: string;
  readonly decimalMark: DecimalMark;
}

interface ColumnStats {
  readonly types: Set<AttributeType>;
  /** Every number and text so far would be read back as what it is, without the type in the header. */
  isPlain: boolean;
  /** At least one text could not be taken for a number, for true or false, or for a list or map. */
  hasWords: boolean;
}

export class CsvColumns {
  readonly #columns = new Map<string, ColumnStats>();
  readonly #keys: readonly string[];
  readonly #style: CsvStyle;

  constructor(key: KeySchema | undefined, style: CsvStyle) {
    this.#keys = key === undefined ? [] : [key.partition.name, ...(key.sort ? [key.sort.name] : [])];
    this.#style = style;
    for (const name of this.#keys) this.#columns.set(name, { types: new Set(), isPlain: true, hasWords: true });
  }

  see(item: Item): void {
    for (const [name, value] of item) {
      let stats = this.#columns.get(name);
      if (stats === undefined) {
        if (this.#columns.size >= columnsMax) {
          throw new FileProblem(`The items have more than ${columnsMax} attribute names; export them to .jsonl`);
        }
        this.#columns.set(name, (stats = { types: new Set(), isPlain: true, hasWords: false }));
      }
      stats.types.add(value.type);
      if (value.type === "N") stats.isPlain &&= isPlainNumber(value.value, this.#style.decimalMark);
      else if (value.type === "S") stats.hasWords ||= isWord(cellOfText(value.value)) && !documentKind(value.value);
    }
  }

  header(): string {
    return this.#line(
      [...this.#columns].map(([name, stats]) => {
        const type = columnType(stats);
        const isInferable =
          this.#keys.includes(name) ||
          type === "BOOL" ||
          (type === "S" && stats.hasWords) ||
          (type === "N" && stats.isPlain);
        return headerCell(name, isInferable && !endsInType(name) ? undefined : type);
      }),
    );
  }

  row(item: Item): string {
    return this.#line(
      [...this.#columns].map(([name, stats]) => {
        const value = item.get(name);
        return value === undefined ? "" : this.#cell(value, columnType(stats));
      }),
    );
  }

  #cell(value: AttributeValue, type: AttributeType): string {
    if (value.type !== type) return typedText(value);
    switch (value.type) {
      case "S":
        return cellOfText(value.value);
      case "N":
        return value.value.replace(".", this.#style.decimalMark);
      case "B":
        return value.value.length === 0 ? typedText(value) : cellOfText(base64(value.value));
      case "SS":
      case "NS":
        return JSON.stringify(value.value);
      case "BS":
        return JSON.stringify(value.value.map(base64));
      default:
        return plainText(value);
    }
  }

  #line(cells: readonly string[]): string {
    return csvLine(cells, this.#style.separator);
  }
}

export function csvLine(cells: readonly string[], separator: string): string {
  const isQuoted = (cell: string): boolean => /["\r\n]/.test(cell) || cell.includes(separator);
  return `${cells.map((cell) => (isQuoted(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)).join(separator)}\r\n`;
}

/** A column's type is the first of these that occurs in it. */
const byPreference: readonly AttributeType[] = ["S", "N", "BOOL", "M", "L", "SS", "NS", "BS", "B", "NULL"];

function columnType({ types }: ColumnStats): AttributeType {
  return byPreference.find((type) => types.has(type)) ?? "S";
}

/** A number that reads the same with either decimal mark, or only with its own. */
function isPlainNumber(text: string, mark: DecimalMark): boolean {
  if (readCellNumber(text.replace(".", mark), mark) === undefined) return false;
  const point = readCellNumber(text, ".");
  const comma = readCellNumber(text, ",");
  return point !== undefined && (comma === undefined || comma.plain === point.plain);
}

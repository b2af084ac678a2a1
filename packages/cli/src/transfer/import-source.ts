// Detects the format of the file that `azimuth import` was given, and reads its rows with the matching reader. A
// "sheet" is a CSV or TSV file, and the parts of a DynamoDB export are its data files.
import type { AttributeType, Item, KeyType } from "@azimuth/model/attribute-value.ts";
import type { KeyAttribute, KeySchema } from "@azimuth/model/table.ts";
import { findHeader } from "@azimuth/transfer/csv/header.ts";
import { csvItems, openingOf, surveyCsv, type CsvOptions } from "@azimuth/transfer/csv/read-csv.ts";
import { decodeText } from "@azimuth/transfer/decode-text.ts";
import { FileProblem } from "@azimuth/transfer/file-problem.ts";
import { formatOfName, isSheet, type Format } from "@azimuth/transfer/formats.ts";
import { ionItems } from "@azimuth/transfer/ion/read-ion.ts";
import { jsonItems } from "@azimuth/transfer/json/read-json.ts";
import { readTableDocument, type DocumentTable } from "@azimuth/transfer/json/table-documents.ts";
import type { ReadRow } from "@azimuth/transfer/read-row.ts";
import { CommandError } from "../command-error.ts";
import type { InputFile } from "./input-file.ts";
import type { Progress } from "./progress.ts";
import type { ImportCommand } from "./transfer-input.ts";

export type SourceOptions = Omit<ImportCommand, "kind" | "where">;

export class Source {
  readonly #input: InputFile;
  readonly #command: SourceOptions;
  /** The selected table, if the file is a batch-write request or a NoSQL Workbench model. */
  #table: DocumentTable | undefined;

  private constructor(input: InputFile, command: SourceOptions) {
    this.#input = input;
    this.#command = command;
  }

  /** Throws a FileProblem for an empty file. An export of an empty table has empty parts. */
  static async open(input: InputFile, command: SourceOptions): Promise<Source> {
    const source = new Source(input, command);
    if (input.parts === undefined) await source.#firstCharacter();
    const format = await source.#format();
    const isJson = input.parts === undefined && !isSheet(format) && format !== "ion";
    const tables = isJson ? await readTableDocument(source.#text()) : undefined;
    if (tables !== undefined) source.#table = chooseTable(tables, command);
    else if (command.fromTable !== undefined) {
      throw new FileProblem("--from-table needs a batch-write request file or a Workbench model");
    }
    return source;
  }

  #text(): AsyncIterable<string> {
    return decodeText(this.#input.open(), this.#command.encoding);
  }

  /** Yields the text and shows progress, for the first pass, in which nothing is written. */
  async *#watchedText(progress: Progress): AsyncGenerator<string> {
    for await (const chunk of this.#text()) {
      if (progress.isStopped) throw new CommandError("Stopped before anything was imported.");
      progress.show(() => `${Math.floor(this.#input.share * 100)}% of the file analysed`);
      yield chunk;
    }
  }

  /** Returns the format that --format or the file's name gives, or else the one that its first character implies. */
  async #format(): Promise<Format> {
    const name = this.#input.parts?.[0]?.name ?? this.#command.file;
    const known = this.#command.format ?? formatOfName(name).format;
    if (known !== undefined) return known;
    return "{[".includes(await this.#firstCharacter()) ? "jsonl" : "csv";
  }

  async #firstCharacter(): Promise<string> {
    for await (const chunk of this.#text()) {
      const [first] = chunk.trimStart();
      if (first !== undefined) return first;
    }
    throw new FileProblem("The file is empty");
  }

  /**
   * Returns the key of the table to create: that of --key, or else that of the Workbench model. A type that --key
   * omits comes from the first item; in a CSV file it is a string, unless the header declares another.
   */
  async requestedKey(): Promise<KeySchema | undefined> {
    const [partition, sort] = this.#command.key;
    if (partition === undefined) return this.#table?.key;
    const isKnown = this.#command.key.every(({ type }) => type !== undefined) || isSheet(await this.#format());
    const first = isKnown ? undefined : await this.#firstItem(partition.name);
    const typeByName = await this.#consoleTypes();
    const typeOf = (name: string): AttributeType | undefined => first?.get(name)?.type ?? typeByName.get(name);
    const attribute = (spec: typeof sort): KeyAttribute | undefined =>
      spec && { name: spec.name, type: spec.type ?? keyTypeOf(typeOf(spec.name)) };
    return { partition: attribute(partition) as KeyAttribute, sort: attribute(sort) };
  }

  /** Returns the types in the header of a CSV download from the AWS console; none for any other file. */
  async #consoleTypes(): Promise<ReadonlyMap<string, AttributeType | undefined>> {
    const format = await this.#format();
    if (!isSheet(format)) return new Map();
    const keys = this.#command.key.map(({ name }) => name);
    const hints = { keys, indexKeys: [], separator: this.#separator(format) };
    const { columns, isOfConsole } = findHeader(await openingOf(this.#text()), hints);
    return new Map(isOfConsole === true ? columns.map(({ name, type }) => [name, type]) : []);
  }

  #separator(format: Format): string | undefined {
    return this.#command.separator ?? (format === "tsv" ? "\t" : undefined);
  }

  async #firstItem(partitionKey: string): Promise<Item | undefined> {
    for await (const row of this.#items(await this.#format(), partitionKey)) if ("item" in row) return row.item;
    return undefined;
  }

  /** Yields the rows of any format but CSV and TSV. */
  async *#items(format: Format, partitionKey: string): AsyncGenerator<ReadRow> {
    if (this.#table !== undefined) return yield* this.#table.rows;
    const { parts } = this.#input;
    const read = (text: AsyncIterable<string>): AsyncIterable<ReadRow> =>
      format === "ion" ? ionItems(text) : jsonItems(text, partitionKey);
    if (parts === undefined) return yield* read(this.#text());
    for (const { name, open } of parts) {
      for await (const row of read(decodeText(open(), this.#command.encoding))) {
        yield { ...row, place: `${row.place} of ${name}` };
      }
    }
  }

  /** The table's indexes in a Workbench model. */
  get indexes(): DocumentTable["indexes"] {
    return this.#table?.indexes ?? [];
  }

  async rows(
    wanted: Required<Pick<CsvOptions, "key" | "indexKeys">> & Pick<CsvOptions, "isUnclearText">,
    progress: Progress,
  ): Promise<AsyncIterable<ReadRow>> {
    const format = await this.#format();
    if (!isSheet(format)) return this.#items(format, wanted.key.partition.name);
    const { decimalMark, types, allText, apostrophes } = this.#command;
    const options = { ...wanted, separator: this.#separator(format), decimalMark, types, allText, apostrophes };
    const plan = await surveyCsv(() => this.#watchedText(progress), options);
    for (const note of plan.notes) progress.note(`${note}.`);
    return csvItems(this.#text(), plan);
  }
}

function keyTypeOf(type: AttributeType | undefined): KeyType {
  return type === "N" || type === "B" ? type : "S";
}

/** Returns the table that --from-table names; otherwise the only one, or the one named like the target. */
function chooseTable(tables: readonly DocumentTable[], { fromTable, table }: SourceOptions): DocumentTable {
  const [only, ...more] = tables;
  const chosen =
    fromTable === undefined && more.length === 0 ? only : tables.find(({ name }) => name === (fromTable ?? table));
  if (chosen !== undefined) return chosen;
  const names = tables.map(({ name }) => name).join(", ");
  throw new FileProblem(`It has no table ${fromTable ?? table}; name one of its tables with --from-table: ${names}`);
}

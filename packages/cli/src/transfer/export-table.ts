// Runs `azimuth export`: scans a table with strongly consistent reads and writes its items to a file, which gets its
// final name when it is complete. The result is not a snapshot: each item is written as the scan found it. For CSV the
// items are buffered in a temporary file, because the columns are known only after the last item.
import { createReadStream, createWriteStream, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { Readable, type Transform } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip, createZstdCompress } from "node:zlib";
import { beginOutput, explainWriteError, type Output } from "@azimuth/foundation/disk/real-own-files.ts";
import { makeTemporaryFolder } from "@azimuth/foundation/disk/real-temporary-folder.ts";
import { parseItem, type JsonObject } from "@azimuth/model/attribute-json.ts";
import type { Item } from "@azimuth/model/attribute-value.ts";
import type { KeySchema } from "@azimuth/model/table.ts";
import { CsvColumns } from "@azimuth/transfer/csv/write-csv.ts";
import { formatOfName, isSheet, type Compression, type Format } from "@azimuth/transfer/formats.ts";
import { ionMarker, ionStruct } from "@azimuth/transfer/ion/write-ion.ts";
import { jsonTexts } from "@azimuth/transfer/json/json-texts.ts";
import { plainItemText } from "@azimuth/transfer/json/plain-json.ts";
import { CommandError } from "../command-error.ts";
import type { Outcome } from "./import-table.ts";
import { counted, Progress } from "./progress.ts";
import type { TableClient } from "./table-client.ts";
import { keyOfTable } from "./table-key.ts";
import type { ExportCommand } from "./transfer-input.ts";

interface Page {
  readonly Items: readonly JsonObject[];
  readonly LastEvaluatedKey?: JsonObject;
}

class Stopped extends Error {}

/** Relative paths are resolved against `folder`. */
export async function exportTable(client: TableClient, command: ExportCommand, folder: string): Promise<Outcome> {
  const { table, file } = command;
  const key = await keyOfTable(client, table);
  if (key === undefined) throw new CommandError(`There is no table ${table}.`);
  const named = formatOfName(file);
  const format = command.format ?? named.format ?? (file === "-" ? "jsonl" : undefined);
  if (format === undefined) {
    throw new CommandError(`The name ${file} implies no format: end it in .csv, .jsonl or .json, or give --format.`);
  }
  const replaces = command.force ? "anything" : "nothing";
  const remedy = "name another file, or give --force";
  const output: Output | undefined =
    file === "-" ? undefined : { path: resolve(folder, file), replaces, shown: file, remedy };
  const progress = new Progress();
  const scan = new Scan(client, table, progress);
  const text = isSheet(format) ? csvText(scan, { key, command, format }) : jsonText(scan, format);
  try {
    await write(text, output, named.compression);
    const target = output === undefined ? "standard output" : file;
    return { summary: `${counted(scan.count, "item")} of ${table} exported to ${target}.`, isComplete: true };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // The reader, such as `head`, has closed the pipe.
    if (code === "EPIPE" && output === undefined) return { summary: "", isComplete: true };
    if (error instanceof Stopped) {
      return { summary: `Stopped after ${counted(scan.count, "item")}; ${file} was not written.`, isComplete: false };
    }
    throw explainWriteError({ path: file }, error);
  } finally {
    progress.end();
  }
}

async function write(
  text: AsyncIterable<string>,
  output: Output | undefined,
  compression: Compression | undefined,
): Promise<void> {
  const source = Readable.from(text, { objectMode: false });
  if (output === undefined) return pipeline(source, process.stdout, { end: false });
  const pending = beginOutput(output);
  try {
    const file = createWriteStream(pending.draft);
    await (compression === undefined ? pipeline(source, file) : pipeline(source, compressor(compression), file));
    pending.finish();
  } finally {
    pending.discard();
  }
}

function compressor(compression: Compression): Transform {
  return compression === "gzip" ? createGzip() : createZstdCompress();
}

class Scan {
  readonly #client: TableClient;
  readonly #table: string;
  readonly #progress: Progress;
  count = 0;

  constructor(client: TableClient, table: string, progress: Progress) {
    this.#client = client;
    this.#table = table;
    this.#progress = progress;
  }

  async *pages(): AsyncGenerator<readonly JsonObject[]> {
    let next = this.#page(undefined);
    for (;;) {
      const { Items: items, LastEvaluatedKey: last } = await next;
      if (this.#progress.isStopped) throw new Stopped();
      // The next page is fetched while this one is written.
      if (last !== undefined) next = this.#page(last);
      next.catch(() => {});
      this.count += items.length;
      this.#progress.show(() => `${counted(this.count, "item")} read`);
      yield items;
      if (last === undefined) return;
    }
  }

  #page(after: JsonObject | undefined): Promise<Page> {
    const start = after === undefined ? {} : { ExclusiveStartKey: after };
    return this.#client.call<Page>("Scan", { TableName: this.#table, ConsistentRead: true, ...start });
  }
}

async function* jsonText(scan: Scan, format: Format): AsyncGenerator<string> {
  const isList = format === "json";
  const line =
    format === "dynamodb-json"
      ? (item: JsonObject) => JSON.stringify({ Item: item })
      : format === "ion"
        ? (item: JsonObject) => `${ionMarker}{Item:${ionStruct(parseItem(item))}}`
        : (item: JsonObject) => plainItemText(parseItem(item));
  let before = isList ? "[\n" : "";
  for await (const items of scan.pages()) {
    if (items.length === 0) continue;
    yield before + items.map(line).join(isList ? ",\n" : "\n");
    before = isList ? ",\n" : "\n";
  }
  if (isList) yield scan.count === 0 ? "[]\n" : "\n]\n";
  else if (scan.count > 0) yield "\n";
}

async function* csvText(
  scan: Scan,
  { key, command, format }: { readonly key: KeySchema; readonly command: ExportCommand; readonly format: Format },
): AsyncGenerator<string> {
  const separator = command.separator ?? (format === "tsv" ? "\t" : ",");
  const columns = new CsvColumns(key, { separator, decimalMark: command.decimalMark ?? "." });
  const folder = makeTemporaryFolder("azimuth-export-");
  const buffered = join(folder, "items.gz");
  try {
    const items = Readable.from(observedItems(scan, columns), { objectMode: false });
    await pipeline(items, createGzip({ level: 1 }), createWriteStream(buffered));
    // Excel recognises UTF-8 only by the byte order mark; other programs do not expect one in a pipe.
    yield (command.file === "-" ? "" : "\ufeff") + columns.header();
    const text = createReadStream(buffered).pipe(createGunzip()).setEncoding("utf8") as AsyncIterable<string>;
    let rows: string[] = [];
    for await (const line of jsonTexts(text)) {
      rows.push(columns.row(parseItem(JSON.parse(line.text) as JsonObject)));
      if (rows.length < 500) continue;
      yield rows.join("");
      rows = [];
    }
    yield rows.join("");
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function* observedItems(scan: Scan, columns: CsvColumns): AsyncGenerator<string> {
  for await (const items of scan.pages()) {
    for (const item of items) columns.see(parseItem(item) as Item);
    if (items.length > 0) yield `${items.map((item) => JSON.stringify(item)).join("\n")}\n`;
  }
}

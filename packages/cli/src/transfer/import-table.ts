// Runs `azimuth import`: reads the items of a file and writes them to a table. A problem with the file as a whole is
// reported before anything is written. An invalid row is skipped, counted, and written with the reason to an error file
// next to the input.
import { createWriteStream, type WriteStream } from "node:fs";
import { resolve } from "node:path";
import { base64, itemToJson } from "@azimuth/model/attribute-json.ts";
import type { Item } from "@azimuth/model/attribute-value.ts";
import { itemSize, itemSizeMax } from "@azimuth/model/item-size.ts";
import { keyOfJsonItem } from "@azimuth/model/key.ts";
import type { KeySchema } from "@azimuth/model/table.ts";
import { isEncoding } from "@azimuth/transfer/decode-text.ts";
import { FileProblem } from "@azimuth/transfer/file-problem.ts";
import type { ReadRow } from "@azimuth/transfer/read-row.ts";
import { CommandError } from "../command-error.ts";
import { Source } from "./import-source.ts";
import { openInput, type InputFile } from "./input-file.ts";
import { counted, Progress, type ProgressOutput } from "./progress.ts";
import { SeenKeys } from "./seen-keys.ts";
import type { TableClient } from "./table-client.ts";
import { keyOfTable, createTable, checkSameKey } from "./table-key.ts";
import type { ImportCommand } from "./transfer-input.ts";
import { BatchWriter, type Row } from "./write-batches.ts";

/** The summary to print, and whether every item was transferred. */
export interface Outcome {
  readonly summary: string;
  readonly isComplete: boolean;
}

/** Relative paths are resolved against `folder`. Notes and progress go to `output`, by default standard error. */
export async function importTable(
  client: TableClient, command: ImportCommand, folder: string, output?: ProgressOutput,
): Promise<Outcome> {
  const { table, encoding } = command;
  if (encoding !== undefined && !isEncoding(encoding)) {
    throw new CommandError(`There is no encoding ${encoding}; windows-1252 is an example of one.`);
  }
  const found = await keyOfTable(client, table);
  if (found !== undefined) checkSameKey(table, found, command.key);
  const path = command.file === "-" ? "-" : resolve(folder, command.file);
  const progress = new Progress(output);
  let input: InputFile | undefined;
  try {
    input = await openInput(path);
    const source = await Source.open(input, command);
    const key = found ?? await source.requestedKey();
    if (key === undefined) {
      throw new CommandError(`There is no table ${table}. To create it, add --key Id, or --key Artist,Year:N.`);
    }
    if (found === undefined && source.indexNames.length > 0) {
      progress.note(`${table} is created without the model's indexes: ${source.indexNames.join(", ")}.`);
    }
    const rows = await source.rows({ key, indexKeys: found?.attributes ?? [] }, progress);
    const errorsPath = `${path === "-" ? resolve(folder, "stdin") : path}.errors.jsonl`;
    return await writeRows(rows, { client, table, key, isNew: found === undefined, input, progress, errorsPath });
  } catch (error) {
    if (!(error instanceof FileProblem)) throw error;
    throw new CommandError(`${command.file}: ${error.message}. Nothing was imported.`);
  } finally {
    progress.end();
    input?.close();
  }
}

interface Target {
  readonly client: TableClient;
  readonly table: string;
  readonly key: KeySchema;
  /** Whether to create the table: before the first valid item, or at the end of a file without rows. */
  readonly isNew: boolean;
  readonly input: InputFile;
  readonly progress: Progress;
  readonly errorsPath: string;
}

async function writeRows(rows: AsyncIterable<ReadRow>, target: Target): Promise<Outcome> {
  const { client, table, key, input, progress } = target;
  const errors = new ErrorFile(target.errorsPath);
  const writer = new BatchWriter(client, table, ({ place, item }, problem) =>
    errors.add({ place, problem, source: item }));
  const seen = new SeenKeys();
  let exists = !target.isNew;
  try {
    for await (const row of rows) {
      if (progress.isStopped) break;
      const percent = Math.floor(input.share * 100);
      progress.show(() => `${counted(writer.written, "item")} imported, ${percent}% of the file`);
      const checked = "problem" in row ? row : checkItem(row, key);
      if ("problem" in checked) {
        errors.add(checked);
        continue;
      }
      if (!exists) await createTable(client, table, key);
      exists = true;
      seen.see(checked.key, checked.place);
      await writer.put(checked, checked.bytes);
    }
    await writer.end();
    if (!exists && !progress.isStopped && errors.count === 0) await createTable(client, table, key);
  } catch (error) {
    await errors.end();
    const { message } = error as Error;
    throw new CommandError(`${counted(writer.written, "item")} imported into ${table}, then it failed: ` +
      `${message.replace(/\.$/, "")}. It is safe to import the file again for the rest.`);
  }
  await errors.end();
  return outcomeOf({ written: writer.written, seen, errors, table, isStopped: progress.isStopped });
}

type BadRow = Extract<ReadRow, { problem: string }>;

function checkItem(
  { place, item }: Extract<ReadRow, { item: Item }>, key: KeySchema,
): BadRow | (Row & { readonly bytes: number }) {
  const json = itemToJson(item);
  try {
    const { partition, sort } = keyOfJsonItem(key, json);
    const bytes = itemSize(item);
    if (bytes > itemSizeMax) throw new FileProblem(`The item has ${bytes} bytes, more than ${itemSizeMax}`);
    return { place, item: json, bytes, key: [partition, sort].map((value) => keyText(value?.value ?? "")).join("\0") };
  } catch (error) {
    return { place, problem: (error as Error).message, source: json };
  }
}

function keyText(value: string | Uint8Array): string {
  return typeof value === "string" ? value : base64(value);
}

function outcomeOf({ written, seen, errors, table, isStopped }: {
  readonly written: number; readonly seen: SeenKeys; readonly errors: ErrorFile; readonly table: string;
  readonly isStopped: boolean;
}): Outcome {
  const { repeated, firstRepeated } = seen;
  const parts = [
    `${isStopped ? "Stopped: " : ""}${counted(written, "item")} imported into ${table}`,
    ...(repeated > 0 ? [`; ${repeated.toLocaleString("en")} of them replaced an earlier one with the same key, ` +
      `the first on ${firstRepeated}`] : []),
    ".",
    ...(errors.first === undefined ? [] : [` ${counted(errors.count, "row")} skipped, the first is ${errors.first}. ` +
      `All are in ${errors.path}.`]),
  ];
  return { summary: parts.join(""), isComplete: !isStopped && errors.count === 0 };
}

/** The file of skipped rows, which is created with the first of them. */
class ErrorFile {
  readonly path: string;
  count = 0;
  first: string | undefined;
  #stream: WriteStream | undefined;

  constructor(path: string) {
    this.path = path;
  }

  add({ place, problem, source }: BadRow): void {
    this.count++;
    this.first ??= `${place}: ${problem.replace(/\.$/, "")}`;
    this.#stream ??= createWriteStream(this.path);
    this.#stream.write(`${JSON.stringify({ place, problem, source })}\n`);
  }

  end(): Promise<void> {
    const stream = this.#stream;
    return stream === undefined ? Promise.resolve() : new Promise((done) => stream.end(done));
  }
}

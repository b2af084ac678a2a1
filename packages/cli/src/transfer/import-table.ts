// Runs `azimuth import`: reads the items of a file and writes them to a table. A problem with the file as a whole is
// reported before anything is written. An invalid row is skipped, counted, and written with the reason to an error file
// next to the input. An import that ends early names the --skip with which it continues without missing a row.
import { randomUUID } from "node:crypto";
import { resolve } from "node:path";
import { base64, itemToJson } from "@azimuth/model/attribute-json.ts";
import type { Item } from "@azimuth/model/attribute-value.ts";
import { itemSize, itemSizeMax } from "@azimuth/model/item-size.ts";
import { keyOfJsonItem } from "@azimuth/model/key.ts";
import type { KeySchema } from "@azimuth/model/table.ts";
import { importHeader } from "@azimuth/operations/transfers/import-write.ts";
import { isEncoding } from "@azimuth/transfer/decode-text.ts";
import { FileProblem } from "@azimuth/transfer/file-problem.ts";
import type { ReadRow } from "@azimuth/transfer/read-row.ts";
import { CommandError } from "../command-error.ts";
import { ErrorFile, type BadRow } from "./error-file.ts";
import { Source } from "./import-source.ts";
import { openInput, type InputFile } from "./input-file.ts";
import { counted, importProgress, Progress, type ProgressOutput } from "./progress.ts";
import { repeatsText, SeenKeys } from "./seen-keys.ts";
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
  client: TableClient,
  command: ImportCommand,
  folder: string,
  output?: ProgressOutput,
): Promise<Outcome> {
  const { table, encoding, skip = 0 } = command;
  if (encoding !== undefined && !isEncoding(encoding)) {
    throw new CommandError(`There is no encoding ${encoding}; windows-1252 is an example of one.`);
  }
  const found = await keyOfTable(client, table);
  if (found !== undefined) checkSameKey(table, found, command.key);
  else if (skip > 0) throw new CommandError(`There is no table ${table}, so --skip has no import to continue.`);
  const path = command.file === "-" ? "-" : resolve(folder, command.file);
  const progress = new Progress(output);
  let input: InputFile | undefined;
  try {
    input = await openInput(path);
    const source = await Source.open(input, command);
    const key = found ?? (await source.requestedKey());
    if (key === undefined) {
      throw new CommandError(`There is no table ${table}. To create it, add --key Id, or --key Artist,Year:N.`);
    }
    const { indexes } = source;
    const rows = await source.rows({ key, indexKeys: found?.attributes ?? [] }, progress);
    const errorsPath = `${path === "-" ? resolve(folder, "stdin") : path}.errors`;
    return await writeRows(rows, {
      client,
      table,
      key,
      indexes,
      isNew: found === undefined,
      input,
      progress,
      errorsPath,
      skip,
    });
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
  readonly indexes: Source["indexes"];
  /** Whether to create the table: before the first valid item, or at the end of a file without rows. */
  readonly isNew: boolean;
  readonly input: InputFile;
  readonly progress: Progress;
  /** The path of the file for invalid rows, without its extension. */
  readonly errorsPath: string;
  readonly skip: number;
}

async function writeRows(rows: AsyncIterable<ReadRow>, target: Target): Promise<Outcome> {
  const { client, table, key, input, progress, skip } = target;
  const errors = new ErrorFile(target.errorsPath, { isContinued: skip > 0 });
  const headers = { [importHeader]: randomUUID() };
  const create = (): Promise<void> => createTable(client, table, key, { indexes: target.indexes, headers });
  const writer = new BatchWriter(client, table, {
    importHeaders: target.isNew ? headers : undefined,
    rejected: ({ place, item }, problem) => errors.add({ place, problem, source: item }),
    isStopped: () => progress.isStopped,
  });
  const seen = new SeenKeys();
  let exists = !target.isNew;
  let [handled, isStopped] = [0, false];
  let isReading = true;
  let start = { at: 0, share: 0 };
  const progressText = (): string =>
    handled < skip
      ? `${counted(handled, "row")} passed over`
      : importProgress({ items: writer.written, ms: performance.now() - start.at, from: start.share, to: input.share });
  const write = async (row: ReadRow): Promise<void> => {
    const checked = "problem" in row ? row : checkItem(row, key, handled);
    if ("problem" in checked) return errors.add(checked);
    if (!exists) await create();
    exists = true;
    seen.see(checked.key, checked.place);
    await writer.put(checked);
  };
  try {
    for await (const row of rows) {
      isStopped = progress.isStopped;
      if (isStopped) break;
      if (handled === skip) start = { at: performance.now(), share: input.share };
      progress.show(progressText);
      isReading = false;
      if (handled >= skip) await write(row);
      isReading = true;
      handled++;
    }
    isReading = false;
    await writer.end();
    if (!exists && !isStopped && errors.count === 0) await create();
  } catch (error) {
    const done = Math.max(skip, Math.min(handled, await writer.abandon()));
    errors.end();
    const advice = adviceAfter(exists ? done : 0, { isFileDamaged: isReading });
    const ending = progress.isStopped ? "it was stopped with writes unconfirmed" : "it failed";
    throw new CommandError(
      `${counted(writer.written, "item")} imported into ${table}, then ${ending}: ` +
        `${(error as Error).message.replace(/[.?]?$/, (mark) => mark || ".")}${errors.summary} ${advice}`,
    );
  }
  errors.end();
  if (!isStopped && handled < skip) throw new FileProblem(`It has ${counted(handled, "row")}, fewer than --skip`);
  const summary = `${counted(writer.written, "item")} imported into ${table}${repeatsText(seen)}.${errors.summary}`;
  if (!isStopped) return { summary, isComplete: errors.count === 0 };
  return { summary: `Stopped: ${summary} ${adviceAfter(exists ? Math.max(skip, handled) : 0)}`, isComplete: false };
}

function checkItem({ place, item }: Extract<ReadRow, { item: Item }>, key: KeySchema, number: number): BadRow | Row {
  const json = itemToJson(item);
  try {
    const { partition, sort } = keyOfJsonItem(key, json);
    const bytes = itemSize(item);
    if (bytes > itemSizeMax) throw new FileProblem(`The item has ${bytes} bytes, more than ${itemSizeMax}`);
    const text = [partition, sort].map((value) => keyText(value?.value ?? "")).join("\0");
    return { number, place, item: json, bytes, key: text };
  } catch (error) {
    return { place, problem: (error as Error).message, source: json };
  }
}

function keyText(value: string | Uint8Array): string {
  return typeof value === "string" ? value : base64(value);
}

/** `rows` is the number of rows at the start of the file that are all written or reported as invalid. */
function adviceAfter(rows: number, { isFileDamaged = false } = {}): string {
  const repair = isFileDamaged ? "repair the file first, then " : "";
  return `To import the rest, ${repair}repeat the command${rows === 0 ? "" : ` with --skip ${rows}`}.`;
}

// Opens the file to import, as often as needed, and decompresses it according to its content. Standard input is copied
// to a temporary file, because CSV is read twice.
import {
  closeSync,
  createReadStream,
  createWriteStream,
  openSync,
  readSync,
  rmSync,
  statSync,
  type ReadStream,
} from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGunzip, createZstdDecompress } from "node:zlib";
import { makeTemporaryFolder } from "@azimuth/foundation/disk/real-temporary-folder.ts";
import { compressionOfBytes } from "@azimuth/transfer/formats.ts";
import { CommandError } from "../command-error.ts";
import { exportedFiles } from "./exported-files.ts";

export interface InputFile {
  /** The data files of a DynamoDB export; absent for a single file. */
  readonly parts?: readonly InputPart[];
  /** Reads the content from its beginning. */
  open(): AsyncIterable<Uint8Array>;
  /** The fraction that was read since the last `open`, from 0 to 1. */
  readonly share: number;
  close(): void;
}

export interface InputPart {
  readonly name: string;
  open(): AsyncIterable<Uint8Array>;
}

/** `path` is "-" for standard input. */
export async function openInput(path: string): Promise<InputFile> {
  if (path !== "-") {
    const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
    return isFolder ? openExport(path) : inputFile(path, path);
  }
  const folder = makeTemporaryFolder("azimuth-import-");
  const copy = join(folder, "input");
  try {
    await pipeline(process.stdin, createWriteStream(copy));
    const close = (): void => rmSync(folder, { recursive: true, force: true });
    // A spread would copy the first value of the getter `share`.
    return Object.assign(inputFile(copy, "Standard input"), { close });
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
}

/** Opens the data files of a DynamoDB export as one sequence. */
async function openExport(folder: string): Promise<InputFile> {
  const files = (await exportedFiles(folder)).map(({ name, path }) => ({ name, file: inputFile(path, name) }));
  let current = 0;
  const parts = files.map(({ name, file }, at) => ({
    name,
    open: () => {
      current = at;
      return file.open();
    },
  }));
  return {
    parts,
    get share() {
      return files.length === 0 ? 1 : (current + (files[current]?.file.share ?? 0)) / files.length;
    },
    async *open() {
      for (const part of parts) yield* part.open();
    },
    close() {},
  };
}

function inputFile(path: string, name: string): InputFile {
  const size = sizeOf(path);
  const first = Buffer.alloc(8);
  const file = openSync(path, "r");
  readSync(file, first, 0, first.length, 0);
  closeSync(file);
  if (/^(504b0304|d0cf11e0)/.test(first.toString("hex"))) {
    throw new CommandError(`${name} is a workbook; save its sheet as CSV first.`);
  }
  const compression = compressionOfBytes(first);
  const decompress = compression === "zstd" ? createZstdDecompress : createGunzip;
  let reading: ReadStream | undefined;
  return {
    get share() {
      return (reading?.bytesRead ?? 0) / Math.max(size, 1);
    },
    async *open() {
      const file = createReadStream(path);
      reading = file;
      if (compression === undefined) return yield* file;
      const plain = decompress();
      file.once("error", (error) => plain.destroy(error));
      try {
        yield* file.pipe(plain);
      } catch (error) {
        throw new CommandError(`${name} is truncated or corrupt: ${(error as Error).message}.`);
      } finally {
        file.destroy();
      }
    },
    close() {},
  };
}

function sizeOf(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new CommandError(`There is no file ${path}.`);
  if (stats.isFIFO()) throw new CommandError(`${path} is a pipe; give - as the file, and redirect standard input.`);
  return stats.size;
}

// Decompresses a file, whose compression must be the stated one. gzip and zstd are detected by their first bytes.
import { Readable } from "node:stream";
import { createGunzip, createZstdDecompress } from "node:zlib";
import { FileProblem } from "./file-problem.ts";
import { compressionOfBytes, type Compression } from "./formats.ts";

const magicBytes = 4;

export async function* decompressed(
  chunks: AsyncIterable<Uint8Array>,
  stated: Compression | undefined,
): AsyncGenerator<Uint8Array> {
  const source = chunks[Symbol.asyncIterator]();
  try {
    yield* decompressedFrom(source, stated);
  } finally {
    // A reader that stops early must not leave the file or the connection open.
    await source.return?.();
  }
}

async function* decompressedFrom(
  source: AsyncIterator<Uint8Array>,
  stated: Compression | undefined,
): AsyncGenerator<Uint8Array> {
  let prefix: Uint8Array = new Uint8Array(0);
  let isAtEnd = false;
  while (!isAtEnd && prefix.length < magicBytes) {
    const { value, done } = await source.next();
    isAtEnd = done === true;
    if (!isAtEnd) prefix = Buffer.concat([prefix, value as Uint8Array]);
  }
  const whole = (async function* () {
    yield prefix;
    if (!isAtEnd) yield* { [Symbol.asyncIterator]: () => source };
  })();
  if (/^(504b0304|d0cf11e0)$/.test(Buffer.from(prefix.subarray(0, magicBytes)).toString("hex"))) {
    throw new FileProblem("This is a workbook or a zip archive; save its sheet as CSV first");
  }
  const compression = compressionOfBytes(prefix);
  if (compression !== stated && prefix.length > 0) {
    const found = compression === undefined ? "not compressed" : `compressed with ${compression}`;
    throw new FileProblem(`The file is ${found}, but InputCompressionType is ${stated?.toUpperCase() ?? "NONE"}`);
  }
  if (compression === undefined) return yield* whole;
  const decompress = compression === "zstd" ? createZstdDecompress : createGunzip;
  const decompressor = decompress();
  const input = Readable.from(whole);
  let inputError: Error | undefined;
  input.once("error", (error) => {
    inputError = error;
    decompressor.destroy(error);
  });
  try {
    yield* input.pipe(decompressor) as AsyncIterable<Buffer>;
  } catch (error) {
    throw inputError ?? new FileProblem(`The archive is cut off or damaged: ${(error as Error).message}`);
  } finally {
    input.destroy();
  }
}

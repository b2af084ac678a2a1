// Compresses text into one gzip member (RFC 1952), in independent blocks as pigz does. Compression is most of an
// export's work, and this lets each block choose its strategy: in the base64 of compressed or encrypted attributes, the
// search for repeated strings takes two thirds of the time and finds nothing.
import { promisify } from "node:util";
import { constants, crc32, deflateRaw, deflateRawSync } from "node:zlib";

const blockCharacters = 2 << 20;
/** A block's strategy is chosen from evenly spaced samples. */
const samples = 8;
const sampleBytes = 4096;
/** The share of the compressed size that the search must save. */
const savingMin = 0.02;
/** The magic number and "deflate", without flags or a time, from an unknown operating system. */
const header = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff];
const deflate = promisify(deflateRaw);

export async function* gzipText(texts: AsyncIterable<string>): AsyncGenerator<Buffer> {
  let [checksum, length] = [0, 0];
  const compress = (text: string, finishFlush: number): Promise<Buffer> => {
    const block = Buffer.from(text);
    // zlib resets the checksum when it is given no bytes.
    if (block.length > 0) checksum = crc32(block, checksum);
    length += block.length;
    const chunkSize = Math.max(block.length, constants.Z_DEFAULT_CHUNK);
    return deflate(block, { strategy: strategyFor(block), finishFlush, chunkSize });
  };
  // One block is compressed on another thread while the next is collected.
  let previous: Promise<Buffer> = Promise.resolve(Buffer.from(header));
  let collected = "";
  for await (const text of texts) {
    collected += text;
    if (collected.length < blockCharacters) continue;
    const compressed = await previous;
    previous = compress(collected, constants.Z_SYNC_FLUSH);
    collected = "";
    yield compressed;
  }
  yield await previous;
  yield await compress(collected, constants.Z_FINISH);
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(checksum, 0);
  trailer.writeUInt32LE(length % 2 ** 32, 4);
  yield trailer;
}

function strategyFor(block: Buffer): number {
  if (block.length < blockCharacters) return constants.Z_DEFAULT_STRATEGY;
  const stride = Math.floor(block.length / samples);
  const sample = Buffer.concat(Array.from({ length: samples }, (_, number) =>
    block.subarray(number * stride, number * stride + sampleBytes)));
  const unsearchedBytes = deflateRawSync(sample, { strategy: constants.Z_HUFFMAN_ONLY }).length;
  const saving = 1 - deflateRawSync(sample).length / unsearchedBytes;
  return saving < savingMin ? constants.Z_HUFFMAN_ONLY : constants.Z_DEFAULT_STRATEGY;
}

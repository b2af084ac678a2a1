// Computes the checksum of a response body that DynamoDB sends as `x-amz-crc32` and some SDKs verify.
import { crc32 as zlibCrc32 } from "node:zlib";

/** One encoding of a text into this memory is cheaper than asking Node for its length and for its checksum. */
const scratch = Buffer.allocUnsafeSlow(256 << 10);
const bytesPerCharacterMax = 3;

/** Length and CRC-32 (IEEE, unsigned) of the bytes, or of the UTF-8 of a text. */
export function measureBody(body: string | Uint8Array): { readonly bytes: number; readonly crc32: number } {
  const encoded = typeof body !== "string" ? body
    : body.length * bytesPerCharacterMax > scratch.length ? Buffer.from(body)
    : scratch.subarray(0, scratch.write(body));
  return { bytes: encoded.length, crc32: zlibCrc32(encoded) };
}

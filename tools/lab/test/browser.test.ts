// The browser's replacements for Node's modules give the same results as Node.
import assert from "node:assert/strict";
import * as nodeBuffer from "node:buffer";
import * as nodeCrypto from "node:crypto";
import { test } from "node:test";
import * as nodeZlib from "node:zlib";
import * as fc from "fast-check";
import * as buffer from "../src/browser/buffer.ts";
import * as crypto from "../src/browser/crypto.ts";
import * as zlib from "../src/browser/zlib.ts";

const node = { ...nodeBuffer, ...nodeCrypto, crc32: nodeZlib.crc32 };
const browser = { ...buffer, ...crypto, ...zlib } as unknown as typeof node;

test("buffers, digests and checksums are Node's", () => {
  const texts = fc.oneof(fc.string(), fc.string({ unit: "binary", size: "medium" }));
  fc.assert(
    fc.property(texts, fc.uint8Array({ size: "medium" }), fc.integer({ min: -9, max: 20 }), (text, bytes, at) => {
      const results = ({ Buffer, isUtf8, hash, createHmac, crc32 }: typeof node): unknown[] => {
        const [one, other, target] = [Buffer.from(text), Buffer.from(bytes), new Uint8Array(30)];
        return [
          one.toString(),
          Buffer.byteLength(text),
          isUtf8(one),
          isUtf8(bytes),
          Buffer.compare(one, bytes),
          other.equals(bytes),
          [...one.subarray(at, 12)],
          [...Buffer.concat([one, bytes], 40)],
          one.copy(target, Math.abs(at)),
          target,
          one.compare(bytes),
          ...(["hex", "base64", "base64url", "latin1"] as const).map((encoding) => [
            other.toString(encoding),
            ...Buffer.from(other.toString(encoding), encoding),
          ]),
          ...["md5", "sha1", "sha256"].map((algorithm) => hash(algorithm, text)),
          createHmac("sha256", bytes).update(text).digest("base64"),
          crc32(text),
          crc32(other, crc32(one) || 1) * Math.sign(other.length),
        ];
      };
      assert.deepEqual(results(browser), results(node));
    }),
    { seed: 1, numRuns: 200 },
  );
});

test("what a browser lacks is named", () => {
  assert.throws(() => crypto.hash("sha512", ""), /the lab lacks the digest sha512/);
});

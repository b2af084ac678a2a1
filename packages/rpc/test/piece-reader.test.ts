// Tests that pieces come out whole and in order, in whatever chunks their bytes arrive.
import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { PieceReader } from "@azimuth/rpc/drivers/builtin/piece-reader.ts";

const form = { headBytes: 2, pieceBytesMax: 100, isLent: false, lengthAt: (bytes: Buffer, at: number) => 2 + bytes.readUInt16BE(at) };

const unexpected = (): void => assert.fail("no piece is complete");

function piece(length: number): Buffer {
  const bytes = Buffer.alloc(2 + length, length);
  bytes.writeUInt16BE(length);
  return bytes;
}

test("pieces are the same in whatever chunks they arrive, and those not lent outlast their chunks", () => {
  const lengths = fc.array(fc.integer({ min: 0, max: 98 }));
  const chunkLengths = fc.array(fc.integer({ min: 1, max: 150 }), { minLength: 1 });
  fc.assert(fc.property(lengths, chunkLengths, fc.boolean(), (sizes, cuts, isLent) => {
    const sent = sizes.map(piece);
    const all = Buffer.concat(sent);
    const reader = new PieceReader({ ...form, isLent });
    const got: Buffer[] = [];
    for (let at = 0, turn = 0; at < all.length; turn++) {
      const end = at + (cuts[turn % cuts.length] as number);
      assert.ok(reader.push(all.subarray(at, end), (bytes) => got.push(isLent ? Buffer.from(bytes) : bytes)));
      all.subarray(at, end).fill(0xff);
      at = end;
    }
    assert.deepEqual(got, sent);
  }));
});

test("a piece that is too long is rejected as soon as its head is known", () => {
  const long = piece(99);
  assert.equal(new PieceReader(form).push(long.subarray(0, 2), unexpected), false);
  const reader = new PieceReader(form);
  assert.equal(reader.push(long.subarray(0, 1), unexpected), true);
  assert.equal(reader.push(long.subarray(1, 2), unexpected), false);
});

// Tests when a writer reuses its memory: a frame that is still being read must not change.
import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ProtobufWriter } from "../src/protobuf-writer.ts";

const slabBytes = 64;

function frameOf(writer: ProtobufWriter, text: string): Buffer {
  writer.reserve(text.length + 6);
  writer.text(1, text);
  return writer.take();
}

test("a slab is reused once all its frames are released", () => {
  const writer = new ProtobufWriter(slabBytes);
  const first = frameOf(writer, "first");
  const second = frameOf(writer, "second");
  writer.giveBack(first);
  const third = frameOf(writer, "third");
  assert.equal(second.toString("latin1", 2), "second");
  writer.giveBack(second);
  writer.giveBack(third);
  const fourth = frameOf(writer, "fourth");
  assert.equal(fourth.buffer, first.buffer);
  assert.equal(fourth.byteOffset, first.byteOffset);
});

test("a frame that was not released is never overwritten, however much follows", () => {
  const writer = new ProtobufWriter(slabBytes);
  const kept = frameOf(writer, "kept");
  for (let i = 0; i < 50; i++) writer.giveBack(frameOf(writer, `frame ${i}`));
  assert.equal(kept.toString("latin1", 2), "kept");
});

test("frames of memory that is used up do not count for the memory that follows", () => {
  const writer = new ProtobufWriter(slabBytes);
  const old = frameOf(writer, "o".repeat(50));
  const next = frameOf(writer, "next, in other memory");
  assert.notEqual(next.buffer, old.buffer);
  writer.giveBack(old);
  const later = frameOf(writer, "later");
  assert.equal(next.toString("latin1", 2), "next, in other memory");
  assert.equal(later.toString("latin1", 2), "later");
});

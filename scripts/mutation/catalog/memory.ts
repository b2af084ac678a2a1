// Mutations of what a node keeps in memory before RocksDB: gathered writes, and what it recalls of earlier reads.
import type { Mutation } from "../mutation.ts";

const storage = "packages/storage/src";

export const mutationsOfMemory: readonly Mutation[] = [
  {
    name: "answer from memory after a write of that very key",
    file: `${storage}/read-cache/read-cache.ts`,
    from: "    if (before === undefined) return;\n",
    to: "    if (name !== undefined || before === undefined) return;\n",
  },
  {
    name: "remember what was read though it was written meanwhile",
    file: `${storage}/read-cache/read-cache.ts`,
    from: "    if (asked !== undefined) asked.isSpoilt = true;\n",
    to: "",
  },
  {
    name: "answer from memory what the deletion of a range took",
    file: `${storage}/read-cache/caching-engine.ts`,
    from: "    this.#values.writtenBetween(start, end);\n",
    to: "",
  },
  {
    name: "keep a read under way when all values in memory are given up",
    file: `${storage}/read-cache/read-cache.ts`,
    from: "    for (const [, asked] of this.#asked) asked.isSpoilt = true;\n    this.#values.clear();\n",
    to: "    this.#values.clear();\n",
  },
  {
    name: "give readers the memory that the next write uses",
    file: `${storage}/read-cache/caching-engine.ts`,
    from: "value && copyInto(Buffer.allocUnsafe(value.length), value)",
    to: "value",
  },
  {
    name: "flush without the writes that are gathered in memory",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: "this.#whenWritten(() => this.#engine.flush(done))",
    to: "this.#engine.flush(done)",
  },
  {
    name: "read a range without the writes that are gathered in memory",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: "if (isUntouched) return",
    to: "if (isUntouched || collection !== undefined) return",
  },
  {
    name: "take a snapshot without the writes that are gathered in memory",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: "this.#whenWritten(() => made(this.#engine.snapshot()))",
    to: "made(this.#engine.snapshot())",
  },
  {
    name: "let writes from memory overtake a get that is under way",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: " || oldest.gets > 0",
    to: "",
  },
  {
    name: "answer from the memory of a batch, which the next one uses again",
    file: `${storage}/write-buffer/buffered-writes.ts`,
    from: "concatBytes(this.#value(last))",
    to: "this.#value(last)",
  },
  {
    name: "give up the memory of a batch before it is written",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: "    this.#isWriting = true;\n",
    to: "    this.#isWriting = true;\n    this.#clock.defer(() => oldest.writes.clear());\n",
  },
  {
    name: "move writes from memory past the deletion of a range",
    file: `${storage}/write-buffer/buffered-writes.ts`,
    from: "        endRun();\n        condensed",
    to: "        condensed",
  },
];

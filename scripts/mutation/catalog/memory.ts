// Mutations of the write buffer and the read cache in front of RocksDB. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const storage = "packages/storage/src";

export const mutationsOfMemory: readonly Mutation[] = [
  {
    name: "serve a cached value after a write to its key",
    file: `${storage}/read-cache/read-cache.ts`,
    from: "    if (before === undefined) return;\n",
    to: "    if (name !== undefined || before === undefined) return;\n",
  },
  {
    name: "cache a value that was overwritten during the read",
    file: `${storage}/read-cache/read-cache.ts`,
    from: "    if (asked !== undefined) asked.isStale = true;\n",
    to: "",
  },
  {
    name: "serve a cached value after a range delete removed it",
    file: `${storage}/read-cache/caching-engine.ts`,
    from: "    this.#values.writtenBetween(start, end);\n",
    to: "",
  },
  {
    name: "keep an in-flight read when the cache is cleared",
    file: `${storage}/read-cache/read-cache.ts`,
    from: "    for (const [, asked] of this.#asked) asked.isStale = true;\n    this.#values.clear();\n",
    to: "    this.#values.clear();\n",
  },
  {
    name: "give readers a buffer that the next write reuses",
    file: `${storage}/read-cache/caching-engine.ts`,
    from: "value && copyInto(Buffer.allocUnsafe(value.length), value)",
    to: "value",
  },
  {
    name: "flush without the buffered writes",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: "this.#whenWritten(() => this.#engine.flush(done))",
    to: "this.#engine.flush(done)",
  },
  {
    name: "read a range without the buffered writes",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: "if (isUntouched) return",
    to: "if (isUntouched || collection !== undefined) return",
  },
  {
    name: "take a snapshot without the buffered writes",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: "this.#whenWritten(() => made(this.#engine.snapshot()))",
    to: "made(this.#engine.snapshot())",
  },
  {
    name: "let buffered writes overtake an in-flight get",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: " || oldest.gets > 0",
    to: "",
  },
  {
    name: "return a view of a batch's buffer, which the next batch reuses",
    file: `${storage}/write-buffer/buffered-writes.ts`,
    from: "concatBytes(this.#value(last))",
    to: "this.#value(last)",
  },
  {
    name: "release a batch's buffer before it is written",
    file: `${storage}/write-buffer/buffering-engine.ts`,
    from: "    this.#isWriting = true;\n",
    to: "    this.#isWriting = true;\n    this.#clock.defer(() => oldest.writes.clear());\n",
  },
  {
    name: "reorder buffered writes past a range delete",
    file: `${storage}/write-buffer/buffered-writes.ts`,
    from: "        endRun();\n        condensed",
    to: "        condensed",
  },
];

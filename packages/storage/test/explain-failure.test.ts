// Tests the sentences that explain a storage failure, for errors of the file system and of RocksDB.
import assert from "node:assert/strict";
import { test } from "node:test";
import { explainFailure } from "../src/explain-failure.ts";
import { UnusableSystemError } from "../src/rocksdb-binding.ts";

const explain = (error: Error): string => explainFailure(error, "/data/node-1");

test("a full disk is named in the same words, whoever noticed it", () => {
  const file = "ENOSPC: no space left on device, write";
  const rocksDb = "While appending to file: /data/node-1/rocksdb/000019.log: No space left on device";
  const sentence = "the disk that /data/node-1 is on is full";
  assert.equal(explain(new Error(file)), `${sentence} (${file})`);
  assert.equal(explain(new Error("Batch was not applied", { cause: new Error(rocksDb) })), `${sentence} (${rocksDb})`);
  assert.equal(
    explain(new AggregateError([undefined, new Error(rocksDb)], "Batch was not applied")),
    `${sentence} (${rocksDb})`,
  );
});

test("other failures are distinguished, and an unknown one keeps its own message", () => {
  assert.match(explain(new Error("EROFS: read-only file system, open")), /^the disk that .* can only be read \(/);
  assert.match(explain(new Error("EIO: i/o error, write")), /^the disk that .* does not work \(/);
  assert.match(explain(new Error("While lock file: /x/LOCK: Resource temporarily unavailable")), /^another process/);
  assert.match(
    explain(new Error("block checksum mismatch: stored = 1")),
    /^a file of the database in .* is damaged \(/,
  );
  assert.equal(explain(new Error("Writer has previous error.")), "Writer has previous error.");
  const sentence = "RocksDB needs libatomic.so.1, which is missing here.";
  assert.equal(
    explain(new UnusableSystemError(sentence, { cause: new Error("libatomic.so.1: cannot open") })),
    sentence,
  );
});

test("the words in a path do not change an explanation", () => {
  const causeOf = (message: string) => explain(new Error(message)).replace(message, "");
  const messages = [
    "While pread offset 0 len 8: PATH/000009.sst: Input/output error",
    "While open a file for appending: PATH/000009.log: Read-only file system",
    "While open a file for appending: PATH/000009.log: Permission denied",
    "While appending to file: PATH/000009.log: Disk quota exceeded",
    "While open a file for random read: PATH/000009.sst: Too many open files",
    "block checksum mismatch: stored = 1, computed = 2, type = 4  in PATH/000009.sst offset 0 size 8",
    "EACCES: permission denied, mkdir 'PATH'",
    "ENOTDIR: not a directory, mkdir 'PATH'",
  ];
  const names = ["ENOSPC: ", ": No space left on device", "EIO", "lock", "Corruption: ", " may be corrupted."];
  for (const message of messages) {
    for (const name of names) assert.equal(causeOf(message.replace("PATH", name)), causeOf(message), message + name);
  }
  assert.equal(new Set(messages.map(causeOf)).size, 6);
});

// Tests how the output of a process that exits during a start is explained.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { StartLogs } from "../src/start-failure.ts";

test("the words in the data directory's name are not taken for the cause of a failed start", (context) => {
  const directory = mkdtempSync(join(tmpdir(), "azimuth-ENOSPC-EACCES-EROFS-"));
  context.after(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, "logs"));
  const logs = new StartLogs(directory, ["node-1"]);
  const explain = (systemText: string): string => {
    writeFileSync(logs.path("node-1"), `While open a file for appending: ${join(directory, "1.log")}: ${systemText}`);
    return logs.failure("node-1", "code 70").message;
  };
  assert.match(explain("Too many open files"), /^node-1 exited while starting \(code 70\)/);
  assert.match(explain("Permission denied"), /^This user may not read/);
  assert.match(explain("No space left on device"), /^The disk that .* is on is full/);
});

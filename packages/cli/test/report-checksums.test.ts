// Tests that an earlier report is read once before it is replaced, and that a change to it is still noticed.
import assert from "node:assert/strict";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { reserveReports, writeHistory } from "../src/drills/report-files.ts";

test("an earlier history is read once, and again after it has changed", (context) => {
  const folder = fs.mkdtempSync(join(tmpdir(), "azimuth-reports-"));
  context.after(() => fs.rmSync(folder, { recursive: true }));
  const [path, file] = [join(folder, "drill"), join(folder, "drill.history.gz")];
  writeHistory(path, ["first"]);
  const later = fs.statSync(file).ctimeMs + 60_000;
  context.mock.method(Date, "now", () => later);
  const open = context.mock.method(fs, "openSync");
  reserveReports(path);
  writeHistory(path, ["second"]);
  assert.equal(open.mock.calls.filter(({ arguments: [opened] }) => opened === file).length, 1);

  reserveReports(path);
  fs.writeFileSync(file, Buffer.alloc(fs.statSync(file).size));
  fs.utimesSync(file, 1, 1);
  assert.throws(() => writeHistory(path, ["third"]), /is not an unchanged file/);
});

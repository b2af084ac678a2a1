// Runs the image's entry point on a temporary folder in place of /data, and without the cluster that it would start.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

const linuxOnly = { skip: process.platform !== "linux" && "the script needs the tools of the image" };

test("the entry point deletes the lock of a killed start, and no file of the user's", linuxOnly, (context) => {
  const data = mkdtempSync(join(tmpdir(), "azimuth-entrypoint-"));
  context.after(() => rmSync(data, { recursive: true }));
  writeFileSync(join(data, "lock-4"), "1 node /azimuth/packages/cli/src/main.ts serve --data /data ");
  for (const name of ["lock-1", "lock-design.md"]) writeFileSync(join(data, name), "12 chairs\n");
  const script = readFileSync(join(import.meta.dirname, "../entrypoint"), "utf8")
    .replace(/^node=.*/m, "node=true")
    .replaceAll(" /data", ' "$DATA"');
  execFileSync("sh", ["-c", script], { env: { PATH: process.env["PATH"], DATA: data } });
  assert.deepEqual(readdirSync(data).toSorted(), ["lock-1", "lock-design.md"]);
});

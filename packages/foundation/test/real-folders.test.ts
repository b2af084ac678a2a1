// Tests the creation of folders, also where the system does not allow it.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { makeFolders } from "../src/real-folders.ts";

test("folders are created with their parents, and the first new one is returned", (context) => {
  const root = mkdtempSync(join(tmpdir(), "azimuth-folders-"));
  context.after(() => rmSync(root, { recursive: true }));
  assert.equal(makeFolders(join(root, "a", "b", "c")), join(root, "a"));
  assert.ok(existsSync(join(root, "a", "b", "c")));
  assert.equal(makeFolders(join(root, "a", "b", "c")), undefined);
  symlinkSync(join(root, "no", "where"), join(root, "link"));
  assert.throws(() => makeFolders(join(root, "link")), { code: "ENOENT" });
  writeFileSync(join(root, "file"), "");
  assert.throws(() => makeFolders(join(root, "file")), { code: "EEXIST" });
  assert.throws(() => makeFolders(join(root, "file", "d")), { code: "ENOTDIR" });
});

test("a folder that cannot be created fails immediately", { skip: process.platform !== "linux" }, () => {
  assert.throws(() => makeFolders("/proc/azimuth/data"), { code: "ENOENT" });
});

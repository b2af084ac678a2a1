// Runs the examples of the README, and of the documents that use its cluster, verbatim in a copy of the working tree.
// They use the ports 8000 and 8080, so the copy runs in its own network namespace where the system allows it.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { realpathSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { copyTree } from "../../scripts/copy-tree.ts";
import { findMissing } from "../../scripts/dependencies.cjs";

const ownNetwork = ["unshare", "--net", "--map-root-user", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];

test("the examples of the documents work as they are written", (context) => {
  const [command, ...words] = ownNetwork as [string, ...string[]];
  if (spawnSync(command, [...words, "true"], { stdio: "ignore" }).status !== 0) {
    return context.skip("no network namespace can be made here, and the examples name fixed ports");
  }
  const copy = realpathSync(copyTree());
  try {
    // An install in the copy would follow its links, and delete packages that other tests are using.
    assert.equal(findMissing(copy, { development: true }), undefined);
    const run = [process.execPath, join(copy, "test/documents/run-documents.mjs"), copy];
    const { stdout, stderr, status } = spawnSync(command, [...words, ...run], { cwd: copy, encoding: "utf8" });
    assert.equal(status, 0, `${stdout}${stderr}`);
  } finally {
    rmSync(copy, { recursive: true, force: true, maxRetries: 3 });
  }
});

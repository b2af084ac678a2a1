// Tests what a reset leaves in a cluster's directory, and whether the next start may use that directory.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test, type TestContext } from "node:test";
import { claimDirectory, defaultDirectoryIn } from "../src/directory-claim.ts";
import { deleteLocalCluster, hasArchives } from "../src/directory-layout.ts";

function claimedIn(context: TestContext): { readonly project: string; readonly data: string } {
  const project = mkdtempSync(join(tmpdir(), "azimuth-layout-"));
  context.after(() => rmSync(project, { recursive: true }));
  claimDirectory(join(project, "data"));
  return { project, data: join(project, "data") };
}

function plant(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, "content");
}

for (const file of ["archive/AWSLogs/events.json.gz", "archive/music/AWSDynamoDB/1/_started", "logs/.DS_Store"]) {
  test(`${file} survives a reset, and the next cluster has the same directory`, (context) => {
    const { project, data } = claimedIn(context);
    plant(join(data, file));
    deleteLocalCluster(data);
    assert.equal(defaultDirectoryIn(project), data);
    claimDirectory(data);
    assert.ok(existsSync(join(data, file)));
  });
}

test("a directory in which the user has put a file is the user's after a reset", (context) => {
  const { project, data } = claimedIn(context);
  plant(join(data, "users.csv"));
  assert.deepEqual(deleteLocalCluster(data), ["users.csv"]);
  assert.equal(defaultDirectoryIn(project), join(project, "azimuth-data"));
});

test("a reset neither deletes nor announces the backups of a linked archive, which stays in use", (context) => {
  const { project, data } = claimedIn(context);
  const description = join(project, "disk/3f2b8c1e-9d4a-4c6b-8e2f-1a2b3c4d5e6f/descriptions/1-first");
  plant(description);
  symlinkSync(join(project, "disk"), join(data, "archive"), "junction");
  assert.equal(hasArchives(data), false);
  deleteLocalCluster(data);
  assert.deepEqual([existsSync(description), defaultDirectoryIn(project)], [true, data]);
});

test("a reset announces the backups of a further region", (context) => {
  const { data } = claimedIn(context);
  plant(join(data, "us-west-2/archive/3f2b8c1e-9d4a-4c6b-8e2f-1a2b3c4d5e6f/descriptions/1-first"));
  assert.equal(hasArchives(data), true);
});

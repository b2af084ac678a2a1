// Tests what a release relies on: one version in every file, and binaries that match their bundled library.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { releaseVersion } from "../release/versions.ts";
import { root } from "../source-files.ts";

const read = (path: string): string => readFileSync(join(root, path), "utf8");
const manifest = JSON.parse(read("package.json"));

test("every file has the version of package.json, and one that differs is named", () => {
  assert.equal(releaseVersion(), manifest.version);
  const changed = (path: string) => read(path).replace(/^appVersion: .*/m, "appVersion: 9.9.9");
  assert.throws(() => releaseVersion(changed), /, but deploy\/helm\/azimuth\/Chart\.yaml has 9\.9\.9\.$/);
});

test("the optional binaries are those of the bundled koffi", () => {
  const { version } = JSON.parse(read("node_modules/koffi/package.json"));
  const systems = ["linux-arm64", "linux-x64", "win32-arm64", "win32-x64"];
  assert.deepEqual(
    manifest.optionalDependencies,
    Object.fromEntries(systems.map((name) => [`@koromix/koffi-${name}`, version])),
  );
});

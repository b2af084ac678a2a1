// Tests the default place of the data and the form of printed commands, in a checkout, in a project and elsewhere.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { test, type TestContext } from "node:test";
import { dataDirectory, findInvocation } from "../src/invocation.ts";

const posixOnly = { skip: process.platform === "win32" && "it has POSIX paths and links; see shell.test.ts" };

const checkout = (workingDirectory: string, environment: Readonly<Record<string, string>> = {}) =>
  findInvocation({ root: "/code/azimuth", isCheckout: true, workingDirectory, environment });

const npmStart = (from: string) =>
  checkout("/code/azimuth", {
    npm_package_json: "/code/azimuth/package.json",
    npm_lifecycle_event: "start",
    INIT_CWD: from,
  });

function installed(context: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "azimuth-installed-"));
  context.after(() => rmSync(home, { recursive: true }));
  const install = (...folder: string[]) => {
    const root = join(home, ...folder, "node_modules", "azimuth-db");
    mkdirSync(join(root, "packages", "cli", "bin"), { recursive: true });
    writeFileSync(join(root, "packages", "cli", "bin", "azimuth.js"), "");
    return root;
  };
  const lineAt = (root: string, folder: string, environment: Readonly<Record<string, string>> = {}) => {
    const place = findInvocation({ root, isCheckout: false, workingDirectory: folder, environment });
    return place.line("status", place.defaultData);
  };
  return { home, install, lineAt };
}

test("in a checkout the data is in its own folder, and npm's scripts are what is printed", posixOnly, () => {
  const place = checkout("/code/azimuth/docs");
  assert.equal(dataDirectory(place, undefined), "/code/azimuth/data");
  assert.equal(place.line("stop", place.defaultData), "npm run stop");
  assert.equal(place.line("stop", "/code/azimuth/docs/other"), "npm run stop -- --data other");
  assert.equal(place.line("kill az-2", "/tmp/it's"), "npx azimuth kill az-2 --data '/tmp/it'\\''s'");
});

test("a relative --data begins where npm was called, and so do the lines that are printed", posixOnly, () => {
  const place = npmStart("/home/me");
  assert.equal(dataDirectory(place, "./here"), "/home/me/here");
  assert.equal(place.line("stop", "/home/me/here"), "node /code/azimuth/packages/cli/bin/azimuth.js stop --data here");
  // npm sets the same variables for a script of another project that calls the command.
  const other = checkout("/home/me/app", {
    npm_lifecycle_event: "start",
    INIT_CWD: "/home/me",
    npm_package_json: "/x",
  });
  assert.equal(dataDirectory(other, "here"), "/home/me/app/here");
});

test(
  "in a project that has the package, the data is in the current folder and npx finds the command",
  posixOnly,
  (context) => {
    const { home, install, lineAt } = installed(context);
    const root = install("app");
    const place = findInvocation({ root, isCheckout: false, workingDirectory: join(home, "app"), environment: {} });
    assert.equal(dataDirectory(place, undefined), join(home, "app", "data"));
    assert.equal(lineAt(root, join(home, "app", "src")), "npx azimuth status");
  },
);

test(
  "elsewhere the command is printed as it was reached: fetched by npx, on the path, or by its file",
  posixOnly,
  (context) => {
    const { home, install, lineAt } = installed(context);
    const fetched = install("_npx", "1f");
    const asked = (spec: string) =>
      writeFileSync(join(home, "_npx", "1f", "package.json"), JSON.stringify({ _npx: { packages: [spec] } }));
    asked("azimuth-db");
    assert.equal(lineAt(fetched, home), "npx azimuth-db status");
    asked("git+file:///code/azimuth");
    assert.equal(lineAt(fetched, home), "npx --package git+file:///code/azimuth azimuth status");

    const everywhere = install("lib");
    const file = join(everywhere, "packages", "cli", "bin", "azimuth.js");
    assert.equal(lineAt(everywhere, home), `node ${file} status`);
    mkdirSync(join(home, "bin"));
    symlinkSync(file, join(home, "bin", "azimuth"));
    assert.equal(lineAt(everywhere, home, { PATH: ["/none", join(home, "bin")].join(delimiter) }), "azimuth status");
  },
);

test("a given command replaces the npm scripts of a checkout, as in the image", posixOnly, () => {
  const invocation = checkout("/code/azimuth", { AZIMUTH_COMMAND: "azimuth" });
  assert.equal(invocation.line("start", invocation.defaultData), "azimuth start");
});

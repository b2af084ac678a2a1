// Tests that the next command repairs a checkout that npm's settings or an accident left incomplete. It runs the real
// npm, offline, on a small project.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { root } from "../source-files.ts";

const posixOnly = { skip: process.platform === "win32" ? "the stand-ins are shell scripts" : false };

function npm(cwd: string, ...words: string[]): void {
  const { status, stderr } = spawnSync("npm", [...words, "--offline"], { cwd, encoding: "utf8" });
  assert.equal(status, 0, stderr);
}

function writePackage(folder: string, content: object): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), JSON.stringify({ version: "1.0.0", ...content }));
}

/** Creates a project with one dependency and one development dependency. */
function createCheckout(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-checkout-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  cpSync(join(root, "scripts"), join(folder, "scripts"), { recursive: true, filter: (path) => !path.endsWith(".ts") });
  cpSync(join(root, "packages/cli/bin"), join(folder, "packages/cli/bin"), { recursive: true });
  for (const name of ["product", "tool"]) writePackage(join(folder, "vendor", name), { name });
  writePackage(folder, {
    name: "checkout",
    dependencies: { product: "file:vendor/product" },
    devDependencies: { tool: "file:vendor/tool" },
  });
  npm(folder, "install", "--package-lock-only");
  return folder;
}

function prepare(folder: string, settings: Readonly<Record<string, string>> = {}): string {
  const script = join(folder, "scripts", "prepare.cjs");
  const { status, stdout, stderr } = spawnSync(process.execPath, [script], {
    encoding: "utf8",
    env: { ...process.env, npm_config_offline: "true", npm_lifecycle_event: "test", ...settings },
  });
  assert.deepEqual([status, stdout], [0, ""], stderr);
  return stderr;
}

test("npm's production and ignore-scripts settings do not leave a checkout half installed", posixOnly, (context) => {
  const folder = createCheckout(context);
  const settings = { NODE_ENV: "production", npm_config_omit: "dev", npm_config_ignore_scripts: "true" };
  prepare(folder, settings);
  assert.ok(existsSync(join(folder, "node_modules", "tool", "package.json")));
  assert.equal(prepare(folder, settings), "", "the second time there is nothing to do");
});

test("npm pack of a new clone installs the build's tools first", posixOnly, (context) => {
  const folder = createCheckout(context);
  const tool = join(folder, "vendor", "esbuild");
  writePackage(tool, { name: "esbuild" });
  writeFileSync(join(tool, "index.js"), 'require("node:fs").appendFileSync("builds", "1"); process.exit(0);');
  writePackage(folder, {
    name: "checkout",
    scripts: { prepare: "node scripts/package/build.mjs" },
    devDependencies: { esbuild: "file:vendor/esbuild" },
  });
  npm(folder, "install", "--package-lock-only", "--ignore-scripts");
  npm(join(folder, "vendor", "product"), "pack", folder);
  assert.equal(readFileSync(join(folder, "builds"), "utf8"), "1");
});

test(
  "an install without the development dependencies serves the cluster and is completed for tests",
  posixOnly,
  (context) => {
    const folder = createCheckout(context);
    npm(folder, "ci", "--omit=dev");
    const lock = readFileSync(join(folder, "package-lock.json"), "utf8");
    assert.equal(prepare(folder, { npm_lifecycle_event: "start" }), "");
    assert.equal(existsSync(join(folder, "node_modules", "tool")), false);
    assert.match(prepare(folder), /installing dependencies/);
    assert.ok(existsSync(join(folder, "node_modules", "tool", "package.json")));
    assert.equal(readFileSync(join(folder, "package-lock.json"), "utf8"), lock);
  },
);

test("deleted packages and lost execute bits are restored", posixOnly, (context) => {
  const folder = createCheckout(context);
  prepare(folder);
  rmSync(join(folder, "node_modules", "product"), { recursive: true });
  mkdirSync(join(folder, "node_modules", ".bin"), { recursive: true });
  writeFileSync(join(folder, "node_modules", ".bin", "tool"), "#!/bin/sh\n", { mode: 0o644 });
  prepare(folder);
  assert.ok(existsSync(join(folder, "node_modules", "product", "package.json")));
  assert.equal(statSync(join(folder, "node_modules", ".bin", "tool")).mode & 0o111, 0o111);
});

test("a command waits for an install in progress, and completes it", posixOnly, async (context) => {
  const folder = createCheckout(context);
  const scripts = join(folder, "scripts");
  const start = (...words: string[]) => {
    const child = spawn(process.execPath, words, {
      env: { ...process.env, npm_config_offline: "true", npm_lifecycle_event: "test" },
    });
    context.after(() => child.kill("SIGKILL"));
    return child;
  };
  const holder = start(
    "-e",
    `require(${JSON.stringify(join(scripts, "install-lock.cjs"))}).withInstallLock(
    ${JSON.stringify(folder)}, console.log, () => { console.log("held"); require("node:fs").readSync(0, Buffer.alloc(1)); })`,
  );
  await once(holder.stdout, "data");
  const waiting = start(join(scripts, "prepare.cjs"));
  const [said] = (await once(waiting.stderr, "data")) as [Buffer];
  assert.equal(String(said), `azimuth: process ${holder.pid} is installing dependencies here; waiting for it\n`);
  assert.equal(existsSync(join(folder, "node_modules")), false);
  holder.stdin.end();
  assert.deepEqual(await once(waiting, "exit"), [0, null]);
  assert.ok(existsSync(join(folder, "node_modules", "tool", "package.json")));
});

test(
  "only one of several concurrent commands installs, and the lock of a dead process is ignored",
  posixOnly,
  async (context) => {
    const folder = createCheckout(context);
    writeFileSync(join(folder, ".installing"), `${spawnSync("true").pid} true`);
    const installed = await Promise.all(
      [1, 2, 3].map(async () => {
        const child = spawn(process.execPath, [join(folder, "scripts", "prepare.cjs")], {
          env: { ...process.env, npm_config_offline: "true", npm_lifecycle_event: "test" },
        });
        let said = "";
        child.stderr.on("data", (data) => (said += data));
        assert.deepEqual(await once(child, "close"), [0, null], said);
        return said.includes("installing dependencies (once)");
      }),
    );
    assert.equal(installed.filter(Boolean).length, 1);
    assert.equal(existsSync(join(folder, ".installing")), false);
  },
);

test("a Node that is older than package.json allows gets one sentence from each entry point", () => {
  const { engines } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const major = Number(engines.node.slice(">=".length));
  const runOnOlderNode = (script: string, execPath: string) => {
    const pretend = `Object.defineProperty(process.versions, "node", { value: "${major - 1}.1.0" });
      process.execPath = ${JSON.stringify(execPath)};`;
    const words = ["--import", `data:text/javascript,${encodeURIComponent(pretend)}`, join(root, script)];
    const { status, stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
    return [status, stderr];
  };
  const problem = `azimuth: Node ${major} or newer is needed, and this is ${major - 1}.1.0`;
  for (const script of ["scripts/run.cjs", "packages/cli/bin/azimuth.js"]) {
    assert.deepEqual(runOnOlderNode(script, process.execPath), [1, `${problem}.\n`]);
  }
  assert.deepEqual(runOnOlderNode("scripts/run.cjs", join(root, "node_modules/node/bin/node")), [
    1,
    `${problem}, which an earlier version left in node_modules; run \`npm ci\` once.\n`,
  ]);
});

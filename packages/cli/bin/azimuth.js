#!/usr/bin/env node
// The command `azimuth`. In a checkout the sources are TypeScript, so it runs them on the Node that the checkout
// pins, whatever Node started this file. In the npm package they are compiled and run on the user's own Node,
// from version 18.
import { spawn } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import nodeModule, { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const here = dirname(realpathSync(fileURLToPath(import.meta.url)));
const root = join(here, "..", "..", "..");
const sources = join(here, "..", "src", "main.ts");
const load = createRequire(import.meta.url);
const major = Number(process.versions.node.split(".")[0]);

if (existsSync(sources)) runSources();
else if (major < 18) fail(`Node 18 or newer is needed and this is ${process.versions.node}.`);
else await runCompiled();

function runSources() {
  // A container has neither this script nor a Node of its own.
  const prepare = join(root, "scripts", "prepare.cjs");
  const { node } = existsSync(prepare) ? load(prepare) : { node: process.execPath };
  const finder = join(root, "scripts", "find-sources.cjs");
  const words = ["--disable-warning=ExperimentalWarning", "--require", finder, sources, ...process.argv.slice(2)];
  const env = { ...process.env, AZIMUTH_WRAPPER_PID: String(process.pid) };
  const child = spawn(node, words, { stdio: "inherit", env });
  // The child handles signals and decides the exit status; this process only forwards both.
  const forward = (signal) => child.kill(signal);
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"];
  for (const signal of signals) process.on(signal, forward);
  child.on("exit", (code, signal) => {
    for (const each of signals) process.off(each, forward);
    if (signal) process.kill(process.pid, signal);
    else process.exit(code ?? 1);
  });
}

async function runCompiled() {
  const lib = join(root, "dist", "lib");
  nodeModule.enableCompileCache?.(join(root, "node_modules", ".cache", "azimuth"));
  if (major < 22) load(join(lib, "older-language.cjs"));
  await import(pathToFileURL(join(lib, "azimuth.js")).href);
}

function fail(message) {
  process.stderr.write(`azimuth: ${message}\n`);
  process.exit(1);
}

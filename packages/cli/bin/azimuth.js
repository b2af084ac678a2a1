#!/usr/bin/env node
// The command `azimuth`. In a checkout it runs the TypeScript sources, and in the npm package their compiled form.
import { spawn } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import nodeModule, { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { requireNode } from "./require-node.cjs";

const here = dirname(realpathSync(fileURLToPath(import.meta.url)));
const root = join(here, "..", "..", "..");
const sources = join(here, "..", "src", "main.ts");

requireNode();
if (existsSync(sources)) runSources();
else await runCompiled();

function runSources() {
  // A container lacks this script, because its dependencies are installed.
  const prepare = join(root, "scripts", "prepare.cjs");
  if (existsSync(prepare)) createRequire(import.meta.url)(prepare);
  const finder = join(root, "scripts", "find-sources.cjs");
  const words = ["--disable-warning=ExperimentalWarning", "--require", finder, sources, ...process.argv.slice(2)];
  const env = { ...process.env, AZIMUTH_WRAPPER_PID: String(process.pid) };
  const child = spawn(process.execPath, words, { stdio: "inherit", env });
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
  nodeModule.enableCompileCache(join(root, "node_modules", ".cache", "azimuth"));
  await import(pathToFileURL(join(root, "dist", "lib", "azimuth.js")).href);
}

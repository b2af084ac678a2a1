// Runs a TypeScript script on the pinned Node (npm package `node`), whatever Node started npm.
"use strict";
const { join } = require("node:path");
const { spawn } = require("node:child_process");
// This installs missing dependencies.
const { node } = require("./prepare.cjs");

const modules = join(__dirname, "..", "node_modules");
const child = spawn(node, ["--disable-warning=ExperimentalWarning", ...process.argv.slice(2)], {
  stdio: "inherit",
  env: { NODE_COMPILE_CACHE: join(modules, ".cache", "azimuth"), ...process.env },
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
child.on("exit", (code, signal) => {
  // The listener would catch the signal, and this process would exit with 0.
  if (signal) process.removeAllListeners(signal).kill(process.pid, signal);
  else process.exit(code ?? 1);
});

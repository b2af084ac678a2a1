// Runs a TypeScript script of a checkout, after checking the version of Node and installing missing dependencies.
"use strict";
const { join } = require("node:path");
const { spawn } = require("node:child_process");
require("./prepare.cjs");

const modules = join(__dirname, "..", "node_modules");
const child = spawn(process.execPath, ["--disable-warning=ExperimentalWarning", ...process.argv.slice(2)], {
  stdio: "inherit",
  env: { NODE_COMPILE_CACHE: join(modules, ".cache", "azimuth"), ...process.env },
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
child.on("exit", (code, signal) => {
  // The listener would catch the signal, and this process would exit with 0.
  if (signal) process.removeAllListeners(signal).kill(process.pid, signal);
  else process.exit(code ?? 1);
});

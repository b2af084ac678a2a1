// Makes a checkout runnable before each npm command: installs dependencies that are missing or differ from the lock
// file, and finds a Node that is new enough. A user's npm settings (production, omit, ignore-scripts) are meant for
// their own projects and must not leave this one half installed. Installed packages are kept while npm adds the rest. A
// command waits for an install in progress, and completes an interrupted one. This file must run on any Node that npm
// runs on, so it is plain CommonJS without dependencies. It exports the path of the Node to run.
"use strict";
const { accessSync, constants, existsSync } = require("node:fs");
const { join } = require("node:path");
const { spawnSync } = require("node:child_process");
const { findMissing, fixExecuteBits } = require("./dependencies.cjs");
const { withInstallLock } = require("./install-lock.cjs");
const { findNode } = require("./pinned-node.cjs");

const root = join(__dirname, "..");
/** Overrides for settings that a user's .npmrc or environment may change. */
const npmSettings = [
  "--include=dev", "--include=optional", "--global=false", "--dry-run=false", "--package-lock=true",
  "--legacy-peer-deps=false", "--install-strategy=hoisted", "--bin-links=true",
  "--audit=false", "--fund=false", "--loglevel=error",
];
// With a Node that is new enough the cluster needs no development dependency; the pinned Node is one.
const isNewEnough = Number(process.versions.node.split(".")[0]) >= 24;
const command = process.env.npm_lifecycle_event;
const development = !isNewEnough || ["test", "check", "sim", "mutate", "bench", "release"].includes(command);

// npm skips the pinned Node, which is optional, if it fails to install. That is retried only if it is needed.
const lacksNode = () => !isNewEnough && !existsSync(join(root, "node_modules", "node"));

if (isIncomplete() || lacksNode()) install();
fixExecuteBits(root);
const { node, problem } = findNode(root, say);
if (problem !== undefined) fail(problem);
module.exports = { node };

function isIncomplete() {
  return findMissing(root, { development }) !== undefined;
}

function install() {
  try {
    accessSync(root, constants.W_OK);
  } catch {
    fail(`dependencies are missing and ${root} cannot be written to; run \`npm ci --include=dev\` where it can.`);
  }
  withInstallLock(root, say, () => {
    // The command that held the lock may have installed them.
    if (isIncomplete() || lacksNode()) installMissing();
  });
}

function installMissing() {
  say("installing dependencies (once)");
  const hasSome = existsSync(join(root, "node_modules", ".package-lock.json"));
  if (hasSome && runNpm(["install", "--no-save"]) && !isIncomplete()) return;
  if (!runNpm(["ci"])) fail("the dependencies could not be installed; fix npm's error above and try again.");
  const missing = findMissing(root, { development });
  if (missing !== undefined) fail(`npm left out ${missing}; look for unusual settings in \`npm config list\`.`);
}

function runNpm(words) {
  const args = [...words, ...npmSettings];
  const npm = process.env.npm_execpath;
  const stdio = ["inherit", 2, 2];
  const result = npm
    ? spawnSync(process.execPath, [npm, ...args], { cwd: root, stdio })
    : spawnSync("npm", args, { cwd: root, stdio, shell: process.platform === "win32" });
  return result.status === 0;
}

/** Writes to standard error, because the standard output of some commands is parsed. */
function say(message) {
  process.stderr.write(`azimuth: ${message}\n`);
}

function fail(message) {
  process.stderr.write(`azimuth: ${message}\n`);
  process.exit(1);
}

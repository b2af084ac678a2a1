// Installs a checkout's dependencies that are missing or differ from the lock file. A user's npm settings (production,
// omit, ignore-scripts) are meant for their own projects and must not leave this one half installed. Installed packages
// are kept while npm adds the rest. A command waits for an install in progress, and completes an interrupted one. This
// file runs before any package is installed, so it has no dependencies.
"use strict";
const { accessSync, constants, existsSync } = require("node:fs");
const { join } = require("node:path");
const { spawnSync } = require("node:child_process");
const { findMissing, fixExecuteBits } = require("./dependencies.cjs");
const { withInstallLock } = require("./install-lock.cjs");

/** Overrides for settings that a user's .npmrc or environment may change. */
const npmSettings = [
  "--include=dev",
  "--include=optional",
  "--global=false",
  "--dry-run=false",
  "--package-lock=true",
  "--legacy-peer-deps=false",
  "--install-strategy=hoisted",
  "--bin-links=true",
  "--audit=false",
  "--fund=false",
  "--loglevel=error",
];

/**
 * Completes `node_modules`, or ends the process with a message.
 * @param {string} root
 * @param {{ development: boolean, skipsScripts?: boolean }} options
 */
function installDependencies(root, { development, skipsScripts = false }) {
  const missing = () => findMissing(root, { development });
  const npm = (...words) => runNpm(root, skipsScripts ? [...words, "--ignore-scripts"] : words);
  if (missing() !== undefined) {
    requireWritable(root);
    withInstallLock(root, say, () => {
      // The command that held the lock may have installed them.
      if (missing() !== undefined) installMissing(root, npm, missing);
    });
  }
  fixExecuteBits(root);
}

function requireWritable(root) {
  try {
    accessSync(root, constants.W_OK);
  } catch {
    fail(`dependencies are missing and ${root} cannot be written to; run \`npm ci --include=dev\` where it can.`);
  }
}

function installMissing(root, npm, missing) {
  say("installing dependencies (once)");
  const hasSome = existsSync(join(root, "node_modules", ".package-lock.json"));
  if (hasSome && npm("install", "--no-save") && missing() === undefined) return;
  if (!npm("ci")) fail("the dependencies could not be installed; fix npm's error above and try again.");
  if (missing() !== undefined) fail(`npm left out ${missing()}; look for unusual settings in \`npm config list\`.`);
}

function runNpm(root, words) {
  const args = [...words, ...npmSettings];
  const npm = process.env.npm_execpath;
  const stdio = ["inherit", 2, 2];
  const result = npm
    ? spawnSync(process.execPath, [npm, ...args], { cwd: root, stdio })
    : spawnSync(["npm", ...args].join(" "), { cwd: root, stdio, shell: true });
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

module.exports = { installDependencies };

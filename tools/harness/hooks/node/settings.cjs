// Reads and writes the files through which a guard (../../src/guard/real-guard.ts) and its hooks communicate.
// @ts-check
"use strict";
const { appendFileSync, existsSync, readFileSync } = require("node:fs");
const { join } = require("node:path");

/** @typedef {import("../../src/guard/guard.ts").HookSettings} HookSettings */

/**
 * Reads a guard's settings. A process that has outlived its guard still refuses AWS.
 * @param {string} folder
 * @returns {HookSettings}
 */
function readSettings(folder) {
  try {
    return JSON.parse(readFileSync(join(folder, "settings.json"), "utf8"));
  } catch {
    return {
      folder,
      allowAws: false,
      allowedHosts: [],
      variables: {},
      replaced: {},
      prefixes: [],
      addedProxies: [],
      generatedFiles: [],
    };
  }
}

/**
 * @param {string} folder
 * @param {"refused" | "outside" | "closed" | "hooked" | "non-emulator"} kind
 * @param {string | number} value a host, a closed port, or both ports of a socket that the hook checks
 */
function recordEvent(folder, kind, value) {
  try {
    appendFileSync(join(folder, "events"), `${kind} ${value}\n`);
  } catch {
    // The guard has closed, so nobody reads the event.
  }
}

/**
 * Returns the file that exists while the guard refuses outside hosts.
 * @param {string} folder
 */
function outsideMark(folder) {
  return join(folder, "refuses-outside");
}

/** @param {string} folder */
function refusesOutside(folder) {
  return existsSync(outsideMark(folder));
}

module.exports = { outsideMark, refusesOutside, readSettings, recordEvent };

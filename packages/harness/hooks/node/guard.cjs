// Installs the guard in this Node process. The preload and the test helpers both call it; the later settings apply.
// @ts-check
"use strict";
const net = require("node:net");
const { guardAwsFiles } = require("./aws-files.cjs");
const { guardChildren } = require("./children.cjs");
const { readSettings } = require("./settings.cjs");
const { guardSockets } = require("./sockets.cjs");

// Jest gives each test file new globals and new modules, but shares Node's own modules.
const settingsKey = Symbol.for("azimuth-db.guard");

/** @param {string} folder */
function guardProcess(folder) {
  const settings = readSettings(folder);
  const isInstalled = settingsKey in net;
  Reflect.set(net, settingsKey, settings);
  // With these variables, a client such as axios would address the proxy, and a mock such as nock would not match.
  for (const name of settings.addedProxies) {
    if (process.env[name] === settings.variables[name]) delete process.env[name];
  }
  if (isInstalled) return;
  const current = () => Reflect.get(net, settingsKey);
  guardAwsFiles(current);
  guardSockets(current);
  guardChildren(current);
}

module.exports = { guardProcess };

// Ends the process with one sentence if Node is older than `engines` in package.json allows. npm only warns of that,
// and the sources would fail with a syntax error. This file must therefore run on older versions too.
"use strict";
const { join } = require("node:path");

const root = join(__dirname, "..", "..", "..");
const majorMin = 26;

function requireNode() {
  if (Number.parseInt(process.versions.node, 10) >= majorMin) return;
  // A clone of 0.8.0 or earlier installed a Node of its own, which npm puts first on the PATH of its scripts.
  const isLeftOver = process.execPath.startsWith(join(root, "node_modules", "node"));
  const advice = isLeftOver ? ", which an earlier version left in node_modules; run `npm ci` once" : "";
  process.stderr.write(
    `azimuth: Node ${majorMin} or newer is needed, and this is ${process.versions.node}${advice}.\n`,
  );
  process.exit(1);
}

module.exports = { requireNode };

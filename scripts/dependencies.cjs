// Checks whether the packages that package-lock.json names are really in node_modules. npm leaves a list of
// installed packages there, but that list is not enough: an install without development dependencies has one too,
// and so has a folder from which something was deleted. Plain CommonJS for any Node.
"use strict";
const { chmodSync, existsSync, readdirSync, readFileSync, statSync } = require("node:fs");
const { join } = require("node:path");

/**
 * The first package that is missing or has another version; undefined when all are there. Packages for other systems
 * may be missing. `development` says whether those that only tests and checks need count.
 */
function findMissing(root, { development }) {
  const wanted = packagesIn(join(root, "package-lock.json"));
  const installed = packagesIn(join(root, "node_modules", ".package-lock.json"));
  if (installed === undefined) return "node_modules";
  for (const [path, entry] of Object.entries(wanted ?? {})) {
    if (!path.includes("node_modules/") || entry.optional || entry.devOptional) continue;
    // Of a folder that is linked only the folder itself is marked.
    const { dev } = (entry.link && wanted[entry.resolved]) || entry;
    if (dev && !development) continue;
    const isThere = existsSync(join(root, path, "package.json")) && installed[path]?.version === entry.version;
    if (!isThere) return path;
  }
  return undefined;
}

/** Undefined when there is no such file, or only a part of one. */
function packagesIn(lockFile) {
  try {
    return JSON.parse(readFileSync(lockFile, "utf8")).packages;
  } catch {
    return undefined;
  }
}

/** Commands lose their execute bits when a checkout travels through a zip file or a file system without them. */
function fixExecuteBits(root) {
  const modules = join(root, "node_modules");
  const commands = filesIn(join(modules, ".bin")).map((name) => join(modules, ".bin", name));
  const compilers = filesIn(join(modules, "@typescript"))
    .map((name) => join(modules, "@typescript", name, "lib", "tsc"));
  // npm makes no link to a command that came only after it, as the pinned Node does without install scripts.
  const node = join(modules, "node", "bin", "node");
  for (const path of [node, ...commands, ...compilers]) {
    try {
      const { mode } = statSync(path);
      if ((mode & 0o111) === 0) chmodSync(path, mode | 0o755);
    } catch {
      // The file is missing or may not be changed; the script that needs it reports that.
    }
  }
}

function filesIn(folder) {
  return existsSync(folder) ? readdirSync(folder) : [];
}

module.exports = { findMissing, fixExecuteBits };

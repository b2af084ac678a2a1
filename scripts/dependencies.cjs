// Checks that the packages in package-lock.json are really in node_modules. npm's own list of installed packages is not
// sufficient: it also exists after an install without development dependencies, and after files were deleted.
"use strict";
const { chmodSync, existsSync, readdirSync, readFileSync, statSync } = require("node:fs");
const { join } = require("node:path");

/**
 * Returns the first package that is missing or has the wrong version, or undefined. Packages for other platforms may be
 * missing. `development` includes the development dependencies.
 */
function findMissing(root, { development }) {
  const wanted = packagesIn(join(root, "package-lock.json"));
  const installed = packagesIn(join(root, "node_modules", ".package-lock.json"));
  if (installed === undefined) return "node_modules";
  for (const [path, entry] of Object.entries(wanted ?? {})) {
    if (!path.includes("node_modules/") || entry.optional || entry.devOptional) continue;
    // For a linked package, only the link's target has the `dev` flag.
    const { dev } = (entry.link && wanted[entry.resolved]) || entry;
    if (dev && !development) continue;
    const exists = existsSync(join(root, path, "package.json")) && installed[path]?.version === entry.version;
    if (!exists) return path;
  }
  return undefined;
}

/** Returns undefined if the file is missing or incomplete. */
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
  const compilers = filesIn(join(modules, "@typescript")).map((name) =>
    join(modules, "@typescript", name, "lib", "tsc"),
  );
  for (const path of [...commands, ...compilers]) {
    try {
      const { mode } = statSync(path);
      if ((mode & 0o111) === 0) chmodSync(path, mode | 0o755);
    } catch {
      // The file is missing or read-only; the script that needs it reports that.
    }
  }
}

function filesIn(folder) {
  return existsSync(folder) ? readdirSync(folder) : [];
}

module.exports = { findMissing, fixExecuteBits };

// Speeds up module resolution in the processes of a checkout or the image. For each import, Node would check the disk
// and package.json files, which takes a third of a process's startup time. This hook asks Node once per package, and
// derives all other imports of TypeScript files from their specifiers. It also turns on the cache of compiled code,
// without a variable that the user's programs would inherit.
"use strict";
const { readFileSync } = require("node:fs");
const { enableCompileCache, registerHooks } = require("node:module");
const { join } = require("node:path");
const { fileURLToPath } = require("node:url");
const { isMainThread } = require("node:worker_threads");

/** A package exports its folders `page` and `hooks` beside `src`, so Node resolves their files. */
const ownModule = /^(@azimuth\/[^/]+\/)(?!page\/|hooks\/)(.+)$/;
const folderByPackage = new Map();

enableCompileCache(join(__dirname, "..", "node_modules", ".cache", "azimuth"));

// The worker threads of users' functions inherit this file, but keep the default resolution.
if (isMainThread) registerHooks({ resolve, load });

function resolve(specifier, context, askNode) {
  if (!specifier.endsWith(".ts")) return askNode(specifier, context);
  if (specifier.startsWith(".")) return found(new URL(specifier, context.parentURL).href);
  const [, name, path] = ownModule.exec(specifier) ?? [];
  if (name === undefined) return askNode(specifier, context);
  if (!folderByPackage.has(name)) folderByPackage.set(name, askNode(specifier, context).url.slice(0, -path.length));
  return found(folderByPackage.get(name) + path);
}

function found(url) {
  return { url, format: "module-typescript", shortCircuit: true };
}

/** Reading a file as text is one native call. Node reads bytes, which takes four. */
function load(url, context, askNode) {
  if (context.format !== "module-typescript") return askNode(url, context);
  return { format: context.format, source: readFileSync(fileURLToPath(url), "utf8"), shortCircuit: true };
}

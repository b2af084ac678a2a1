// Finds out where this code runs from, and how each program is started there. In a checkout the sources are
// TypeScript and run on the Node that it pins. The npm package has the same code compiled for older ones
// (scripts/package/build.mjs).
import { join } from "node:path";

export const isCheckout = import.meta.url.endsWith(".ts");

/** The checkout or the package's folder. */
export const root = join(import.meta.dirname, "..", "..", isCheckout ? ".." : "");

/** Older ones lack parts of JavaScript's library that the processes use. */
const wholeLanguageSince = 22;

/** Node refuses to start with a flag that its V8 does not know; up to this version the flags below are known. */
const heapFlagsKnownThrough = 24;
const nodeVersion = Number(process.versions.node.split(".")[0]);

/**
 * For nodes and routers. Their buffers lie outside the heap and are freed by small collections only, so a young
 * generation of 16 MB makes large collections rare, and takes less memory. Little survives a small collection, so
 * helper threads cost more than they do. And one bulk load must not teach V8 that requests live long. All that a
 * start loads survives, so it begins with 8 MB. The old generation is collected when it has grown by half, not
 * to four times its size. Without the last flag V8 collects the whole heap for every 64 MB of buffers, which a busy
 * node makes several times a second.
 */
const heapFlags = [
  "--min-semi-space-size=8", "--max-semi-space-size=16",
  ...(isCheckout || nodeVersion <= heapFlagsKnownThrough
    ? ["--no-parallel-scavenge", "--no-allocation-site-pretenuring", "--heap-growing-percent=50"] : []),
  ...(isCheckout || nodeVersion === heapFlagsKnownThrough ? ["--external-memory-accounted-in-global-limit"] : []),
];

/** The words after `node` that start a service or `keep-cluster`; `folder` is where it is, if not here. */
export function programArguments(program: string, folder: string = root): readonly string[] {
  const flags = program === "storage-node" || program === "request-router" ? heapFlags : [];
  if (isCheckout) {
    const file = program === "keep-cluster" ? ["packages", "cli", "src", "keep-cluster.ts"]
      : ["services", program, "src", "main.ts"];
    const finder = join(root, "scripts", "find-sources.cjs");
    return [...flags, "--disable-warning=ExperimentalWarning", "--require", finder, join(folder, ...file)];
  }
  const lib = join(folder, "dist", "lib");
  const isOld = nodeVersion < wholeLanguageSince;
  return [...flags, ...(isOld ? ["--require", join(lib, "older-language.cjs")] : []), join(lib, `${program}.js`)];
}

/** Keeps compiled sources between starts, which saves a third of each; the package's few files gain nothing by it. */
export const compileCache: Readonly<Record<string, string>> =
  isCheckout ? { NODE_COMPILE_CACHE: join(root, "node_modules", ".cache", "azimuth") } : {};

/** Of the cluster's processes. */
export const processEnvironment: Readonly<Record<string, string>> = {
  ...compileCache,
  // Otherwise glibc gives each thread a heap of its own, and keeps what is freed there.
  MALLOC_ARENA_MAX: "2",
  // Its search for a binary slows each start, and the frequent bodies are read by hand.
  MSGPACKR_NATIVE_ACCELERATION_DISABLED: "true",
};

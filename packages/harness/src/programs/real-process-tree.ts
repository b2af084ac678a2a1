// Signals a program together with every process that it has started: through its process group, or on Windows through a
// job object. The trees that still have members are killed when this process exits.
import type { ProcessTree } from "./program.ts";

export const isWindows = process.platform === "win32";

/** Undefined if npm has omitted the optional package with the binding. */
const jobObjects = isWindows ? await import("./real-job-object.ts").catch(() => undefined) : undefined;
const trees = new Set<ProcessTree>();

/** The reason why no program may be started here, because it could not be stopped. */
export const treeProblem = isWindows && jobObjects === undefined
  ? `stopping programs needs the optional package @koromix/koffi-win32-${process.arch}; ` +
    "install Azimuth again with --include=optional"
  : undefined;

/**
 * Returns the tree of a process that has just been started, which outside Windows must lead its own process group.
 * Returns undefined if Windows refuses a job for it.
 */
export function trackTree(pid: number): ProcessTree | undefined {
  const tree = isWindows ? jobObjects?.createJobObject(pid) : processGroup(pid);
  if (tree === undefined) return undefined;
  if (!process.listeners("exit").includes(killAll)) process.on("exit", killAll);
  trees.add(tree);
  // The id of an empty group may be reused, so a tree is never signalled again once it was found empty.
  const hasMembers = (): boolean => {
    if (trees.has(tree) && !tree.hasMembers()) trees.delete(tree);
    return trees.has(tree);
  };
  return {
    hasMembers,
    signal(signal) {
      if (hasMembers()) tree.signal(signal);
      if (signal === "SIGKILL") trees.delete(tree);
    },
  };
}

function processGroup(pid: number): ProcessTree {
  const send = (signal: NodeJS.Signals | 0): boolean => {
    try {
      return process.kill(-pid, signal);
    } catch {
      return false;
    }
  };
  return { signal: (signal) => void send(signal), hasMembers: () => send(0) };
}

function killAll(): void {
  for (const tree of trees) tree.signal("SIGKILL");
}

// Signals a program together with every process that it has started: those that descendants.ts finds, or on Windows
// those of a job object. The trees that still have members are killed when this process exits, and by the watchdog or
// by Windows if it is killed.
import type { ChildProcess } from "node:child_process";
import type { Lineage } from "./descendants.ts";
import type { ProcessTree } from "./program.ts";
import { hasDescendants, signalDescendants, signalGroup } from "./real-descendants.ts";
import { tellWatchdog } from "./real-watchdog.ts";

export const isWindows = process.platform === "win32";

/** Undefined if npm has omitted the optional package with the binding. */
const jobObjects = isWindows ? await import("./real-job-object.ts").catch(() => undefined) : undefined;
const trees = new Set<ProcessTree>();
const watched = new Set<Lineage>();
/** The period with which a group without its leader is checked. No system reuses an id that soon. */
const groupPollMs = 500;

/** The reason why no program may be started here, because it could not be stopped. */
export const treeProblem =
  isWindows && jobObjects === undefined
    ? `stopping programs needs the optional package @koromix/koffi-win32-${process.arch}; ` +
      "install Azimuth again with --include=optional"
    : undefined;

/**
 * Returns the tree of a process that has just been started, which outside Windows must lead its own process group.
 * Returns undefined if Windows refuses a job for it.
 */
export function trackTree(child: ChildProcess, pid: number, options: TreeOptions): ProcessTree | undefined {
  const lineage: Lineage = { marker: options.marker, pid, group: pid, known: [] };
  const tree = isWindows
    ? jobObjects?.createJobObject(pid)
    : options.sparesDaemons
      ? processGroup(lineage)
      : descendants(lineage);
  if (tree === undefined) return undefined;
  if (!process.listeners("exit").includes(killAll)) process.on("exit", killAll);
  const forget = (): void => {
    trees.delete(tracked);
    unwatch(lineage);
  };
  const tracked: ProcessTree = {
    listMembers: () => tree.listMembers?.() ?? [],
    hasMembers() {
      if (trees.has(tracked) && !tree.hasMembers()) forget();
      return trees.has(tracked);
    },
    signal(signal) {
      if (!trees.has(tracked)) return;
      tree.signal(signal);
      if (signal === "SIGKILL") forget();
      else updateWatchdog();
    },
  };
  trees.add(tracked);
  watch(lineage);
  child.once("exit", () => {
    lineage.pid = undefined;
    followGroup(lineage);
  });
  return tracked;
}

export interface TreeOptions {
  /** The value of `markerVariable` in the program's environment. */
  readonly marker: string;
  readonly sparesDaemons: boolean;
}

/** Has the watchdog kill a program that shares this process's group, and its descendants, until the program exits. */
export function watchUntilExit(child: ChildProcess, marker: string): void {
  if (child.pid === undefined) return;
  const lineage: Lineage = { marker, pid: child.pid, group: undefined, known: [] };
  watch(lineage);
  child.once("exit", () => unwatch(lineage));
}

function processGroup(lineage: Lineage): ProcessTree {
  return { signal: (signal) => void signalGroup(lineage, signal), hasMembers: () => signalGroup(lineage, 0) };
}

function descendants(lineage: Lineage): ProcessTree {
  return { signal: (signal) => signalDescendants(lineage, signal), hasMembers: () => hasDescendants(lineage) };
}

/** Notices when the group becomes empty, because its id may then be given to another one. */
function followGroup(lineage: Lineage): void {
  if (!watched.has(lineage)) return;
  if (signalGroup(lineage, 0)) setTimeout(followGroup, groupPollMs, lineage).unref();
  updateWatchdog();
}

function watch(lineage: Lineage): void {
  if (!isWindows) watched.add(lineage);
  updateWatchdog();
}

function unwatch(lineage: Lineage): void {
  if (watched.delete(lineage)) updateWatchdog();
}

function updateWatchdog(): void {
  if (!isWindows) tellWatchdog([...watched]);
}

function killAll(): void {
  for (const tree of trees) tree.signal("SIGKILL");
}

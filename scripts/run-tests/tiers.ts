// Sorts the test files into tiers by what they need. A file's folder and imports decide its tier, so a new test needs
// no entry here, and each file is in exactly one tier.
import type { ImportGraph } from "./import-graph.ts";
import { longTests } from "./long-tests.ts";

/** What the tests of each tier need. */
export const needsByTier = {
  unit: "only their own process",
  smoke: "one real cluster",
  simulation: "minutes of CPU time",
  processes: "other processes, a browser or Python",
  timing: "real clusters that respond in time",
  sdks: "Go, Maven and the SDKs of other languages",
} as const;
export type Tier = keyof typeof needsByTier;
export const tiers = Object.keys(needsByTier) as readonly Tier[];

/** The tiers of a plain `npm test`, which need only Node. */
export const defaultTiers: readonly Tier[] = ["unit", "smoke"];

/** The folders of test/ whose results do not depend on how fast a cluster responds. Any other folder may. */
const toleratesLoad: readonly string[] = [
  "acceptance",
  "adapters",
  "compatibility",
  "ecosystem",
  "exercises",
  "explore",
  "guard",
  "lab",
  "moto",
  "own-files",
  "python",
  "transfer",
  "upgrade",
  "verdicts",
];
/** The files of other folders that check no latency, run no drill, and wait for each state with a generous limit. */
export const tolerantFiles: readonly string[] = [
  "access/access",
  "access/foreign-pages",
  "access/other-user",
  "access/ports",
  "cluster/abandoned-tour",
  "cluster/changed-tables",
  "cluster/declared-tables",
  "cluster/forgotten-tokens",
  "cluster/locate",
  "cluster/outside-secrets",
  "cluster/replica-access",
  "cluster/tls",
  "console/drill-problems",
  "console/manual-drill",
  "drills/report-pages",
].map((name) => `test/${name}.test.ts`);
/** These run a drill on real processes. */
const timedUpgrade = /^test\/upgrade\/(d0f350f3|7367380e|00d26476|8b744dc3|b06c329c)\//;

const processModules = ["node:child_process", "playwright-core"];
const realTimeModules = ["node:timers/promises", "packages/foundation/src/real-clock.ts"];
/** These simulate random faults and several regions. A test that scripts one cluster is short without them. */
const longSimulationModules = [
  "tools/simulation/src/run-simulation.ts",
  "tools/simulation/src/regions/multi-region-world.ts",
];

export function tierOf(path: string, graph: ImportGraph): Tier {
  if (path.startsWith("test/smoke/")) return "smoke";
  if (path.startsWith("test/sdks/")) return "sdks";
  if (path.startsWith("test/simulation/") || longTests.includes(path)) return "simulation";
  if (tolerantFiles.includes(path)) return "processes";
  const modules = graph.modulesOf(path);
  const startsProcesses = processModules.some((module) => modules.has(module));
  const isTolerant = toleratesLoad.some((folder) => path.startsWith(`test/${folder}/`));
  if (path.startsWith("test/") && (!isTolerant || timedUpgrade.test(path))) {
    const ownModules = graph.modulesOf(path, (module) => module.startsWith("test/"));
    if (startsProcesses || realTimeModules.some((module) => ownModules.has(module))) return "timing";
  }
  if (startsProcesses) return "processes";
  return longSimulationModules.some((module) => modules.has(module)) ? "simulation" : "unit";
}

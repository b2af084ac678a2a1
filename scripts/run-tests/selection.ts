// Selects the test files of a run of `npm test`, and divides them into those that may run in parallel and those that
// start clusters and depend on real time.
import { execFileSync } from "node:child_process";
import { globSync } from "node:fs";
import { sep } from "node:path";
import { root } from "../source-files.ts";

export interface Filter {
  /** A file is selected if its path contains one of these words. An empty list selects every file. */
  readonly words: readonly string[];
  /** Includes the long files even if no word names them. */
  readonly all: boolean;
  /** If present, only the tests of the packages that contain these paths are selected. */
  readonly changedPaths?: readonly string[];
  /** If present, only the files of this part are selected. */
  readonly part?: Part | undefined;
}

/** Each file is in one part. `.ci/run` runs the first at the lowest priority, beside the others. */
export const parts = ["cpu-bound", "real-time", "sdks"] as const;
export type Part = (typeof parts)[number];

export interface Selection {
  readonly parallel: readonly string[];
  readonly serial: readonly string[];
  /** The long files that the run leaves out. */
  readonly omitted: readonly string[];
}

/** These files take the longest. They run with `--all`, which `.ci/run` passes, or when a word names them. */
export const longFiles: readonly string[] = [
  "test/access/ports.test.ts",
  "test/access/strict-signatures.test.ts",
  "test/adapters/conformance.test.ts",
  "test/cluster/encrypted-snapshots.test.ts",
  "test/cluster/encryption.test.ts",
  "test/cluster/hostile-input.test.ts",
  "test/cluster/launcher.test.ts",
  "test/cluster/lost-cluster.test.ts",
  "test/cluster/lost-disks.test.ts",
  "test/cluster/network-cuts.test.ts",
  "test/cluster/nodes-come-and-go.test.ts",
  "test/cluster/power-cuts.test.ts",
  "test/cluster/recovery.test.ts",
  "test/cluster/regions-console.test.ts",
  "test/cluster/regions.test.ts",
  "test/cluster/replacement.test.ts",
  "test/cluster/single-process.test.ts",
  "test/cluster/splits.test.ts",
  "test/cluster/streams.test.ts",
  "test/cluster/table-operations.test.ts",
  "test/cluster/tls.test.ts",
  "test/compatibility/in-memory.test.ts",
  "test/console/page.test.ts",
  "test/documents/documents.test.ts",
  "test/drills/comparison.test.ts",
  "test/drills/incidents.test.ts",
  "test/drills/planted-fault.test.ts",
  "test/drills/ready-drills.test.ts",
  "test/drills/regions.test.ts",
  "test/drills/sample-applications.test.ts",
  "test/drills/service.test.ts",
  "test/drills/templates.test.ts",
  "test/ecosystem/ecosystem.test.ts",
  "test/exercises/command.test.ts",
  "test/exercises/programs.test.ts",
  "test/explore/search.test.ts",
  "test/explore/tutorial.test.ts",
  "test/fuzz/fuzz.test.ts",
  "test/lab/page.test.ts",
  "test/moto/moto.test.ts",
  "test/python/pytest.test.ts",
  "test/sdks/adapters/go.test.ts",
  "test/sdks/adapters/maven.test.ts",
  "test/sdks/go-client.test.ts",
  "test/sdks/java-client.test.ts",
  "test/sdks/sdks.test.ts",
  "test/simulation/corpus.test.ts",
  "test/simulation/eventual-replication.test.ts",
  "test/simulation/lost-cluster/seeds.test.ts",
  "test/simulation/strong-tables.test.ts",
  "test/simulation/swarm.test.ts",
  "test/tracing/separate-clusters.test.ts",
  "test/transfer/commands.test.ts",
  "test/upgrade/a6441abb/upgrade.test.ts",
  "test/upgrade/fc38cde0/search.test.ts",
  "test/upgrade/fc38cde0/upgrade.test.ts",
];

/** The folders of test/ whose results do not depend on how fast a cluster responds. */
const toleratesLoad = /^test\/(adapters|compatibility|documents|exercises|lab|sdks|simulation|upgrade)\//;

/** The tests in these folders use no real timer or timeout, so they pass however little CPU time they get. */
const cpuBoundFolders: readonly string[] = [
  "packages/cluster/", "packages/control-plane/", "packages/expression/", "packages/global-tables/",
  "packages/iam/", "packages/lab/", "packages/model/", "packages/operations/", "packages/partiql/",
  "packages/partition/", "packages/raft/", "packages/replication/", "packages/transfer/", "test/simulation/",
  "packages/explore/",
];

export function listTestFiles(): readonly string[] {
  const patterns = ["{packages,services}/*/test/**/*.test.ts", "{scripts,deploy}/test/*.test.ts", "test/**/*.test.ts"];
  return globSync(patterns, { cwd: root, exclude: ["**/node_modules"] })
    .map((path) => path.replaceAll(sep, "/")).toSorted();
}

export function selectFiles(files: readonly string[], { words, all, changedPaths, part }: Filter): Selection {
  const changedPackages = changedPaths && new Set(changedPaths.map(packageOf));
  const matching = files.filter((path) => words.length === 0 || words.some((word) => path.includes(word)))
    .filter((path) => part === undefined || partOf(path) === part)
    .filter((path) => changedPackages === undefined || changedPaths?.includes(path) === true ||
      (!path.startsWith("test/") && changedPackages.has(packageOf(path))));
  const omitted = all || words.length > 0 ? [] : matching.filter((path) => longFiles.includes(path));
  const selected = matching.filter((path) => !omitted.includes(path));
  const isSerial = (path: string): boolean => path.startsWith("test/") && !toleratesLoad.test(path);
  // A long file that started last would run alone while the other cores are idle.
  const parallel = selected.filter((path) => !isSerial(path))
    .toSorted((one, other) => Number(longFiles.includes(other)) - Number(longFiles.includes(one)));
  return { parallel, serial: selected.filter(isSerial), omitted };
}

/** Returns the paths with uncommitted changes, or those of the last commit if there are none. */
export function findChangedPaths(): readonly string[] {
  const git = (...words: string[]): readonly string[] =>
    execFileSync("git", words, { cwd: root, encoding: "utf8", stdio: "pipe" }).split("\n").filter(Boolean);
  const uncommitted = [...git("diff", "--name-only", "HEAD"), ...git("ls-files", "--others", "--exclude-standard")];
  return uncommitted.length > 0 ? uncommitted : git("show", "--name-only", "--format=");
}

function partOf(path: string): Part {
  if (path.startsWith("test/sdks/")) return "sdks";
  return cpuBoundFolders.some((folder) => path.startsWith(folder)) ? "cpu-bound" : "real-time";
}

function packageOf(path: string): string {
  return /^(?:(?:packages|services)\/)?[^/]+/.exec(path)?.[0] ?? path;
}

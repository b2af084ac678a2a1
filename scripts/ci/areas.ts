// The areas of the repository, by which .ci/run selects the tests of a change. Imports cannot decide that, because most
// slow tests start the changed code as a process. Each entry is the start of a path, and the longest match counts.
// A path that matches no entry selects everything, and scripts/test/ci-plan.test.ts fails for it.

export interface Area {
  readonly sources: readonly string[];
  /** Its test files and scripts, and their helpers. The tests inside a source folder need no entry. */
  readonly tests: readonly string[];
  /** The other areas that a change to the sources can break, the closest first. */
  readonly affects: readonly AreaName[];
}

export type AreaName =
  | "database"
  | "console"
  | "commands"
  | "harness"
  | "drills"
  | "examples"
  | "search"
  | "exercises"
  | "clients"
  | "lab"
  | "containers"
  | "package"
  | "manual"
  | "scripts"
  | "settings"
  | "experiments";

const inside = (folder: string, ...names: readonly string[]): readonly string[] =>
  names.map((name) => `${folder}/${name}`);
const folders = (parent: string, ...names: readonly string[]): readonly string[] =>
  inside(parent, ...names.map((name) => `${name}/`));

export const areas: Readonly<Record<AreaName, Area>> = {
  database: {
    sources: [
      "packages/",
      "services/",
      // These start the database, or check it.
      ...folders("tools", "history", "local-cluster", "simulation", "workloads"),
      "proto/",
      "package.json",
      "package-lock.json",
      ".npmrc",
      "scripts/find-sources.cjs",
    ],
    tests: [
      ...folders(
        "test",
        "acceptance",
        "access",
        "clocks",
        "cluster",
        "compatibility",
        "ecosystem",
        "fuzz",
        "simulation",
        "smoke",
        "soak",
        "terraform",
        "tracing",
        "transfer",
        "upgrade",
      ),
      "test/sdks/porcupine/",
      "test/owner-fetch.ts",
      "test/until-replicated.ts",
      "test/wait.ts",
    ],
    affects: [
      "lab",
      "experiments",
      "console",
      "commands",
      "containers",
      "drills",
      "manual",
      "package",
      "harness",
      "search",
      "exercises",
      "clients",
      "scripts",
      "examples",
      "settings",
    ],
  },
  console: {
    sources: ["services/console/", "drills/mystery/"],
    tests: [
      "test/console/",
      "test/access/guest.",
      "test/upgrade/b06c329c/",
      ...inside("test/cluster", "control-api.", "regions-console.", "test-helpers."),
      ...inside("test/compose", "check-console.", "check-walk-throughs.", "walk-throughs/"),
      "deploy/test/prometheus.",
    ],
    affects: ["commands", "drills", "lab", "clients"],
  },
  commands: {
    sources: ["packages/cli/", "azimuth.schema.json"],
    tests: [
      ...inside("test/cluster", "declared-tables.", "launcher.", "start-cluster."),
      "test/own-files/",
      "test/transfer/commands.",
      "test/tracing/explain.",
      ...folders("test/upgrade", "683bcd34", "a6441abb", "fc38cde0", "fbb85b97c"),
    ],
    affects: ["manual", "package", "harness", "drills", "search", "exercises", "clients", "scripts"],
  },
  harness: {
    sources: folders("tools", "harness", "problems"),
    tests: folders("test", "adapters", "guard", "moto", "runners"),
    affects: ["search", "drills", "exercises", "commands", "clients", "package"],
  },
  drills: {
    sources: [...folders("tools", "drills", "runs", "zonal-service"), "packages/cli/src/drills/", "deploy/compose/"],
    tests: [
      "test/drills/",
      "test/verdicts/",
      "test/upgrade/683bcd34/drills.",
      "test/compose/check-experiments.ts",
      "test/compose/check-outside-hosts.ts",
      "test/compose/project/",
      ...folders("test/upgrade", "d0f350f3", "7367380e", "00d26476"),
      "packages/cli/test/readme-drill.",
      "services/console/test/drills-page.",
    ],
    affects: ["examples", "console", "exercises", "experiments"],
  },
  experiments: {
    sources: ["tools/experiments/", "packages/cli/src/experiments/", "drills/experiments/", "drill.schema.json"],
    tests: [
      ...inside("test/simulation", "experiment", "built-ins", "calculations."),
      ...inside("test/drills", "experiment-file.", "script-"),
      "packages/cli/test/simulate.",
      ...folders("test/upgrade", "8b744dc3", "b06c329c"),
    ],
    affects: ["console", "package"],
  },
  settings: {
    sources: [
      ...inside("tools/problems/src/advice", "client-settings.ts", "sdk-settings.ts", "timeouts.ts"),
      ...inside("tools/zonal-service/src/network", "client-name.ts", "real-gateway.ts", "real-silence.ts"),
    ],
    tests: ["test/sdks/advice/"],
    affects: ["drills", "examples"],
  },
  examples: {
    sources: ["drills/", "examples/", "docs/tutorial.md"],
    tests: ["test/examples/"],
    affects: ["drills", "manual"],
  },
  search: {
    sources: ["tools/explore/", ...folders("packages/cli/src", "explore", "init"), "docs/guides/search.md"],
    tests: ["test/explore/", "test/upgrade/fc38cde0/search.", "packages/cli/test/init."],
    affects: ["exercises", "harness", "clients", "commands"],
  },
  exercises: {
    sources: ["exercises/", "tools/explore/src/exercises/", "packages/cli/src/exercises/"],
    tests: ["test/exercises/"],
    affects: ["lab"],
  },
  clients: {
    sources: ["clients/", "docs/reference/sdks.md", "docs/guides/testing.md"],
    tests: folders("test", "gradle", "python", "sdks"),
    affects: ["harness", "manual"],
  },
  lab: {
    sources: ["tools/lab/"],
    tests: ["test/lab/", ...inside("test/simulation", "challenges.", "counterexamples.", "rule-mutants.")],
    affects: ["manual"],
  },
  containers: {
    sources: [
      "deploy/",
      "docker-compose.yml",
      ".dockerignore",
      "packages/cli/src/compose/",
      "docs/guides/compose.md",
      "examples/shop/compose.yaml",
    ],
    tests: [...folders("test", "compose", "kubernetes"), "packages/cli/test/compose"],
    affects: ["drills"],
  },
  package: {
    sources: [...folders("scripts", "package", "release"), "LICENSE"],
    tests: ["test/platforms/", ...inside("scripts/test", "package.", "release.")],
    affects: [],
  },
  manual: {
    sources: [
      "docs/",
      "site/",
      ...folders("scripts", "docs", "site"),
      "ARCHITECTURE.md",
      "CHANGELOG.md",
      "CONTRIBUTING.md",
      "README.md",
      "SECURITY.md",
      "STYLE.md",
    ],
    tests: ["test/documents/", ...inside("scripts/test", "docs.", "site.")],
    affects: [],
  },
  scripts: {
    sources: [
      "scripts/",
      ".ci/",
      ".github/",
      ".gitattributes",
      ".gitignore",
      ".oxlintrc.json",
      "mypy.ini",
      "ruff.toml",
      "tsconfig.json",
      ".oxfmtrc.json",
      ".git-blame-ignore-revs",
    ],
    tests: [],
    affects: [],
  },
};

export const areaNames = Object.keys(areas) as readonly AreaName[];

const entries = areaNames
  .flatMap((name) => [...areas[name].sources, ...areas[name].tests].map((start) => ({ name, start })))
  .toSorted((one, other) => other.start.length - one.start.length);

/** Returns undefined for a path that belongs to no area. */
export function areaOf(path: string): AreaName | undefined {
  return entries.find(({ start }) => path.startsWith(start))?.name;
}

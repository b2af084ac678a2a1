// Parses the command line of `npm run sim`, or throws a FlagError with a one-line message. No seed runs until the whole
// command line is valid, because a usage error must not look like a batch of seeds that passed.
import { FlagError, oneOf, parseWords, wholeNumber } from "@azimuth/foundation/flags.ts";
import type { CorpusEntry } from "@azimuth/simulation/corpus.ts";
import { workloadNames } from "@azimuth/simulation/random-options.ts";
import { scenarios } from "@azimuth/simulation/faults/fault-plan.ts";
import { operationsScenario } from "@azimuth/simulation/operations/operations-plan.ts";
import { regionScenarios } from "@azimuth/simulation/regions/region-options.ts";

const defaultLoadMs = 60_000;

export const usage = `npm run sim: the whole cluster under deterministic simulation.

  npm run sim -- --seed 42 [--trace] [--history FILE]  one run, replayed exactly
  npm run sim -- --seeds 1000 [--from 1] [--jobs 4]    many runs, on all cores, with progress
  npm run sim -- --coverage [--seeds 300]              many runs, and how often each rare state was reached
  npm run sim -- --corpus                              the seeds of test/simulation/seeds.txt
  npm run sim -- --meta [--seeds 10]                   each seed twice, in two processes, compared byte for byte
  npm run sim -- --meta --node PATH                    the second time with another Node binary
  npm run sim -- --link LINK [--trace]                 the run in a lab link, with its verdict
  npm run sim -- --lesson FILE [--trace]               a lab lesson; fails if the cluster behaves differently

With one seed or many:
  --until MS        virtual time under load, ${defaultLoadMs} unless given; the seed's load is spread over it
  --scenario NAME   the faults to choose from: ${Object.keys(scenarios).join(", ")}
                    or global tables in three regions: ${Object.keys(regionScenarios).join(", ")}
  --drill FILE      the faults of a built-in or custom drill instead of random ones: --drill slow-disk
  --workloads a,b   instead of those that the seed selects: ${workloadNames.join(", ")}
  --stop-at MS      ends the load at this virtual time; the run up to there is the same (with less --until it is not)
  --first           stops at the first seed that fails

--history FILE.jsonl writes what the clients saw, FILE.WORKLOAD.jsonl, and a picture of each counter-example,
FILE.WORKLOAD.1.svg. Exit code 0: all seeds passed; 1: a violation; 2: a usage error.
`;

const seedMax = 2 ** 48;
const seedsMax = 10_000_000;
const jobsMax = 256;
const loadMsMax = 24 * 60 * 60 * 1000;

const options = {
  seed: { type: "string" },
  seeds: { type: "string" },
  from: { type: "string" },
  jobs: { type: "string" },
  trace: { type: "boolean", default: false },
  until: { type: "string" },
  "stop-at": { type: "string" },
  scenario: { type: "string" },
  workloads: { type: "string" },
  drill: { type: "string" },
  link: { type: "string" },
  lesson: { type: "string" },
  history: { type: "string" },
  meta: { type: "boolean", default: false },
  /** With --meta: the binary that runs the seeds the second time. */
  node: { type: "string" },
  coverage: { type: "boolean", default: false },
  corpus: { type: "boolean", default: false },
  first: { type: "boolean", default: false },
  help: { type: "boolean", default: false },
  /** The internal worker mode: it runs the jobs from standard input and prints a line of JSON for each. */
  worker: { type: "boolean", default: false },
  digest: { type: "boolean", default: false },
} as const;

export interface Job extends CorpusEntry {
  readonly stopAtMs?: number | undefined;
  /** A drill file, or the name of a built-in drill, whose faults replace the random ones. */
  readonly drill?: string | undefined;
}

/** The settings that all seeds share. */
export type RunRequest = Omit<Job, "seed">;

export type SimArguments =
  | { readonly mode: "help" }
  | { readonly mode: "worker"; readonly withDigests: boolean }
  | { readonly mode: "lab"; readonly source: "link" | "lesson"; readonly given: string; readonly trace: boolean }
  | { readonly mode: "one"; readonly job: Job; readonly trace: boolean; readonly history: string | undefined }
  | {
      readonly mode: "many" | "meta";
      readonly seeds: "corpus" | { readonly from: number | undefined; readonly count: number };
      readonly request: RunRequest;
      readonly jobs: number | undefined;
      readonly coverage: boolean;
      readonly stopsAtFirst: boolean;
      readonly node: string | undefined;
    };

type Flags = ReturnType<typeof parseWords<typeof options>>;

export function parseSimArguments(argv: readonly string[]): SimArguments {
  const flags = parseWords(options, argv);
  if (flags.help) return { mode: "help" };
  if (flags.worker) return { mode: "worker", withDigests: flags.digest };
  for (const source of ["link", "lesson"] as const) {
    const { [source]: given, trace, ...others } = flags;
    if (given === undefined) continue;
    const [other] = Object.entries(others).find(([, value]) => value !== undefined && value !== false) ?? [];
    if (other !== undefined) throw new FlagError(`--${source} holds the whole run, so --${other} has no effect`);
    return { mode: "lab", source, given, trace };
  }
  rejectIneffectiveFlags(flags);
  const request = requestOf(flags);
  const number = (flag: "seed" | "seeds" | "from" | "jobs", least: number, most: number): number | undefined =>
    flags[flag] === undefined ? undefined : wholeNumber(flag, flags[flag], least, most);
  const seed = number("seed", 0, seedMax);
  if (seed !== undefined && !flags.meta) {
    return { mode: "one", job: { ...request, seed: String(seed) }, trace: flags.trace, history: flags.history };
  }
  const count = number("seeds", 1, seedsMax) ?? (flags.meta ? 10 : 100);
  const from = number("from", 0, seedMax);
  return {
    mode: flags.meta ? "meta" : "many",
    seeds: flags.corpus ? "corpus" : seed === undefined ? { from, count } : { from: seed, count: 1 },
    request,
    jobs: number("jobs", 1, jobsMax),
    coverage: flags.coverage,
    stopsAtFirst: flags.first,
    node: flags.node,
  };
}

/** Rejects flags that would have no effect, because the user expects one. */
function rejectIneffectiveFlags(flags: Flags): void {
  const reject = (flag: keyof Flags, others: readonly (keyof Flags)[]): void => {
    const isGiven = (name: keyof Flags): boolean => flags[name] !== undefined && flags[name] !== false;
    const other = others.find(isGiven);
    if (isGiven(flag) && other !== undefined) throw new FlagError(`--${flag} and --${other} cannot be combined`);
  };
  const need = (flag: keyof Flags, needed: "seed" | "meta"): void => {
    const isGiven = flags[flag] !== undefined && flags[flag] !== false;
    const isThere = flags[needed] !== undefined && flags[needed] !== false;
    if (isGiven && !isThere) throw new FlagError(`--${flag} needs --${needed}`);
  };
  reject("seed", ["seeds", "from", "corpus", "coverage", "first"]);
  if (!flags.meta) reject("seed", ["jobs"]);
  reject("corpus", ["seeds", "from", "until", "stop-at", "scenario", "workloads", "drill"]);
  reject("drill", ["scenario", "coverage"]);
  reject("meta", ["coverage", "first", "trace", "history"]);
  need("trace", "seed");
  need("history", "seed");
  need("node", "meta");
  if (flags.digest) throw new FlagError("--digest needs --worker");
}

function requestOf(flags: Flags): RunRequest {
  const stopAt = flags["stop-at"];
  const usual = flags.drill === undefined ? "swarm" : "calm";
  const scenario = oneOf("scenario", flags.scenario ?? usual, Object.keys({ ...scenarios, ...regionScenarios }));
  if ((scenario in regionScenarios || scenario === operationsScenario) && flags.workloads !== undefined) {
    throw new FlagError(`--scenario ${scenario} has its own workloads, so --workloads has no effect`);
  }
  return {
    loadMs: flags.until === undefined ? defaultLoadMs : wholeNumber("until", flags.until, 1, loadMsMax),
    stopAtMs: stopAt === undefined ? undefined : wholeNumber("stop-at", stopAt, 1, loadMsMax),
    scenario,
    workloads: flags.workloads === undefined ? undefined : namesIn(flags.workloads),
    ...(flags.drill === undefined ? {} : { drill: flags.drill }),
  };
}

function namesIn(text: string): readonly string[] {
  const names = text.split(",").map((name) => oneOf("workloads", name.trim(), workloadNames));
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined) throw new FlagError(`--workloads names ${twice} twice`);
  return names;
}

/** Returns the command that replays a job. */
export function replayOf({ seed, loadMs, stopAtMs, scenario, workloads, drill }: Job): string {
  const until = loadMs === defaultLoadMs ? "" : ` --until ${loadMs}`;
  const stop = stopAtMs === undefined ? "" : ` --stop-at ${stopAtMs}`;
  const named = drill !== undefined ? ` --drill ${drill}` : scenario === "swarm" ? "" : ` --scenario ${scenario}`;
  const chosen = workloads === undefined ? "" : ` --workloads ${workloads.join(",")}`;
  return `npm run sim -- --seed ${seed}${until}${stop}${named}${chosen}`;
}

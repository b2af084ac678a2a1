// The jobs that .ci/run can select: each test file that a plain `npm test` leaves out, and the scripts that test the
// package and the containers. Their recorded times balance the shards, and tell whether a selection fits the limit.
import type { ImportGraph } from "../run-tests/import-graph.ts";
import { readRecordedTimes } from "../run-tests/recorded-times.ts";
import { listTestFiles } from "../run-tests/selection.ts";
import { defaultTiers, tierOf, type Tier } from "../run-tests/tiers.ts";

/** The part of .ci/run that runs a job. */
export type Stage = Tier | "sdk-builds" | "package" | "containers" | "mutations";

export interface Job {
  readonly path: string;
  readonly stage: Stage;
  /** The time that it adds to a run on two cores. */
  readonly seconds: number;
}

const scripts: readonly Job[] = [
  { path: "test/sdks/build-and-lint.ts", stage: "sdk-builds", seconds: 40 },
  { path: "scripts/package/try.ts", stage: "package", seconds: 200 },
  { path: "test/compose/check-one-container.ts", stage: "containers", seconds: 40 },
  { path: "test/compose/check-dynamodb-local.ts", stage: "containers", seconds: 40 },
  { path: "test/compose/check.ts", stage: "containers", seconds: 320 },
  { path: "test/compose/check-firewall.ts", stage: "containers", seconds: 70 },
  { path: "test/compose/check-console.ts", stage: "containers", seconds: 190 },
  { path: "test/compose/check-outside.ts", stage: "containers", seconds: 60 },
  { path: "test/compose/check-walk-throughs.ts", stage: "containers", seconds: 140 },
  { path: "test/compose/check-experiments.ts", stage: "containers", seconds: 280 },
  { path: "test/compose/check-outside-hosts.ts", stage: "containers", seconds: 70 },
];

/** The jobs that only `--all` runs. */
export const fullRunJobs: readonly Job[] = [
  { path: "test/compose/check-readme.ts", stage: "containers", seconds: 550 },
  { path: "test/compose/check-operations.ts", stage: "containers", seconds: 600 },
  { path: "scripts/mutation/mutate.ts", stage: "mutations", seconds: 150 },
];

/** How many files of a tier run at once, and the time that is assumed for a file without a recorded one. */
const costByTier: Readonly<Record<Tier, { readonly concurrency: number; readonly seconds: number }>> = {
  unit: { concurrency: 2, seconds: 1 },
  smoke: { concurrency: 2, seconds: 20 },
  simulation: { concurrency: 4, seconds: 25 },
  processes: { concurrency: 3, seconds: 25 },
  timing: { concurrency: 1, seconds: 25 },
  sdks: { concurrency: 2, seconds: 120 },
};

export function listJobs(graph: ImportGraph): readonly Job[] {
  const secondsByPath = readRecordedTimes();
  return [
    ...scripts,
    ...listTestFiles().flatMap((path): readonly Job[] => {
      const stage = tierOf(path, graph);
      const { concurrency, seconds } = costByTier[stage];
      if (defaultTiers.includes(stage)) return [];
      return [{ path, stage, seconds: (secondsByPath[path] ?? seconds) / concurrency }];
    }),
  ];
}

export function totalSeconds(jobs: readonly Job[]): number {
  return jobs.reduce((sum, { seconds }) => sum + seconds, 0);
}

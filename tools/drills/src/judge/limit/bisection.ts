// Chooses the runs of a search for a limit, and draws its conclusion. It runs both ends of the range, and then halves
// the range between the last value that passes and the first that does not. Either end may be the passing one.
// It then runs both values again. If a result does not repeat, the next value further out takes its place.
import type { DrillVerdict } from "../drill-verdict.ts";
import type { VariedNumber } from "./varied-number.ts";

export interface LimitRun {
  readonly value: number;
  /**
   * "unsteady" means that the service failed before any fault, and "overloaded" that the machine could not keep up.
   * "none" is any other run without a verdict, which ends the search.
   */
  readonly result: "passed" | "failed" | "unsteady" | "overloaded" | "none";
  /** The first failed assertion, or the reason why there is no verdict. */
  readonly reason: string | null;
  /** The cause of most of the users' failed and slow requests. */
  readonly cause: string | null;
  /** The figures are the users' with a service, and otherwise those of the DynamoDB calls. */
  readonly failedPercent: number | null;
  readonly p99Ms: number | null;
  /** Null if the run did not recover, or had no fault to recover from. */
  readonly recoveryMs: number | null;
  /** Whether the machine's CPUs were so busy that it may have been the limit. */
  readonly isBusy: boolean;
  /** The path of the run's own HTML report, from the folder of the search's. */
  readonly report: string;
}

/** The result, which is also the JSON report. */
export interface Limit {
  readonly version: 1;
  readonly kind: "limit";
  readonly name: string;
  readonly varied: VariedNumber;
  readonly seed: number;
  /** "found" means that `lastPass` and `firstFailure` have each repeated, and that the failure is the service's. */
  readonly outcome: "found" | "all passed" | "none passed" | "none";
  readonly lastPass: number | null;
  /** Also set if that run overloaded the machine. */
  readonly firstFailure: number | null;
  /** Whether the first failing run recovered without help; null if it had no fault. */
  readonly hasRecovered: boolean | null;
  /** In the order in which they ran. */
  readonly runs: readonly LimitRun[];
}

export const precisionDefault = 0.05;
/** The limit on the runs of the bisection. Each of their values runs at most once more. */
const runsMax = 16;
const busyPercentMin = 90;

export function limitRunOf(value: number, verdict: DrillVerdict, report: string): LimitRun {
  const { outcome, why, limitedBy, users, stats, assertions, guarantees } = verdict;
  const failure = [
    ...assertions
      .filter(({ result }) => result === "failed")
      .map(({ name, actual }) => `expected "${name}"; actual: ${actual}`),
    ...guarantees.filter(({ result }) => result === "violated").map(({ name }) => `${name}: violated`),
  ];
  const [failed, all] = users === undefined ? [stats.failed, stats.calls] : [users.failed, users.requests];
  const [largest] = (users?.causes ?? []).toSorted((one, other) => other.failed + other.slow - one.failed - one.slow);
  return {
    value,
    report,
    reason: failure[0] ?? why,
    cause: outcome === "failed" ? (largest?.message ?? null) : null,
    result: outcome !== "none" ? outcome : limitedBy === "application" ? "unsteady" : limitedBy ? "overloaded" : "none",
    failedPercent: all === 0 ? null : (100 * failed) / all,
    p99Ms: (users ?? stats.during).p99Ms,
    recoveryMs: outcome === "none" ? null : (users ?? stats).recoveryMs,
    isBusy: (users?.machine.busyPercent ?? 0) >= busyPercentMin,
  };
}

/** Returns the value of the next run, or undefined if the search is over. `precision` is a share of the value. */
export function nextValue(varied: VariedNumber, runs: readonly LimitRun[], precision: number): number | undefined {
  if (runs.some(({ result }) => result === "none")) return undefined;
  if (runs.length < 2) return runs.length === 0 ? varied.low : varied.high;
  const { pass, failure } = boundsOf(runs);
  if (pass === undefined || failure === undefined) return undefined;
  const isBisecting = runs.length < runsMax && new Set(runs.map(({ value }) => value)).size === runs.length;
  const middle = isBisecting ? middleOf(varied, [pass.value, failure.value], precision) : undefined;
  if (middle !== undefined || failure.result === "overloaded") return middle;
  return [failure.value, pass.value].find((value) => runs.filter((run) => run.value === value).length === 1);
}

function middleOf(varied: VariedNumber, ends: readonly number[], precision: number): number | undefined {
  const [low, high] = [Math.min(...ends), Math.max(...ends)];
  if (high - low <= precision * low) return undefined;
  // The precision is relative, so the geometric mean halves what is left to do.
  const middle = low > 0 ? Math.sqrt(low * high) : high / 2;
  const value = Number((Math.round(middle / varied.step) * varied.step).toFixed(6));
  return value > low && value < high ? value : undefined;
}

export function concludeLimit(search: Pick<Limit, "name" | "varied" | "seed" | "runs">, isComplete: boolean): Limit {
  const { runs } = search;
  const { pass, failure } = boundsOf(runs);
  const isUndecided =
    !isComplete ||
    runs.some(({ result }) => result === "none") ||
    failure?.result === "overloaded" ||
    ((pass === undefined || failure === undefined) && varyingValues(runs).length > 0);
  return {
    version: 1,
    kind: "limit",
    ...search,
    lastPass: pass?.value ?? null,
    firstFailure: failure?.value ?? null,
    outcome: isUndecided ? "none" : failure === undefined ? "all passed" : pass === undefined ? "none passed" : "found",
    hasRecovered: failure?.result === "failed" ? failure.recoveryMs !== null : null,
  };
}

/** Returns the values that have passed in one run and not in another, in ascending order. */
export function varyingValues(runs: readonly LimitRun[]): readonly number[] {
  const judged = runs.filter(({ result }) => result !== "none");
  return [...Map.groupBy(judged, ({ value }) => value)]
    .flatMap(([value, own]) => (new Set(own.map(({ result }) => result === "passed")).size > 1 ? value : []))
    .sort((one, other) => one - other);
}

/** Each first run of a value lies between the earlier ones, so the last of each kind is the closest to the limit. */
function boundsOf(all: readonly LimitRun[]): { pass: LimitRun | undefined; failure: LimitRun | undefined } {
  const varying = varyingValues(all);
  const runs = all.filter(
    (run) => run === all.find(({ value }) => value === run.value) && !varying.includes(run.value),
  );
  const pass = runs.findLast(({ result }) => result === "passed");
  const failures = runs.filter(({ result }) => result !== "passed" && result !== "none");
  return { pass, failure: pass === undefined ? failures[0] : failures.at(-1) };
}

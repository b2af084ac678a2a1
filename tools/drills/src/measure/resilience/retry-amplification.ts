// Measures by how much an application's retries multiplied its requests while the faults lasted.
//
// An SDK marks its retries. An application's own retry is a new call, so it must be inferred: it repeats the operation
// and the keys of a call that failed. That is no evidence for an operation that the application also repeats after a
// success, such as the read of a popular item. Such repetitions count only as far as the call rate rose.
// So do the successful calls that an application repeats with a failed one, when it restarts a whole handler.
import type { DrillTimes } from "../../evidence/drill-times.ts";
import { isFailure, type Call } from "../../evidence/traffic/calls.ts";
import { baselineRate, raisedFactor } from "./baseline.ts";

export interface RetryAmplification {
  /** The requests during the faults, divided by those that were not retries. */
  readonly factor: number;
  readonly requests: number;
  /** Those of them that failed, and so could have been retried. */
  readonly failed: number;
  readonly sdkRetries: number;
  /** The calls with which the application itself repeated a failed call, or the calls that led to it. */
  readonly applicationRetries: number;
  /** The call rate before the faults, if it is known, and the highest request rate during them; both per second. */
  readonly rateBefore: number | null;
  readonly peakRate: number;
}

/** An operation is routinely repeated if this share of its successful calls is. */
const routineShare = 0.05;

/** `calls` are in the order in which they began. Returns null if no request failed during the faults. */
export function measureRetries(calls: readonly Call[], times: DrillTimes): RetryAmplification | null {
  const isDuring = ({ began }: { readonly began: number }): boolean =>
    began >= times.faultsBegan && began <= times.faultsEnded;
  const requests = calls.flatMap(({ attempts }) => attempts).filter(isDuring);
  if (!requests.some(isFailure)) return null;
  const sdkRetries = calls.flatMap(({ attempts }) => attempts.slice(1)).filter(isDuring).length;
  const repeats = { certain: 0, routine: 0 };
  const repeatedSuccesses: number[] = [];
  // A request that failed before it was parsed has no table, and cannot be told from others.
  const parsed = calls.filter(({ tables }) => tables.length > 0);
  for (const own of Map.groupBy(parsed, ({ operation, tables }) => `${operation} ${tables.join()}`).values()) {
    const sequences = [...Map.groupBy(own, identityOf).values()];
    const { length } = sequences.flatMap(repeatsOfFailures).filter(isDuring);
    repeats[isRoutine(sequences) ? "routine" : "certain"] += length;
    repeatedSuccesses.push(sequences.flatMap(repeatsOfSuccesses).filter(isDuring).length);
  }
  const rateBefore = baselineRate(calls, times);
  const expected = ((rateBefore ?? Infinity) * (times.faultsEnded - times.faultsBegan)) / 1_000;
  const others = requests.length - sdkRetries - repeats.certain;
  const excess = others > raisedFactor * expected ? Math.floor(others - expected) : 0;
  // Each retry of a failed call accounts for at most one repeated success of each operation and table.
  const accompanying = repeatedSuccesses.reduce((sum, count) => sum + Math.min(count, repeats.certain), 0);
  const applicationRetries = repeats.certain + Math.min(repeats.routine + accompanying, excess);
  const bySecond = Map.groupBy(requests, ({ began }) => Math.floor((began - times.faultsBegan) / 1_000));
  return {
    factor: requests.length / Math.max(1, requests.length - sdkRetries - applicationRetries),
    requests: requests.length,
    failed: requests.filter(isFailure).length,
    sdkRetries,
    applicationRetries,
    rateBefore: rateBefore ?? null,
    peakRate: Math.max(...[...bySecond.values()].map(({ length }) => length)),
  };
}

/** Returns what a call has in common with its repetitions. A body may differ, by a timestamp or a token. */
export function identityOf({ operation, tables, keys, attempts: [first] }: Call): string {
  return JSON.stringify([operation, tables, keys.length > 0 ? keys : (first?.input ?? first?.requestId)]);
}

/** Each sequence has the calls with one identity. Without any success, nothing shows that repeating is unusual. */
function isRoutine(sequences: readonly (readonly Call[])[]): boolean {
  const successes = (calls: readonly Call[]): number => calls.filter(({ outcome }) => outcome === "completed").length;
  const repeated = sequences.flatMap((sequence) => sequence.slice(0, -1));
  return successes(repeated) >= routineShare * successes(sequences.flat());
}

function repeatsOfSuccesses(sequence: readonly Call[]): readonly Call[] {
  return sequence.filter((_call, at) => sequence[at - 1]?.outcome === "completed");
}

/** Returns the calls that began after another had failed. Each failure accounts for one of them. */
function repeatsOfFailures(sequence: readonly Call[]): readonly Call[] {
  const failedAt = sequence
    .filter(({ outcome }) => outcome === "failed")
    .map(({ ended }) => ended)
    .sort((one, other) => one - other);
  const repeats: Call[] = [];
  for (const call of sequence) if ((failedAt[repeats.length] ?? Infinity) < call.began) repeats.push(call);
  return repeats;
}

// Measures availability and latency in each phase of a run, for the reports of drills and the debriefs of incidents. A
// phase lasts from the start or end of one step to that of the next. Each request counts in exactly one phase: the one
// in which it began, or the second if it was in flight when the first step began.
import { sumOf } from "./arithmetic.ts";
import { percentileOf } from "./percentile.ts";

/** A fault, an operation or a mitigation. */
export interface PhaseStep {
  readonly description: string;
  readonly began: number;
  /** Null if it has no duration, or did not end. */
  readonly ended: number | null;
}

/** One request, or the sum of several. */
export interface Tally {
  readonly began: number;
  readonly ended: number;
  readonly requests: number;
  readonly failed: number;
  /** The total latency of the requests that succeeded. */
  readonly successMs: number;
}

/** The latency is that of the requests that succeeded, because failures can be fast. */
export interface Figures {
  readonly requests: number;
  readonly failed: number;
  readonly availabilityPercent: number | null;
  readonly meanMs: number | null;
  /** The percentiles are also null if the latencies of single requests are unknown. */
  readonly medianMs: number | null;
  readonly p99Ms: number | null;
  /** Whether the figures are too uncertain for a comparison. */
  readonly hasTooFewRequests: boolean;
}

export interface Phase extends Figures {
  readonly began: number;
  readonly ended: number;
  /** The descriptions of the steps that began, and of those that ended, at its start. */
  readonly stepsBegun: readonly string[];
  readonly stepsEnded: readonly string[];
}

export const phaseRequestsMin = 20;
/** Steps that are planned for one moment take effect within this time, and so begin one phase. */
const simultaneousMs = 500;

/** Returns no phase if no step began or ended in the period. */
export function measurePhases(
  tallies: readonly Tally[],
  steps: readonly PhaseStep[],
  period: { readonly began: number; readonly ended: number },
): readonly Phase[] {
  const changes = steps
    .flatMap(({ description, began, ended }) => [
      { at: began, description, list: "stepsBegun" as const },
      { at: ended ?? Infinity, description, list: "stepsEnded" as const },
    ])
    .filter(({ at }) => at < period.ended)
    .sort((one, other) => one.at - other.at);
  if (changes.length === 0) return [];
  const startAt = (began: number) => ({ began, stepsBegun: [] as string[], stepsEnded: [] as string[] });
  let last = startAt(period.began);
  const starts = [last];
  for (const { at, description, list } of changes) {
    const isSimultaneous = at - last.began <= (last === starts[0] && last.stepsBegun.length === 0 ? 0 : simultaneousMs);
    if (!isSimultaneous) starts.push((last = startAt(at)));
    last[list].push(description);
  }
  const firstStepAt = starts[0]?.stepsBegun.length === 0 ? (starts[1]?.began ?? Infinity) : Infinity;
  const counted = tallies
    .filter(({ began }) => began >= period.began && began <= period.ended)
    .map((tally) => ({ tally, at: tally.ended >= firstStepAt ? Math.max(tally.began, firstStepAt) : tally.began }))
    .sort((one, other) => one.at - other.at);
  let position = 0;
  const byPhase = Map.groupBy(counted, ({ at }) => {
    while (at >= (starts[position + 1]?.began ?? Infinity)) position++;
    return position;
  });
  return starts.map((start, index) => ({
    ...start,
    ended: starts[index + 1]?.began ?? period.ended,
    ...figuresOf(byPhase.get(index)?.map(({ tally }) => tally) ?? []),
  }));
}

export function figuresOf(tallies: readonly Tally[]): Figures {
  const [requests, failed] = [sumOf(tallies.map((each) => each.requests)), sumOf(tallies.map((each) => each.failed))];
  const latencies = tallies.filter((each) => each.failed < each.requests).map(({ successMs }) => successMs);
  const succeeded = requests - failed;
  const percentile = (rank: number): number | null =>
    latencies.length === succeeded ? (percentileOf(latencies, rank) ?? null) : null;
  return {
    requests,
    failed,
    availabilityPercent: requests === 0 ? null : (100 * succeeded) / requests,
    meanMs: succeeded === 0 ? null : sumOf(latencies) / succeeded,
    medianMs: percentile(50),
    p99Ms: percentile(99),
    hasTooFewRequests: requests < phaseRequestsMin,
  };
}

export function tallyOf({ began, ended }: Pick<Tally, "began" | "ended">, hasSucceeded: boolean): Tally {
  return { began, ended, requests: 1, failed: hasSucceeded ? 0 : 1, successMs: hasSucceeded ? ended - began : 0 };
}

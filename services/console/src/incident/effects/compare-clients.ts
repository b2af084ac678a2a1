// Decides whether an incident's clients were served better or worse in one period than in another. A difference counts
// only if it is both large and unlikely to be chance. Failures take precedence over latency.
import { meanOf } from "@azimuth/runs/measures/arithmetic.ts";
import { figuresOf, type Figures, type Tally } from "@azimuth/runs/measures/phases.ts";
import { shareInterval, squaredDeviationsOf, studentTail } from "@azimuth/runs/sweep/intervals.ts";
import { severeMs } from "../client-impact.ts";

export interface Difference {
  readonly change: "better" | "worse";
  readonly measure: "failures" | "latency";
}

/** With many attempts, chance explains little, so the shares of failures must also differ by this factor. */
const failureFactor = 4 / 3;
const latency = { factor: 1.5, marginMs: 50, severeFactor: 3, pMax: 0.05 } as const;

/** Each period has one tally for each second. Returns undefined if the periods do not differ measurably. */
export function compareClients(before: readonly Tally[], after: readonly Tally[]): Difference | undefined {
  const [earlier, later] = [figuresOf(before), figuresOf(after)];
  if (earlier.hasTooFewRequests || later.hasTooFewRequests) return undefined;
  if (failsMore(later, earlier)) return { change: "worse", measure: "failures" };
  if (failsMore(earlier, later)) return { change: "better", measure: "failures" };
  if (isSlower(after, before)) return { change: "worse", measure: "latency" };
  return isSlower(before, after) ? { change: "better", measure: "latency" } : undefined;
}

/** Returns whether the mean latencies differ by enough to matter, whether or not that may be chance. */
export function differInLatency({ meanMs: one }: Figures, { meanMs: other }: Figures): boolean {
  return one !== null && other !== null && exceeds(Math.max(one, other), Math.min(one, other));
}

/**
 * Returns whether the last seconds of the earlier period already show most of a difference. Attempts that were waiting
 * for a repair succeed late, so slow ones are no sign of an earlier recovery.
 */
export function hadBegun(
  { change, measure }: Difference,
  { before, latest, after }: Readonly<Record<"before" | "latest" | "after", Figures>>,
): boolean {
  const valueOf = (figures: Figures): number =>
    measure === "failures" ? failedShareOf(figures) : (figures.meanMs ?? 0);
  const remainder = (valueOf(latest) - valueOf(after)) / (valueOf(before) - valueOf(after));
  const wasWaiting = change === "better" && exceeds(latest.meanMs ?? Infinity, after.meanMs ?? 0);
  return remainder < 1 / 3 && !wasWaiting;
}

function failsMore(one: Figures, other: Figures): boolean {
  const intervalOf = ({ failed, requests }: Figures) => shareInterval({ hits: failed, runs: requests });
  return intervalOf(one).low > intervalOf(other).high && failedShareOf(one) >= failureFactor * failedShareOf(other);
}

function failedShareOf({ failed, requests }: Figures): number {
  return failed / requests;
}

/** One stall delays many attempts, so the samples of Welch's test are the means of whole seconds. */
function isSlower(one: readonly Tally[], other: readonly Tally[]): boolean {
  const [slowMs, fastMs] = [figuresOf(one).meanMs, figuresOf(other).meanMs];
  if (slowMs === null || fastMs === null || !exceeds(slowMs, fastMs)) return false;
  if (slowMs >= Math.max(severeMs, latency.severeFactor * fastMs)) return true;
  const [slow, fast] = [meansOf(one), meansOf(other)];
  const degrees = Math.min(slow.length, fast.length) - 1;
  const varianceOfMean = (means: readonly number[]) => squaredDeviationsOf(means) / (means.length - 1) / means.length;
  const t = ((meanOf(slow) ?? 0) - (meanOf(fast) ?? 0)) / Math.sqrt(varianceOfMean(slow) + varianceOfMean(fast));
  return degrees > 0 && t > 0 && studentTail({ t, degrees }) < latency.pMax;
}

function exceeds(slowMs: number, fastMs: number): boolean {
  return slowMs >= Math.max(latency.factor * fastMs, fastMs + latency.marginMs);
}

function meansOf(seconds: readonly Tally[]): readonly number[] {
  return seconds.flatMap((second) => figuresOf([second]).meanMs ?? []);
}

// The runs of one variant, and their values of a measure. A run without a verdict lacks evidence, and is not measured.
import type { Sample } from "@azimuth/runs/sweep/differences.ts";
import { rangeOf, type Range } from "@azimuth/runs/sweep/ranges.ts";
import { ranking, type RankedName } from "./ranking.ts";
import type { RunSummary } from "./run-summary.ts";

export interface VariantRuns {
  readonly name: string;
  readonly runs: readonly RunSummary[];
  /** The runs of the earlier baselines that a saved report carries, oldest first. */
  readonly earlier?: readonly (readonly RunSummary[])[] | undefined;
}

export function measuredRuns({ runs }: Pick<VariantRuns, "runs">): readonly RunSummary[] {
  return runs.filter(isMeasuredRun);
}

/** A run that lacks only a fault has measured its steady state. */
export function isMeasuredRun({ outcome, lacksOnlyFault }: RunSummary): boolean {
  return outcome !== "none" || lacksOnlyFault === true;
}

export function sampleOfRuns(runs: readonly RunSummary[], name: RankedName): Sample {
  return {
    runs: runs.flatMap(({ seed, values: { [name]: value } }) => (value === undefined ? [] : { seed, value })),
    isLowerBound: runs.some(({ lowerBounds }) => lowerBounds.includes(name)),
  };
}

/**
 * Returns a function that gives the calls that runs began during their faults. The runs among `all` may differ in their
 * usual rate and in the length of their faults, so each count is scaled to the least.
 */
export function begunCallsAmong(all: readonly RunSummary[]): (runs: readonly RunSummary[]) => Sample {
  const usualMin = Math.min(...all.flatMap(({ begun }) => begun?.usual ?? []));
  return (runs) => ({
    runs: runs.flatMap(({ seed, begun }) =>
      begun === undefined ? [] : { seed, value: (begun.calls * usualMin) / begun.usual },
    ),
    isLowerBound: false,
  });
}

/** The explanation for runs that began clearly fewer calls. */
export const unseenWaitsText =
  "Its rate of calls fell more, so some may have waited unseen in its client. To see that, drill it as a service.";

export function rangeOfSample({ runs, isLowerBound }: Sample): Range | null {
  return rangeOf(
    runs.map(({ value }) => value),
    isLowerBound,
  );
}

/** Returns, for example, "4 passed, 1 no verdict". */
export function outcomesText({ runs }: { readonly runs: readonly Pick<RunSummary, "outcome">[] }): string {
  const words = { passed: "passed", failed: "failed", none: "no verdict" } as const;
  return (
    Object.entries(words)
      .flatMap(([outcome, word]) => {
        const { length } = runs.filter((run) => run.outcome === outcome);
        return length === 0 ? [] : [`${length} ${word}`];
      })
      .join(", ") || "none"
  );
}

/** Returns the median and the range as texts. The range is "" if its ends look alike. */
export function rangeTexts(name: RankedName, range: Range | null): readonly [median: string, range: string] {
  if (range === null) return ["-", ""];
  const { text } = ranking[name];
  const mark = range.isLowerBound ? "> " : "";
  const [min, max] = [text(range.min), text(range.max)];
  return min === max ? [`${mark}${max}`, ""] : [text(range.median), `${min} to ${mark}${max}`];
}

/** Returns, for example, "2 s (1.8 s to 2.3 s)". */
export function rangeText(name: RankedName, range: Range | null): string {
  const [median, ends] = rangeTexts(name, range);
  return ends === "" ? median : `${median} (${ends})`;
}

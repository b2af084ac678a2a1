// Counts what a search knows that it has not checked, for the last line of one without findings. Other sections of the
// report name each case.
import { countText } from "@azimuth/foundation/text/words.ts";
import type { ExploreAttempt, ExploreFaultKind, ExploreReport, ExploreSite } from "../explore-types.ts";
import { causeOf } from "../faults/fault-catalog.ts";
import { notSelected } from "./unplanned.ts";

/** A call can meet these faults on DynamoDB even if the data of the clean runs does not allow them. */
const dataFaults: readonly ExploreFaultKind[] = ["partial-batch", "short-page", "stale-read"];

/** Returns phrases such as "2 call sites not checked for short-page". */
export function gapsOf({ sites, coverage, suite, unreachedFiles = [] }: ExploreReport): readonly string[] {
  const unchecked = sites.map(uncheckedKinds).filter(({ length }) => length > 0);
  const kinds = [...new Set(unchecked.flat())];
  const kindsText = [kinds.slice(0, -1).join(", "), kinds.at(-1)].filter(Boolean).join(" or ");
  const toReview = new Set(
    coverage
      .filter(({ attempts }) => attempts.some(({ needsReview }) => needsReview))
      .map(({ call }) => call.site?.id ?? call.title),
  );
  const counts: readonly (readonly [count: number, noun: string, state: string])[] = [
    [unchecked.length, "call site", `not checked for ${kindsText}`],
    [toReview.size, "call site", "to review"],
    [suite?.leftOut.length ?? 0, "test", "left out"],
    [unreachedFiles.length, "changed file", "on no call's stack"],
  ];
  return counts.filter(([count]) => count > 0).map(([count, noun, state]) => `${countText(count, noun)} ${state}`);
}

/** Returns whether the fault was tried in a run that could have shown a difference. */
export function hasVerdict({ result, reason }: Pick<ExploreAttempt, "result" | "reason">): boolean {
  return result !== "untested" && (result !== "passed" || reason === null);
}

/** An empty page that has a verdict stands for a short one, because it exposes the same bugs. */
function uncheckedKinds({ faults, unchecked = [] }: ExploreSite): readonly ExploreFaultKind[] {
  const judged = new Set(faults.filter(hasVerdict).map(({ kind }) => causeOf(kind)));
  const tried = new Set(faults.map(({ kind }) => kind));
  return unchecked
    .filter(({ kind, reason }) => tried.has(kind) || (dataFaults.includes(kind) && reason !== notSelected))
    .map(({ kind }) => causeOf(kind))
    .filter((cause) => !judged.has(cause));
}

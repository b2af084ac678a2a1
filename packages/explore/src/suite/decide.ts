// Decides what the run of one test with faults means. The decision is a pure function of the facts that compare.ts
// collects; the test's name and its messages play no part.
import type { ToleranceName } from "../compare/tolerances.ts";
import type { ExploreFaultKind, ExploreSymptom } from "../explore-types.ts";
import type { FailureCause } from "../search/decide-failure.ts";

export interface TestFacts {
  /** The last fault that was injected before the test ended. */
  readonly kind: ExploreFaultKind;
  readonly cause: FailureCause;
  readonly status: "passed" | "failed" | "hung";
  /** Whether its items differ from those of the clean runs, up to the point that the test reached. */
  readonly dataDiffers: boolean;
  /** Whether the application wrote something else before it returned from the faulty read to the test. */
  readonly writesDiffer: boolean;
  /** Whether the application leaves it to its caller to ask for the next page. */
  readonly returnsPage: boolean;
  /** Whether the application needs every page, and received a cursor that it never sent. */
  readonly ignoresCursor: boolean;
  /** Whether the test, and not the application, made the write conditional or asked for its old item. */
  readonly isCallerOption: boolean;
  /** Whether the faulty call is the test's last write, and only deletes. */
  readonly isCleanup: boolean;
  /** Whether a kill or an error left one of two writes that belong together. */
  readonly isHalfDone: boolean;
}

export type TestDecision =
  | { readonly result: "passed" | "clean-failure" }
  | { readonly result: "set-aside"; readonly tolerance: ToleranceName }
  | { readonly result: "suspect"; readonly symptom: ExploreSymptom };

export function decideTest(facts: TestFacts): TestDecision {
  const { kind, cause, status, dataDiffers } = facts;
  // The test passes with an expired item. Whether it needs that item is the subject of a further run.
  if (kind === "early-expiry") {
    return status === "passed" ? { result: "suspect", symptom: "output-differs" } : { result: "passed" };
  }
  if (status === "passed" && !dataDiffers) {
    return facts.ignoresCursor ? { result: "suspect", symptom: "output-differs" } : { result: "passed" };
  }
  if (facts.isHalfDone && (kind === "kill" || status !== "passed")) {
    return { result: "suspect", symptom: "not-recoverable" };
  }
  if (status !== "passed" && cause === "error") return { result: "clean-failure" };
  const tolerance = toleranceFor(facts);
  if (tolerance !== undefined) return { result: "set-aside", tolerance };
  return { result: "suspect", symptom: status === "hung" ? "hang" : dataDiffers ? "data-differs" : "command-failed" };
}

function toleranceFor(facts: TestFacts): ToleranceName | undefined {
  const { kind, cause, status, dataDiffers, writesDiffer, returnsPage, isCleanup } = facts;
  if (kind === "stale-read" && !writesDiffer) return "read-own-write";
  if ((kind === "short-page" || kind === "empty-page") && returnsPage && !writesDiffer) return "single-page";
  if (kind === "lost-response" && status === "failed" && !dataDiffers && facts.isCallerOption) return "caller-option";
  if (kind === "hold" && status === "failed" && !dataDiffers && !writesDiffer) return "worker-order";
  return cause === "error" && isCleanup ? "failed-cleanup" : undefined;
}

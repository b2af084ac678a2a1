// What explore.ts gives to the search of a script or of a test suite, and what it gets back.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { AppliedTolerance } from "../compare/tolerances.ts";
import type { ExploreFinding, ExploreOptions, ExploreProgress, ExploreReport } from "../explore-types.ts";
import type { Runner } from "./runner.ts";

export interface SearchContext {
  readonly clock: Clock;
  readonly options: ExploreOptions;
  /** The files that `since` selects, relative to the project. */
  readonly changedFiles: ReadonlySet<string> | undefined;
  /** Opens the sandbox of a further job, with the data that the setup left in the first. */
  addRunner(first: Runner): Promise<Runner>;
  sourceLines(file: string): readonly string[];
  isAccepted(key: string): boolean;
  onFinding(finding: ExploreFinding): void;
  onProgress(progress: ExploreProgress): void;
}

export interface SearchSummary extends Pick<ExploreReport, "findings" | "coverage" | "masked" | "notes" | "suite"> {
  readonly tolerances: readonly AppliedTolerance[];
}

export const emptySummary: SearchSummary = { findings: [], coverage: [], masked: [], notes: [], tolerances: [] };

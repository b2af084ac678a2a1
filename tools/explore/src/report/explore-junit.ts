// Writes the report of a fault search as JUnit XML: a test case for each fault at each call. A run fails if it is a
// finding that has not been accepted, and is skipped if it is untested, could not have shown a difference or
// is listed for review.
import { junitXml, type JunitCase } from "@azimuth/problems/junit-xml.ts";
import type { ExploreFinding, ExploreReport } from "../explore-types.ts";
import { findingText } from "./explore-text.ts";
import { hasVerdict } from "./gaps.ts";
import { attemptName, faultsText, uncheckedLines, uncheckedTitle, type ReportOptions } from "./wording.ts";

export function exploreJunit(report: ExploreReport, options: ReportOptions): string {
  const { command, findings, coverage, error, durationMs } = report;
  const findingCase = (finding: ExploreFinding): JunitCase => ({
    name: `${finding.level}: ${faultsText(finding)} (${finding.id})`,
    ...(finding.isAccepted
      ? { skipped: `accepted: ${finding.summary}` }
      : { failure: finding.summary, details: findingText(finding, { ...options, colour: false }) }),
  });
  const others = coverage.flatMap(({ call, attempts }) =>
    attempts
      .filter(({ result }) => result !== "violation" && result !== "difference")
      .map((attempt): JunitCase => ({
        name: `${attemptName(attempt)} at call ${call.number}, ${call.title} (${attempt.id})`,
        skipped: hasVerdict(attempt) && attempt.needsReview !== true ? undefined : (attempt.reason ?? "untested"),
      })),
  );
  const lines = uncheckedLines(report);
  const output = lines.length === 0 ? undefined : [uncheckedTitle, ...lines].join("\n");
  return junitXml({
    title: "azimuth explore",
    name: command,
    durationMs,
    output,
    cases: [...(error === null ? [] : [{ name: "search", failure: error }]), ...findings.map(findingCase), ...others],
  });
}

// Writes the findings of a fault search as SARIF. Each kind of fault is a rule, and a finding without a line is placed
// at its test's file.
import { problemsSarif, type SarifProblem } from "@azimuth/problems/sarif.ts";
import type { ExploreFinding, ExploreReport } from "../explore-types.ts";
import { assumptionText } from "./assumptions.ts";
import { faultsText, type ReportOptions } from "./wording.ts";

export interface SarifOptions extends ReportOptions {
  /** The working directory of the search, relative to the root of its repository. */
  readonly folder: string;
  /** Tests a path that is relative to the working directory. The tests of Go and of JUnit XML may name a folder. */
  isFile(path: string): boolean;
}

const checkWording = { label: "Replay", help: "Each finding has a command that replays it." };

export function exploreSarif({ findings, error }: Pick<ExploreReport, "findings" | "error">, options: SarifOptions) {
  const problems = findings.map((finding) => problemOf(finding, options));
  return problemsSarif({ problems, error }, { folder: options.folder, checkWording });
}

function problemOf(finding: ExploreFinding, { replayCommand, isFile }: SarifOptions): SarifProblem {
  const { id, key, level, summary, fix, faults, stack, tests = [], isAccepted } = finding;
  const { kind = "no-fault", description: fault, call } = faults.at(-1) ?? {};
  const site = call?.site?.file ? { file: call.site.file, line: call.site.line ?? 1 } : undefined;
  const assumption = assumptionText(finding);
  return {
    key,
    kind,
    fix: assumption === "" ? fix : `${fix} Assumes: ${assumption}`,
    isAccepted,
    check: replayCommand(id),
    level: level === "violation" ? "error" : "warning",
    title: `${kind}: ${fault ?? "the outcome is wrong without a fault"}`,
    description:
      fault === undefined
        ? "The outcome is wrong although no fault was injected."
        : `The outcome is wrong, or differs from that of a run without faults, after this fault: ${fault}.`,
    summary: `${faultsText(finding)}: ${summary}`,
    places: [{ site, stack }],
    test: tests[0],
    file: tests.flatMap((test) => /^(.+?)::/.exec(test)?.[1] ?? []).find(isFile),
  };
}

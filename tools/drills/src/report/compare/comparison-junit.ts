// Writes a comparison in JUnit's XML. Each variant has a test for each assertion and guarantee, which has its worst
// result in any run, a test for the baseline, and one for each run.
import { junitXml, type JunitCase } from "@azimuth/problems/junit-xml.ts";
import type { Comparison } from "../../judge/compare/comparison.ts";
import { baselineLines, headlineText } from "./comparison-wording.ts";

/** The tests of each run of a variant. */
export type RunCases = readonly (readonly JunitCase[])[];

/** `checks` are in the order of the variants. `why` is the reason if the runs have ended early. */
export function comparisonJunit(comparison: Comparison, checks: readonly RunCases[] = [], why?: string): string {
  const { name, variants, summary, baseline, outcome } = comparison;
  const cases = variants.flatMap((variant, position) => {
    const check = baseline?.[position];
    const own: readonly JunitCase[] = [
      ...mergedCases(checks[position] ?? []),
      ...(check === undefined ? [] : [baselineCase(check)]),
    ];
    return [
      ...own.map((each) => (variants.length > 1 ? { ...each, name: `${variant.name}: ${each.name}` } : each)),
      ...variant.runs.map((run, repeat): JunitCase => ({
        name: `${variant.name}, run ${repeat + 1}`,
        failure: run.outcome === "passed" ? undefined : (run.why ?? run.failures.join("; ")),
      })),
    ];
  });
  const isUnexplained = outcome === "none" && cases.every(({ failure }) => failure === undefined);
  const reason = why ?? (isUnexplained ? baselineLines(comparison).join("\n") : undefined);
  const durationMs = variants
    .flatMap(({ runs }) => runs)
    .reduce((sum, { times }) => sum + times.ended - times.began, 0);
  return junitXml({
    title: "azimuth drills",
    name,
    durationMs,
    cases: reason === undefined ? cases : [{ name: "verdict", failure: reason }, ...cases],
    output: [`${headlineText(comparison)}. ${summary}`, ...baselineLines(comparison)].join("\n"),
  });
}

function baselineCase({ result, actual }: NonNullable<Comparison["baseline"]>[number]): JunitCase {
  return {
    name: "no regression against the baseline",
    failure: result === "failed" ? actual : undefined,
    skipped: result === "untested" ? `Cannot tell. ${actual}` : undefined,
  };
}

function mergedCases(runs: RunCases): readonly JunitCase[] {
  const all = runs.flatMap((cases, position) => cases.map((each) => ({ ...each, run: position + 1 })));
  return [...Map.groupBy(all, ({ name }) => name)].map(([name, results]) => {
    const textOf = (member: "failure" | "skipped" | "evidence"): string | undefined =>
      results.flatMap((each) => (each[member] === undefined ? [] : `run ${each.run}: ${each[member]}`)).join("\n") ||
      undefined;
    const failure = textOf("failure");
    return {
      name,
      failure,
      skipped: failure === undefined ? textOf("skipped") : undefined,
      evidence: textOf("evidence"),
    };
  });
}

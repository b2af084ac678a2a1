// Writes the result of `azimuth drill all` as JUnit XML with a test for each scenario, and as JSON.
import { junitXml } from "@azimuth/problems/junit-xml.ts";
import { cellsOf, detailsOf, limitsOf, needsOf, stateOf, warningsOfAll, type AllResult } from "./all-wording.ts";

export function allJunit(all: AllResult): string {
  return junitXml({
    title: "azimuth drills", name: "all", began: all.began, durationMs: all.ended - all.began,
    properties: { seed: all.seed }, output: [...warningsOfAll(all), ...limitsOf(all)].join("\n"),
    cases: all.scenarios.map((result) => ({
      name: result.title, skipped: result.untested,
      failure: stateOf(result) === "failed" || stateOf(result) === "none"
        ? detailsOf(all, result).map((line) => line.join(": ")).join("\n") : undefined,
    })),
  });
}

export function allJson(all: AllResult): object {
  return {
    ...all, limits: limitsOf(all), warnings: warningsOfAll(all), dependencies: needsOf(all),
    scenarios: all.scenarios.map((result) => {
      const [title, usersFailed, outage, data, text] = cellsOf(result);
      const report = result.verdict && `all/${result.verdict.drill.name}.json`;
      return { only: result.only, title, outcome: stateOf(result), usersFailed, outage, data, result: text, report };
    }),
  };
}

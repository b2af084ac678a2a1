// Builds the result of `drill all` from scenarios or from their verdicts, as the command does.
import type { AllResult } from "../src/judge/all/all-result.ts";
import { concludeAttempts } from "../src/judge/all/attempts.ts";
import { listProblems } from "../src/judge/all/list-problems.ts";
import { outcomeOfAll, resultOf, type ScenarioResult } from "../src/judge/all/scenario-result.ts";
import type { DrillVerdict } from "../src/judge/drill-verdict.ts";

export function allOf(scenarios: readonly ScenarioResult[]): AllResult {
  return {
    version: 1,
    outcome: outcomeOfAll(scenarios, true),
    seed: 1,
    began: 0,
    ended: 1,
    command: "azimuth drill all",
    service: "shop",
    scenarios,
    problems: listProblems(scenarios, (key) => `azimuth drill all --recheck ${key}`),
  };
}

export function allOfVerdicts(verdicts: readonly DrillVerdict[], accepted: readonly string[] = []): AllResult {
  const earlier: ScenarioResult[] = [];
  for (const verdict of verdicts) {
    const { name: only, description: title } = verdict.drill;
    // A case has one attempt of each scenario, so a problem of timing needs no second.
    const concluded = concludeAttempts([{ verdict, reason: undefined }], { all: verdicts, isKnown: () => true });
    earlier.push(resultOf({ only, title }, concluded, { earlier, isAccepted: ({ key }) => accepted.includes(key) }));
  }
  return allOf(earlier);
}

// The problems that a drill has found, and the scenarios of `azimuth drill all`, as the page shows them. They are sent
// with the drill's progress every second, so they have no evidence; the page links to the report for that.
import { wordsByState, type ScenarioRow } from "@azimuth/drills/report/all/scenario-row.ts";
import { severityText, whereText, type ShownProblem } from "@azimuth/drills/report/problems/shown-problem.ts";
import { listAt, numberAt, stringAt } from "@azimuth/operator/json-fields.ts";

export interface DrillResults {
  /** The name or the command of the service; empty for a drill without one. */
  readonly service: string;
  /** For example "2 problems, and 1 accepted". */
  readonly headline: string;
  /** A sentence for each limit of capacity that was exceeded, but not enforced. */
  readonly capacity?: readonly string[];
  readonly problems: readonly ProblemView[];
  /** The number of further problems, which only the report has. */
  readonly omitted: number;
  /** Empty for a single drill. */
  readonly scenarios: readonly ScenarioRow[];
}

export interface ProblemView extends Pick<
  ShownProblem,
  "key" | "number" | "title" | "summary" | "occurrence" | "fix" | "check" | "isAccepted"
> {
  readonly severity: string;
  readonly place: string;
  /** The name of the scenario that tries it again. */
  readonly only: string | null;
}

const states = Object.keys(wordsByState) as readonly ScenarioRow["state"][];

export function problemViewOf(problem: ShownProblem): ProblemView {
  const { key, number, title, summary, occurrence, fix, check, isAccepted, scenarios } = problem;
  return {
    key,
    number,
    title,
    severity: severityText(problem),
    summary,
    occurrence,
    fix,
    check,
    isAccepted,
    place: whereText(problem),
    only: scenarios[0]?.only ?? null,
  };
}

/** Reads what the command line has sent. Returns undefined if that has no headline. */
export function parseResults(results: unknown): DrillResults | undefined {
  const headline = stringAt(results, "headline");
  if (headline === null) return undefined;
  return {
    headline,
    capacity: listAt(results, "capacity").filter((line) => typeof line === "string"),
    service: stringAt(results, "service") ?? "",
    omitted: numberAt(results, "omitted") ?? 0,
    problems: listAt(results, "problems").map(parseProblem),
    scenarios: listAt(results, "scenarios").map((row) => ({
      title: stringAt(row, "title") ?? "",
      reason: stringAt(row, "reason") ?? "",
      state: states.find((state) => state === stringAt(row, "state")) ?? "none",
      problems: listAt(row, "problems").filter((number) => typeof number === "number"),
    })),
  };
}

function parseProblem(problem: unknown): ProblemView {
  const text = (name: keyof ProblemView): string => stringAt(problem, name) ?? "";
  return {
    key: text("key"),
    title: text("title"),
    severity: text("severity"),
    place: text("place"),
    number: numberAt(problem, "number") ?? 0,
    summary: text("summary"),
    occurrence: text("occurrence"),
    fix: text("fix"),
    check: text("check"),
    only: stringAt(problem, "only"),
    isAccepted: (problem as Partial<ProblemView> | null)?.isAccepted === true,
  };
}

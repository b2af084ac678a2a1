// Writes the verdict of a drill in JUnit's XML, which continuous integration shows as tests: one for each assertion of
// the drill and each guarantee of the database. An untested assertion or fault is a skipped test.
import { junitXml, type JunitCase } from "@azimuth/problems/junit-xml.ts";
import type { DrillVerdict } from "../judge/drill-verdict.ts";
import { resilienceText } from "../measure/resilience/resilience.ts";
import { problemLines } from "./problems/problem-text.ts";
import { regionsSections } from "./regions/regions-text.ts";
import { actualText, capacityLines } from "./report-wording.ts";
import { usersSections } from "./users/users-text.ts";
import { summaryLines } from "./users/users-wording.ts";

const junitMemberByResult = { failed: "failure", untested: "skipped", passed: "evidence" } as const;

export function reportJunit(verdict: DrillVerdict): string {
  const { drill, seed, outcome, why, times, application, regions, users } = verdict;
  const cases: readonly JunitCase[] = [
    ...(outcome === "none" ? [{ name: "verdict", failure: why ?? "The drill has no verdict." }] : []),
    ...checkCases(verdict),
  ];
  const resilience = resilienceText(verdict.resilience).join(" ");
  const summary = summaryLines(verdict).map(({ label, text }) => `${label}: ${text}`);
  const problems = verdict.problems?.flatMap((problem) => problemLines(problem, { colour: false })) ?? [];
  const sections = [
    ["Problems", problems] as const,
    ["Summary", summary] as const,
    ["Capacity", capacityLines(verdict)] as const,
    ...usersSections(verdict),
    ...regionsSections(regions),
  ]
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => [title, ...lines].join("\n  "));
  const figures = Object.entries({
    discardedWrites: regions?.discardedWrites.length,
    recoveryPointMs: regions?.recoveryPointMs,
    recoveryTimeMs: regions?.recoveryTimeMs,
    userRequests: users?.requests,
    userFailures: users?.failed,
    userP99Ms: users?.p99Ms,
    userOutageMs: users && (users.outage?.ms ?? 0),
    userRecoveryMs: users?.recoveryMs,
    lostRequests: users?.losses?.acknowledged ? users.losses.lost : users?.verification?.lost,
  }).flatMap(([name, value]) => (typeof value === "number" ? [[name, Math.round(value)]] : []));
  return junitXml({
    title: "azimuth drills",
    name: drill.name,
    began: times.began,
    durationMs: times.ended - times.began,
    properties: { seed, ...(resilience === "" ? {} : { resilience }), ...Object.fromEntries(figures) },
    cases,
    output: sections.length === 0 ? application?.output : [...sections, application?.output ?? ""].join("\n\n"),
  });
}

/** Returns the tests of the assertions, the guarantees and the untested faults. */
export function checkCases({ assertions, faults, guarantees }: DrillVerdict): readonly JunitCase[] {
  return [
    ...assertions.map((assertion): JunitCase => ({
      name: assertion.name,
      [junitMemberByResult[assertion.result]]: actualText(assertion),
    })),
    ...faults
      .filter(({ touched }) => touched === 0)
      .map(({ fault }) => ({ name: fault, skipped: "affected no request" })),
    ...guarantees.map(({ name, result, message }): JunitCase => ({
      name,
      failure: result === "violated" ? message : undefined,
      skipped: result === "unknown" ? message : undefined,
    })),
  ];
}

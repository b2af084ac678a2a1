// Writes the verdict of a drill in JUnit's XML, which continuous integration shows as tests: one for each assertion of
// the drill and each guarantee of the database. An untested assertion or fault is a skipped test.
import type { DrillVerdict } from "../drill-verdict.ts";
import { junitXml, type JunitCase } from "./junit-xml.ts";

export function reportJunit(verdict: DrillVerdict): string {
  const { drill, seed, claims, debts, faults, outcome, why, times, application } = verdict;
  const cases: readonly JunitCase[] = [
    ...(outcome === "none" ? [{ name: "verdict", failure: why ?? "There is none." }] : []),
    ...claims.map(({ claim, result, found }): JunitCase => ({
      name: claim, failure: result === "failed" ? found : undefined, skipped: result === "untested" ? found : undefined,
    })),
    ...faults.filter(({ touched }) => touched === 0)
      .map(({ fault }) => ({ name: fault, skipped: "it touched no request" })),
    ...debts.map(({ promise, verdict: result, sentence }): JunitCase => ({
      name: promise, failure: result === "broken" ? sentence : undefined,
      skipped: result === "unknown" ? sentence : undefined,
    })),
  ];
  return junitXml({
    title: "azimuth drills", name: drill.name, began: times.began, durationMs: times.ended - times.began,
    properties: { seed }, cases, output: application?.output,
  });
}

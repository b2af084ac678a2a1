// Writes the verdict of a drill in JUnit's XML, which continuous integration shows as tests: one for each assertion of
// the drill and each guarantee of the database. An untested assertion or fault is a skipped test.
import type { DrillVerdict } from "../drill-verdict.ts";
import { resilienceText } from "../resilience/resilience.ts";
import { junitXml, type JunitCase } from "./junit-xml.ts";

export function reportJunit(verdict: DrillVerdict): string {
  const { drill, seed, assertions, guarantees, faults, outcome, why, times, application } = verdict;
  const cases: readonly JunitCase[] = [
    ...(outcome === "none" ? [{ name: "verdict", failure: why ?? "The drill has no verdict." }] : []),
    ...assertions.map(({ name, result, actual }): JunitCase => ({
      name, failure: result === "failed" ? actual : undefined, skipped: result === "untested" ? actual : undefined,
    })),
    ...faults.filter(({ touched }) => touched === 0)
      .map(({ fault }) => ({ name: fault, skipped: "affected no request" })),
    ...guarantees.map(({ name, result, message }): JunitCase => ({
      name, failure: result === "violated" ? message : undefined,
      skipped: result === "unknown" ? message : undefined,
    })),
  ];
  const resilience = resilienceText(verdict.resilience).join(" ");
  return junitXml({
    title: "azimuth drills", name: drill.name, began: times.began, durationMs: times.ended - times.began,
    properties: { seed, ...(resilience === "" ? {} : { resilience }) }, cases, output: application?.output,
  });
}

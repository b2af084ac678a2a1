// Adds to an old history what it lacks. That of release 0.5 or earlier has some members only as sentences. No other
// code may decide anything from Azimuth's own wording. The patterns are those of the old releases, so they must not
// follow new texts. Up to release 0.8, a stored pass has no evidence.
import { oneRun, resultOf } from "@azimuth/runs/measures/checked-assertion.ts";
import type { FailedCheck } from "@azimuth/zonal-service/balancer/target-health.ts";
import type { InstancePeriod } from "@azimuth/zonal-service/evidence.ts";
import type { AssertionResult } from "./assertion-result.ts";
import type { History } from "./history.ts";

export function upgradeHistory(stored: History): History {
  const history = withEvidence(stored);
  const { service, why, isStopped = why === "The drill was stopped early." } = history;
  if (service === undefined) return { ...history, isStopped };
  return { ...history, isStopped, service: { ...service, periods: service.periods.map(withReasons) } };
}

function withEvidence(history: History): History {
  const { alarms, readBack } = history;
  const upgrade = (each: AssertionResult): AssertionResult =>
    each.result === "passed" && each.evidence === undefined ? resultOf(each.name, true, each.actual, oneRun) : each;
  const results = Object.entries(readBack?.results ?? {}).map(([key, each]) => [key, upgrade(each)] as const);
  return {
    ...history,
    ...(alarms && { alarms: alarms.map(upgrade) }),
    ...(readBack && { readBack: { ...readBack, results: Object.fromEntries(results) } }),
  };
}

function withReasons(period: InstancePeriod): InstancePeriod {
  const { state, reason, detail = "", lastDetail } = period;
  if (state !== "unhealthy" || reason !== undefined) return period;
  const upgraded = { ...period, reason: reasonOf(detail) };
  if (lastDetail !== undefined) upgraded.lastReason = lastDetail === null ? null : reasonOf(lastDetail);
  return upgraded;
}

function reasonOf(detail: string): FailedCheck["reason"] {
  if (/ got no response( within [^/]+)?$/.test(detail)) return "timeout";
  if (/ got HTTP \d+$/.test(detail)) return "status";
  return detail.startsWith("it refused") ? "closed" : "down";
}

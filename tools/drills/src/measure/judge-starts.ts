// Judges the instances that started during an outage. One may exit or stay unready for as long as something that it
// needs is down. The assertion on the users' recovery shows whether it works afterwards.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { failed, resultOf, untested } from "@azimuth/runs/measures/checked-assertion.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import type { AssertionResult } from "../evidence/assertion-result.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import type { Replacement } from "../evidence/replacement.ts";
import type { ServiceRecord } from "../evidence/service-record.ts";
import type { Drill } from "../spec/drill.ts";
import { causedExitMsMax } from "../spec/thresholds.ts";
import { durationOf } from "./raised-latency.ts";
import { exitedStates } from "./users/instance-activity.ts";

export interface StartEvidence {
  readonly drill: Drill;
  readonly record: ServiceRecord;
  readonly faults: readonly LoggedFault[];
}

const outcomeTexts = { ready: "became ready", exited: "exited", tried: "waited", waited: "waited" };

/** Returns no result without a replacement. A scenario that lacks evidence has none either, and is "not tested". */
export function checkStarts(evidence: StartEvidence): readonly AssertionResult[] {
  if (evidence.faults.every(({ replacements }) => replacements === undefined)) return [];
  const name = "a new instance waits only for what it needs";
  const blocked = findBlockedStarts(evidence);
  if (blocked.length > 0) return [failed(name, blocked.map(describeBlockedStart).join("; "))];
  const missing = findUntestedStart(evidence);
  if (missing !== undefined) return evidence.drill.isScenario ? [] : [untested(name, missing)];
  const starts = replacementsOf(evidence).map(({ instance, outcome }) => `${instance} ${outcomeTexts[outcome]}`);
  return [resultOf(name, true, starts.join(", "), { count: starts.length, unit: "start" })];
}

export function replacementsOf({ faults }: Pick<StartEvidence, "faults">): readonly Replacement[] {
  return faults.flatMap(({ replacements = [] }) => replacements);
}

/** Finds those that could not start without something optional. Only a later start shows that this was the reason. */
export function findBlockedStarts(evidence: StartEvidence): readonly Replacement[] {
  return replacementsOf(evidence).filter(
    (each) => each.need.kind === "optional" && each.outcome !== "ready" && readyAt(evidence.record, each) < Infinity,
  );
}

export function describeBlockedStart(replacement: Replacement): string {
  const { instance, dependency = "DynamoDB", outcome, need } = replacement;
  const symptom =
    outcome === "exited" ? "exited at each start" : `did not become ready in ${durationText(durationOf(replacement))}`;
  const served = need.kind === "optional" ? need.served : 0;
  return (
    `${instance} ${symptom} while ${dependency} was down, although running instances served ${served} ` +
    "requests, of all routes, without it"
  );
}

/** Returns a clause if the replacements do not show that a start withstands the outage. */
export function findUntestedStart(evidence: StartEvidence): string | undefined {
  const { record, faults } = evidence;
  if (faults.some(({ replacements }) => replacements?.length === 0)) return "no program uses the dependency";
  const requests = [...record.requests, ...(record.serviceCalls ?? [])];
  for (const replacement of replacementsOf(evidence)) {
    const { instance, dependency = "DynamoDB", outcome, need, ended } = replacement;
    const service = serviceNameOf(instance);
    const own = requests.filter((each) => each.instance !== null && serviceNameOf(each.instance) === service);
    // A worker may serve HTTP only for its health check.
    const isWorker = own.length === 0;
    const isLate = isWorker
      ? (firstUseOf(record, replacement) ?? 0) >= ended
      : readyAt(record, replacement) - ended > durationOf(replacement);
    if (outcome === "waited" && isLate) return `${instance} may not have called ${dependency} before it returned`;
    if (isWorker) continue;
    if (outcome !== "ready" && need.kind === "unknown") return `no request shows whether ${dependency} is needed`;
    if (!own.some((each) => each.instance === instance && each.began >= ended && each.failure === null)) {
      return `${instance} served no request after its start`;
    }
  }
  return undefined;
}

/** Returns when the instance first called the dependency, or connected to it. */
export function firstUseOf(
  { calls, serviceCalls = [], periods }: Pick<ServiceRecord, "calls" | "serviceCalls" | "periods">,
  { instance, dependency }: Pick<Replacement, "instance" | "dependency">,
): number | undefined {
  const first =
    dependency === undefined
      ? calls.find((call) => call.instance === instance)
      : (serviceCalls.find(({ caller, name }) => caller === instance && name === dependency) ??
        periods.find(
          (each) =>
            each.instance === instance && each.state === "connected" && serviceNameOf(each.peer ?? "") === dependency,
        ));
  return first?.began;
}

/** Returns the record in which the exits of a start during an outage do not count as crashes. */
export function withoutFailedStarts(record: ServiceRecord, faults: readonly LoggedFault[]): ServiceRecord {
  const instances = record.instances.map((instance) => {
    const periods = record.periods.filter((each) => each.instance === instance.name);
    const starts = replacementsOf({ faults }).filter((each) => each.instance === instance.name);
    const isInStart = (time: number): boolean =>
      starts.some(
        ({ began, ended }) =>
          time >= began &&
          (time <= ended + causedExitMsMax ||
            periods.some((each) => each.state === "stopped" && each.began <= began && time <= each.ended)),
      );
    const isExcused = starts.length > 0 && periods.every(({ state, began }) => state !== "crashed" || isInStart(began));
    return isExcused ? { ...instance, crashes: 0 } : instance;
  });
  return { ...record, instances };
}

/** Returns when the instance was first up after the outage, or Infinity. */
function readyAt({ periods }: ServiceRecord, { instance, ended }: Replacement): number {
  return Math.max(
    ended,
    ...periods
      .filter(
        (each) =>
          each.instance === instance &&
          each.began <= ended &&
          (exitedStates.includes(each.state) || (each.state === "unhealthy" && each.lastDetail !== null)),
      )
      .map((each) => each.ended),
  );
}

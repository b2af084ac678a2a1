// Turns the file of a timed scenario into a drill for the user's service, and chooses its zone.
import { isGenerated, type TrafficSpec } from "@azimuth/zonal-service/spec.ts";
import type { History } from "../../evidence/history.ts";
import type { DrillVerdict } from "../../judge/drill-verdict.ts";
import { isCustomAssertion, type Drill, type DrillStep } from "../../spec/drill.ts";
import { withPresetTimes } from "../../spec/preset-times.ts";
import { fillIn, type Scenario } from "../../spec/scenarios.ts";
import {
  allowingFor,
  failoverMsOf,
  hasVerification,
  retriesDefault,
  withServiceAssertions,
  zoneOf,
} from "../../spec/service-drill.ts";
import { silenceTimeoutFactor } from "../../spec/thresholds.ts";

const readAfterWritePercentDefault = 10;

/** A zone's loss hurt most, and an instance is the busiest, only by this margin over all others. */
const harmFactor = 2;
const callsFactor = 1.3;

/**
 * Gives the drill of a scenario's file its target, and the service of `base` with users who retry. If it makes a
 * dependency fail over, its fault and the time for which users may fail are longer by that failover.
 */
export function drillOf(file: Drill, place: Scenario, base: Drill): Drill {
  const timed = place.outlastsUsers ? file.steps.map((step) => outlastingUsers(step, base)) : file.steps;
  const placed = timed.map((step) =>
    step.fault.kind === "command" || step.fault.target === undefined
      ? step
      : { ...step, fault: { ...step.fault, target: fillIn(step.fault.target, place) } },
  );
  const failoverMs = failoverMsOf({ service: base.service, steps: placed });
  const steps =
    failoverMs === 0
      ? placed
      : placed.map((step) => ({ ...step, fault: { ...step.fault, forMs: (step.fault.forMs ?? 0) + failoverMs } }));
  const assertions = [
    ...file.assertions.map((each) => (each.kind === "userRecovery" ? each : allowingFor(failoverMs, each))),
    ...base.assertions.filter(isCustomAssertion),
  ];
  const title = fillIn(file.description, place);
  const description = steps.some(({ fault }) => fault.kind === "shift")
    ? title.replace(/az-\d/, (zone) => zoneOf(base.service ?? {}, zone))
    : title;
  const traffic = base.traffic as TrafficSpec;
  const verifiedPercent = place.verifiesEachWrite ? 100 : readAfterWritePercentDefault;
  const readPercent = hasVerification(base) ? verifiedPercent : 0;
  const users = isGenerated(traffic) && {
    retries: traffic.retries ?? retriesDefault,
    readAfterWritePercent: traffic.readAfterWritePercent ?? readPercent,
  };
  return withPresetTimes(
    withServiceAssertions({
      ...base,
      isScenario: true,
      name: fillIn(file.name, place),
      description,
      steps,
      steadyMs: file.steadyMs,
      recoveryMs: file.recoveryMs,
      assertions,
      traffic: { ...traffic, ...users },
    }),
  );
}

function outlastingUsers(step: DrillStep, { traffic }: Drill): DrillStep {
  const timeoutMs = traffic !== undefined && isGenerated(traffic) ? traffic.timeoutMs : 0;
  const forMs = Math.max(step.fault.forMs ?? 0, silenceTimeoutFactor * timeoutMs);
  return { ...step, fault: { ...step.fault, forMs } };
}

/**
 * Returns the zone whose loss hurt most. A leader moves, and a worker's loss hurts no user, so the instance that now
 * makes the most DynamoDB calls comes first if the losses hurt alike or caused a failover.
 */
export function chooseZone(
  losses: readonly { readonly zone: string; readonly verdict: DrillVerdict }[],
  last: History | undefined,
): { readonly zone: string; readonly isByHarm: boolean } {
  const worst = clearlyLargest(
    losses.map(({ zone, verdict }) => [zone, verdict.users?.failed ?? 0]),
    harmFactor,
  );
  const leader = losses.find(({ verdict }) => verdict.users?.causes.some(({ cause }) => cause === "failover"))?.zone;
  const { calls = [], instances = [] } = last?.service ?? {};
  const since = Math.max(last?.times.faultsEnded ?? 0, (last?.times.ended ?? 0) - 2_000);
  const recent = calls.filter(({ began }) => began >= since && began <= (last?.times.ended ?? 0));
  const busiest = clearlyLargest(
    [...Map.groupBy(instances, ({ zone }) => zone)].map(([zone, own]) => [
      zone,
      recent.filter(({ instance }) => own.some(({ name }) => name === instance)).length,
    ]),
    callsFactor,
  );
  if (worst !== undefined && leader === undefined) return { zone: worst, isByHarm: true };
  return { zone: busiest ?? leader ?? "az-1", isByHarm: false };
}

function clearlyLargest(
  counts: readonly (readonly [zone: string, count: number])[],
  factor: number,
): string | undefined {
  const [first, second] = counts.toSorted((one, other) => other[1] - one[1]);
  return first !== undefined && second !== undefined && first[1] > factor * second[1] ? first[0] : undefined;
}

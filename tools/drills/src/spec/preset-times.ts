// Fits a scenario to the `preset` of a load balancer. The scenarios' files are written for one that notices a failure
// within seconds. With a slower one, their faults would end before any health check had an effect.
import { isAbruptOutage } from "@azimuth/faults/fault-properties.ts";
import { programsOf } from "@azimuth/zonal-service/programs.ts";
import { balancerDefaults, removalMsOf, type BalancerSpec } from "@azimuth/zonal-service/spec.ts";
import type { Drill, DrillStep } from "./drill.ts";
import { allowingFor } from "./service-drill.ts";

export function withPresetTimes(drill: Drill): Drill {
  const { service, steps, assertions, recoveryMs } = drill;
  const balancers = (service === undefined ? [] : programsOf(service))
    .map(({ balancer }) => balancer)
    .filter(({ preset }) => preset !== undefined);
  // A start or a restart sets its own length, but may leave an instance unhealthy too.
  const hasStart = steps.some(({ fault, replaces }) => replaces === true || fault.kind === "reboot");
  if (balancers.length === 0 || !(hasStart || steps.some(isOutage))) return drill;
  const extraMs = (msOf: (balancer: BalancerSpec) => number): number =>
    Math.max(0, ...balancers.map((each) => msOf(each) - msOf(balancerDefaults)));
  const removalMs = extraMs((each) => removalMsOf(each)[1]);
  // A process that starts after the fault may miss the first check.
  const returnMs = ({ intervalMs, healthyThreshold }: BalancerSpec): number => intervalMs * (healthyThreshold + 1);
  // Users wait for that only where a service without a healthy instance gets no requests.
  const closedMs = extraMs((each) => (each.failOpen ? 0 : returnMs(each)));
  return {
    ...drill,
    recoveryMs: recoveryMs + extraMs(returnMs),
    steps: steps.map((step) =>
      isOutage(step) ? { ...step, fault: { ...step.fault, forMs: (step.fault.forMs ?? 0) + removalMs } } : step,
    ),
    assertions: assertions.map((each) => allowingFor(each.kind === "userRecovery" ? closedMs : removalMs, each)),
  };
}

/** Whether the fault fails every health check that depends on its target. */
function isOutage({ fault, replaces }: DrillStep): boolean {
  if (replaces === true) return false;
  if (fault.kind === "responses") return fault.effect === "InternalServerError";
  return fault.kind === "endpoint" ? fault.effect === "silent" : isAbruptOutage(fault) && fault.forMs !== undefined;
}

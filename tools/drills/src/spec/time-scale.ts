// Makes a drill (a fault experiment) faster or slower by scaling the schedule of its steps. The delays that faults
// inject, the steady state, the recovery phase and the assertions stay as they are, because the application's own
// timeouts and backoff do not scale either.
import { durationMsMax } from "@azimuth/faults/catalog.ts";
import type { Assertion, Drill, StepFault } from "./drill.ts";

const scheduleMembers: ReadonlySet<string> = new Set(["forMs", "rampUpMs", "rampDownMs"]);

/** Multiplies the start, the duration and the ramps of every step by `factor`. */
export function scaleTime(drill: Drill, factor: number): Drill {
  const scale = (ms: number): number => Math.min(durationMsMax, Math.round(ms * factor));
  // Ramps are rounded down, so that together they still fit into the duration.
  const scaleFault = (fault: StepFault): StepFault =>
    Object.fromEntries(
      Object.entries(fault).map(([name, value]) => {
        if (!scheduleMembers.has(name) || typeof value !== "number") return [name, value];
        return [name, name === "forMs" ? scale(value) : Math.floor(value * factor)];
      }),
    ) as StepFault;
  const scaleAssertion = (each: Assertion): Assertion =>
    each.kind === "alarm-state" ? { ...each, atMs: scale(each.atMs) } : each;
  return {
    ...drill,
    steps: drill.steps.map((step) => ({
      ...step,
      atMs: step.atMs === undefined ? undefined : scale(step.atMs),
      fault: scaleFault(step.fault),
    })),
    ...(drill.template && { template: { ...drill.template, timeScale: factor } }),
    assertions: drill.assertions.map(scaleAssertion),
    ...(drill.serviceAssertions && { serviceAssertions: drill.serviceAssertions.map(scaleAssertion) }),
  };
}

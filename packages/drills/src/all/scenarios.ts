// The scenarios of `azimuth drill all`, in their order. A timed one is a drill file in drills/all. A file whose name
// begins with az-1 stands for the same fault in any zone, and one whose name has "dependency" for any backend.
import { defaultZones } from "@azimuth/model/topology.ts";
import { isGenerated, type ServiceSpec, type TrafficSpec } from "@azimuth/zonal-service/spec.ts";
import { isCustomAssertion, type Drill, type DrillStep } from "../drill.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import { isSilence } from "../service/scenario-evidence.ts";
import {
  allowingFor, failoverMsOf, hasVerification, withServiceAssertions, zoneOf,
} from "../service/service-drill.ts";
import { silenceTimeoutFactor } from "../thresholds.ts";
import type { History } from "../verdict/history.ts";
import { withPresetTimes } from "./preset-times.ts";

export interface Scenario {
  /** The name for --only. */
  readonly name: string;
  /** The name of its file, without the extension. */
  readonly file: string;
  /** The zone or the service that it concerns. A scenario of a zone that has none gets one when it runs. */
  readonly zone?: string | undefined;
  readonly dependency?: string;
  /** Whether it needs instances that faults reach. */
  readonly needsInstances: boolean;
}

const zonal = (kind: string, zone?: string): Scenario =>
  ({ name: `${zone ?? "zone"}-${kind}`, file: `az-1-${kind}`, zone, needsInstances: true });
const plain = (needsInstances: boolean, ...names: readonly string[]): readonly Scenario[] =>
  names.map((name) => ({ name, file: name, needsInstances }));

/** It is no timed drill, and has no file (../calls). */
export const callsScenario: Scenario = { name: "calls", file: "", needsInstances: true };
export const callsTitle = "Each call of each route fails";

/** The first timed scenarios. Those that find the most problems in real services come first. */
export const scenarios: readonly Scenario[] = [
  ...plain(false, "silence", "stale-reads", "lost-responses", "errors", "access-denied", "throttling"),
  ...plain(false, "partial-batches"),
  ...defaultZones.map((zone) => zonal("loses-power", zone)), zonal("paused"), zonal("cut-off"),
  ...plain(true, "slow-zone", "instances-restart", "instance-terminated"),
];

const kindsByProtocol = { http: ["slow", "silent"], tcp: ["slow", "silent", "disconnects"], none: [] };
const retriesDefault = 2;
const readAfterWritePercentDefault = 10;
/** A zone's loss hurt most, and an instance is the busiest, only by this margin over all others. */
const harmFactor = 2;
const callsFactor = 1.3;

/**
 * Returns the scenarios for a service, with those of each program that it may call. A scenario's seed follows from its
 * position, so new ones are added at the end.
 */
export function scenariosOf({ backends = [] }: Pick<ServiceSpec, "backends"> = {}): readonly Scenario[] {
  const of = ({ name: dependency = "" }: ServiceSpec, file: string): Scenario =>
    ({ name: fillIn(file, { dependency }), file, dependency, needsInstances: true });
  return [
    callsScenario, ...scenarios,
    ...backends.flatMap((each) =>
      kindsByProtocol[each.protocol ?? "http"].map((kind) => of(each, `dependency-${kind}`))),
    ...plain(true, "start-during-outage"),
    ...backends.filter(({ protocol }) => protocol !== "none").map((each) => of(each, "start-without-dependency")),
    ...backends.filter(({ protocol, isRegional }) => protocol === "tcp" && !isRegional)
      .map((each) => of(each, "dependency-restarts")),
  ];
}

/** Returns undefined for an unknown name. Besides the usual ones, `az-3-paused` and the like name a zone. */
export function findScenario(name: string, service?: ServiceSpec): Scenario | undefined {
  return [...scenariosOf(service), ...defaultZones.flatMap((zone) => [zonal("paused", zone), zonal("cut-off", zone)])]
    .find((each) => each.name === name);
}

/** Puts the zone or the service of a scenario into a text of its file. */
export function fillIn(text: string, { zone = "az-1", dependency }: Pick<Scenario, "zone" | "dependency">): string {
  return dependency === undefined ? text.replace("az-1", zone) : text.replace("dependency", dependency);
}

/**
 * Gives the drill of a scenario's file its target, and the service of `base` with users who retry. If it makes a
 * dependency fail over, its fault and the time for which users may fail are longer by that failover.
 */
export function drillOf(file: Drill, place: Pick<Scenario, "zone" | "dependency">, base: Drill): Drill {
  const timed = file.steps.map((step) => (isSilence(step.fault, file) ? outlastingUsers(step, base) : step));
  const placed = timed.map((step) => (step.fault.kind === "command" || step.fault.target === undefined ? step
    : { ...step, fault: { ...step.fault, target: fillIn(step.fault.target, place) } }));
  const failoverMs = failoverMsOf({ service: base.service, steps: placed });
  const steps = failoverMs === 0 ? placed
    : placed.map((step) => ({ ...step, fault: { ...step.fault, forMs: (step.fault.forMs ?? 0) + failoverMs } }));
  const assertions = [
    ...file.assertions.map((each) => (each.kind === "userRecovery" ? each : allowingFor(failoverMs, each))),
    ...base.assertions.filter(isCustomAssertion),
  ];
  const title = fillIn(file.description, place);
  const description = steps.some(({ fault }) => fault.kind === "shift")
    ? title.replace(/az-\d/, (zone) => zoneOf(base.service ?? {}, zone)) : title;
  const traffic = base.traffic as TrafficSpec;
  const hasStaleReads = steps.some(({ fault }) => fault.kind === "stale-reads");
  const readPercent = !hasVerification(base) ? 0 : hasStaleReads ? 100 : readAfterWritePercentDefault;
  const users = isGenerated(traffic) && {
    retries: traffic.retries ?? retriesDefault,
    readAfterWritePercent: traffic.readAfterWritePercent ?? readPercent,
  };
  return withPresetTimes(withServiceAssertions({
    ...base, isScenario: true, name: fillIn(file.name, place), description, steps,
    steadyMs: file.steadyMs, recoveryMs: file.recoveryMs, assertions, traffic: { ...traffic, ...users },
  }));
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
  losses: readonly { readonly zone: string; readonly verdict: DrillVerdict }[], last: History | undefined,
): { readonly zone: string; readonly isByHarm: boolean } {
  const worst = clearlyLargest(losses.map(({ zone, verdict }) => [zone, verdict.users?.failed ?? 0]), harmFactor);
  const leader = losses.find(({ verdict }) => verdict.users?.causes.some(({ cause }) => cause === "failover"))?.zone;
  const { calls = [], instances = [] } = last?.service ?? {};
  const since = Math.max(last?.times.faultsEnded ?? 0, (last?.times.ended ?? 0) - 2_000);
  const recent = calls.filter(({ began }) => began >= since && began <= (last?.times.ended ?? 0));
  const busiest = clearlyLargest([...Map.groupBy(instances, ({ zone }) => zone)].map(([zone, own]) =>
    [zone, recent.filter(({ instance }) => own.some(({ name }) => name === instance)).length]), callsFactor);
  if (worst !== undefined && leader === undefined) return { zone: worst, isByHarm: true };
  return { zone: busiest ?? leader ?? "az-1", isByHarm: false };
}

function clearlyLargest(
  counts: readonly (readonly [zone: string, count: number])[], factor: number,
): string | undefined {
  const [first, second] = counts.toSorted((one, other) => other[1] - one[1]);
  return first !== undefined && second !== undefined && first[1] > factor * second[1] ? first[0] : undefined;
}

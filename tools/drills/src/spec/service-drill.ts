// Completes and checks a drill that has, or lacks, a service. It runs after the command line has been applied, because
// any drill can be given a service there.
import { isResponseFault } from "@azimuth/faults/fault-names.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import {
  endsProcess,
  instanceFaultKinds,
  isServiceFault,
  startsFailover,
} from "@azimuth/zonal-service/instances/conditions.ts";
import {
  instancesIn,
  isInstanceName,
  namesProgram,
  serviceNameOf,
} from "@azimuth/zonal-service/instances/placement.ts";
import {
  findTargetProblem,
  backendNamesOf,
  placePrograms,
  programOf,
  programsOf,
} from "@azimuth/zonal-service/programs.ts";
import {
  allRequestsOf,
  hasInstances,
  isGenerated,
  isReadingRequest,
  routeNamesOf,
  userRequestsMax,
  type ServiceSpec,
  type TrafficSpec,
} from "@azimuth/zonal-service/spec.ts";
import {
  hasLimit,
  isInstanceFault,
  isUserAssertion,
  lastEndMs,
  type Assertion,
  type Drill,
  type DrillStep,
} from "./drill.ts";
import { isClusterName } from "./file/services-fields.ts";

/** The defaults leave room for the load balancer, which needs up to three seconds to remove a dead instance. */
const outageMsDefault = 5_000;
const recoveryMsDefault = 10_000;
/** How often users repeat a failed request, where the drill needs that and the traffic does not say. */
export const retriesDefault = 2;
const zoneOrInstance = /(^|[/@])(az|instance)-(\d+)$/;

/** Returns the drill with the assertions that apply to it. */
export function withServiceAssertions({ serviceAssertions, ...given }: Drill): Drill {
  const steps = given.steps.filter((step) => !step.needsInstances || hasInstances(given.service));
  const drill = { ...given, steps: steps.map((step) => withInstanceName(step, given.service)) };
  if (drill.service === undefined) return drill;
  const verifies = hasVerification(drill);
  const failoverMs = failoverMsOf(drill);
  // A drill that is written for any service cannot know whether its traffic can be verified.
  const chosen =
    serviceAssertions?.map((each): Assertion =>
      each.kind === "lost" && !verifies ? { ...each, isOptional: true } : allowingFor(failoverMs, each),
    ) ?? drill.assertions;
  const lacksLost = verifies && chosen.every((each) => each.kind !== "lost" || each.route !== undefined);
  const lost: readonly Assertion[] = lacksLost ? [{ kind: "lost", requestsMax: 0 }] : [];
  // The file of a scenario states all its requirements.
  const defaults = (drill.isScenario ? [] : defaultAssertions(drill))
    .filter(({ kind }) => !hasLimit(chosen, kind))
    .map((each) => allowingFor(failoverMs, each));
  const isOwnRecovery = serviceAssertions === undefined && hasLimit(chosen, "userRecovery");
  return {
    ...drill,
    ...(drill.traffic && { traffic: withUsersFor(steps, drill.traffic) }),
    recoveryMs: drill.recoveryMs + (isOwnRecovery ? 0 : failoverMs),
    assertions: [...defaults, ...lost, ...chosen],
  };
}

/** Only users who repeat a request show what a lost response does, and only those who read it back see a stale read. */
function withUsersFor(steps: readonly DrillStep[], traffic: TrafficSpec): TrafficSpec {
  if (!isGenerated(traffic)) return traffic;
  const losesResponses = steps.some(({ fault }) => fault.kind === "responses" && fault.effect === "lost");
  const hasStaleReads = steps.some(({ fault: { kind } }) => kind === "stale-reads" || kind === "index-lag");
  const readsBack = hasStaleReads && hasVerification({ traffic });
  return {
    ...traffic,
    ...(losesResponses && { retries: traffic.retries ?? retriesDefault }),
    ...(readsBack && { readAfterWritePercent: traffic.readAfterWritePercent ?? 100 }),
  };
}

/** Extends an assertion that the user has not written by the time that a dependency needs for its failover. */
export function allowingFor(failoverMs: number, assertion: Assertion): Assertion {
  const { kind } = assertion;
  if (kind === "userOutage" || kind === "userRecovery") return { ...assertion, msMax: assertion.msMax + failoverMs };
  const fromMs = kind === "userLatency" ? assertion.fromMs : undefined;
  return fromMs === undefined ? assertion : ({ ...assertion, fromMs: fromMs + failoverMs } as Assertion);
}

/** With `services`, `instance-2` means an instance of the service that gets the traffic. */
function withInstanceName(step: DrillStep, service: ServiceSpec | undefined): DrillStep {
  const { fault } = step;
  if (service?.name === undefined || !isInstanceFault(fault) || fault.target === undefined) return step;
  const target =
    fault.kind === "shift" && /^az-\d$/.test(fault.target)
      ? zoneOf(service, fault.target)
      : fault.target.replace(/(?<=^|\/)instance(-\d)$/, (_, end) => `${service.name}@${zoneOf(service, `az${end}`)}`);
  return { ...step, fault: { ...fault, target } };
}

/** Returns the zone itself if the service has an instance there, and otherwise one that has. */
export function zoneOf({ zones }: Pick<ServiceSpec, "zones">, zone: string): string {
  return zones?.includes(zone) === false ? (zones.at(-1) as string) : zone;
}

/** Returns the longest failover that the steps begin. No service can hide it from the users who need the dependency. */
export function failoverMsOf({ service, steps }: Pick<Drill, "service" | "steps">): number {
  return service === undefined
    ? 0
    : Math.max(
        0,
        ...placementsOf(service)
          .filter((instance) => steps.some(({ fault }) => isInstanceFault(fault) && startsFailover(fault, instance)))
          .map(({ name }) => programOf(service, name).failoverMs ?? 0),
      );
}

/** The region is not known before the drill runs. */
function placementsOf(service: ServiceSpec) {
  return placePrograms(service, ["region"], "region");
}

/** Users must recover from any fault, and must hardly notice the loss of one zone at a time. */
function defaultAssertions({ steps, recoveryMs }: Drill): readonly Assertion[] {
  if (steps.length === 0) return [{ kind: "userErrors", percentMax: 0 }];
  const recovery = { kind: "userRecovery", msMax: Math.min(recoveryMsDefault, recoveryMs) } as const;
  return losesOneZoneAtATime(steps) ? [{ kind: "userOutage", msMax: outageMsDefault }, recovery] : [recovery];
}

function losesOneZoneAtATime(steps: readonly DrillStep[]): boolean {
  let before = 0;
  const losses = steps.map(({ atMs = before, fault: { kind, target = "", forMs = 0 } }) => {
    before = atMs + forMs;
    // A zone whose processes have ended needs time to return.
    const returnMs = endsProcess(kind) ? outageMsDefault : 0;
    return { zone: zoneOrInstance.exec(target)?.[3], began: atMs, ended: before + returnMs };
  });
  return losses.every(
    (one) =>
      one.zone !== undefined &&
      losses.every((other) => one.zone === other.zone || one.ended <= other.began || other.ended <= one.began),
  );
}

export function hasVerification({ traffic }: Pick<Drill, "traffic">): boolean {
  return traffic !== undefined && isGenerated(traffic) && allRequestsOf(traffic).some(({ verify }) => verify);
}

/** Returns a sentence if the drill cannot run as it is. Call it after `withServiceAssertions`. */
export function findServiceProblem(drill: Drill): string | undefined {
  const { service, traffic, steps, assertions } = drill;
  const step = steps.map((each) => findStepProblem(drill, each)).find(Boolean);
  if (step !== undefined) return step;
  if (service === undefined) {
    if (traffic !== undefined) return 'The drill has traffic, but no service: give "service" or --service.';
    return assertions.some(isUserAssertion)
      ? 'An assertion about users needs a service: give "service" or --service.'
      : undefined;
  }
  if (traffic === undefined) return `The service has no traffic: give "traffic", or --request 'GET /path'.`;
  const target = (isGenerated(traffic) ? [...traffic.before, ...allRequestsOf(traffic)] : [])
    .flatMap(({ to, verify }) => [to, verify?.to])
    .map((to) => findTargetProblem(service, to))
    .find(Boolean);
  if (target !== undefined) return `In a request of the traffic, ${target}.`;
  const routes = isGenerated(traffic) ? [...routeNamesOf(allRequestsOf(traffic)).values()] : undefined;
  const unknown = [...assertions.filter(isUserAssertion), ...(drill.ignore ?? [])].find(
    ({ route }) => route !== undefined && routes?.includes(route) === false,
  );
  if (unknown !== undefined) return `The traffic has no route ${unknown.route}; there are ${routes?.join(", ")}.`;
  if (
    assertions.some((each) => each.kind === "lost" && !each.isOptional) &&
    !hasVerification(drill) &&
    isGenerated(traffic) &&
    allRequestsOf(traffic).every(isReadingRequest)
  ) {
    return 'The assertion "lost" needs a request that writes.';
  }
  const totalMs = drill.steadyMs + lastEndMs(steps) + drill.recoveryMs;
  return isGenerated(traffic) && (traffic.rate * totalMs) / 1_000 > userRequestsMax
    ? `${traffic.rate} requests/s for ${durationText(totalMs)} exceed the limit of ${userRequestsMax} requests.`
    : undefined;
}

function findStepProblem({ service }: Drill, { fault, replaces }: DrillStep): string | undefined {
  if (replaces === true && !hasInstances(service)) {
    return '"replace" needs a service that the drill starts: give "service.run" or --service.';
  }
  if (fault.kind === "node") return undefined;
  const placements = service === undefined ? [] : placementsOf(service);
  const { target = "" } = fault;
  const isUnknown = /^[\w.@-]+$/.test(target) && !isClusterName(target) && instancesIn(placements, target).length === 0;
  if (isUnknown && service?.name !== undefined) {
    const names = (target.includes("@") ? placements : programsOf(service)).map((each) => each.name);
    return `The target ${target} names nothing; there are ${names.join(", ")}.`;
  }
  const dependencies = backendNamesOf(service, "tcp");
  if (fault.kind === "refuse" && !service?.backends?.some((each) => each.name === target && each.protocol !== "none")) {
    return `The fault refuse applies to a TCP dependency or a further HTTP service, and not to ${target}.`;
  }
  const isOfDependency = fault.kind === "disconnect" || fault.kind === "reboot";
  if (isOfDependency && !dependencies.includes(serviceNameOf(target) ?? target)) {
    return (
      `The fault ${fault.kind} applies to a TCP dependency in "services", and not to ${target}; ` +
      `the drill has ${dependencies.join(", ") || "none"}.`
    );
  }
  const isInstance = namesProgram(
    target,
    placements.map(({ name }) => name),
  );
  if ((isServiceFault(fault) || isInstance) && !hasInstances(service)) {
    const subject = isInstance ? `The target ${fault.target}` : `The fault ${fault.kind}`;
    return `${subject} needs a service that the drill starts: give "service.run" or --service.`;
  }
  const isOnCalls = isResponseFault(fault);
  if (isInstance && !isOnCalls && !instanceFaultKinds.includes(fault.kind)) {
    return `The fault ${fault.kind} applies to the database, and not to ${fault.target}.`;
  }
  if (isOnCalls && hasInstances(service) && (isInstance || zoneOrInstance.test(target)) && fault.caller !== undefined) {
    return `A fault on the calls of ${fault.target} cannot also have a "caller".`;
  }
  const from = "from" in fault ? fault.from : undefined;
  return from !== undefined && (isInstance || isInstanceName(from))
    ? 'A network fault of an instance affects all its links, so it has no "from".'
    : undefined;
}

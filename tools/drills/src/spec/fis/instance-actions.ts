// Translates the FIS actions that act on the application's own machines, for a drill that starts a service in the
// zones. Without such a service these actions are skipped or widened (action-faults.ts). Source: the FIS actions
// reference.
import { isResponseFault } from "@azimuth/faults/fault-names.ts";
import { defaultZones } from "@azimuth/model/topology.ts";
import type { FisAction } from "./template.ts";
import {
  checkParameters,
  describeWidening,
  experimentRegion,
  zoneCount,
  zoneOf,
  zonesOf,
  type Translation,
} from "./translation.ts";

/** These actions let an orchestrator deregister their targets, shut them down and replace them. */
const draining =
  /^aws:(ec2:send-spot-instance-interruptions|ecs:(drain-container-instances|stop-task)|eks:pod-delete)$/;
/** These shut their targets down while they are in rotation. */
const terminating = /^aws:(ec2:(reboot|terminate)-instances|eks:terminate-nodegroup-instances)$/;
/** The skipped actions that would have changed how an instance runs. */
const ofMachines = /own machines|own port/;

/** `general` is the action's translation for a drill without a service. */
export function translateForInstances(action: FisAction, general: Translation): Translation {
  const { actionId, durationMs } = action;
  if (actionId === "aws:arc:start-zonal-autoshift") return shiftZone(action);
  const hasNoGrace = actionId === "aws:eks:pod-delete" && action.parameters["gracePeriodSeconds"] === "0";
  if (terminating.test(actionId) || hasNoGrace) return onInstances(action, "terminate");
  if (draining.test(actionId)) return onInstances(action, "restart");
  if (!("skipped" in general)) return "faults" in general ? inOwnZones(action, general) : general;
  if (actionId === "aws:ec2:stop-instances") {
    return durationMs === 0 ? { untested: 'it has no "startInstancesAfterDuration"' } : onInstances(action, "kill");
  }
  // No instance is launched while its zone is down, so a lack of capacity there changes nothing.
  return ofMachines.test(general.skipped) && !actionId.endsWith("-capacity-error")
    ? { untested: "it would affect the service's instances in a way that Azimuth cannot" }
    : general;
}

function shiftZone(action: FisAction): Translation {
  const { availabilityZoneIdentifier: name = "", managedResourceTypes: types } = action.parameters;
  if (types?.trim() === "ASG") return { skipped: "the shift of an Auto Scaling group concerns only its launches" };
  const zone = zoneOf(name);
  if (zone === undefined) return { untested: `"${name}" is not an availability zone, such as us-east-1a` };
  return checkParameters(action, ["availabilityZoneIdentifier", "managedResourceTypes", "zonalAutoshiftStatus"], {
    faults: [{ kind: "shift", target: zone }],
    differences: ["on AWS a shift takes minutes, and here it is immediate"],
  });
}

function onInstances({ target, parameters }: FisAction, kind: "kill" | "restart" | "terminate"): Translation {
  const invalid = target?.zones.find((zone) => zoneOf(zone) === undefined);
  if (invalid !== undefined) return { untested: `"${invalid}" is not an availability zone, such as us-east-1a` };
  const zones: readonly string[] = target?.zones.length ? zonesOf(target.zones) : defaultZones;
  // With a percentage, the target is the whole group.
  const percent = parameters["drainagePercentage"] ?? parameters["instanceTerminationPercentage"];
  // The ARN of a machine does not say in which zone it is.
  const isNamed = target !== undefined && target.arns.length > 0 && target.zones.length === 0;
  const share =
    percent !== undefined
      ? { percent: Number(percent) }
      : (target?.share ?? (isNamed ? { count: target.arns.length } : { percent: 100 }));
  const count = "count" in share ? share.count : Math.max(1, Math.floor((zones.length * share.percent) / 100) || 1);
  const names = zones.slice(0, count).map((zone) => zone.replace("az", "instance"));
  return {
    faults: names.map((name) => ({ kind, target: name })),
    ...(kind !== "kill" && { isInstant: true }),
    differences: [`it ${kind}s ${names.join(" and ")}, of one instance in each zone`],
  };
}

/** Narrows a fault on all calls to the instances of the zones that the action names. */
function inOwnZones(action: FisAction, general: Extract<Translation, { faults: unknown }>): Translation {
  const zones = zonesOf(action.target?.zones);
  const isOnAllCalls =
    general.preferredRegion === undefined &&
    general.faults.every(
      (fault) =>
        isResponseFault(fault) && fault.caller === undefined && (fault.target ?? experimentRegion) === experimentRegion,
    );
  const differences = (general.differences ?? []).map((text) =>
    text.replace("DynamoDB's zone", "the instance and DynamoDB in"),
  );
  if (!isOnAllCalls || zones.length === 0 || zones.length === zoneCount) return { ...general, differences };
  return {
    ...general,
    faults: general.faults.flatMap((fault) => zones.map((target) => ({ ...fault, target }))),
    differences: differences.filter((text) => !describeWidening(action).includes(text)),
  };
}

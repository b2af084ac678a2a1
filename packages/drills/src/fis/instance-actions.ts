// Translates the FIS actions that act on the application's own machines, for a drill that starts a service in the
// zones. Without such a service these actions are skipped or widened (action-faults.ts). Source: the FIS actions
// reference.
import { defaultZones } from "@azimuth/model/topology.ts";
import type { FisAction } from "./template.ts";
import {
  checkParameters, describeWidening, experimentRegion, zoneCount, zoneOf, zonesOf, type Translation,
} from "./translation.ts";

/** These actions shut their targets down gracefully, and an orchestrator replaces them. */
const replacing = new RegExp("^aws:(ec2:((reboot|terminate)-instances|send-spot-instance-interruptions)|" +
  "ecs:(drain-container-instances|stop-task)|eks:(terminate-nodegroup-instances|pod-delete))$");
/** The skipped actions that would have changed how an instance runs. */
const ofMachines = /own machines|own port/;

/** `general` is the action's translation for a drill without a service. */
export function translateForInstances(action: FisAction, general: Translation): Translation {
  const { actionId, durationMs } = action;
  if (actionId === "aws:arc:start-zonal-autoshift") return shiftZone(action);
  if (replacing.test(actionId)) return onInstances(action, "restart");
  if (!("skipped" in general)) return "faults" in general ? inOwnZones(action, general) : general;
  if (actionId === "aws:ec2:stop-instances") {
    return durationMs === 0 ? { untested: 'it has no "startInstancesAfterDuration"' } : onInstances(action, "kill");
  }
  // No instance is launched while its zone is down, so a lack of capacity there changes nothing.
  return ofMachines.test(general.skipped) && !actionId.endsWith("-capacity-error")
    ? { untested: "it would affect the service's instances in a way that Azimuth cannot" } : general;
}

function shiftZone(action: FisAction): Translation {
  const { availabilityZoneIdentifier: name = "" } = action.parameters;
  const zone = zoneOf(name);
  if (zone === undefined) return { untested: `"${name}" is not an availability zone, such as us-east-1a` };
  return checkParameters(action, ["availabilityZoneIdentifier", "managedResourceTypes", "zonalAutoshiftStatus"],
    { faults: [{ kind: "shift", target: zone }] });
}

function onInstances({ target, parameters }: FisAction, kind: "kill" | "restart"): Translation {
  const invalid = target?.zones.find((zone) => zoneOf(zone) === undefined);
  if (invalid !== undefined) return { untested: `"${invalid}" is not an availability zone, such as us-east-1a` };
  const zones: readonly string[] = target?.zones.length ? zonesOf(target.zones) : defaultZones;
  const percent = Number(parameters["drainagePercentage"] ?? parameters["instanceTerminationPercentage"] ?? 100);
  // The ARN of a machine does not say in which zone it is.
  const isNamed = target !== undefined && target.arns.length > 0 && target.zones.length === 0 && percent === 100;
  const share = target?.share ?? (isNamed ? { count: target.arns.length } : { percent });
  const count = "count" in share ? share.count : Math.max(1, Math.floor((zones.length * share.percent) / 100) || 1);
  const names = zones.slice(0, count).map((zone) => zone.replace("az", "instance"));
  return {
    faults: names.map((name) => ({ kind, target: name })), ...(kind === "restart" && { isInstant: true }),
    differences: [`it ${kind}s ${names.join(" and ")}, of one instance in each zone`],
  };
}

/** Narrows a fault on all calls to the instances of the zones that the action names. */
function inOwnZones(action: FisAction, general: Extract<Translation, { faults: unknown }>): Translation {
  const zones = zonesOf(action.target?.zones);
  const isOnAllCalls = general.preferredRegion === undefined && general.faults.every((fault) =>
    (fault.kind === "endpoint" || fault.kind === "responses") && fault.caller === undefined &&
    (fault.target ?? experimentRegion) === experimentRegion);
  const differences = (general.differences ?? [])
    .map((text) => text.replace("DynamoDB's zone", "the instance and DynamoDB in"));
  if (!isOnAllCalls || zones.length === 0 || zones.length === zoneCount) return { ...general, differences };
  return {
    ...general, faults: general.faults.flatMap((fault) => zones.map((target) => ({ ...fault, target }))),
    differences: differences.filter((text) => !describeWidening(action).includes(text)),
  };
}

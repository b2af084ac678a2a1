// Divides a fault between the cluster and the instances of a service. Both get a zone's. Steps, the console's routes
// and the faults that a drill polls all pass through here, so that a fault means the same everywhere.
import { definitionOf, isResponseFault } from "@azimuth/faults/fault-names.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { isRegionName } from "@azimuth/regions/region-names.ts";
import { affects, isServiceFault, type InstanceFault } from "@azimuth/zonal-service/instances/conditions.ts";
import {
  instancesIn,
  isInstanceName,
  namesProgram,
  type Placement,
} from "@azimuth/zonal-service/instances/placement.ts";

export interface SplitFault {
  readonly onCluster?: FaultSpec;
  readonly onInstances?: InstanceFault;
  /** A sentence on a part of the target that the fault cannot reach. */
  readonly note?: string;
  /** Why the fault cannot be injected. */
  readonly error?: string;
}

/** A fault on the DynamoDB calls of a zone or a service is one fault for each of its instances. */
export function byCaller(fault: InstanceFault, placements: readonly Placement[]): readonly InstanceFault[] {
  const isOnCalls = isResponseFault(fault) && !isRegionName(fault.target ?? "");
  const callers = isOnCalls ? instancesIn(placements, fault.target) : [];
  return callers.length > 1 ? callers.map(({ name }) => ({ ...fault, target: name })) : [fault];
}

export function splitFault(fault: InstanceFault, placements: readonly Placement[]): SplitFault {
  const named = instancesIn(placements, fault.target);
  const shiftsService = fault.kind === "shift" && placements.length > 0 && !/(^|\/)router-\d+$/.test(fault.target);
  const isOnlyOfInstances =
    isServiceFault(fault) ||
    shiftsService ||
    namesProgram(
      fault.target,
      named.map(({ name }) => name),
    );
  if (isOnlyOfInstances && named.length === 0) {
    const names = placements.flatMap(({ name, zone }) => (isInstanceName(fault.target) ? name : zone));
    const known = [...new Set(names)].join(", ");
    return { error: `The service has no instance in ${fault.target}; there are ${known}.` };
  }
  const [instance] = isRegionName(fault.target ?? "") ? [] : named;
  if (isResponseFault(fault) && instance !== undefined) {
    // A router knows an instance as a caller.
    const { target: _zone, ...everywhere } = fault;
    return { onCluster: { ...everywhere, caller: instance.name } };
  }
  if (isServiceFault(fault) || isOnlyOfInstances) return { onInstances: fault };
  if (placements.some((each) => affects(fault, each))) return { onCluster: fault, onInstances: fault };
  const { category } = definitionOf(fault.kind);
  const isOfMachine = instance !== undefined && (category === "Disks" || category === "Clocks");
  return { onCluster: fault, ...(isOfMachine && { note: `The fault ${fault.kind} does not reach ${instance.name}.` }) };
}

// The `node` steps of a file: the operations, and the loss of a node. Each engine has its own means for them.
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { isEligible, isNetworkFault } from "@azimuth/faults/fault-names.ts";
import { propertiesOf } from "@azimuth/faults/fault-properties.ts";
import { isChosenTarget, resolveSides, type ResolvedSides, type TargetView } from "@azimuth/faults/targets.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { listText } from "@azimuth/foundation/text/words.ts";
import { describeOperation, operationKinds } from "@azimuth/operator/operations/operation.ts";

export const nodeChanges = [...operationKinds, "lose"] as const;

export interface NodeChange {
  readonly kind: "node";
  readonly change: (typeof nodeChanges)[number];
  /** The processes, or the zone of new nodes. */
  readonly target?: string | undefined;
  /** The number of new nodes; 1 by default. */
  readonly count?: number | undefined;
  /** How long a stopped process stays down. */
  readonly forMs?: number;
  /** The limit on each of its waits. */
  readonly withinMs?: number | undefined;
  /** Whether it goes ahead although that is unsafe. */
  readonly force?: boolean | undefined;
}

/** The time of a step in a simulation, counted from the end of the steady state. */
export interface PlannedStart {
  readonly atMs: number;
  /** The position of a `node` step. The plan gives that no time beyond its `forMs`, and its excess delays this step. */
  readonly follows?: number | undefined;
}

export interface NodeStep extends NodeChange, PlannedStart {}

/** Returns what a step acts on: its processes or its zone, or the zone of each new node. */
export function targetsOf(step: NodeChange, zones: readonly string[], view: TargetView, random: Random): ResolvedSides {
  const { change, target } = step;
  if (change === "add") return { names: zonesOfNewNodes(step, zones, view), problems: [] };
  if (target === undefined) return { names: [], problems: [] };
  if (!affectsRouters(step)) return resolveSides({ ...view, routers: [] }, step, random);
  // The cluster permits the stop of a zone as a whole.
  return isChosenTarget(target) ? resolveSides(view, step, random) : { names: [target], problems: [] };
}

export function affectsRouters({ change }: NodeChange): boolean {
  return change === "stop" || change === "restart" || change === "rolling-restart";
}

/** Returns the side of an active fault to which a new node of this zone belongs, if any. */
export function sideOfNewNode(fault: FaultSpec, zone: string | undefined): "target" | "peer" | undefined {
  if (propertiesOf(fault).duration !== "required" || !isEligible(fault.kind, "storage-node")) return undefined;
  const isIn = (place: string | undefined): boolean => place === undefined || place === zone;
  if (isIn(fault.target)) return "target";
  return isNetworkFault(fault.kind) && isIn("from" in fault ? fault.from : undefined) ? "peer" : undefined;
}

/** Returns the zone of each new node: the step's target, or else the zone that has the fewest nodes by then. */
function zonesOfNewNodes(
  { target, count = 1 }: NodeChange,
  zones: readonly string[],
  { nodes }: TargetView,
): readonly string[] {
  const taken = nodes.map(({ zone }) => zone);
  const sizeOf = (zone: string): number => taken.filter((each) => each === zone).length;
  return Array.from({ length: count }, () => {
    const zone = target ?? (zones.toSorted((one, other) => sizeOf(one) - sizeOf(other))[0] as string);
    taken.push(zone);
    return zone;
  });
}

/** `names` replace the step's target once they are known. */
export function describeNodeStep({ change, target, count = 1 }: NodeChange, names: readonly string[] = []): string {
  const added = `${count === 1 ? "a node" : `${count} nodes`}${target === undefined ? "" : ` to ${target}`}`;
  const subject = names.length > 0 ? listText(names) : change === "add" ? added : target;
  return change === "lose"
    ? `${subject} ${names.length > 1 ? "are" : "is"} lost`
    : describeOperation({ change, target: subject });
}

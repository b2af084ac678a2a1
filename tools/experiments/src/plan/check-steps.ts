// Rejects the steps that a simulation cannot perform, and the targets that its cluster does not have, before any run.
import { parseTarget } from "@azimuth/faults/targets.ts";
import { isCatalogFault, type DrillStep } from "@azimuth/drills/spec/drill.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { isEligible, isReplicationFault, isResponseFault } from "@azimuth/faults/fault-names.ts";
import { planRegion, zoneNames } from "@azimuth/model/topology.ts";
import type { ClusterSettings } from "@azimuth/runs/cluster/cluster-settings.ts";
import { affectsRouters, type NodeStep } from "@azimuth/runs/cluster/node-steps.ts";
import { profileOf } from "@azimuth/runs/loads/all-loads.ts";
import { clientName, type SimulatedStep } from "@azimuth/runs/script/client-steps.ts";
import { ExperimentError, needsRealCluster } from "./experiment-error.ts";
import type { Point } from "./experiment.ts";
import { clientCountOf, possibleKinds } from "./random-faults.ts";

type Kind = "storage-node" | "request-router" | "zone";

/** The effects of `endpoint` that need no HTTP connection. */
const endpointEffects: readonly string[] = ["silent", "unavailable"];

/** Returns the step's fault if a simulation has it. */
export function simulatedFault({ fault, replaces }: DrillStep, load: Point["load"]): FaultSpec {
  if (!isCatalogFault(fault)) throw needsRealCluster(`the step "${fault.kind}"`);
  if (replaces === true) throw needsRealCluster('"replace"');
  if (isReplicationFault(fault.kind) || fault.kind === "index-lag") throw needsRealCluster(`the fault ${fault.kind}`);
  if (fault.kind === "endpoint" && !endpointEffects.includes(fault.effect)) {
    throw needsRealCluster(`the fault endpoint with the effect ${fault.effect}`);
  }
  if (fault.kind === "corrupt" && (fault.part ?? "value") === "value") {
    throw needsRealCluster("the corruption of a value");
  }
  if (isResponseFault(fault)) checkFilter(fault, load);
  return fault;
}

function checkFilter(fault: Extract<FaultSpec, { kind: "responses" | "endpoint" }>, load: Point["load"]): void {
  const { table, operation, caller } = fault;
  const { tables, operations } = profileOf(load);
  if (caller !== undefined) throw new ExperimentError('the requests of a simulation are anonymous; remove "caller"');
  const names = Object.keys(tables);
  if (table !== undefined && load?.script === undefined && !names.includes(table)) {
    throw new ExperimentError(`the simulation has only the table ${names.join(" and the table ")}, and not ${table}`);
  }
  if (operation !== undefined && operations?.includes(operation) === false) {
    throw new ExperimentError(`the load ${load?.name} sends only ${operations.join(" and ")}, and not ${operation}`);
  }
}

export function checkTargets(
  { cluster, load }: Pick<Point, "cluster" | "load">,
  faults: readonly FaultSpec[],
  nodeSteps: readonly NodeStep[],
): void {
  const { zones, routers } = planRegion("", { ...cluster, zones: zoneNames(cluster.zones) });
  const nodes = Array.from({ length: nodeCountOf(cluster, nodeSteps) }, (_, position) => `node-${position + 1}`);
  const namesByKind = new Map<Kind, readonly string[]>([
    ["zone", zones],
    ["storage-node", nodes],
    ["request-router", routers.map(({ name }) => name)],
  ]);
  const tables = Object.keys(profileOf(load).tables);
  const [table = "TABLE"] = tables;
  const examples = `leader of ${table}, follower of ${table}, leader of the control plane or 2 random nodes`;
  const kindOf = (text: string): Kind => {
    const target = parseTarget(text);
    if (target.kind === "random" && target.count > nodes.length) {
      throw new ExperimentError(`the target is ${text}, but the cluster has ${nodes.length}`);
    }
    if (target.kind === "follower" && cluster.replicas === 1) throw new ExperimentError("one replica has no follower");
    if ("table" in target && load?.script !== undefined) return "storage-node";
    if ("table" in target ? tables.includes(target.table) : target.kind !== "named") return "storage-node";
    const [kind] = [...namesByKind].find(([, names]) => names.includes(text)) ?? [];
    if (kind !== undefined) return kind;
    const known = [...namesByKind.values()].map((names) => [...new Set([names[0], names.at(-1)])].join(" to "));
    throw new ExperimentError(`there is no target "${text}"; use ${known.join(", ")}, ${examples}`);
  };
  for (const fault of faults) {
    if ("from" in fault && fault.from !== undefined) kindOf(fault.from);
    const kind = fault.target === undefined ? "zone" : kindOf(fault.target);
    if (kind !== "zone" && !isEligible(fault.kind, kind)) {
      throw new ExperimentError(`the fault ${fault.kind} does not apply to ${fault.target}`);
    }
  }
  for (const step of nodeSteps) {
    const { change, target } = step;
    const kind = target === undefined ? "zone" : kindOf(target);
    if (change === "add" && kind !== "zone") throw new ExperimentError(`a node is added to a zone, not to ${target}`);
    if (kind === "request-router" && !affectsRouters(step))
      throw new ExperimentError(`"node: ${change}" does not apply to ${target}`);
  }
}

export function checkSimulatedStep(point: Pick<Point, "cluster" | "load" | "nodeSteps">, step: SimulatedStep): void {
  const clients = clientCountOf(point);
  if (step.kind === "random") {
    if (possibleKinds(point, step).length > 0) return;
    throw new ExperimentError(
      `the random step can draw none of ${step.kinds.join(", ")}; the faults of clients need ` +
        'a load with a "script", cut-zone needs two zones, and the faults of a node need a run that loses none',
    );
  }
  if (clients === 0) throw new ExperimentError('a fault of a client needs a load with a "script"');
  if ((step.client ?? 0) >= clients) {
    const known = [...new Set([0, clients - 1])].map(clientName).join(" to ");
    throw new ExperimentError(`there is no target "${clientName(step.client)}"; use ${known} or any client`);
  }
}

/** Counts the nodes, including those that steps add. */
export function nodeCountOf({ zones, nodesPerZone }: ClusterSettings, nodeSteps: readonly NodeStep[]): number {
  return nodeSteps.reduce((sum, { change, count = 1 }) => sum + (change === "add" ? count : 0), zones * nodesPerZone);
}

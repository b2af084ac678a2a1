// Gives the operations of a simulated run their cluster. They send the commands that real ones send, through the
// simulated operator, and so get the same answers from the control plane.
import { describeBlockers } from "@azimuth/cluster/control/blockers.ts";
import { nodeActionCommand } from "@azimuth/cluster/control/commands.ts";
import { nextNodeName } from "@azimuth/model/topology.ts";
import { performStop } from "@azimuth/operator/stops/perform-stop.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { answerToStop, stopRequestOf } from "@azimuth/runs/cluster/operation-access.ts";
import type { Answer, MappedNode, OperatedCluster } from "@azimuth/runs/cluster/perform-operation.ts";
import {
  processesIn,
  readinessProblemOf,
  stoppableWorld,
  type Interrupt,
} from "@azimuth/simulation/world/stoppable-world.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

export function simulatedOperations(cluster: SimulatedCluster, interrupt: Interrupt): OperatedCluster {
  const { world, operator } = cluster;
  return {
    listNodes: async () => mappedNodes(cluster),
    request: (name, action, force) =>
      new Promise<Answer>((resolve) =>
        operator.send(nodeActionCommand(name, action, { force }), (outcome) => {
          if (outcome === undefined) return resolve({ kind: "unknown", reason: "The control plane did not respond." });
          resolve(outcome.refused ? { kind: "refused", reason: outcome.refused.message } : { kind: "done" });
        }),
      ),
    findDrainWait: (name) =>
      new Promise((resolve) =>
        operator.send({ operation: "CheckDrain", name }, (outcome) =>
          resolve(describeBlockers(outcome?.blockers ?? []).join(" ") || undefined),
        ),
      ),
    async add(zone) {
      const name = nextNodeName([...world.nodes.values()].map(({ member }) => member));
      world.addNode({ name, zone, endpoint: `${name}:1` });
      world.startNode(name);
      return name;
    },
    discard: async (name) => world.removeNode(name),
    listProcesses: async () => processesIn(world),
    interrupt: async (request) =>
      answerToStop(await performStop(stoppableWorld(world, interrupt), stopRequestOf(request))),
    async findLag(target) {
      const problems = await Promise.all(processesIn(world, target).map(({ name }) => readinessProblemOf(world, name)));
      return problems.find((problem) => problem !== undefined);
    },
  };
}

function mappedNodes({ operator }: SimulatedCluster): readonly MappedNode[] {
  const { nodes, partitions, control } = operator.map();
  const replicas = [...partitions, ...(control ? [control] : [])].flatMap(({ voters, learners }) => [
    ...voters,
    ...learners,
  ]);
  return nodes
    .filter(({ retired }) => retired !== true)
    .map(({ name, state, number }) => ({
      name,
      state,
      replicas: replicas.filter((replica) => nodeOfReplica(replica) === number).length,
    }));
}

// Gives a drill what only the command line has: the cluster's events, and the code of `add-node` and `remove-node`.
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import type { ReachableCluster } from "@azimuth/drills/run/cluster-deps.ts";
import type { NodeChanges } from "@azimuth/drills/run/drill-deps.ts";
import { fetchJsonOf } from "@azimuth/local-cluster/local-agent.ts";
import { readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import type { LocalCluster } from "@azimuth/local-cluster/local-plan.ts";
import { connect, errorOf, type ClusterClient, type Response } from "../cluster/cluster-client.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { startNode, withPlan } from "../nodes/add-node.ts";
import { discardNode, stopNode } from "../nodes/remove-node.ts";

/** Returns the first region's events, or undefined if the console does not respond or has discarded some of them. */
export async function eventsSince(cluster: ClusterClient, since: number): Promise<readonly ClusterEvent[] | undefined> {
  try {
    const [{ events, discarded }, { regions }] = await Promise.all([cluster.events(0), cluster.status()]);
    const own = events
      .filter((event) => event.kind !== "fault" && event.kind !== "operation")
      .filter(({ at, region }) => at >= since && region === regions?.[0]?.name);
    const hasGap = own.some(({ cause }) => cause === "discarded") || (discarded > 0 && (events[0]?.at ?? 0) >= since);
    return hasGap ? undefined : own.toSorted((one, other) => one.at - other.at);
  } catch (error) {
    if (error instanceof CommandError) return undefined;
    throw error;
  }
}

/** Returns the cluster with the nodes that it has at each moment, whoever adds or removes one. */
export function withCurrentNodes(cluster: LocalCluster, directory: string): ReachableCluster {
  // The list changes in place, because copies of the cluster share it.
  const nodes = [...cluster.nodes];
  return {
    ...cluster,
    omitsLongPages: true,
    get nodes() {
      nodes.splice(0, Infinity, ...(readLocalCluster(directory)?.nodes ?? nodes));
      return nodes;
    },
  };
}

export function nodeChangesOf(context: CommandContext, directory: string): NodeChanges {
  const deps = { directory, fetchJson: fetchJsonOf(directory), print: () => {}, now: context.now };
  const where = { console: undefined, data: directory };
  // Steps may begin together, and the directory's lock excludes only other processes.
  let previous: Promise<unknown> = Promise.resolve();
  const changePlan = <Result>(change: (cluster: LocalCluster) => Promise<Result>): Promise<Result> => {
    const result = previous.then(() => withPlan(deps, change));
    previous = result.catch(() => undefined);
    return result;
  };
  return {
    add: (zone) => changePlan((cluster) => startNode(deps, cluster, zone)),
    discard: (name) => changePlan((cluster) => discardNode(deps, cluster, name)).then(() => {}),
    async lose(names) {
      const kill = { kind: "act", action: "kill", targets: names, from: undefined, where } as const;
      await Promise.all(names.map(async (name) => requireSuccess(await connect(context, where).act(kill, name))));
      // The host agent would restart a node of the plan when the drill heals its faults.
      for (const name of names) await changePlan((cluster) => stopNode(deps, cluster, name));
    },
  };
}

function requireSuccess(response: Response): void {
  if (response.status !== 200) throw new CommandError(errorOf(response));
}

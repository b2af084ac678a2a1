// Translates between the names and numbers of nodes: Raft groups and the cluster map use numbers, messages are sent
// to names. It also lists the nodes to ask for the control plane and for the map. All of it comes from the cluster
// map, or from the list of initial members while there is no map yet.
import { controlFounders, type Member } from "@azimuth/foundation/members.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { controlGroup } from "./cluster-map.ts";
import type { MapFollower } from "./map-follower.ts";

export interface NodeNames {
  /** The numbers of the nodes on which the control plane (Raft group 0) starts. */
  readonly founders: readonly number[];
  nameOf(node: number): string | undefined;
  /** Returns the number of a node, or 0 if no node has this name. */
  numberOf(name: string): number;
  /** Returns the numbers of the nodes that hold group 0. */
  controlNodes(): readonly number[];
  /** Returns the names of the nodes that hold group 0, in the order in which to try them. */
  controlNames(): readonly string[];
  /**
   * Returns the nodes to ask for the map: those that hold group 0, then all others, because a stale map may name none
   * that still does.
   */
  watchCandidates(): readonly string[];
}

export interface NodeNamesOptions {
  readonly members: readonly Member[];
  readonly follower: MapFollower;
  /** The name of this process if it is a node. It never asks itself for the map. */
  readonly self?: string;
  /** True if learners count as nodes that hold group 0. They have its state, but do not vote. */
  readonly withLearners: boolean;
  /** Returns whether a node was unreachable just now. Such a node is tried only when all are unreachable. */
  isSilent?(name: string): boolean;
}

export function createNodeNames(options: NodeNamesOptions): NodeNames {
  const { members, follower, self, withLearners, isSilent = () => false } = options;
  const founders = controlFounders(members);
  // Founding members are numbered by their position in the list until they are in the map. Nodes may have been added
  // and removed since, so a position means nothing for a node that has another number in the map.
  const nameOf = (node: number): string | undefined => {
    const name = members[node - 1]?.name ?? "";
    return follower.node(node)?.name ?? (name === "" || follower.nodeByName(name) !== undefined ? undefined : name);
  };
  const numberOf = (name: string): number => {
    const known = follower.nodeByName(name);
    if (known !== undefined) return known.number;
    const position = members.findIndex((member) => member.name === name) + 1;
    return follower.node(position) === undefined ? position : 0;
  };
  const controlNodes = (): readonly number[] => {
    const record = follower.group(controlGroup);
    if (record === undefined) return founders;
    return [...record.voters, ...(withLearners ? record.learners : [])].map(nodeOfReplica);
  };
  const controlNames = (): readonly string[] => {
    const named = controlNodes()
      .map(nameOf)
      .filter((name): name is string => name !== undefined);
    const names = named.length > 0 ? named : members.map(({ name }) => name);
    const reachable = names.filter((name) => !isSilent(name));
    return reachable.length > 0 ? reachable : names;
  };
  return {
    founders,
    nameOf,
    controlNodes,
    controlNames,
    numberOf,
    watchCandidates() {
      const known = [...follower.nodes()].filter((node) => node.retired !== true).map((node) => node.name);
      const names = new Set([...controlNames(), ...members.map((member) => member.name), ...known]);
      return [...names].filter((name) => name !== self);
    },
  };
}

/** Returns the nodes in the cluster map or, before the first map arrives, the configured members. */
export function nodesKnownTo(follower: MapFollower, members: readonly Member[]): readonly Member[] {
  const nodes = [...follower.nodes()].filter((node) => node.retired !== true);
  return nodes.length > 0 ? nodes : members;
}

/** Calls `listener` with the nodes that have an address, after each change of the map. */
export function watchNodes(follower: MapFollower, listener: (nodes: readonly Member[]) => void): void {
  follower.onChange(() => listener(nodesKnownTo(follower, []).filter(({ endpoint }) => endpoint !== "")));
}

// The operations of a mock cluster of two nodes and its routers, for the tests of a drill's `node` steps.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import type { OperationTimeline } from "@azimuth/operator/operations/operation-timeline.ts";
import type { SeenOperation } from "@azimuth/operator/operations/operation.ts";
import type { OperationAccess } from "@azimuth/runs/cluster/operation-access.ts";
import { start } from "./fixtures.ts";

interface Options {
  /** The nodes that someone else is draining. */
  readonly draining?: readonly string[];
  /** The reason for which no step is safe. */
  readonly blocker?: string;
  readonly pollsToCatchUp?: number;
  readonly routerNames?: readonly string[];
}

/** `requests` lists what the cluster has done, in order. */
export function mockOperations({
  draining = [],
  blocker,
  pollsToCatchUp = 0,
  routerNames = ["router-1", "router-2"],
}: Options = {}) {
  const requests: string[] = [];
  const nodes = ["node-1", "node-2"].map((name) => ({
    name,
    kind: "storage-node",
    zone: "az-1",
    state: "up",
    replicas: 3,
  }));
  const routers = routerNames.map((name) => ({ name, kind: "request-router", zone: "az-1" }));
  let lag = 0;
  const operations: OperationAccess = {
    async listNodes() {
      for (const node of nodes.filter(({ state, replicas }) => state === "draining" && replicas > 0 && !blocker)) {
        if (--node.replicas === 0) requests.push(`empty ${node.name}`);
      }
      return nodes;
    },
    async request(name, action) {
      if (action === "remove") return { kind: "refused", reason: `${name} is in use.` };
      const node = nodes.find((each) => each.name === name);
      if (node === undefined) return { kind: "refused", reason: `There is no node ${name}.` };
      requests.push(`${action} ${name}`);
      node.state = action === "drain" ? "draining" : "up";
      return { kind: "done" };
    },
    findDrainWait: async () => blocker,
    listProcesses: async () => [...nodes, ...routers],
    async interrupt({ action, target, force }) {
      if (routerNames.join() === target && !force) return { kind: "not yet", reason: "No other router serves." };
      if (blocker !== undefined) return { kind: "not yet", reason: blocker };
      requests.push(`${action} ${target}`);
      lag = pollsToCatchUp;
      return { kind: "done" };
    },
    async findLag(target) {
      if (lag > 0 && --lag === 0) requests.push(`caught up ${target}`);
      return lag > 0 ? `${target} is behind.` : undefined;
    },
  };
  const readStatus = async () => {
    const views = nodes.map((node) => ({
      ...node,
      isDraining: node.state === "draining" || draining.includes(node.name),
    }));
    return { nodes: views, routers, partitions: [] } as unknown as ClusterStatus;
  };
  return { requests, more: { operations, readStatus } };
}

export function seenOperation(state: SeenOperation["state"], sinceMs: number): SeenOperation {
  const [since, reason] = [start + sinceMs, state === "finished" ? undefined : "A reason."];
  const ended = state === "waiting" ? null : since + 1_000;
  return { id: "1", change: "drain", target: "node-4", state, reason, since, ended, waits: [] };
}

export function timelineOf(clock: () => Clock, operation: SeenOperation): OperationTimeline {
  return {
    async list() {
      const now = clock().wallNow();
      return { now, operations: now >= (operation.ended ?? operation.since) ? [operation] : [] };
    },
    report: async () => {},
  };
}

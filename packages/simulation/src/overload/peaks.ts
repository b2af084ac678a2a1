// Offers peaks of load to nodes with a limited capacity, from clients that give up after two seconds. No request may
// get a 500, the cluster must keep serving in time during a peak, and it must be normal again soon afterwards.
import { controlGroup } from "@azimuth/cluster/map/cluster-map.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { createTable, type WorkloadContext } from "@azimuth/workloads/workload.ts";
import type { NetworkCosts } from "../world/simulated-network.ts";
import type { World } from "../world/world.ts";
import type { Peak, PeakPlan } from "./peak-options.ts";

export interface PeakDeps {
  readonly world: World;
  readonly random: Random;
  readonly context: WorkloadContext;
  violated(what: string): void;
}

interface PeakRequest {
  readonly operation: string;
  readonly input: object;
  /** The number of requests to partitions that it causes. */
  readonly commands: number;
}

const TableName = "peaks";
const clientTimeoutMs = 2000;
/** The end of a peak in which the cluster must serve this share of one node's capacity. All keys may be on one node. */
const judgedMs = 2000;
const servedShareMin = 0.5;
/** After a peak's last client has gone, a light load of this many requests must be served in time. */
const probeCount = 10;
const probePeriodMs = 100;

export async function offerPeaks(deps: PeakDeps, { serviceMs, peaks }: PeakPlan): Promise<void> {
  const { world, random, context, violated } = deps;
  await createTable(context, TableName, false);
  world.network.costs = limitedNodes(world, serviceMs);
  for (const peak of peaks) {
    const next = (): Promise<boolean> => send(deps, requestOf(peak, random.integer(peak.keys)));
    const workMs = serviceMs * requestOf(peak, 0).commands;
    const periodMs = workMs / world.nodes.size / peak.factor;
    const results = await repeat(world, { count: peak.forMs / periodMs, periodMs }, next);
    const share = (results.slice(-judgedMs / periodMs).filter(Boolean).length * workMs) / judgedMs;
    const name = `the peak ${JSON.stringify(peak)}`;
    if (share < servedShareMin) violated(`${name} was served with ${Math.round(100 * share)}% of a node's capacity`);
    const probes = await repeat(world, { count: probeCount, periodMs: probePeriodMs }, next);
    if (probes.includes(false)) violated(`the cluster did not recover from ${name}`);
  }
  world.network.costs = undefined;
}

async function repeat(
  world: World, { count, periodMs }: { readonly count: number; readonly periodMs: number },
  next: () => Promise<boolean>,
): Promise<readonly boolean[]> {
  const results: Promise<boolean>[] = [];
  for (; results.length < count; await world.sleep(periodMs)) results.push(next());
  return Promise.all(results);
}

/** Returns whether the request was served in time. A transaction that ends in a conflict was served. */
function send({ world, random, violated }: PeakDeps, { operation, input }: PeakRequest): Promise<boolean> {
  const client = { isGone: false };
  const router = random.pick([...world.routers.keys()]);
  return new Promise((resolve) => {
    const timer = world.wake(clientTimeoutMs, () => {
      client.isGone = true;
      resolve(false);
    });
    void world.request(router, operation, input, {}, undefined, client).then(({ status, body }) => {
      timer.cancel();
      if (status >= 500) violated(`during a peak of load, ${operation} got ${body}`);
      resolve(status === 200 || body.includes("TransactionConflict"));
    }, () => resolve(false));
  });
}

function requestOf({ request }: Peak, key: number): PeakRequest {
  const Key = { id: { S: String(key) } };
  const items = [Key, { id: { S: `${key}+` } }];
  switch (request) {
    case "put":
      return { operation: "PutItem", input: { TableName, Item: Key }, commands: 1 };
    case "strong read":
      return { operation: "GetItem", input: { TableName, Key, ConsistentRead: true }, commands: 1 };
    case "eventual read":
      return { operation: "GetItem", input: { TableName, Key }, commands: 1 };
    case "query": {
      const input = { TableName, KeyConditionExpression: "id = :id", ExpressionAttributeValues: { ":id": Key.id } };
      return { operation: "Query", input, commands: 1 };
    }
    case "batch": {
      const RequestItems = { [TableName]: items.map((Item) => ({ PutRequest: { Item } })) };
      return { operation: "BatchWriteItem", input: { RequestItems }, commands: items.length };
    }
    case "transaction": {
      const TransactItems = items.map((Item) => ({ Put: { TableName, Item } }));
      return { operation: "TransactWriteItems", input: { TransactItems }, commands: 3 + 2 * items.length };
    }
  }
}

/** Returns the costs of nodes that execute the requests to their partitions one at a time. */
function limitedNodes(world: World, serviceMs: number): NetworkCosts {
  const idleAtByNode = new Map<string, number>();
  const queuedMs = (node: string): number => Math.max(0, (idleAtByNode.get(node) ?? 0) - world.now());
  return {
    queuedMs,
    latencyMs: () => 0.5,
    send: () => 0,
    receive(node, message) {
      if (message.kind !== "request" || message.group === controlGroup) return undefined;
      idleAtByNode.set(node, world.now() + queuedMs(node) + serviceMs);
      return idleAtByNode.get(node);
    },
    reset: (node) => void idleAtByNode.delete(node),
  };
}

// A simulated cluster with production settings under an open-loop load of writes and both kinds of read, for tests of
// what clients see during a fault. No request is retried.
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { within } from "@azimuth/simulation/checks/within.ts";
import { DrillFaults } from "@azimuth/simulation/faults/drill-faults.ts";
import { SimulatedClient } from "@azimuth/simulation/world/simulated-client.ts";
import { World, type WorldOptions } from "@azimuth/simulation/world/world.ts";
import { createTable, type WorkloadContext } from "@azimuth/workloads/workload.ts";

export const requestKinds = ["write", "strong read", "eventual read"] as const;

export interface Sample {
  readonly kind: (typeof requestKinds)[number];
  /** When the request was sent, counted from the start of its load. */
  readonly atMs: number;
  readonly ms: number;
  readonly isOk: boolean;
  readonly node: string | undefined;
}

export function percentile(samples: readonly Sample[], share: number): number {
  return samples.map(({ ms }) => ms).sort((left, right) => left - right)[Math.ceil(share * samples.length) - 1]!;
}

export async function startFaultyCluster(seed: string, options: Partial<WorldOptions> = {}) {
  const random = createSeededRandom(seed);
  const world = new World({
    random,
    zones: 3,
    nodesPerZone: 1,
    routers: 3,
    partitionsPerTable: 6,
    acceptsFaults: true,
    recordsEvents: true,
    syncLatencyMs: (stream) => 1 + stream.next(),
    ...options,
  });
  world.startAll();
  const client = new SimulatedClient(world, random.split("client"), "client", 1);
  const context = { time: world, clients: [client] } as unknown as WorkloadContext;
  await within(world, 60_000, createTable(context, "things", false), "there is no table");
  const faults = new DrillFaults(world, random.split("faults"));
  const choices = random.split("load");
  const statuses = () => [...world.nodes.values()].flatMap(({ life }) => life?.node.status() ?? []);
  const replicas = () => statuses().flatMap(({ name, groups }) => groups.map((group) => ({ ...group, node: name })));

  const send = async (kind: Sample["kind"], atMs: number): Promise<Sample> => {
    const Key = { id: { S: `key-${choices.integer(100)}` } };
    const input = kind === "write" ? { Item: Key } : { Key, ConsistentRead: kind === "strong read" };
    const sentAt = world.now();
    const router = choices.pick([...world.routers].flatMap(([name, { life }]) => (life === undefined ? [] : name)));
    const response = await world.request(
      router,
      kind === "write" ? "PutItem" : "GetItem",
      { TableName: "things", ...input },
      {},
    );
    return {
      kind,
      atMs,
      ms: world.now() - sentAt,
      isOk: response.status === 200,
      node: response.replicas?.split(";")[0],
    };
  };

  return {
    world,
    client,
    statuses,
    replicas,
    inject: (fault: object) => faults.inject(fault as FaultSpec)!,
    wait: (ms: number) => world.advance(world.now() + ms),
    /** Returns the node that leads most partitions of the table. */
    leader: () => faults.placeNow("leader of things"),
    ledBy: (name: string) => replicas().filter(({ node, role }) => node === name && role === "leader").length,
    degraded: () => statuses().flatMap(({ name, degraded }) => (degraded ? [`${name} ${degraded.cause}`] : [])),
    events: (kind: string) =>
      [...world.nodes.values()]
        .flatMap(({ life }) => life?.journal?.page().own.events ?? [])
        .map(({ event }) => event)
        .filter((event) => event.kind === kind),
    /** Sends about ten requests of each kind per second, and waits for all responses. */
    async load(forMs: number): Promise<Sample[]> {
      const began = world.now();
      const sent: Promise<Sample>[] = [];
      // A request that is not sent by an event would wait for the next one.
      for (let atMs = 0; atMs < forMs; atMs += 66 * choices.next()) {
        world.time.after(atMs, () => sent.push(send(requestKinds[sent.length % requestKinds.length]!, atMs)));
      }
      await world.advance(began + forMs);
      return within(world, 20_000, Promise.all(sent), "a request got no response");
    },
  };
}

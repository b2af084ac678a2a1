// Builds and starts the cluster of one run: the simulator's world with an experiment's settings, its table, and the
// endpoint for its clients.
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { defaultAutoadminOptions } from "@azimuth/control-plane/autoadmin/observations.ts";
import { idOf, kvTable } from "@azimuth/drills/run/load/kv.ts";
import { makeTable } from "@azimuth/drills/run/load/load.ts";
import { ServiceClient } from "@azimuth/drills/run/load/service-client.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { partitionPrefix } from "@azimuth/operations/request/position.ts";
import { tokenInRange, tokenToNumber } from "@azimuth/placement/token.ts";
import { within } from "@azimuth/simulation/checks/within.ts";
import type { Operator } from "@azimuth/simulation/world/operator.ts";
import { ProcessClock } from "@azimuth/simulation/world/virtual-time.ts";
import { World } from "@azimuth/simulation/world/world.ts";
import { defaultWriteBufferLimits } from "@azimuth/storage/write-buffer/buffering-engine.ts";
import { raftTimesOf, type ClusterSettings } from "../plan/cluster-settings.ts";
import { LoadBalancer } from "./load-balancer.ts";
import { MachineModel } from "./machine-model.ts";

const service = {
  endpoint: "http://simulation", region: "us-east-1",
  credentials: { accessKeyId: "simulation", secretAccessKey: "simulation" },
};
const startMsMax = 600_000;
const pollMs = 50;
const balancingRoundsMax = 3;
const { balancePeriodMs, planPeriodMs } = defaultAutoadminOptions;

export class SimulatedCluster {
  readonly settings: ClusterSettings;
  readonly world: World;
  readonly machines: MachineModel;
  readonly operator: Operator;
  readonly balancer: LoadBalancer;
  /** The clock of the clients, which no fault affects. */
  readonly clock: Clock;
  onEvent: (event: ClusterEvent) => void = () => {};
  readonly #random: Random;

  constructor(settings: ClusterSettings, random: Random) {
    const { zones, nodesPerZone, routers, replicas, ringPoints, maskGrayFailures, loadShedding } = settings;
    this.settings = settings;
    this.#random = random;
    this.world = new World({
      random: random.split("world"), zones, nodesPerZone, routers, maskGrayFailures, loadShedding,
      placement: {
        ring: { points: ringPoints, salt: `${random.split("ring").next()}/` },
        replicas, ignoresLoad: settings.placement === "ring", replacementsMax: settings.concurrentRepairs,
      },
      partitionsPerTable: settings.partitions,
      replication: { ...raftTimesOf(settings), snapshotBytesPerSecond: settings.snapshotRate },
      nodeDeadAfterMs: settings.failureTimeout,
      routerDeadlineMs: settings.routerTimeout,
      capacity: {
        capacity: settings.capacity, heatWindowMs: settings.splitAfter, partitionBytesMax: settings.splitSize,
        partitionUnits: { readUnits: settings.partitionReads, writeUnits: settings.partitionWrites },
      },
      writeBuffer: defaultWriteBufferLimits,
      syncLatencyMs: () => this.machines.settings.syncTime,
      declaredBytesOf: (partition) => this.#declaredBytesOf(partition),
      acceptsFaults: true,
      recordsEvents: true,
      onEvent: (event) => this.onEvent(event),
    });
    this.machines = new MachineModel(this.world, random.split("machines"));
    this.world.network.costs = this.machines;
    this.operator = this.world.startOperator();
    this.balancer = new LoadBalancer(this.world, random.split("balancer"));
    this.clock = new ProcessClock(this.world.time, (run) => run());
  }

  /** Advances virtual time until the table is ready. For a load, its leaders must also be settled and known. */
  async start({ hasLoad }: { readonly hasLoad: boolean }): Promise<void> {
    const { world } = this;
    for (const name of world.nodes.keys()) world.startNode(name);
    await within(world, startMsMax, this.#prepare(), "the cluster did not start");
    if (!hasLoad) return;
    await this.#settleLeaders();
    await within(world, startMsMax, this.#findLeaders(), "the routers found no leaders");
  }

  async #prepare(): Promise<void> {
    const { world, operator, settings } = this;
    const isFormed = (): boolean => {
      const { nodes, control } = operator.map();
      return nodes.length === world.nodes.size && (control?.voters.length ?? 0) >= settings.replicas;
    };
    while (!isFormed()) await world.sleep(pollMs);
    await this.#staggerTimers();
    for (const name of world.routers.keys()) world.startRouter(name);
    while (![...world.routers.values()].every(({ life }) => life?.router.isReady())) await world.sleep(pollMs);
    await makeTable(this.clock, this.client("setup"), kvTable, ["id"]);
    while (this.partitions().length === 0) await world.sleep(pollMs);
  }

  /** Pauses each node for a random time. Nodes that start together tick together, and would split more votes. */
  async #staggerTimers(): Promise<void> {
    const { world, settings } = this;
    const random = this.#random.split("timers");
    await Promise.all([...world.nodes.keys()].map(async (name) => {
      world.pause(name);
      await world.sleep(raftTimesOf(settings).failoverTickMs * (1 + 2 * random.next()));
      world.resume(name);
    }));
  }

  /** Waits for the control plane's first transfers of leaders, which would otherwise show in the p99. */
  async #settleLeaders(): Promise<void> {
    let hasChanged = true;
    this.onEvent = ({ cause }) => void (hasChanged ||= cause === "transfer");
    for (let round = 0; round < balancingRoundsMax && hasChanged; round++) {
      hasChanged = false;
      await this.world.advance(this.world.now() + balancePeriodMs + planPeriodMs);
    }
  }

  /** Reads from every partition through every router, because a router's first request would be redirected. */
  async #findLeaders(): Promise<void> {
    const unread = [...this.partitions()];
    const reads: Promise<unknown>[] = [];
    for (let key = 1; unread.length > 0; key++) {
      const position = unread.findIndex(holds(key));
      if (position === -1) continue;
      unread.splice(position, 1);
      const input = { TableName: kvTable, Key: { id: { S: idOf(key) } }, ConsistentRead: true };
      for (const router of this.world.routers.keys()) reads.push(this.world.request(router, "GetItem", input, {}));
    }
    await Promise.all(reads);
  }

  client(name: string, timeoutMs?: number): ServiceClient {
    const deps = { clock: this.clock, random: this.#random.split(name), fetchJson: this.balancer.fetchJson };
    return new ServiceClient(deps, service, name, timeoutMs);
  }

  /** Returns the partitions of the table. */
  partitions(): readonly PartitionRecord[] {
    const { tables, partitions } = this.operator.map();
    const table = tables.find(({ name }) => name === kvTable);
    return partitions.filter(({ tableId }) => tableId === table?.tableId);
  }

  /** The declared data is spread evenly over the tokens, so a split divides it. */
  #declaredBytesOf(partition: number): number {
    const record = this.partitions().find((each) => each.partition === partition);
    if (record === undefined) return 0;
    const tokens = Number(tokenToNumber(record.lastToken) - tokenToNumber(record.firstToken));
    return Math.round((this.settings.tableSize * tokens) / 2 ** 64);
  }
}

/** Returns a test for the partition that holds a key of the load. */
export function holds(key: number): (partition: PartitionRecord) => boolean {
  const { token } = partitionPrefix({ type: "S", value: idOf(key) });
  return ({ firstToken, lastToken }) => tokenInRange(token, firstToken, lastToken);
}

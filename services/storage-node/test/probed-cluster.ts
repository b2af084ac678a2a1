// A simulated cluster under a steady load of writes, whose nodes are probed and stopped as a supervisor would do it.
import assert from "node:assert/strict";
import type { NodeAction } from "@azimuth/cluster/control/commands.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { Readiness, StopPermission } from "@azimuth/operator/hosting/readiness.ts";
import type { StoppableCluster, TargetProcess } from "@azimuth/operator/stops/perform-stop.ts";
import { within } from "@azimuth/simulation/checks/within.ts";
import type { Operator } from "@azimuth/simulation/world/operator.ts";
import { World, type WorldOptions } from "@azimuth/simulation/world/world.ts";
import type { NodeResponse } from "../src/node-request.ts";
import type { StorageNode } from "../src/storage-node.ts";

const limitMs = 180_000;
const writePauseMs = 100;
const restartMs = 500;

export class ProbedCluster {
  readonly world: World;
  readonly operator: Operator;
  /** The responses to the load's writes that were errors. The load never retries. */
  readonly failures: string[] = [];
  writes = 0;

  constructor(seed: string, options: Partial<WorldOptions> = {}) {
    const random = createSeededRandom(seed);
    this.world = new World({ random, zones: 3, nodesPerZone: 1, routers: 1, partitionsPerTable: 4, ...options });
    this.operator = this.world.startOperator();
  }

  get names(): readonly string[] {
    return [...this.world.nodes.keys()];
  }

  /** Runs the world until `story` ends. */
  async run(story: () => Promise<void>): Promise<void> {
    const watched = story();
    await within(this.world, limitMs, Promise.race([watched, this.#failure()]), "the story did not end");
  }

  async startUnderLoad(): Promise<void> {
    this.world.startAll();
    for (const name of this.names) await this.untilReady(name);
    await this.createTable("items");
    await this.world.sleep(1000);
    void this.#write();
  }

  async createTable(TableName: string): Promise<void> {
    const { status, body } = await this.world.request(
      "router-1",
      "CreateTable",
      {
        TableName,
        BillingMode: "PAY_PER_REQUEST",
        AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
        KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      },
      {},
    );
    assert.equal(status, 200, body);
  }

  readiness(name: string): Promise<Readiness> {
    return this.#call(name, 2000, (node, done) => node.probes.readiness(done));
  }

  /** Returns the reason for which a node is not ready, or "ready". */
  async reason(name: string): Promise<string> {
    const readiness = await this.readiness(name);
    return readiness.ready ? "ready" : readiness.reason;
  }

  prepareStop(name: string): Promise<StopPermission> {
    return this.#call(name, 3000, (node, done) => node.probes.prepareStop(done));
  }

  async act(name: string, action: NodeAction): Promise<void> {
    const response = await this.#call<NodeResponse>(name, 5000, (node, done) => node.action({ name, action }, done));
    assert.equal(response.status, 200);
  }

  async untilReady(name: string): Promise<void> {
    while (!(await this.readiness(name)).ready) await this.world.sleep(200);
  }

  async untilGranted(name: string): Promise<void> {
    while (!(await this.prepareStop(name)).mayStop) await this.world.sleep(1000);
  }

  async stopGracefully(name: string): Promise<void> {
    await this.#call<void>(name, 5000, (node, done) => node.drain(() => node.stop(done)));
    this.world.crashNode(name);
  }

  /** Returns the cluster as an operator's planned stop reaches it. */
  stoppable(): StoppableCluster {
    const { world } = this;
    const processesOf = (target: string): readonly TargetProcess[] => {
      const stateOf = (name: string) => (world.isUp(name) ? "serving" : "down");
      if (world.routers.has(target)) return [{ name: target, kind: "request-router", state: stateOf(target) }];
      return [...world.nodes.values()]
        .filter(({ member }) => [member.name, member.zone].includes(target))
        .map(({ member: { name } }) => ({ name, kind: "storage-node", state: stateOf(name) }));
    };
    return {
      clock: { now: () => world.now(), after: (ms, callback) => world.time.after(ms, callback) },
      resolve: async (place) => ({ place, processes: processesOf(place) }),
      ask: (command) => {
        const asked = this.names.find((name) => world.isUp(name)) ?? "";
        return this.#call(asked, 5000, (node, done) => node.probes.askToStop(command, done));
      },
      act: async (action, place, { only } = {}) => {
        const actOn = async ({ name, kind, state }: TargetProcess): Promise<void> => {
          if (kind === "request-router") return world.crashRouter(name);
          if (action !== "start" && state === "serving") await this.stopGracefully(name);
          await world.sleep(restartMs);
          if (action !== "stop" && !world.isUp(name)) world.startNode(name);
        };
        const chosen = processesOf(place).filter(({ name }) => only?.includes(name) ?? true);
        await Promise.all(chosen.map(actOn));
        const processes = chosen.map(({ name, state }) => ({ name, changed: state === "down" }));
        return { status: 200, body: action === "start" ? { processes } : {} };
      },
      readinessProblem: (name) => this.readiness(name).then((found) => (found.ready ? undefined : found.reason)),
    };
  }

  async #call<Result>(
    name: string,
    withinMs: number,
    call: (node: StorageNode, done: (result: Result) => void) => void,
  ) {
    const life = this.world.nodes.get(name)?.life;
    assert.ok(life !== undefined, `${name} does not run`);
    const startedAt = this.world.now();
    const result = await new Promise<Result>((done) => life.clock.run(() => call(life.node, done)));
    assert.ok(this.world.now() - startedAt <= withinMs, `${name} responded too late`);
    return result;
  }

  async #write(): Promise<void> {
    for (; ; await this.world.sleep(writePauseMs)) {
      const Item = { id: { S: `item ${this.writes++}` } };
      void this.world
        .request("router-1", "PutItem", { TableName: "items", Item }, {})
        .then(({ status, body }) => status === 200 || this.failures.push(body));
    }
  }

  async #failure(): Promise<void> {
    while (this.world.failure === undefined) await this.world.sleep(100);
    throw this.world.failure;
  }
}

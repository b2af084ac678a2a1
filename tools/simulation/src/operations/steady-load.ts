// The load of the scenario `operations`: writes and consistent reads of every partition, at fixed times that do not
// depend on the responses. Two runs of one seed therefore send the same requests, and can be compared.
//
// A request has the three attempts and the backoff of the AWS SDKs' standard retry mode. Each write creates its own
// item, so no later write can hide its loss. A read asks for the partition's last acknowledged item.
import type { Random } from "@azimuth/foundation/random.ts";
import type { FetchResult } from "@azimuth/operator/http.ts";
import { createTable, type WorkloadContext } from "@azimuth/workloads/workload.ts";
import { partitionOf } from "../checks/write-probes.ts";
import { LoadBalancer } from "../world/load-balancer.ts";
import type { Operator } from "../world/operator.ts";
import { SimulatedClient } from "../world/simulated-client.ts";
import type { World } from "../world/world.ts";

export interface FailedRequest {
  readonly partition: number;
  readonly sentAt: number;
  readonly description: string;
}

interface PartitionKey {
  readonly partition: number;
  readonly id: { readonly S: string };
  /** The sort keys of the acknowledged writes, in the order of their responses. */
  readonly acknowledged: number[];
}

const TableName = "operations";
/** The time in which each partition gets one write and one read. */
const roundMs = 800;
const attemptsMax = 3;
const backoffMs = 100;
/** More than a router's deadline. The SDKs wait longer by default. */
const attemptTimeoutMs = 15_000;
/** More than two syncs of the slowest disk. */
const stalledAfterMs = 3500;
const pollMs = 100;

export class SteadyLoad {
  readonly failures: FailedRequest[] = [];
  /** The requests that needed their last attempt, whether or not it succeeded. */
  readonly lastAttempts: Omit<FailedRequest, "description">[] = [];
  readonly balancer: LoadBalancer;
  calls = 0;
  readonly #world: World;
  readonly #random: Random;
  readonly #violated: (what: string) => void;
  readonly #keys: PartitionKey[] = [];
  readonly #sentAtByOpenRequest = new Map<number, number>();

  constructor(world: World, random: Random, violated: (what: string) => void) {
    this.#world = world;
    this.#random = random;
    this.#violated = violated;
    this.balancer = new LoadBalancer(world, random.split("balancer"));
  }

  /** Whether a request has been open for so long that it may yet fail. */
  get isStalled(): boolean {
    const [oldest = Infinity] = this.#sentAtByOpenRequest.values();
    return this.#world.now() - oldest > stalledAfterMs;
  }

  /** Creates the table, and finds a key in each of its partitions. */
  async setUp(operator: Operator): Promise<void> {
    const world = this.#world;
    const clients = [new SimulatedClient(world, this.#random.split("set-up"), "set-up", 1)];
    await createTable({ time: world, clients } as unknown as WorkloadContext, TableName, true);
    const findTable = () => operator.map().tables.find(({ name, status }) => name === TableName && status === "ACTIVE");
    let table;
    while ((table = findTable()) === undefined) await world.sleep(pollMs);
    const { tableId, key } = table;
    const uncovered = new Set(operator.map().partitions.filter((record) => record.tableId === tableId));
    for (let number = 0; uncovered.size > 0; number++) {
      const id = { S: `key-${number}` };
      const record = partitionOf({ id, at: { N: "0" } }, key, [...uncovered]);
      if (record === undefined) continue;
      uncovered.delete(record);
      this.#keys.push({ partition: record.partition, id, acknowledged: [] });
    }
  }

  /** Sends requests until `isOver`, and waits for their responses. */
  async run(isOver: () => boolean): Promise<void> {
    const keys = this.#keys;
    const requests: Promise<void>[] = [];
    for (; !isOver(); await this.#world.sleep(roundMs / (2 * keys.length))) {
      const number = this.calls++;
      const key = keys[number % keys.length] as PartitionKey;
      const isWrite = Math.floor(number / keys.length) % 2 === 0;
      requests.push(isWrite ? this.#write(number, key) : this.#read(number, key));
    }
    await Promise.all(requests);
  }

  async #write(number: number, key: PartitionKey): Promise<void> {
    const Item = { id: key.id, at: { N: String(number) } };
    if ((await this.#call(number, key, "PutItem", { Item })) !== undefined) key.acknowledged.push(number);
  }

  async #read(number: number, key: PartitionKey): Promise<void> {
    const last = key.acknowledged.at(-1);
    const Key = { id: key.id, at: { N: String(last ?? 0) } };
    const body = await this.#call(number, key, "GetItem", { Key, ConsistentRead: true });
    if (last === undefined || body === undefined || "Item" in body) return;
    this.#violated(`a consistent read of partition ${key.partition} missed the acknowledged write ${last}`);
  }

  /** Reports the acknowledged writes that the table lacks. */
  async checkWrites(): Promise<void> {
    for (const key of this.#keys) {
      const input = { KeyConditionExpression: "id = :id", ExpressionAttributeValues: { ":id": key.id } };
      const body = await this.#call(this.calls++, key, "Query", { ...input, ConsistentRead: true });
      if (body === undefined) return this.#violated(`the final read failed: ${this.failures.at(-1)?.description}`);
      const stored = new Set((body as { Items: { at: { N: string } }[] }).Items.map(({ at }) => Number(at.N)));
      const lost = key.acknowledged.filter((number) => !stored.has(number));
      if (lost.length > 0) this.#violated(`partition ${key.partition} lost the acknowledged writes ${lost.join(" ")}`);
    }
  }

  /** Returns the body of the response, or undefined if the request failed. */
  async #call(number: number, key: PartitionKey, operation: string, input: object): Promise<object | undefined> {
    const world = this.#world;
    const { partition } = key;
    const sentAt = world.now();
    const request = { body: { TableName, ...input }, headers: { "x-amz-target": operation } };
    const errors: string[] = [];
    this.#sentAtByOpenRequest.set(number, sentAt);
    let result: FetchResult;
    do {
      if (errors.length > 0) await world.sleep(this.#random.next() * backoffMs * 2 ** (errors.length - 1));
      if (errors.length === attemptsMax - 1) this.lastAttempts.push({ partition, sentAt });
      result = await this.balancer.fetchJson("", { ...request, timeoutMs: attemptTimeoutMs });
      if (result.kind === "reply" && result.status === 200) {
        this.#sentAtByOpenRequest.delete(number);
        return result.body as object;
      }
      errors.push(result.kind === "reply" ? JSON.stringify(result.body) : result.reason);
      world.note("load", `attempt ${errors.length} of ${operation} ${number} failed: ${errors.at(-1)}`);
    } while (errors.length < attemptsMax && (result.kind !== "reply" || result.status >= 500));
    this.#sentAtByOpenRequest.delete(number);
    const what = `${operation} ${number} of partition ${partition}, sent at ${Math.round(sentAt)} ms`;
    this.failures.push({ partition, sentAt, description: `${what}: ${errors.at(-1)}` });
    return undefined;
  }
}

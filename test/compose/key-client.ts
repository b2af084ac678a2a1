// An application with the AWS SDK's default retries. It writes 2,000 keys in turn and reads each consistently, so that
// it notices a failure of any partition, a stale read and a lost write.
import { setTimeout as wait } from "node:timers/promises";
import { GetItemCommand, PutItemCommand, type DynamoDBClient } from "@aws-sdk/client-dynamodb";

const keyCount = 2000;
const pauseMs = 150;

export interface Calls {
  count: number;
  /** The calls with several attempts, whether or not they failed. */
  retried: number;
  slowestMs: number;
  readonly failures: string[];
}

/** The part of a response or an error in which the SDK counts its attempts. */
interface Result {
  readonly $metadata?: { readonly attempts?: number };
}

export class KeyClient {
  readonly #client: DynamoDBClient;
  readonly #table: string;
  readonly #acknowledged = new Map<number, number>();
  readonly #workers: readonly Promise<void>[];
  #calls: Calls = { count: 0, retried: 0, slowestMs: 0, failures: [] };
  #round = 0;
  #isRunning = true;
  /** The reads that returned less than an acknowledged write. */
  readonly stale: string[] = [];

  constructor(client: DynamoDBClient, table: string, workerCount = 8) {
    this.#client = client;
    this.#table = table;
    this.#workers = Array.from({ length: workerCount }, () => this.#work());
  }

  /** Returns the record of the calls that begin from now until the next call of this method. */
  beginPhase(): Calls {
    return (this.#calls = { count: 0, retried: 0, slowestMs: 0, failures: [] });
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await Promise.all(this.#workers);
  }

  /** Reads every key that was written, and returns their number. */
  async readBack(): Promise<number> {
    for (const key of this.#acknowledged.keys()) await this.#read(key);
    return this.#acknowledged.size;
  }

  async #work(): Promise<void> {
    for (; this.#isRunning; await wait(pauseMs)) {
      const version = this.#round++;
      const key = version % keyCount;
      await this.#call(() => this.#read(key));
      await this.#call(async () => {
        const Item = { id: { S: `key-${key}` }, version: { N: `${version}` } };
        const result = await this.#client.send(new PutItemCommand({ TableName: this.#table, Item }));
        this.#acknowledged.set(key, version);
        return result;
      });
    }
  }

  async #read(key: number): Promise<Result> {
    const expected = this.#acknowledged.get(key) ?? -1;
    const input = { TableName: this.#table, Key: { id: { S: `key-${key}` } }, ConsistentRead: true };
    const result = await this.#client.send(new GetItemCommand(input));
    const found = Number(result.Item?.["version"]?.N ?? -1);
    if (found < expected) this.stale.push(`key-${key} has version ${found}, not ${expected}`);
    return result;
  }

  async #call(send: () => Promise<Result>): Promise<void> {
    const [calls, began] = [this.#calls, performance.now()];
    const { $metadata } = await send().catch((error: Result) => {
      calls.failures.push(`${new Date().toISOString()} ${String(error)}`);
      return error;
    });
    calls.count++;
    if (($metadata?.attempts ?? 1) > 1) calls.retried++;
    calls.slowestMs = Math.max(calls.slowestMs, performance.now() - began);
  }
}

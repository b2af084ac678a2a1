// An application with the AWS SDK's default retries. It writes 2,000 keys in turn and reads each consistently, so that
// it notices a failure of any partition, a stale read and a lost write.
import { setTimeout as wait } from "node:timers/promises";
import { GetItemCommand, PutItemCommand, type DynamoDBClient } from "@aws-sdk/client-dynamodb";

const keyCount = 2000;
const workerCount = 8;
const pauseMs = 150;

export interface Calls {
  count: number;
  slowestMs: number;
  readonly failures: string[];
}

export class KeyClient {
  readonly #client: DynamoDBClient;
  readonly #table: string;
  readonly #acknowledged = new Map<number, number>();
  readonly #workers: readonly Promise<void>[];
  #calls: Calls = { count: 0, slowestMs: 0, failures: [] };
  #round = 0;
  #isRunning = true;
  /** The reads that returned less than an acknowledged write. */
  readonly stale: string[] = [];

  constructor(client: DynamoDBClient, table: string) {
    this.#client = client;
    this.#table = table;
    this.#workers = Array.from({ length: workerCount }, () => this.#work());
  }

  /** Returns the record of the calls that begin from now until the next call of this method. */
  beginPhase(): Calls {
    return (this.#calls = { count: 0, slowestMs: 0, failures: [] });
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
        await this.#client.send(new PutItemCommand({ TableName: this.#table, Item }));
        this.#acknowledged.set(key, version);
      });
    }
  }

  async #read(key: number): Promise<void> {
    const expected = this.#acknowledged.get(key) ?? -1;
    const input = { TableName: this.#table, Key: { id: { S: `key-${key}` } }, ConsistentRead: true };
    const found = Number((await this.#client.send(new GetItemCommand(input))).Item?.["version"]?.N ?? -1);
    if (found < expected) this.stale.push(`key-${key} has version ${found}, not ${expected}`);
  }

  async #call(send: () => Promise<void>): Promise<void> {
    const [calls, began] = [this.#calls, performance.now()];
    await send().catch((error) => calls.failures.push(`${new Date().toISOString()} ${String(error)}`));
    calls.count++;
    calls.slowestMs = Math.max(calls.slowestMs, performance.now() - began);
  }
}

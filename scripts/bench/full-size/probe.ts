// A client that writes a small item and reads it back with a strong read, throughout the benchmark. Its keys are spread
// over the table's partitions. It never retries.
import { setTimeout as wait } from "node:timers/promises";
import type { Cluster } from "./cluster.ts";
import { probePrefix } from "./items.ts";

export interface ProbeCounts {
  requests: number;
  staleReads: number;
  slowestMs: number;
  readonly failures: string[];
}

const keys = 64;
const pauseMs = 200;

export class Probe {
  readonly #cluster: Cluster;
  #counts = noCounts();
  #table: string | undefined;
  #running: Promise<void> | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async moveTo(table: string): Promise<void> {
    await this.stop();
    this.#table = table;
    this.#running = this.#run(table);
  }

  async stop(): Promise<void> {
    this.#table = undefined;
    await this.#running;
  }

  /** Returns the counts since the last call. */
  take(): ProbeCounts {
    const counts = this.#counts;
    this.#counts = noCounts();
    return counts;
  }

  async #run(TableName: string): Promise<void> {
    const { client } = this.#cluster;
    for (let round = 0; this.#table === TableName; round++) {
      const Key = { id: { S: `${probePrefix}${round % keys}` } };
      const written = { N: String(Date.now()) };
      const put = await this.#count(client.putItem({ TableName, Item: { ...Key, written } }));
      const read = await this.#count(client.getItem({ TableName, Key, ConsistentRead: true }));
      if (put !== undefined && read !== undefined && read.Item?.written?.N !== written.N) this.#counts.staleReads++;
      await wait(pauseMs);
    }
  }

  async #count<Reply>(sent: Promise<Reply>): Promise<Reply | undefined> {
    const began = performance.now();
    const reply = await sent.catch((error: unknown) => void this.#counts.failures.push(`probe: ${String(error)}`));
    this.#counts.requests++;
    this.#counts.slowestMs = Math.max(this.#counts.slowestMs, performance.now() - began);
    return reply;
  }
}

function noCounts(): ProbeCounts {
  return { requests: 0, staleReads: 0, slowestMs: 0, failures: [] };
}

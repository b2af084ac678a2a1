// The load of main.ts: the workloads `registers` and `transact-append`, in rounds that each have their own keys and
// history. A round ends at its third unknown outcome, because each one can double the cost of Porcupine's search.
// Every key is read once more at the end of the run, so a write that is lost much later invalidates its round.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import type { HistoryEvent } from "@azimuth/history/history.ts";
import type { Client } from "@azimuth/workloads/client.ts";
import { createRegistersWorkload, readRegister } from "@azimuth/workloads/registers.ts";
import { createTransactAppendWorkload } from "@azimuth/workloads/transact-append.ts";
import type { Workload, WorkloadContext } from "@azimuth/workloads/workload.ts";
import type { HistoryKind } from "../sdks/porcupine/checkers.ts";
import { createContext, createLoad } from "../sdks/porcupine/cluster-history.ts";

const roundMsMax = 15_000;
const unknownOutcomesMax = 3;
const pauseAfterUnknownMs = 500;

export class Rounds {
  readonly kind: HistoryKind;
  readonly #load;
  readonly #rounds: { readonly workload: Workload; readonly context: WorkloadContext }[] = [];

  constructor(client: DynamoDBClient, kind: HistoryKind) {
    this.kind = kind;
    this.#load = createLoad(client);
  }

  setUp(): Promise<void> {
    return this.#newWorkload().setUp(createContext(this.#load, this.kind));
  }

  async run(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      const [workload, context] = [this.#newWorkload(), this.#newContext()];
      this.#rounds.push({ workload, context });
      await Promise.all(context.clients.map((client, number) => workload.run(context, client, number)));
    }
  }

  /** Reads every key, and returns the history of each round. */
  async finish(): Promise<HistoryEvent[][]> {
    for (const { workload, context } of this.#rounds)
      await (this.kind === "registers" ? readRegisters(context) : workload.check(context));
    assert.deepEqual(this.#load.violations, []);
    return this.#rounds.map(({ context }) => context.history.events);
  }

  #newWorkload(): Workload {
    return this.kind === "registers" ? createRegistersWorkload(true) : createTransactAppendWorkload();
  }

  #newContext(): WorkloadContext {
    const context = createContext(this.#load, this.kind);
    const [prefix, end] = [`${this.#rounds.length}:`, performance.now() + roundMsMax];
    const addPrefix = (name: string, value: { S: string }) => {
      if (name === "ClientRequestToken") return `${prefix}${String(value)}`;
      return name === "id" ? { S: prefix + value.S } : value;
    };
    let unknownOutcomes = 0;
    const clients = context.clients.map((client): Client => ({
      ...client,
      async call(target, input) {
        const result = await client.call(target, JSON.parse(JSON.stringify(input, addPrefix)));
        if (result.kind !== "unknown") return result;
        if (!target.includes("Get")) unknownOutcomes++;
        return sleep(pauseAfterUnknownMs, result);
      },
    }));
    const isStopped = () => unknownOutcomes >= unknownOutcomesMax || performance.now() > end;
    return { ...context, clients, isStopped, think: () => sleep(context.random.integer(300)) };
  }
}

async function readRegisters(context: WorkloadContext): Promise<void> {
  const client = context.clients[0] as Client;
  for (const key of new Set(context.history.events.map((event) => event.key)))
    assert.notEqual(
      await readRegister(context, client, "registers", String(key)),
      undefined,
      `the last read of ${key}`,
    );
}

// The workload `registers`: items receive writes, strongly consistent reads and compare-and-set updates; every write
// has a unique value. Each item has few clients at a time and a bounded number of operations, so that the
// linearizability checker, whose cost grows with the concurrency, always reaches a verdict.
import { checkLinearizable } from "@azimuth/history/linearizable.ts";
import { registerModel } from "@azimuth/history/models/register.ts";
import { checkUniqueRegister } from "@azimuth/history/zones.ts";
import type { Client } from "./client.ts";
import { createTable, itemOf, record, type Workload, type WorkloadContext } from "./workload.ts";

const keysAtATime = 3;
/** After this many operations of writers a register is replaced by a new one. */
const operationsPerKey = 80;
/**
 * The shares of reads. Every second client only reads, at short intervals, because a writer that waits for a failover
 * observes nothing.
 */
const readsOfReaders = 1;
const readsOfWriters = 0.25;
const readersPauseMs = 80;

interface Register {
  readonly v?: { readonly N: string };
}

const valueOf = (body: Record<string, unknown>): string | null => itemOf<Register>(body)?.v?.N ?? null;

/** Reads a register and records the read. Returns its value, or undefined if the read failed. */
export async function readRegister(
  context: WorkloadContext,
  client: Client,
  table: string,
  key: string,
): Promise<string | null | undefined> {
  const open = context.history.invoke(client.name, "read", null, key);
  const result = await client.call("GetItem", { TableName: table, Key: { id: { S: key } }, ConsistentRead: true });
  record(context, open, result, valueOf);
  return result.kind === "ok" ? valueOf(result.body) : undefined;
}

/** With `conditional` there are compare-and-set updates, checked by a search; otherwise zones.ts checks the history. */
export function createRegistersWorkload(conditional: boolean): Workload {
  const name = conditional ? "registers" : "plain-registers";
  let operations = 0;
  let lastValue = 0;
  const seen = new Map<string, string | null>();

  async function runOperation(context: WorkloadContext, client: Client, readShare: number): Promise<void> {
    const { random, history } = context;
    if (readShare < readsOfReaders) operations++;
    const generation = Math.floor(operations / (operationsPerKey * keysAtATime));
    const key = `${name}-${generation}-${random.integer(keysAtATime)}`;
    const Key = { id: { S: key } };
    const value = String(++lastValue);
    const choice = random.next();
    if (choice < readShare) {
      const read = await readRegister(context, client, name, key);
      if (read !== undefined) seen.set(key, read);
    } else if (!conditional || choice < (1 + readsOfWriters) / 2) {
      const open = history.invoke(client.name, "write", value, key);
      const result = await client.call("PutItem", { TableName: name, Item: { ...Key, v: { N: value } } });
      record(context, open, result, () => value);
    } else {
      const expected = seen.get(key) ?? null;
      const open = history.invoke(client.name, "cas", [expected, value], key);
      const condition =
        expected === null
          ? { ConditionExpression: "attribute_not_exists(v)", ExpressionAttributeValues: { ":new": { N: value } } }
          : {
              ConditionExpression: "v = :old",
              ExpressionAttributeValues: { ":new": { N: value }, ":old": { N: expected } },
            };
      const input = { TableName: name, Key, UpdateExpression: "SET v = :new", ...condition };
      record(context, open, await client.call("UpdateItem", input), () => [expected, value]);
    }
  }

  return {
    name,
    setUp: (context) => createTable(context, name, false),
    async run(context, client, number) {
      const isReader = number % 2 === 0;
      while (!context.isStopped()) {
        await runOperation(context, client, isReader ? readsOfReaders : readsOfWriters);
        await (isReader ? context.time.sleep(readersPauseMs) : context.think());
      }
    },
    async check(context) {
      const history = context.history.operations();
      if (conditional) context.reportVerdict(checkLinearizable(history, registerModel, { stepsMax: 3_000_000 }));
      else context.reportVerdict(checkUniqueRegister(history));
    },
  };
}

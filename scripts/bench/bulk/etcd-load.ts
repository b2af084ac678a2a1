// Loads the rows into a new etcd of three members, with the largest transactions that it allows. The load goes to the
// leader, and only the servers' CPU time counts.
import assert from "node:assert/strict";
import { mkdirSync, rmSync } from "node:fs";
import { EtcdClient } from "../etcd-client.ts";
import { cpuMicroseconds } from "../processes.ts";
import { inParallel, startSystem } from "../systems.ts";
import { measureCost, type Cost } from "./cost.ts";
import { csvLine } from "./rows.ts";

const putsPerTransaction = 128;

/** Throws a MissingSystemError if etcd is not installed. */
export async function measureEtcdLoad(folder: string, rows: number, signal: AbortSignal): Promise<Cost> {
  mkdirSync(folder);
  const { target, processes, stop } = await startSystem("etcd", folder);
  let client: EtcdClient | undefined;
  try {
    assert.ok(target.kind === "etcd");
    const leader = (client = new EtcdClient(await leaderOf(target.endpoints)));
    const cost = await measureCost(
      () => cpuMicroseconds(processes.map(({ pid }) => pid)) / 1e6,
      () =>
        inParallel(Math.ceil(rows / putsPerTransaction), async (batch) => {
          signal.throwIfAborted();
          const first = batch * putsPerTransaction;
          const numbers = Array.from({ length: Math.min(putsPerTransaction, rows - first) }, (_, at) => first + at);
          await leader.putAll(numbers.map((number) => [Buffer.from(`rows/${number}`), Buffer.from(csvLine(number))]));
        }),
    );
    assert.equal(await leader.count(Buffer.from("rows/"), Buffer.from("rows0")), rows, "etcd lacks rows");
    return cost;
  } finally {
    client?.close();
    await stop();
    rmSync(folder, { recursive: true });
  }
}

async function leaderOf(endpoints: readonly string[]): Promise<string> {
  for (const endpoint of endpoints) {
    const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
    if (/^etcd_server_is_leader 1$/m.test(metrics)) return endpoint;
  }
  throw new Error("etcd has no leader");
}

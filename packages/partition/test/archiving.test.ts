// Tests the archive of one partition: whatever happens to clocks, leaders, the range and the store, the table can be
// read back as it was at each point in time, and a transaction has one timestamp. Then a new table is loaded from it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createMemoryObjectStore } from "@azimuth/archive/memory-object-store.ts";
import { StoreProblem, type ObjectStore } from "@azimuth/archive/object-store.ts";
import { openTableAt, readerBytesMax } from "@azimuth/archive/table-at.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { restoreStalledMsMax } from "@azimuth/model/backup.ts";
import { decodeItem } from "@azimuth/model/item-codec.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { WriteCommand } from "@azimuth/operations/operation.ts";
import { routerOperations } from "@azimuth/operations/registry.ts";
import type { TransactWritePlan } from "@azimuth/operations/transact-plan.ts";
import { archiveRange } from "@azimuth/storage/keys/archive-key.ts";
import type { ArchiveDeps } from "../src/deps.ts";
import { archiveRetryPauseMs } from "../src/limits.ts";
import { Partition } from "../src/partition.ts";
import { itemCommand } from "../src/transactions/transaction-coordinator.ts";
import { Answer, PartitionBench, table as plainTable } from "./partition-bench.ts";

const archived = (through = 0, number = 1): TableDefinition => ({
  ...plainTable,
  archiving: { number, isOn: true, through },
});

function depsTo(store: ObjectStore): ArchiveDeps & { readonly problems: StoreProblem[] } {
  const problems: StoreProblem[] = [];
  return { store, problems, failed: (problem) => void problems.push(problem), archived: () => {} };
}

/** Has the partitions do what is due until nothing is. */
async function follow(bench: PartitionBench, ...partitions: readonly Partition[]): Promise<void> {
  for (let round = 0; round < 12; round++) {
    for (const partition of [bench.partition, ...partitions]) partition.followTable();
    for (let turn = 0; turn < 12; turn++) {
      await new Promise((resolve) => void setImmediate(resolve));
      bench.settle();
      bench.apply();
    }
  }
}

async function benchWith(
  store: ObjectStore = createMemoryObjectStore(),
): Promise<PartitionBench & { store: ObjectStore }> {
  const bench = Object.assign(new PartitionBench({ table: archived(), archive: depsTo(store) }), { store });
  await follow(bench);
  return bench;
}

function write(bench: PartitionBench, id: string, value: string | undefined): void {
  const answer =
    value === undefined
      ? bench.send("DeleteItem", { Key: { id: { S: id } } })
      : bench.send("PutItem", { Item: { id: { S: id }, value: { S: value } } });
  bench.settle();
  bench.apply();
  assert.equal(answer.status(), "ok");
}

/** Archives all changes up to this point in time. */
async function archiveThrough(
  bench: PartitionBench,
  moment: number,
  ...partitions: readonly Partition[]
): Promise<void> {
  bench.table = archived(moment);
  await follow(bench, ...partitions);
}

async function itemsAt(store: ObjectStore, moment: number): Promise<Record<string, string>> {
  const found: [string, string][] = [];
  const table = await openTableAt(store, plainTable.uuid, moment);
  for (const range of table.ranges) {
    for await (const page of table.items(range)) {
      for (const { value } of page) {
        const item = decodeItem(value);
        found.push([String(item.get("id")?.value), String(item.get("value")?.value)]);
      }
    }
  }
  return Object.fromEntries(found.sort());
}

test("a table is read back as it was at each point in time, whatever clocks, leaders and the store do", async () => {
  for (let seed = 1; seed <= 12; seed++) {
    const random = createSeededRandom(seed);
    const inner = createMemoryObjectStore();
    let isAway = false;
    const store: ObjectStore = {
      ...inner,
      async put(key, content) {
        if (isAway) throw new StoreProblem("Unavailable", "away");
        await inner.put(key, content);
      },
    };
    const bench = await benchWith(store);
    const truth: { readonly moment: number; readonly items: Record<string, string> }[] = [];
    const items: Record<string, string> = {};
    let latest = bench.wallNow;
    for (let step = 0; step < 40; step++) {
      // The clock may go back; what is written then is no earlier than what was written before.
      bench.wallNow += random.chance(0.2) ? -random.integer(50) : random.integer(20);
      latest = Math.max(latest, bench.wallNow);
      const id = `item-${random.integer(6)}`;
      const value = id in items && random.chance(0.3) ? undefined : `${step}`;
      write(bench, id, value);
      if (value === undefined) delete items[id];
      else items[id] = value;
      truth.push({ moment: latest, items: { ...items } });
      isAway = random.chance(0.3);
      if (random.chance(0.3)) {
        bench.loseLeadership();
        bench.lead(step + 3);
      }
      if (random.chance(0.2)) {
        await archiveThrough(bench, latest);
        // What a leader decides after that is later, even if its clock is behind.
        latest++;
        bench.now += 5000;
      }
    }
    isAway = false;
    bench.now += 5000;
    await archiveThrough(bench, latest);
    const last = new Map(truth.map(({ moment, items: then }) => [moment, then]));
    for (const [moment, expected] of last) assert.deepEqual(await itemsAt(inner, moment), expected, `seed ${seed}`);
    assert.equal(bench.stored(archiveRange(1)).length, 1, "only the state is left");
    assert.equal(bench.reads.open, 0);
  }
});

test("what is written while the items are archived is not lost, whenever it is applied", async () => {
  for (let steps = 0; steps < 40; steps++) {
    const bench = new PartitionBench({ table: archived(), archive: depsTo(createMemoryObjectStore()) });
    const expected: Record<string, string> = {};
    for (let step = 0; step < 60; step++) {
      bench.partition.followTable();
      for (let item = 0; item < 5 && step === steps; item++) {
        bench.send("PutItem", { Item: { id: { S: `item-${item}` }, value: { S: "1" } } });
        expected[`item-${item}`] = "1";
      }
      // The next entry is applied in the turn in which the one before becomes visible.
      bench.step();
      if (bench.proposals.length > 0) bench.commit(1);
      await new Promise((resolve) => void setImmediate(resolve));
    }
    bench.table = archived(bench.wallNow + 10);
    await follow(bench);
    const found = await itemsAt(bench.deps.archive!.store, bench.wallNow + 10);
    assert.deepEqual(found, Object.fromEntries(Object.entries(expected).sort()), `after ${steps} steps`);
  }
});

test("a split loses nothing of either half, and both keep archiving", async () => {
  const bench = await benchWith();
  const ids = Array.from({ length: 10 }, (_, number) => `item-${number}`);
  const all = (value: string) => Object.fromEntries(ids.map((id) => [id, value]));
  for (const id of ids) write(bench, id, "1");
  const before = bench.wallNow;
  bench.wallNow += 10;
  for (const id of ids) write(bench, id, "2");
  assert.ok(bench.partition.split({ child: 9, at: "8000000000000000" }));
  bench.settle();
  bench.apply();
  const child = new Partition(bench.deps, bench.pendingChildren[0]!.descriptor);
  bench.others.set(9, child);
  child.load(() => {});
  bench.settle();
  // The second half does not begin before it is told to.
  bench.table = plainTable;
  child.roleChanged("leader", 4097, 2);
  child.leaderReady(2);
  const { archived: report } = child;
  assert.deepEqual([report?.isOpen, report?.from], [true, bench.partition.archived?.from]);
  assert.ok(bench.stored(archiveRange(1)).length > ids.length, "the records of both halves stay with the first");
  // A day later the first half archives its items anew. The other has none of its own yet: its changes from before the
  // split are still needed.
  bench.wallNow += 86_400_000;
  const changed = ids.filter((id) => {
    const answer = bench.send("PutItem", { Item: { id: { S: id }, value: { S: "3" } } }, { epoch: 2 });
    bench.settle();
    bench.apply();
    return answer.status() === "ok";
  });
  assert.ok(changed.length > 0 && changed.length < ids.length, `${changed.length} items are in the first half`);
  await archiveThrough(bench, bench.wallNow);
  const after = (bench.wallNow += 10);
  await archiveThrough(bench, after, child);
  assert.deepEqual(await itemsAt(bench.store, before), all("1"));
  assert.deepEqual(await itemsAt(bench.store, after), {
    ...all("2"),
    ...Object.fromEntries(changed.map((id) => [id, "3"])),
  });
});

test("a transaction that was prepared before a restore point is waited for, and has the time of its commit", async () => {
  const bench = await benchWith();
  const parse = routerOperations.get("TransactWriteItems")!.parse;
  const action = { Put: { TableName: "users", Item: { id: { S: "a" }, value: { S: "committed" } } } };
  const context = { findTable: () => bench.table, region: "us-east-1", accountId: "000000000000" };
  const [part] = (parse({ TransactItems: [action] }, context) as TransactWritePlan).parts as readonly [WriteCommand];
  const transaction = { id: Buffer.alloc(16, 1), ledger: 99 };
  const step = (operation: "TransactionPrepare" | "TransactionCommit", more: object): Answer => {
    const answer = new Answer();
    const command = { ...itemCommand(operation, transaction, "run", part), ...more };
    const request = { command, epoch: 1, requestToken: new Uint8Array(0), attempt: 0 };
    bench.partition.write(request, (reply) => answer.fill(reply));
    bench.settle();
    bench.apply();
    return answer;
  };
  const prepared = step("TransactionPrepare", { part }).reply;
  const committedAt = bench.wallNow + 5;
  assert.equal(prepared?.status === "ok" && prepared.outcome["since"], bench.wallNow);
  bench.wallNow += 100;
  write(bench, "b", "later");
  const moment = bench.wallNow + 10;
  await archiveThrough(bench, moment);
  assert.ok(bench.partition.archived!.settled < committedAt, "what is prepared may still come");
  bench.wallNow += 100;
  assert.equal(step("TransactionCommit", { committedAt }).status(), "ok");
  await archiveThrough(bench, moment);
  assert.ok(bench.partition.archived!.settled >= moment);
  assert.deepEqual(await itemsAt(bench.store, committedAt - 1), {});
  assert.deepEqual(await itemsAt(bench.store, committedAt), { a: "committed" });
  assert.deepEqual(await itemsAt(bench.store, moment), { a: "committed", b: "later" });
});

test("a table that is not archived has no records and no times in its entries", async () => {
  const bench = new PartitionBench({ archive: depsTo(createMemoryObjectStore()) });
  write(bench, "a", "1");
  await follow(bench);
  assert.deepEqual([bench.stored(archiveRange(1)), bench.partition.archived], [[], undefined]);
});

test("a restored table has the items of its restore point, and a new leader resumes where the last one stopped", async () => {
  const source = await benchWith();
  for (let item = 0; item < 250; item++) write(source, `item-${item}`, "1");
  const moment = source.wallNow;
  source.wallNow++;
  write(source, "item-0", "2");
  await archiveThrough(source, source.wallNow);
  const restored = {
    source: plainTable.uuid,
    sourceName: "users",
    time: moment,
    shownTime: moment,
    isReady: false,
    isDone: false,
  };
  const target = new PartitionBench({
    table: { ...plainTable, uuid: "another", status: "CREATING", restored },
    archive: depsTo(source.store),
  });
  await follow(target);
  assert.equal(target.partition.statistics.items, 0, "the archive is not complete yet");
  target.table = { ...target.table!, restored: { ...restored, isReady: true } };
  target.partition.followTable();
  while (target.partition.statistics.items === 0) {
    await new Promise((resolve) => void setImmediate(resolve));
    target.settle();
    target.apply();
  }
  target.loseLeadership();
  target.lose();
  target.lead(7);
  target.elapse();
  await follow(target);
  assert.equal(target.partition.archived?.isRestored, true);
  assert.equal(target.partition.statistics.items, 250);
  target.table = { ...target.table!, status: "ACTIVE" };
  const answer = target.send("GetItem", { Key: { id: { S: "item-0" } }, ConsistentRead: true });
  target.settle();
  assert.ok(answer.reply?.status === "ok");
  assert.match(JSON.stringify(Buffer.from(answer.reply.outcome["item"] as Uint8Array).toString("latin1")), /value.*1/);
});

test("a restore whose last entry is rejected retries it after a pause, without reading the archive again", async () => {
  const source = await benchWith();
  await archiveThrough(source, source.wallNow);
  let listings = 0;
  const store: ObjectStore = {
    ...source.store,
    list(prefix) {
      listings++;
      return source.store.list(prefix);
    },
  };
  const { wallNow: time } = source;
  const restored = {
    source: plainTable.uuid,
    sourceName: "users",
    time,
    shownTime: time,
    isReady: true,
    isDone: false,
  };
  const target = new PartitionBench({
    table: { ...plainTable, uuid: "another", status: "CREATING", restored },
    archive: depsTo(store),
  });
  const { host } = target.deps;
  const { propose } = host;
  host.propose = (_group, _data, waiter) => {
    queueMicrotask(() => waiter({ kind: "dropped", reason: "transferring" }));
    return 0;
  };
  await follow(target);
  host.propose = propose;
  target.elapse();
  await follow(target);
  assert.deepEqual([target.partition.archived?.isRestored, listings], [true, 1]);
});

/** Returns a store that rejects every listing and upload while `isAway` says so. */
function unreliable(inner: ObjectStore, isAway: () => boolean): ObjectStore {
  const reached = (): ObjectStore => {
    if (isAway()) throw new StoreProblem("Unavailable", "away");
    return inner;
  };
  return {
    ...inner,
    list: (prefix) => reached().list(prefix),
    put: async (key, content) => reached().put(key, content),
  };
}

test("a replica that leaves before its last entry is visible ends its jobs, and frees their memory", async () => {
  for (const leave of [
    (bench: PartitionBench) => bench.partition.close(),
    (bench: PartitionBench) => bench.loseLeadership(),
  ]) {
    const bench = await benchWith(unreliable(createMemoryObjectStore(), () => true));
    // The host does not report the entries of a replica that it has removed or emptied meanwhile.
    bench.partition.appliedThrough = () => {};
    write(bench, "a", "1");
    bench.now += 60_000;
    await follow(bench);
    const kinds = () => bench.deps.background.jobs().map(({ kind }) => kind);
    assert.deepEqual(kinds(), ["change-archiving", "backup"]);
    leave(bench);
    await follow(bench);
    assert.deepEqual([kinds(), bench.reads.open], [[], 0]);
  }
});

test("the time for which a restore waits for memory counts as a stall only if no other restore advances", async () => {
  const restored = {
    source: plainTable.uuid,
    sourceName: "users",
    time: 0,
    shownTime: 0,
    isReady: true,
    isDone: false,
  };
  for (const otherAdvances of [true, false]) {
    const target = new PartitionBench({
      table: { ...plainTable, uuid: "another", status: "CREATING", restored },
      archive: depsTo(unreliable(createMemoryObjectStore(), () => true)),
    });
    await follow(target);
    const other = target.deps.background.start({ kind: "restore" });
    other.reserve(readerBytesMax, () => {});
    target.now += archiveRetryPauseMs;
    await follow(target);
    target.now += restoreStalledMsMax;
    if (otherAdvances) other.step((finish) => finish());
    other.end();
    await follow(target);
    assert.equal(target.partition.archived?.restoreFailure, otherAdvances ? undefined : "away");
    target.now += restoreStalledMsMax;
    await follow(target);
    assert.equal(target.partition.archived?.restoreFailure, "away");
  }
});

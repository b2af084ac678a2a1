// Restores, exports and backups during and after a time in which the clocks of storage nodes were wrong.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { ArchiveClockWatch } from "@azimuth/control-plane/autoadmin/archive-clocks.ts";
import { Archiver } from "@azimuth/partition/archiving/archiver.ts";
import { ids, story, TableName, textsOf, withRecovery, type Shop } from "./backed-up-shop.ts";

const hourMs = 3_600_000;
const nodes = ["node-1", "node-2", "node-3"];

function setClocks({ world }: Shop, names: readonly string[], hours: number): void {
  for (const name of names) world.clockOf(name)!.offsetMs = hours * hourMs;
}

/** Writes the text to all items, and returns a second at which the table has it. */
async function version(shop: Shop, text: string): Promise<number> {
  await shop.write(text);
  await shop.world.sleep(2000);
  const second = Math.floor(shop.world.wallNow() / 1000);
  await shop.world.sleep(1000);
  return second;
}

async function restored(shop: Shop, RestoreDateTime?: number): Promise<object> {
  const TargetTableName = `copy-${Math.floor(shop.world.now())}`;
  const when = RestoreDateTime === undefined ? { UseLatestRestorableTime: true } : { RestoreDateTime };
  await shop.call("RestoreTableToPointInTime", { SourceTableName: TableName, TargetTableName, ...when });
  return shop.textsIn(TargetTableName);
}

async function writeInFuture(shop: Shop): Promise<void> {
  setClocks(shop, nodes, 8);
  await shop.write("during");
  setClocks(shop, nodes, 0);
}

story(
  "every second can be restored while each node's clock in turn is hours ahead or behind, and afterwards",
  async (shop) => {
    await shop.call("UpdateContinuousBackups", withRecovery);
    const seconds = new Map([["before", await version(shop, "before")]]);
    for (const node of nodes) {
      for (const [step, hours] of [8, 8, 0, -8, 0].entries()) {
        setClocks(shop, [node], hours);
        seconds.set(`${node} ${step}`, await version(shop, `${node} ${step}`));
      }
    }
    assert.deepEqual(await restored(shop), textsOf("node-3 4"));
    shop.world.time.sleep(48 * hourMs);
    seconds.set("days later", await version(shop, "days later"));
    for (const [text, second] of seconds) assert.deepEqual(await restored(shop, second), textsOf(text));
  },
);

for (const node of nodes) {
  story(`a restore lacks later deletes after ${node} returns from a pause with its clock behind`, async (shop) => {
    await shop.call("UpdateContinuousBackups", withRecovery);
    await shop.world.sleep(3000);
    shop.world.clockOf(node)!.offsetMs = -25_000;
    shop.world.pause(node);
    await shop.write("kept");
    await shop.world.sleep(20_000);
    const second = Math.floor(shop.world.wallNow() / 1000);
    await shop.world.sleep(4000);
    shop.world.resume(node);
    await shop.world.sleep(10_000);
    await shop.write(undefined);
    assert.deepEqual(await restored(shop, second), textsOf("kept"));
  });
}

for (const lateMs of [900, 3000, 20_000]) {
  for (const first of ["node-1", "node-2"]) {
    story(
      `a restore lacks the writes that follow a suspension, if ${first} wakes ${lateMs} ms before the others`,
      async (shop) => {
        const { world } = shop;
        await shop.call("UpdateContinuousBackups", withRecovery);
        await world.sleep(5000);
        // The monotonic clock of a suspended machine stands still, and its time of day jumps when it wakes.
        const clocks = nodes.map((node) => world.clockOf(node)!);
        for (const node of nodes) world.pause(node);
        for (const clock of clocks) clock.setDrift(-0.9999);
        await world.sleep(20_000);
        const second = Math.floor(world.wallNow() / 1000);
        await world.sleep(10_000);
        const writing = shop.write("late");
        await world.sleep(200);
        for (const clock of clocks) {
          clock.setDrift(0);
          clock.offsetMs -= clock.aheadMs;
        }
        world.resume(first);
        await world.sleep(lateMs);
        for (const node of nodes) if (node !== first) world.resume(node);
        await writing;
        await world.sleep(8000);
        assert.deepEqual([await restored(shop, second), await restored(shop)], ["old", "late"].map(textsOf));
      },
    );
  }
}

story("a clock that jumps while another node is down leaves every second restorable", async (shop) => {
  await shop.call("UpdateContinuousBackups", withRecovery);
  shop.world.crashNode("node-3");
  const seconds = new Map([["before", await version(shop, "before")]]);
  for (const node of ["node-1", "node-2"]) {
    for (const hours of [-8, 8, 0]) {
      setClocks(shop, [node], hours);
      seconds.set(`${node} ${hours}`, await version(shop, `${node} ${hours}`));
    }
  }
  shop.world.startAll();
  for (const [text, second] of seconds) assert.deepEqual(await restored(shop, second), textsOf(text));
});

story("no single fast clock dates a transaction", async (shop) => {
  await shop.call("UpdateContinuousBackups", withRecovery);
  const operator = shop.world.startOperator();
  for (const node of nodes) {
    setClocks(shop, [node], 8);
    await shop.world.sleep(1000);
    for (const S of ids)
      await shop.call("TransactWriteItems", { TransactItems: [{ Put: { TableName, Item: { id: { S } } } }] });
    setClocks(shop, [node], 0);
    await shop.world.sleep(2000);
  }
  assert.deepEqual(operator.map().tables.find(({ name }) => name === TableName)!.recovery!.shifts ?? [], []);
});

for (const hours of [8, -8]) {
  story(
    `the period in which only two clocks run, ${hours} hours apart, is rejected, and the other times are exact`,
    async (shop) => {
      await shop.call("UpdateContinuousBackups", withRecovery);
      const before = await version(shop, "before");
      await shop.world.sleep(2000);
      await version(shop, "checkpointed");
      await shop.world.sleep(5000);
      for (const node of nodes) shop.world.crashNode(node);
      for (const node of ["node-1", "node-2"]) shop.world.startNode(node);
      setClocks(shop, ["node-2"], hours);
      const during = await version(shop, "during");
      await assert.rejects(restored(shop, during), /clocks disagreed from \S+ until now/);
      assert.deepEqual(await restored(shop), textsOf("during"));
      shop.world.startAll();
      await shop.world.sleep(3000);
      const after = await version(shop, "after");
      await version(shop, "last");
      assert.deepEqual([await restored(shop, before), await restored(shop, after)], ["before", "after"].map(textsOf));
      await assert.rejects(restored(shop, during), /clocks disagreed from \S+ until 2026/);
      await assert.rejects(shop.export(TableName, { ExportTime: during }), /clocks disagreed/);
    },
  );

  story(`the times before and after all clocks were wrong by ${hours} hours can be restored`, async (shop) => {
    await shop.call("UpdateContinuousBackups", withRecovery);
    const before = await version(shop, "before");
    setClocks(shop, nodes, hours);
    await version(shop, "during");
    setClocks(shop, nodes, 0);
    // The period that cannot be restored ends about 3 s after the correction.
    if (hours > 0) await shop.world.sleep(2000);
    const after = await version(shop, "after");
    await version(shop, "last");
    assert.deepEqual(
      [await restored(shop, before), await restored(shop, after), await restored(shop)],
      ["before", "after", "last"].map(textsOf),
    );
  });
}

for (const [what, steps] of Object.entries({
  "two clocks are 10 s ahead": [[10, 10, 0]],
  "two clocks are 10 s behind": [[0, -10, -10]],
  "two clocks are hours ahead, and differ": [[10_000, 20_000, 0]],
  "all clocks are ahead": [[10_000, 10_000, 10_000]],
  "the clocks jump ahead one after another": [
    [10_000, 10_000, 0],
    [10_000, 10_000, 10_000],
  ],
})) {
  story(`a restore is exact or rejected when ${what}`, async (shop) => {
    const setSeconds = (offsets: readonly number[]): void =>
      offsets.forEach((offset, at) => setClocks(shop, [nodes[at]!], offset / 3600));
    const seconds = new Map<string, number>();
    const write = async (...texts: readonly string[]): Promise<void> => {
      for (const text of texts) seconds.set(text, await version(shop, text));
    };
    const assertExactOrRejected = async (): Promise<void> => {
      for (const [text, second] of seconds) {
        await restored(shop, second).then(
          (found) => assert.deepEqual(found, textsOf(text)),
          (error: Error) => assert.match(error.message, /InvalidRestoreTimeException/),
        );
      }
    };
    await shop.call("UpdateContinuousBackups", withRecovery);
    await shop.world.sleep(20_000);
    await write("early", "before");
    for (const [step, offsets] of steps.entries()) {
      setSeconds(offsets);
      await write(`${step} first`, `${step} second`, `${step} third`);
    }
    if (steps.at(-1)!.includes(0)) await assertExactOrRejected();
    setSeconds([0, 0, 0]);
    await write("corrected", "after", "last");
    await assertExactOrRejected();
    for (const text of ["before", "after"]) assert.deepEqual(await restored(shop, seconds.get(text)), textsOf(text));
  });
}

story(
  "a restore, an export and a backup that immediately follow a wrong timestamp have the later writes",
  async (shop) => {
    await shop.call("UpdateContinuousBackups", withRecovery);
    await writeInFuture(shop);
    await shop.write("after", [...ids, "added"]);
    const [copy, exported, backup] = await Promise.all([restored(shop), shop.export(TableName), shop.backUp()]);
    await shop.write("too late");
    const expected = { ...textsOf("after"), added: "after" };
    assert.deepEqual([copy, exported.ItemCount, await shop.restore(backup)], [expected, ids.length + 1, expected]);
  },
);

// Seed 7000 of the scenario `elections` lost a write like this: the control plane reached only two slow clocks.
story("a restore and an export of the latest time have every write, although most clocks are behind", async (shop) => {
  await shop.call("UpdateContinuousBackups", withRecovery);
  await shop.world.sleep(20_000);
  await shop.write("last", [...ids, "added"]);
  // No shift is recorded if the partitions' reports arrive only after the correction.
  const unwatched = mock.method(ArchiveClockWatch.prototype, "plan", () => []);
  setClocks(shop, ["node-1", "node-2"], -10 / 3600);
  await shop.world.sleep(2000);
  const results = Promise.all([restored(shop), shop.export(TableName)]);
  await shop.world.sleep(2000);
  setClocks(shop, nodes, 0);
  await shop.world.sleep(2000);
  unwatched.mock.restore();
  const [copy, exported] = await results;
  assert.deepEqual([copy, exported.ItemCount], [{ ...textsOf("last"), added: "last" }, ids.length + 1]);
});

story("a restore of the latest time fails while a partition does not report, and creates nothing", async (shop) => {
  await shop.call("UpdateContinuousBackups", withRecovery);
  await shop.world.sleep(2000);
  const silent = mock.getter(Archiver.prototype, "backupProgress", () => ({}));
  const input = { SourceTableName: TableName, TargetTableName: "copy", UseLatestRestorableTime: true };
  const { status, body } = await shop.world.request("router-1", "RestoreTableToPointInTime", input, {});
  silent.mock.restore();
  assert.equal(status, 500);
  assert.match(body, /not all partitions of the table have reported their latest write/);
  await assert.rejects(shop.call("DescribeTable", { TableName: "copy" }), /ResourceNotFoundException/);
});

story("an incremental export after a wrong timestamp has the changes of its period", async (shop) => {
  await shop.call("UpdateContinuousBackups", withRecovery);
  await writeInFuture(shop);
  const ExportFromTime = await version(shop, "before");
  await shop.write("within", ids.slice(0, 5));
  shop.world.time.sleep(hourMs);
  await version(shop, "after");
  const IncrementalExportSpecification = { ExportFromTime, ExportToTime: ExportFromTime + 1800 };
  assert.equal(
    (await shop.export(TableName, { ExportType: "INCREMENTAL_EXPORT", IncrementalExportSpecification })).ItemCount,
    5,
  );
});

story("recovery that was enabled under a wrong clock is usable once that is corrected", async (shop) => {
  setClocks(shop, nodes, 8);
  await shop.world.sleep(1000);
  await shop.call("UpdateContinuousBackups", withRecovery);
  setClocks(shop, nodes, 0);
  await shop.world.sleep(1000);
  const after = await version(shop, "after");
  await version(shop, "last");
  assert.deepEqual(await restored(shop, after), textsOf("after"));
});

story(
  "an archive in which no shift was recorded restores the latest time, and refuses the times that it lacks",
  async (shop) => {
    // Earlier versions did not watch the timestamps.
    const unwatched = mock.method(ArchiveClockWatch.prototype, "plan", () => []);
    await shop.call("UpdateContinuousBackups", withRecovery);
    const before = await version(shop, "before");
    await shop.world.sleep(10_000);
    await writeInFuture(shop);
    const undated = await version(shop, "after");
    await version(shop, "last");
    await shop.world.sleep(10_000);
    for (const node of nodes) shop.world.crashNode(node);
    unwatched.mock.restore();
    shop.world.startAll();
    assert.deepEqual([await restored(shop), await restored(shop, before)], [textsOf("last"), textsOf("before")]);
    await assert.rejects(restored(shop, undated), /timestamps of a wrong clock; choose the latest restorable time/);
    assert.match((await shop.export(TableName, { ExportTime: undated })).FailureMessage ?? "", /wrong clock/);
  },
);

story("no single clock makes a backup expire, or dates a table", async (shop) => {
  await shop.call("UpdateContinuousBackups", withRecovery);
  await shop.call("DeleteTable", { TableName });
  const [BackupArn] = /arn:[^"]*backup[^"]*/.exec(
    await shop.until("ListBackups", { BackupType: "SYSTEM" }, /AVAILABLE/),
  )!;
  for (const node of nodes) {
    setClocks(shop, [node], 40 * 24);
    await shop.world.sleep(2000);
    const { TableDescription } = await shop.call<{ TableDescription: { CreationDateTime: number } }>(
      "RestoreTableFromBackup",
      { BackupArn, TargetTableName: node },
    );
    assert.ok(Math.abs(TableDescription.CreationDateTime * 1000 - shop.world.wallNow()) < 1000);
    setClocks(shop, [node], 0);
    assert.deepEqual(await shop.textsIn(node), textsOf("old"));
    await shop.world.sleep(1000);
  }
});

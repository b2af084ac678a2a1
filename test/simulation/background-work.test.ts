// Runs every kind of background job beside a client of another table, and with an archive that hangs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createMemoryObjectStore } from "@azimuth/archive/memory-object-store.ts";
import type { ObjectStore } from "@azimuth/archive/object-store.ts";
import { limitsByKind, type JobKind } from "@azimuth/foundation/background/job-kinds.ts";
import { utf8 } from "@azimuth/foundation/bytes.ts";
import type { BackgroundWork } from "@azimuth/operator/status/background-work.ts";
import { creation, TransferCluster } from "./transfer-cluster.ts";

const rows = 300;
const archiveDelayMs = 30;

class BusyCluster extends TransferCluster {
  readonly archive: { isHung: boolean };
  readonly lostLeaders: string[];
  /** Each kind of job that a node has shown, alone and with each cause for which it has waited. */
  readonly seen = new Set<string>();

  constructor(seed: string) {
    const inner = createMemoryObjectStore();
    const archive = { isHung: false };
    const lostLeaders: string[] = [];
    const delay = async (): Promise<void> => {
      do await this.world.sleep(archiveDelayMs);
      while (archive.isHung);
    };
    const store: ObjectStore = {
      ...inner,
      put: (key, content) => delay().then(() => inner.put(key, content)),
      get: (key) => delay().then(() => inner.get(key)),
      async *list(prefix) {
        await delay();
        yield* inner.list(prefix);
      },
    };
    super(seed, {
      routers: 1,
      partitionsPerTable: 10,
      archive: store,
      ttlSweepMs: 1000,
      scrub: { scrubSeconds: 2, scrubMbPerSecond: 4 },
      recordsEvents: true,
      onEvent: (event) => {
        if (event.kind === "election" && /timeout|unreachable/.test(event.cause))
          lostLeaders.push(JSON.stringify(event));
      },
    });
    this.archive = archive;
    this.lostLeaders = lostLeaders;
  }

  async open(tables: readonly string[]): Promise<void> {
    const expires = { N: String(Math.floor(this.world.wallNow() / 1000) - 60) };
    const items = Array.from({ length: rows }, (_, at) => ({ id: { S: `${at}` }, shop: { S: `${at % 7}` }, expires }));
    await this.files.put("rows/1.json", utf8(items.map((Item) => `${JSON.stringify({ Item })}\n`).join("")));
    await this.world.sleep(2000);
    await this.call("CreateTable", plain("client"));
    await Promise.all(tables.map((name) => this.load(name)));
    this.lostLeaders.length = 0;
  }

  work(): readonly BackgroundWork[] {
    return [...this.world.nodes.values()].flatMap(({ life }) => life?.node.status().background ?? []);
  }

  /** Writes to another table, without retries, until the jobs have ended. */
  async besideClient(...jobs: readonly Promise<unknown>[]): Promise<void> {
    let isDone = false;
    const all = Promise.all(jobs).finally(() => (isDone = true));
    const [router = ""] = this.world.routers.keys();
    for (let count = 0; !isDone; count++) {
      const began = this.world.now();
      const input = { TableName: "client", Item: { id: { S: `${count % 50}` } } };
      const { status, body } = await this.world.request(router, "PutItem", input, {});
      assert.equal(status, 200, body);
      assert.ok(this.world.now() - began < 500, "a write was slow");
      for (const { kind, bytes, waiting } of this.work()) {
        assert.ok(bytes <= limitsByKind[kind as JobKind].bytesMax, `${kind} has ${bytes} bytes`);
        for (const name of [kind, ...Object.keys(waiting).map((cause) => `${kind} ${cause}`)]) this.seen.add(name);
      }
      await this.world.sleep(10);
    }
    await all;
    assert.deepEqual(this.lostLeaders, []);
  }

  async until(isDone: () => Promise<boolean> | boolean): Promise<void> {
    while (!(await isDone())) await this.world.sleep(100);
  }

  untilResponse(operation: string, input: object, pattern: RegExp): Promise<void> {
    return this.until(async () => pattern.test(JSON.stringify(await this.call(operation, input))));
  }

  async load(name: string): Promise<void> {
    const ended = await this.imported(await this.import("rows/", name, { TableCreationParameters: plain(name) }));
    assert.equal(ended.ImportedItemCount, rows);
  }

  async backUp(TableName: string): Promise<string> {
    const { BackupDetails } = await this.call<{ BackupDetails: { BackupArn: string } }>("CreateBackup", {
      TableName,
      BackupName: "copy",
    });
    await this.untilResponse("DescribeBackup", { BackupArn: BackupDetails.BackupArn }, /"AVAILABLE"/);
    return BackupDetails.BackupArn;
  }

  async restore(BackupArn: string, TableName: string): Promise<void> {
    await this.call("RestoreTableFromBackup", { BackupArn, TargetTableName: TableName });
    await this.untilResponse("DescribeTable", { TableName }, /"TableStatus":"ACTIVE"/);
    assert.equal((await this.items(TableName)).length, rows);
  }

  async backfill(TableName: string): Promise<void> {
    const { AttributeDefinitions, GlobalSecondaryIndexes } = creation(TableName);
    const GlobalSecondaryIndexUpdates = GlobalSecondaryIndexes.map((Create) => ({ Create }));
    await this.call("UpdateTable", { TableName, AttributeDefinitions, GlobalSecondaryIndexUpdates });
    await this.untilResponse("DescribeTable", { TableName }, /"IndexStatus":"ACTIVE"/);
    const { Count } = await this.call<{ Count: number }>("Scan", { TableName, IndexName: "byShop", Select: "COUNT" });
    assert.equal(Count, rows);
  }

  async expire(TableName: string): Promise<void> {
    const TimeToLiveSpecification = { Enabled: true, AttributeName: "expires" };
    await this.call("UpdateTimeToLive", { TableName, TimeToLiveSpecification });
    await this.until(async () => (await this.items(TableName)).length === 0);
  }

  async exportAll(TableName: string): Promise<void> {
    const PointInTimeRecoverySpecification = { PointInTimeRecoveryEnabled: true };
    await this.call("UpdateContinuousBackups", { TableName, PointInTimeRecoverySpecification });
    assert.equal((await this.export(TableName)).ItemCount, rows);
  }

  /** Replaces a node's disk, once it leads nothing, so that it receives a snapshot of every partition. */
  async copyReplicas(name: string): Promise<void> {
    const statusOf = () => this.world.nodes.get(name)!.life?.node.status();
    // A leadership can return during the drain, because the other nodes do not know of it.
    do await new Promise<void>((resolve) => this.world.nodes.get(name)!.life!.node.drain(resolve));
    while (statusOf()!.groups.some(({ role }) => role === "leader"));
    const { length } = statusOf()!.groups;
    this.world.crashNode(name);
    this.world.loseDisk(name);
    this.world.startNode(name);
    await this.until(() => (statusOf()?.replication?.snapshotsReceived ?? 0) >= length);
  }
}

function plain(TableName: string): object {
  const { AttributeDefinitions, GlobalSecondaryIndexes: _indexes, ...rest } = creation(TableName);
  return { ...rest, AttributeDefinitions: AttributeDefinitions.slice(0, 1) };
}

test("beside each job, and all at once, no request fails, no leader is lost, and the memory stays in its budget", async () => {
  const cluster = new BusyCluster("background-work");
  await cluster.within(cluster.open(["saved-1", "indexed-1", "expiring-1", "saved-2", "indexed-2", "expiring-2"]));
  const run = (...jobs: readonly Promise<unknown>[]) => cluster.within(cluster.besideClient(...jobs));
  const backup = cluster.backUp("saved-1");
  await run(backup);
  const arn = await backup;
  const jobs = [
    (round: number) => cluster.load(`imported-${round}`),
    (round: number) => cluster.restore(arn, `restored-${round}`),
    (round: number) => cluster.backfill(`indexed-${round}`),
    (round: number) => cluster.expire(`expiring-${round}`),
    (round: number) => cluster.exportAll(`saved-${round}`),
  ];
  for (const job of jobs) await run(job(1));
  await run(cluster.backUp("indexed-2"), cluster.copyReplicas("node-3"), ...jobs.map((job) => job(2)));
  const expected = ["backup memory", "restore memory", "snapshot-send", "snapshot-receive"];
  assert.deepEqual(
    expected.filter((name) => !cluster.seen.has(name)),
    [],
  );
});

test("while the archive hangs, only backups and restores wait, and they end when it responds again", async () => {
  const cluster = new BusyCluster("hung-archive");
  const waitingForMemory = (table: string): boolean =>
    cluster.work().some(({ kind, tables, waiting }) => kind === "restore" && tables.includes(table) && waiting.memory);
  const scenario = async (): Promise<void> => {
    await cluster.open(["saved", "other"]);
    const BackupArn = await cluster.backUp("saved");
    cluster.archive.isHung = true;
    const delayed = [cluster.backUp("other"), cluster.restore(BackupArn, "restored")];
    await cluster.until(() => waitingForMemory("restored"));
    await cluster.besideClient(
      cluster.backfill("saved").then(() => cluster.expire("saved")),
      cluster.load("new"),
    );
    assert.ok(cluster.seen.has("backup archive") && cluster.seen.has("restore archive"));
    cluster.archive.isHung = false;
    await cluster.besideClient(...delayed);
    await cluster.until(() => cluster.work().length === 0);
  };
  await cluster.within(scenario());
});

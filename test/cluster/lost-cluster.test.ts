// `azimuth recover` on real processes: a cluster loses power under transactional load, all its data is deleted, and a
// new cluster restores a backup and two points in time from the archive.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { promisify } from "node:util";
import { IAM } from "@aws-sdk/client-iam";
import { tableOfKey } from "@azimuth/archive/archive-names.ts";
import type { ObjectStore } from "@azimuth/archive/object-store.ts";
import { createRealFolderStore } from "@azimuth/archive/real-folder-store.ts";
import { createRealS3Store } from "@azimuth/archive/real-s3-store.ts";
import { SourceArchive } from "@azimuth/archive/recovery/source-archive.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { killLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { isSealed } from "@azimuth/storage/encryption/envelope.ts";
import { startSmallS3 } from "../../packages/archive/test/small-s3.ts";
import { TableClient } from "../../packages/cli/src/transfer/table-client.ts";
import { backUp, balancedAccounts, Bank, type Client } from "../simulation/lost-cluster/bank.ts";
import { assertUnchanged, contentsOf } from "../simulation/lost-cluster/site.ts";
import { eventually, until } from "../wait.ts";
import { startTestCluster, type TestCluster } from "./test-cluster.ts";

type Options = NonNullable<Parameters<typeof startTestCluster>[0]>;

interface Story {
  readonly lost: Options;
  readonly next: Options;
  readonly from: string;
  readonly source: ObjectStore;
}

const region = "us-east-1";
const command = join(import.meta.dirname, "../../packages/cli/bin/azimuth.js");

function clientOf({ endpoint: { url, ...credentials } }: TestCluster, isStopped?: () => boolean): Client {
  const client = new TableClient({ endpoint: url, region, credentials }, isStopped);
  return {
    call: (operation, input) => client.call(operation, input),
    sleep: (ms) => wait(ms),
    wallNow: () => Date.now(),
  };
}

async function recover({ directory }: TestCluster, ...words: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [command, "recover", "--data", directory, ...words])).stdout;
}

function newFolder(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-lost-"));
  context.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Runs the bank until the cluster is lost. */
async function lose(options: Options, bank: Bank): Promise<{ readonly BackupArn: string; readonly busyAt: number }> {
  const cluster = await startTestCluster({ partitionsPerTable: 2, ...options });
  const client = clientOf(cluster, () => !bank.isOpen);
  let load: readonly Promise<void>[] = [];
  try {
    await bank.create(client);
    load = [1, 2, 3].map(() => bank.run(client, createRealRandom(), 20));
    await until("30 transfers are acknowledged", () => bank.acknowledged >= 30);
    const busyAt = Math.ceil(Date.now() / 1000) * 1000;
    while (Date.now() <= busyAt) await wait(50);
    const [BackupArn] = await Promise.all([backUp(client, "accounts"), backUp(client, "journal")]);
    await killLocalCluster(cluster.directory);
    return { BackupArn, busyAt };
  } finally {
    bank.isOpen = false;
    await cluster.stop();
    await Promise.all(load);
  }
}

async function loseAndRecover(context: TestContext, { lost, next, from, source }: Story): Promise<TestCluster> {
  const bank = new Bank();
  const { BackupArn, busyAt } = await lose(lost, bank);
  const before = await contentsOf(source);
  const cluster = await startTestCluster({ partitionsPerTable: 1, singleProcess: true, ...next });
  context.after(() => cluster.stop());
  const { tables } = JSON.parse(await recover(cluster, "--from", from, "--json")) as {
    tables: { lastConsistentTime: string }[];
  };
  const client = clientOf(cluster);
  await client.call("RestoreTableFromBackup", { BackupArn, TargetTableName: "saved" });
  await Promise.all([
    balancedAccounts(client, "saved"),
    bank.audit(client, { time: Date.parse(tables[0]!.lastConsistentTime), isLatest: true }),
    bank.audit(client, { time: busyAt, isLatest: false }),
  ]);
  await assertUnchanged(source, before);
  return cluster;
}

test("a new cluster recovers from a folder, for the root user only", async (context) => {
  const from = newFolder(context);
  const lost = { buckets: { backups: from }, archive: "backups" };
  const cluster = await loseAndRecover(context, { lost, next: {}, from, source: createRealFolderStore(from) });
  assert.match(
    await recover(cluster, "--from", from),
    /accounts: from \S+ to its last consistent time[^]*accounts: nightly/,
  );
  await assert.rejects(recover(cluster, "--from", join(from, "typo")), /there is no folder/);

  const { url: endpoint, ...credentials } = cluster.endpoint;
  const [iam, UserName] = [new IAM({ endpoint, region, credentials }), "admin"];
  const PolicyDocument = JSON.stringify({
    Version: "2012-10-17",
    Statement: [{ Effect: "Allow", Action: "*", Resource: "*" }],
  });
  await iam.createUser({ UserName });
  await iam.putUserPolicy({ UserName, PolicyName: "all", PolicyDocument });
  const { AccessKeyId: accessKeyId = "", SecretAccessKey: secretAccessKey = "" } = (
    await iam.createAccessKey({ UserName })
  ).AccessKey!;
  const admin = new TableClient({ endpoint, region, credentials: { accessKeyId, secretAccessKey } });
  await eventually(() => assert.rejects(admin.call("BeginRecovery", { From: from }), /Only the root user/));
});

test("a new cluster recovers from the S3 bucket that is also its own archive", async (context) => {
  const s3 = await startSmallS3("backups");
  const { endpoint, credentials } = s3;
  process.env["AZIMUTH_S3_ACCESS_KEY_ID"] = credentials.accessKeyId;
  process.env["AZIMUTH_S3_SECRET_ACCESS_KEY"] = credentials.secretAccessKey;
  const options = { s3Endpoint: endpoint, archive: "backups", singleProcess: true };
  const source = createRealS3Store({ endpoint, region, credentials }, "backups");
  await loseAndRecover(context, { lost: options, next: options, from: "s3://backups", source }).finally(() =>
    context.after(() => s3.close()),
  );
});

test("a new cluster recovers an encrypted archive, which needs its key", async (context) => {
  const folder = newFolder(context);
  const [from, keyFile] = [join(folder, "archive"), join(folder, "cluster.key")];
  mkdirSync(from);
  const store = createRealFolderStore(from);
  const lost = { buckets: { backups: from }, archive: "backups", keyFile, singleProcess: true };
  const { directory } = await loseAndRecover(context, { lost, next: { keyFile }, from, source: store });
  for (const archive of [store, createRealFolderStore(join(directory, "archive"))]) {
    for (const [key, content] of await contentsOf(archive))
      assert.equal(isSealed(content), tableOfKey(key) !== undefined || key.startsWith("metrics/"), key);
  }
  assert.match(
    JSON.stringify(await new SourceArchive({ store }).tables()),
    /must be started with the lost cluster's --key-file/,
  );
  assert.match(
    JSON.stringify(await new SourceArchive({ store, key: new Uint8Array(32) }).tables()),
    /its key is not this cluster's/,
  );
});

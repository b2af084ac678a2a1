// Encryption at rest on real processes. Every file of a cluster's directory is searched for known items and a secret:
// they are found while it is unencrypted, and not after `azimuth encrypt`, a power cut or a stop. The tests build on
// each other.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { DynamoDB, type KeySchemaElement } from "@aws-sdk/client-dynamodb";
import { IAM } from "@aws-sdk/client-iam";
import { killLocalCluster, startLocalCluster, stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { isSealed, unseal } from "@azimuth/storage/encryption/envelope.ts";
import { readClusterKey } from "@azimuth/storage/encryption/real-cluster-key.ts";
import { eventually } from "../wait.ts";
import { Load } from "./load.ts";
import { startTestCluster } from "./test-cluster.ts";

const outside = mkdtempSync(join(tmpdir(), "azimuth-key-"));
const keyFile = join(outside, "cluster.key");
const cluster = await startTestCluster({ partitionsPerTable: 1, buckets: { exports: outside } });
const {
  directory,
  endpoint: { url, ...credentials },
} = cluster;
const settings = { endpoint: url, region: "us-east-1", credentials };
let db = new DynamoDB(settings);
after(async () => {
  await cluster.stop();
  rmSync(outside, { recursive: true });
});

const TableName = "secrets";
const run = (words: readonly string[]) => promisify(execFile)(process.execPath, words);
const azimuth = (...words: readonly string[]) =>
  run([join(import.meta.dirname, "../../packages/cli/bin/azimuth.js"), ...words, "--data", directory]);

/** Nothing repeats in it, so RocksDB's compression would keep it as it is. */
const mark = (name: string): string => createHash("sha256").update(name).digest("base64url");
const attributes = ["id", "sort", "local", "global", "text"];
const itemOf = (name: string) => Object.fromEntries(attributes.map((each) => [each, { S: mark(name + each) }]));
const marksOf = (name: string): string[] => attributes.map((each) => mark(name + each));
const backups: string[] = [];
let secret = "";

function filesIn(folder: string): ReadonlyMap<string, Buffer> {
  return new Map(
    readdirSync(folder, { recursive: true, encoding: "utf8" }).flatMap((name) => {
      try {
        const bytes = readFileSync(join(folder, name));
        return [[name, name.endsWith(".gz") ? gunzipSync(bytes) : bytes] as const];
      } catch (error) {
        assert.match(String(error), /EISDIR|ENOENT/);
        return [];
      }
    }),
  );
}

/** A piece of ten characters is enough, also in hex, as RocksDB's own diary prints keys. */
function filesWith(texts: readonly string[]): readonly string[] {
  const pieces = texts
    .flatMap((text) => text.match(/.{10}/g)!)
    .flatMap((piece) => [piece, Buffer.from(piece).toString("hex"), Buffer.from(piece).toString("hex").toUpperCase()]);
  return [...filesIn(directory)]
    .filter(([, bytes]) => pieces.some((piece) => bytes.includes(piece)))
    .map(([name]) => name);
}

/** The item passes through a lock, both kinds of index, a stream, the record of an answer and the archive. */
async function store(name: string): Promise<void> {
  await db.transactWriteItems({ TransactItems: [{ Put: { TableName, Item: itemOf(name) } }] });
  await db.putItem({ TableName, Item: itemOf(name), ReturnValues: "ALL_OLD" });
  const BackupArn = (await db.createBackup({ TableName, BackupName: name })).BackupDetails!.BackupArn!;
  await eventually(async () =>
    assert.equal((await db.describeBackup({ BackupArn })).BackupDescription?.BackupDetails?.BackupStatus, "AVAILABLE"),
  );
  backups.push(BackupArn);
}

test("an unencrypted directory shows items in the log, in RocksDB and in the archive, and secrets in the map", async () => {
  const keys = (...names: string[]) =>
    names.map((AttributeName, at): KeySchemaElement => ({ AttributeName, KeyType: at ? "RANGE" : "HASH" }));
  const Projection = { ProjectionType: "ALL" } as const;
  await db.createTable({
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: keys("id", "sort"),
    AttributeDefinitions: attributes.slice(0, 4).map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    LocalSecondaryIndexes: [{ IndexName: "local", KeySchema: keys("id", "local"), Projection }],
    GlobalSecondaryIndexes: [{ IndexName: "global", KeySchema: keys("global"), Projection }],
    StreamSpecification: { StreamEnabled: true, StreamViewType: "NEW_AND_OLD_IMAGES" },
  });
  await eventually(
    async () =>
      void (await db.updateContinuousBackups({
        TableName,
        PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true },
      })),
  );
  const iam = new IAM(settings);
  await iam.createUser({ UserName: "reader" });
  secret = (await iam.createAccessKey({ UserName: "reader" })).AccessKey!.SecretAccessKey!;
  await store("old");
  await cluster.caughtUp();
  await cluster.act("restart", "node-1");
  for (const each of marksOf("old")) {
    const found = filesWith([each]).join("\n");
    for (const place of [/log-\d+$/m, /\.sst$/m, /^archive/m]) assert.match(found, place);
  }
  assert.match(filesWith([secret]).join(), /map\.json/);
});

test("nothing is converted by a start, with a key among the data, or while a node is down", async () => {
  await assert.rejects(startLocalCluster({ directory, keyFile }), /holds unencrypted data/);
  await assert.rejects(azimuth("encrypt", "--key-file", join(directory, "key")), /would protect nothing/);
  await cluster.act("kill", "node-2");
  await assert.rejects(azimuth("encrypt", "--key-file", keyFile), /node-2 is killed/);
  await cluster.act("restart", "node-2");
  assert.ok(!existsSync(keyFile));
});

test("one command encrypts it while clients are served, and nothing of the old bytes stays", async (context) => {
  await cluster.caughtUp();
  const load = new Load(cluster.endpoint, "converting", 1);
  await load.start();
  const said = await azimuth("encrypt", "--key-file", keyFile).then(({ stdout }) => stdout, String);
  const { operations, unanswered, failures, violations } = await load.finish();
  context.diagnostic(`${operations} operations meanwhile, ${unanswered} attempts unanswered`);
  assert.match(said, /Made a new key[^]*node-3 is encrypted[^]*archive is encrypted/);
  assert.deepEqual([failures, violations], [[], []]);
  assert.deepEqual(filesWith([...marksOf("old"), secret]), []);
});

test("the router, which was not restarted, exports from the encrypted archive", async () => {
  const { TableArn } = (await db.describeTable({ TableName })).Table!;
  const { ExportArn } = (await db.exportTableToPointInTime({ TableArn, S3Bucket: "exports" })).ExportDescription!;
  await eventually(async () => assert.equal((await db.describeExport({ ExportArn })).ExportDescription?.ItemCount, 1));
});

test("an unsealed object in the converted archive is refused, also after the command has run again", async () => {
  const archive = join(directory, "archive");
  const objects = readdirSync(archive, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => ({ path, content: readFileSync(path) }))
    .filter(({ content }) => isSealed(content));
  const key = readClusterKey(keyFile).key;
  for (const { path, content } of objects)
    writeFileSync(path, unseal(content, { key, label: relative(archive, path) })!);
  await azimuth("encrypt");
  const { TableArn } = (await db.describeTable({ TableName })).Table!;
  const { ExportArn } = (await db.exportTableToPointInTime({ TableArn, S3Bucket: "exports" })).ExportDescription!;
  await eventually(async () =>
    assert.notEqual((await db.describeExport({ ExportArn })).ExportDescription?.ExportStatus, "IN_PROGRESS"),
  );
  for (const { path, content } of objects) writeFileSync(path, content);
  assert.match((await db.describeExport({ ExportArn })).ExportDescription?.FailureMessage ?? "", /is not encrypted/);
});

test("a power cut leaves no byte of a new item, nor the key", async () => {
  await store("new");
  await killLocalCluster(directory);
  await stopLocalCluster(directory);
  assert.deepEqual(filesWith([...marksOf("new"), readFileSync(keyFile, "utf8")]), []);
});

test("a wrong or missing key gets one sentence, and no file changes", async () => {
  const before = filesIn(join(directory, "node-1"));
  const words = cluster.cluster.processes[0]!.arguments;
  const refused = (given: readonly string[], sentence: string) =>
    assert.rejects(run(given), { code: 64, stderr: `storage-node: ${sentence}\n` });
  renameSync(keyFile, `${keyFile}.moved`);
  await refused(words, `The key file ${keyFile} cannot be read (there is no such file).`);
  await assert.rejects(startLocalCluster({ directory, keyFile }), /cannot be read/);
  await assert.rejects(startLocalCluster({ directory }), /is not there; if it was moved, name it with --key-file/);
  writeFileSync(keyFile, "ab".repeat(32));
  await refused(words, `The key in ${keyFile} is not the one that ${join(directory, "node-1")} is encrypted with.`);
  await assert.rejects(startLocalCluster({ directory }), /^ClusterError: The key in .* is not the one/);
  await refused(
    words.toSpliced(words.indexOf("--key-reference"), 2),
    `${join(directory, "node-1")} is encrypted: name its key with --key-file.`,
  );
  assert.deepEqual(filesIn(join(directory, "node-1")), before);
});

test("with its key, wherever that lies now, the items and both backups are there", async () => {
  const started = await startLocalCluster({ directory, freePorts: true, keyFile: `${keyFile}.moved` });
  db = new DynamoDB({ ...settings, endpoint: started.cluster.endpoint });
  const has = (table: string, names: readonly string[], IndexName?: string) =>
    eventually(async () =>
      assert.deepEqual(new Set((await db.scan({ TableName: table, IndexName })).Items), new Set(names.map(itemOf))),
    );
  for (const index of [undefined, "local", "global"]) await has(TableName, ["old", "new"], index);
  for (const [at, BackupArn] of backups.entries())
    await db.restoreTableFromBackup({ BackupArn, TargetTableName: `copy${at}` });
  await has("copy0", ["old"]);
  await has("copy1", ["old", "new"]);
  await stopLocalCluster(directory);
  assert.deepEqual(filesWith([...marksOf("old"), ...marksOf("new"), secret]), []);
  assert.deepEqual(filesWith([credentials.secretAccessKey]), ["credentials"]);
  // The router has archived its last minute of metrics, which name the tables, as it stopped.
  const metrics = [...filesIn(join(directory, "archive"))].filter(([name]) => name.startsWith("metrics"));
  assert.notEqual(metrics.length, 0);
  for (const [name, content] of metrics) assert.ok(isSealed(content), name);
});

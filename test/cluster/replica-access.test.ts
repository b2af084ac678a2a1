// The permissions and the KMS key that a new replica or a restore needs in another region, on a real cluster.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { IAM } from "@aws-sdk/client-iam";
import { KMS } from "@aws-sdk/client-kms";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import { eventually } from "../wait.ts";

const [east, west] = ["us-east-1", "us-west-2"];
const cluster = await startCluster({ regions: [east, west], inMemory: true, regionRtt: 2 });
after(() => cluster.stop());
const options = { ...cluster.regions[east]!, endpoint: cluster.endpoint };
const root = new DynamoDB(options);

function createTable(TableName: string, settings: object = {}) {
  return root.createTable({
    TableName,
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    ...settings,
  });
}

/** Returns the client of a new user who may do everything in the first region. */
async function easternUser(UserName: string): Promise<DynamoDB> {
  const iam = new IAM(options);
  await iam.createUser({ UserName });
  const Statement = [{ Effect: "Allow", Action: "dynamodb:*", Resource: `arn:aws:dynamodb:${east}:*:table/*` }];
  await iam.putUserPolicy({
    UserName,
    PolicyName: "east",
    PolicyDocument: JSON.stringify({ Version: "2012-10-17", Statement }),
  });
  const { AccessKeyId, SecretAccessKey } = (await iam.createAccessKey({ UserName })).AccessKey!;
  return new DynamoDB({
    ...options,
    credentials: { accessKeyId: AccessKeyId!, secretAccessKey: SecretAccessKey! },
  });
}

test("a user who may do everything in one region cannot add a replica in another", async () => {
  await createTable("denied");
  const user = await easternUser("eastern");
  await assert.rejects(user.updateTable({ TableName: "denied", ReplicaUpdates: [{ Create: { RegionName: west } }] }), {
    name: "AccessDeniedException",
    message: /dynamodb:Scan on resource: arn:aws:dynamodb:us-west-2:\d+:table\/denied/,
  });
});

test("a replica's own policy denies and allows its update and deletion through another region", async () => {
  const [TableName, western] = ["guarded", new DynamoDB({ ...options, region: west })];
  await createTable(TableName);
  await eventually(() => root.updateTable({ TableName, ReplicaUpdates: [{ Create: { RegionName: west } }] }));
  const { TableArn: ResourceArn } = await eventually(async () => {
    const { Table } = await western.describeTable({ TableName });
    assert.equal(Table?.TableStatus, "ACTIVE");
    return Table;
  });
  const putPolicy = (Effect: string, Principal: unknown) => {
    const Action = ["dynamodb:UpdateTable", "dynamodb:DeleteTable", "dynamodb:DeleteTableReplica"];
    const Policy = JSON.stringify({
      Version: "2012-10-17",
      Statement: [{ Effect, Principal, Action, Resource: ResourceArn }],
    });
    return eventually(() => western.putResourcePolicy({ ResourceArn, Policy }));
  };
  const remove = { Delete: { RegionName: west } };
  const updates = [{ Update: { RegionName: west, TableClassOverride: "STANDARD_INFREQUENT_ACCESS" as const } }, remove];
  const refusesAll = async (client: DynamoDB, message: RegExp): Promise<void> => {
    for (const update of updates) {
      await assert.rejects(client.updateTable({ TableName, ReplicaUpdates: [update] }), {
        name: "AccessDeniedException",
        message,
      });
    }
  };
  const user = await easternUser("guest");
  await refusesAll(user, /on resource: arn:aws:dynamodb:us-west-2:/);
  await putPolicy("Deny", "*");
  await refusesAll(root, /us-west-2:.* explicit deny in a resource-based policy/);
  await putPolicy("Allow", { AWS: (await new IAM(options).getUser({ UserName: "guest" })).User?.Arn });
  await eventually(() => user.updateTable({ TableName, ReplicaUpdates: [remove] }));
});

test("a replica's key is looked up in the replica's region", async () => {
  const kms = new KMS({ ...options, region: west });
  const [own, other] = [(await new KMS(options).createKey({})).KeyMetadata!, (await kms.createKey({})).KeyMetadata!];
  await kms.createAlias({ AliasName: "alias/replica", TargetKeyId: other.KeyId });
  await createTable("encrypted", { SSESpecification: { Enabled: true, SSEType: "KMS", KMSMasterKeyId: own.KeyId } });
  const add = (KMSMasterKeyId?: string) =>
    root.updateTable({ TableName: "encrypted", ReplicaUpdates: [{ Create: { RegionName: west, KMSMasterKeyId } }] });
  await assert.rejects(
    add(own.KeyId),
    /KMS validation error for region us-west-2: .* Key 'arn:aws:kms:us-west-2:.*' does not exist/,
  );
  await add("alias/replica");
  let replica;
  while (replica === undefined) replica = (await root.describeTable({ TableName: "encrypted" })).Table?.Replicas?.[0];
  assert.equal(replica.KMSMasterKeyId, other.Arn);
});

test("a restore from another region is subject to the policy of its source", async () => {
  const { TableArn } = (await createTable("source")).TableDescription!;
  while ((await root.describeTable({ TableName: "source" })).Table?.TableStatus !== "ACTIVE");
  await root.updateContinuousBackups({
    TableName: "source",
    PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true },
  });
  const western = new DynamoDB({ ...options, region: west });
  const restore = (TargetTableName: string) =>
    western.restoreTableToPointInTime({
      SourceTableArn: TableArn,
      TargetTableName,
      UseLatestRestorableTime: true,
      SSESpecificationOverride: { Enabled: false },
    });
  await root.putItem({ TableName: "source", Item: { id: { S: "a" } } });
  await eventually(() => restore("allowed"));
  await eventually(async () => assert.equal((await western.scan({ TableName: "allowed" })).Count, 1));
  const Statement = [
    { Effect: "Deny", Principal: "*", Action: "dynamodb:RestoreTableToPointInTime", Resource: TableArn },
  ];
  await root.putResourcePolicy({ ResourceArn: TableArn, Policy: JSON.stringify({ Version: "2012-10-17", Statement }) });
  await assert.rejects(restore("refused"), { name: "AccessDeniedException", message: /us-east-1:\d+:table\/source/ });
});

test("a restore from another region is subject to the policy of its source's key", async () => {
  const kms = new KMS(options);
  const { KeyId, Arn } = (await kms.createKey({})).KeyMetadata!;
  const SSESpecification = { Enabled: true, SSEType: "KMS", KMSMasterKeyId: KeyId };
  const { TableArn: SourceTableArn } = (await createTable("keyed", { SSESpecification })).TableDescription!;
  const PointInTimeRecoverySpecification = { PointInTimeRecoveryEnabled: true };
  await root.updateContinuousBackups({ TableName: "keyed", PointInTimeRecoverySpecification });
  const { BackupArn } = (await root.createBackup({ TableName: "keyed", BackupName: "saved" })).BackupDetails!;
  const western = new DynamoDB({ ...options, region: west });
  const target = (TargetTableName: string) => ({ TargetTableName, SSESpecificationOverride: { Enabled: false } });
  const restores = [
    (name: string) => western.restoreTableFromBackup({ BackupArn, ...target(`${name}-backup`) }),
    (name: string) =>
      western.restoreTableToPointInTime({ SourceTableArn, UseLatestRestorableTime: true, ...target(`${name}-latest`) }),
  ];
  for (const restore of restores) await eventually(() => restore("permitted"), { limitMs: 60_000 });
  const Statement = [
    { Effect: "Allow", Principal: "*", Action: "kms:*", Resource: "*" },
    { Effect: "Deny", Principal: "*", Action: "kms:Decrypt", Resource: "*" },
  ];
  await kms.putKeyPolicy({
    KeyId,
    PolicyName: "default",
    Policy: JSON.stringify({ Version: "2012-10-17", Statement }),
  });
  for (const restore of restores) {
    await assert.rejects(restore("barred"), {
      name: "AccessDeniedException",
      message: new RegExp(`kms:Decrypt on resource: ${Arn}`),
    });
  }
});

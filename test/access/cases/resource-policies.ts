// Policies of tables and streams, and conditions on tags and on where a request comes from.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DynamoDBStreams } from "@aws-sdk/client-dynamodb-streams";
import { clients, denied, newTable, newUser, policy, root, tableInput, type Sent } from "../access-cluster.ts";

test("a table's policy lets a user in, and changes only at the revision that is expected", async () => {
  const table = await newTable("Shared");
  const { db, arn } = await newUser("guest");
  const Policy = policy({
    Sid: "two words",
    Action: "dynamodb:GetItem",
    Principal: { AWS: arn },
    Resource: table.ResourceArn,
  });
  await denied(db.getItem(table));
  const { RevisionId } = await root.db.putResourcePolicy({ ...table, Policy, ExpectedRevisionId: "NO_POLICY" });
  await db.getItem(table);
  await denied(db.deleteItem(table));
  assert.equal((await root.db.putResourcePolicy({ ...table, Policy: ` ${Policy}\n` })).RevisionId, RevisionId);
  const stored = await root.db.getResourcePolicy(table);
  assert.deepEqual([JSON.parse(stored.Policy!), stored.RevisionId], [JSON.parse(Policy), RevisionId]);
  await assert.rejects(
    root.db.putResourcePolicy({ ...table, Policy, ExpectedRevisionId: "NO_POLICY" }),
    /expecting none/,
  );
  await assert.rejects(
    root.db.deleteResourcePolicy({ ...table, ExpectedRevisionId: "7" }),
    /Shared has revision id \d+\./,
  );
  await assert.rejects(
    root.db.putResourcePolicy({ ...table, Policy: "{" }),
    /Invalid policy document: This policy contains invalid Json/,
  );
  await assert.rejects(
    root.db.putResourcePolicy({ ...table, Policy: Policy.padEnd(20_481) }),
    /Maximum policy size of 20480 bytes/,
  );
  assert.equal(
    (await root.db.deleteResourcePolicy({ ...table, ExpectedRevisionId: RevisionId })).RevisionId,
    RevisionId,
  );
  await denied(db.getItem(table));
  await assert.rejects(root.db.deleteResourcePolicy({ ...table, ExpectedRevisionId: "7" }), {
    name: "PolicyNotFoundException",
    message:
      "Resource-based policy not found for the provided ResourceArn: " +
      "Requested update for policy with revision id 7, but table Shared has no associated policy.",
  });
});

test("a stream has a policy of its own", async () => {
  const { db, open, arn } = await newUser("follower");
  const Policy = policy({ Action: "dynamodb:*", Principal: { AWS: arn } });
  const StreamSpecification = { StreamEnabled: true, StreamViewType: "KEYS_ONLY" } as const;
  const table = await newTable("Changing", { ResourcePolicy: Policy, StreamSpecification });
  const streams = open(DynamoDBStreams);
  await db.putItem({ ...table, Item: table.Key });
  await denied(streams.describeStream(table));
  await root.db.putResourcePolicy({ ResourceArn: table.StreamArn, Policy });
  const { ShardId } = (await streams.describeStream(table)).StreamDescription!.Shards![0]!;
  const { ShardIterator } = await streams.getShardIterator({ ...table, ShardId, ShardIteratorType: "TRIM_HORIZON" });
  assert.equal((await streams.getRecords({ ShardIterator })).Records!.length, 1);
  await root.db.deleteResourcePolicy({ ResourceArn: table.StreamArn });
  await denied(streams.getRecords({ ShardIterator }));
});

test("aws:ResourceTag refers to a stream's own tags, and not to its table's", async () => {
  const tagged = (value: string) => ({
    Action: "dynamodb:*",
    Condition: { StringEquals: { "aws:ResourceTag/data": value } },
  });
  const allowed = await newUser("tag-allowed", policy(tagged("open")));
  const barred = await newUser("tag-barred", policy({ Action: "dynamodb:*" }, { ...tagged("secret"), Effect: "Deny" }));
  const table = await newTable("Labelled", {
    Tags: [{ Key: "data", Value: "open" }],
    StreamSpecification: { StreamEnabled: true, StreamViewType: "KEYS_ONLY" },
  });
  const tag = (Value: string) => root.db.tagResource({ ResourceArn: table.StreamArn, Tags: [{ Key: "data", Value }] });
  await denied(allowed.open(DynamoDBStreams).describeStream(table));
  await tag("open");
  const { ShardId } = (await allowed.open(DynamoDBStreams).describeStream(table)).StreamDescription!.Shards![0]!;
  const streams = barred.open(DynamoDBStreams);
  const { ShardIterator } = await streams.getShardIterator({ ...table, ShardId, ShardIteratorType: "TRIM_HORIZON" });
  await streams.getRecords({ ShardIterator });
  await tag("secret");
  await denied(streams.getRecords({ ShardIterator }), /explicit deny/);
});

test("a policy may name only the actions of its table or stream", async () => {
  const { arn } = await newUser("actor");
  const { ResourceArn: table, StreamArn: stream } = await newTable("Actions", {
    StreamSpecification: { StreamEnabled: true, StreamViewType: "KEYS_ONLY" },
  });
  const naming = (names: readonly string[], element = "Action") =>
    policy({ [element]: names.map((name) => `dynamodb:${name}`), Principal: { AWS: arn } });
  const put = (ResourceArn: string | undefined, Policy: string) => root.db.putResourcePolicy({ ResourceArn, Policy });
  const invalid = (names: string) => ({
    name: "ValidationException",
    message: `One or more parameter values were invalid: Invalid policy document: The following action names are invalid: ${names}`,
  });
  await assert.rejects(
    put(table, naming(["GetRecords", "Scan", "DescribeStream"])),
    invalid(`"dynamodb:GetRecords", "dynamodb:DescribeStream"`),
  );
  for (const [owner, name] of [
    [table, "ListTables"],
    [table, "TransactWriteItems"],
    [table, "ExecuteStatement"],
    [table, "RestoreTableFromBackup"],
    [stream, "ListStreams"],
    [stream, "GetItem"],
  ] as const) {
    for (const element of ["Action", "NotAction"])
      await assert.rejects(put(owner, naming([name], element)), invalid(`"dynamodb:${name}"`));
  }
  await assert.rejects(
    root.db.createTable({ ...tableInput("Never"), ResourcePolicy: naming(["GetRecords"]) }),
    invalid(`"dynamodb:GetRecords"`),
  );
  await assert.rejects(
    put(table, policy({ Action: "s3:GetObject", Principal: { AWS: arn } })),
    /inconsistent with specified vendor$/,
  );
  await put(table, naming(["getitem", "Get*", "ConditionCheckItem", "PartiQLSelect", "PutResourcePolicy"]));
  await put(stream, naming(["GetRecords", "GetShardIterator", "DescribeStream", "PutResourcePolicy"]));
});

test("a denial holds for the root, which is warned of it and can always delete it", async () => {
  const table = await newTable("Locked");
  const Policy = policy({ Effect: "Deny", Action: "*", Principal: "*", Resource: table.ResourceArn });
  await denied(root.db.putResourcePolicy({ ...table, Policy }), /will not allow you to update the resource policy/);
  await root.db.putResourcePolicy({ ...table, Policy, ConfirmRemoveSelfResourceAccess: true });
  await denied(root.db.getItem(table), /with an explicit deny in a resource-based policy$/);
  await denied(root.db.getItem({ ...table, TableName: table.ResourceArn.replace("aws", "aws-cn") }));
  await root.db.deleteResourcePolicy(table);
  await root.db.getItem(table);
});

test("conditions on the address, the private endpoint and the transport hold", async () => {
  const { key, may } = await newUser("traveller");
  const cases: readonly (readonly [object, Partial<Sent>, ...Partial<Sent>[]])[] = [
    [
      { IpAddress: { "aws:SourceIp": "192.0.2.0/24" } },
      { remote: "::ffff:192.0.2.9" },
      { remote: "::1" },
      { vpcEndpoint: "vpce-1" },
    ],
    [{ IpAddress: { "aws:VpcSourceIp": "192.0.2.7" } }, { vpcEndpoint: "vpce-1" }, {}],
    [{ StringEquals: { "aws:SourceVpce": "vpce-1" } }, { vpcEndpoint: "vpce-1" }, { vpcEndpoint: "vpce-2" }, {}],
    [{ Bool: { "aws:SecureTransport": true } }, { isEncrypted: true }, { isEncrypted: false }],
  ];
  for (const [Condition, good, ...bad] of cases) {
    await may(policy({ Action: "*", Condition }));
    await clients(key, { change: () => good }).db.listTables({});
    for (const from of bad) await denied(clients(key, { change: () => from }).db.listTables({}));
  }
});

test("tags of the user, the request and the table decide", async () => {
  const ofTeam = (key: string) => ({ Condition: { StringEquals: { [key]: "${aws:PrincipalTag/team}" } } });
  const { db } = await newUser(
    "teamed",
    policy(
      { Action: ["dynamodb:CreateTable", "dynamodb:TagResource"], ...ofTeam("aws:RequestTag/team") },
      { Action: "dynamodb:Scan", ...ofTeam("aws:ResourceTag/team") },
    ),
  );
  const tagged = (Value: string) => ({ UserName: "teamed", ...tableInput("Team"), Tags: [{ Key: "Team", Value }] });
  await root.iam.tagUser(tagged("red"));
  await denied(db.createTable(tagged("blue")));
  await denied(
    db.createTable({ ...tagged("red"), ResourcePolicy: policy({ Action: "*", Principal: "*" }) }),
    /PutResourcePolicy/,
  );
  await db.createTable(tagged("red"));
  await db.scan({ TableName: "Team" });
  await root.iam.tagUser(tagged("blue"));
  await denied(db.scan({ TableName: "Team" }));
});

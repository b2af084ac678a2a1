// Tests the explanations that `azimuth explain-access` and the console get for a hypothetical request.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Explanation } from "@azimuth/iam/policy/explain.ts";
import { routerOperations, streamOperations } from "@azimuth/operations/registry.ts";
import {
  denied,
  explainAccess,
  kms,
  newTable,
  newUser,
  pass,
  policy,
  root,
  tableArn,
  trust,
} from "../access-cluster.ts";

/** Each as "GetItem table/Music allowed". */
async function verdicts(
  Principal: string,
  Operation: string,
  request: string | object,
  Context = {},
): Promise<string[]> {
  const Request = typeof request === "string" ? { TableName: request } : request;
  const found: Explanation[] = (await explainAccess({ Principal, Operation, Request, Context })).Explanations;
  return found.map(({ action, resource, decision }) => `${action.split(":")[1]} ${resource.split(":")[5]} ${decision}`);
}

const ownKeys = (...own: string[]) =>
  policy({ Action: "dynamodb:*", Condition: { "ForAllValues:StringEquals": { "dynamodb:LeadingKeys": own } } });

test("a table's name stands for a request on a key that is not the caller's, unless the question gives one", async () => {
  await newUser("asker", ownKeys("7"));
  for (const type of ["S", "N", "B"] as const) {
    const [id, sort] = ['It\'s "id"', "Sort"];
    const hashed = (AttributeName: string) => ({ AttributeName, KeyType: "HASH" as const });
    const { TableName } = await newTable(`asked-${type}`, {
      AttributeDefinitions: [id, sort].map((AttributeName) => ({ AttributeName, AttributeType: type })),
      KeySchema: [hashed(id), { AttributeName: sort, KeyType: "RANGE" }],
      GlobalSecondaryIndexes: [
        { IndexName: "BySort", KeySchema: [hashed(sort)], Projection: { ProjectionType: "ALL" } },
      ],
    });
    const index = `${TableName}/index/BySort`;
    const actions = (
      "GetItem PutItem UpdateItem DeleteItem Query BatchGetItem BatchWriteItem ConditionCheckItem " +
      "PartiQLSelect PartiQLInsert PartiQLUpdate PartiQLDelete"
    ).split(" ");
    for (const [action, place] of [
      ...actions.map((each) => [each, TableName]),
      ["Query", index],
      ["PartiQLSelect", index],
    ]) {
      assert.deepEqual(await verdicts("asker", action!, place!), [`${action} table/${place} implicitDeny`]);
      assert.deepEqual(await verdicts("asker", action!, tableArn(place!), { "dynamodb:LeadingKeys": "7" }), [
        `${action} table/${place} allowed`,
      ]);
    }
    assert.equal((await verdicts("asker", "TransactWriteItems", TableName)).length, 4);
  }
  await assert.rejects(verdicts("asker", "GetItem", "asked-not"), /There is no table asked-not/);
  await assert.rejects(verdicts("asker", "Query", "asked-S/index/No"), /has no index No/);
  await assert.rejects(verdicts("asker", "GetItem", "asked-S/index/BySort"), /does not apply to an index/);
  await assert.rejects(verdicts("asker", "GetRecords", "asked-S"), /has no stream/);
  await assert.rejects(
    verdicts("asker", "BatchExecuteStatement", { Statements: [{ Statement: "SELEC" }] }),
    /no statement is well formed/,
  );
});

test("every operation is explained on the table that was named, or asks for its whole request", async () => {
  const { TableName } = await newTable("asked-all", {
    StreamSpecification: { StreamEnabled: true, StreamViewType: "KEYS_ONLY" },
  });
  for (const name of [...routerOperations.keys(), ...streamOperations.keys()]) {
    const answer = await verdicts("root", name, TableName).then(String, String);
    const isOfAccount = /^(ListTables|DescribeLimits|DescribeEndpoints|ListGlobalTables)$/.test(name);
    assert.match(
      answer,
      isOfAccount ? /allowed$/ : /^\w+ table\/asked-all.* allowed$|Give the whole request as JSON/,
      name,
    );
  }
});

test("an explanation includes the key of KMS, which can deny what the table's policies allow", async () => {
  const { Arn, KeyId } = (await kms("CreateKey")).KeyMetadata;
  const SSESpecification = { Enabled: true, SSEType: "KMS", KMSMasterKeyId: Arn } as const;
  const { TableName, Key } = await newTable("asked-keyed", {
    SSESpecification,
    StreamSpecification: { StreamEnabled: true, StreamViewType: "KEYS_ONLY" },
  });
  const { db } = await newUser("keyless", policy({ Action: "dynamodb:*" }));
  await denied(db.getItem({ TableName, Key }), /kms:Decrypt/);
  const refused = `Decrypt key/${KeyId} implicitDeny`;
  assert.deepEqual(await verdicts("keyless", "GetItem", { TableName, Key }), [
    `GetItem table/${TableName} allowed`,
    refused,
  ]);
  for (const name of ["Scan", "PartiQLSelect", "BatchGetItem", "GetRecords", "CreateBackup"]) {
    assert.deepEqual((await verdicts("keyless", name, TableName)).slice(1), [refused], name);
  }
  assert.deepEqual((await verdicts("keyless", "UpdateTable", { TableName: "asked-all", SSESpecification })).slice(1), [
    `DescribeKey key/${KeyId} implicitDeny`,
    `CreateGrant key/${KeyId} implicitDeny`,
  ]);
});

test("the caller can be named by the ARN in a denial", async () => {
  const { Role } = await root.iam.createRole({ RoleName: "asking", AssumeRolePolicyDocument: trust("000000000000") });
  await root.iam.putRolePolicy({ RoleName: "asking", PolicyName: "own", PolicyDocument: ownKeys("${aws:userid}") });
  const of = (arn: string) => verdicts(arn, "GetItem", "asked-all", { "dynamodb:LeadingKeys": `${Role!.RoleId}:ann` });
  const session = "arn:aws:sts::000000000000:assumed-role/asking";
  assert.match(
    String([await of(`${session}/ann`), await of(`${session}/bo`), await of("arn:aws:iam::000000000000:root")]),
    /allowed,.*implicitDeny,.*allowed$/,
  );
  const question = { Principal: `${session}/ann`, Operation: "GetItem", Request: { TableName: "asked-all" } };
  const [{ sentence }] = (await explainAccess(question)).Explanations;
  assert.match(sentence, /\. This holds only if the session has no policy and no tags, which its ARN does not show\.$/);
});

test("a context key is refused with a value that no request can have", async () => {
  const ask = (key: string, value: string) => verdicts("root", "Scan", "asked-all", { [key]: value });
  for (const [key, value, needed] of [
    ["aws:SourceIp", "", "an IP address, such as 192.0.2.1"],
    ["aws:vpcsourceip", "192.0.2.0/24", 'an IP address, such as 192.0.2.1, not "192.0.2.0/24"'],
    ["aws:SecureTransport", "yes", 'true or false, not "yes"'],
    ["aws:CurrentTime", "today", 'a time, such as 2026-01-31T12:00Z, not "today"'],
    ["aws:EpochTime", "", "a number of seconds"],
    ["dynamodb:LeadingKeys", "", "a value"],
  ] as const) {
    await assert.rejects(ask(key, value), { message: `The context key ${key} needs ${needed}.` });
  }
  for (const [key, value] of [
    ["aws:SourceIp", "2001:db8::1"],
    ["aws:SecureTransport", "False"],
    ["aws:CurrentTime", "2026-01-31T12:00Z"],
    ["aws:PrincipalTag/team", ""],
  ] as const) {
    assert.deepEqual(await ask(key, value), ["Scan table/asked-all allowed"]);
  }
});

test("of the questions to the explainer the trail has only those that were denied", async () => {
  await assert.rejects(verdicts("nobody-at-all", "Scan", "asked-all"), /no user or role/);
  await denied(explainAccess({ Principal: "root", Operation: "ListTables" }, await newUser("curious")));
  await pass(2000);
  const { Events } = await root.trail.lookupEvents({
    LookupAttributes: [{ AttributeKey: "EventName", AttributeValue: "ExplainAccess" }],
  });
  assert.deepEqual(
    Events!.map(({ Username }) => Username),
    ["curious"],
  );
});

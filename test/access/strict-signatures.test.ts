// What a real cluster with --strict-signatures makes of captured requests, and that honest clients are served there.
// The tests follow one cluster's life in order, because each start takes seconds.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { STS } from "@aws-sdk/client-sts";
import { authorizationOf, type Credentials, sha256 } from "@azimuth/auth/sign-request.ts";
import { formatBasicTime } from "@azimuth/auth/signature-time.ts";
import { root } from "@azimuth/local-cluster/installation.ts";
import { startLocalCluster, stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { readCredentials, readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { routerPortsOf } from "@azimuth/local-cluster/local-plan.ts";
import { fetchAsOwner } from "../owner-fetch.ts";
import { freePorts } from "../../scripts/bench/processes.ts";

const directory = mkdtempSync(join(tmpdir(), "azimuth-test-"));
after(() => stopLocalCluster(directory).finally(() => rmSync(directory, { recursive: true })));
const [vpcPort] = (await freePorts(1)) as [number];
const [region, TableName, Key] = ["eu-west-1", "Counters", { Id: { S: "a" } }];
const { cluster } = await startLocalCluster({
  directory,
  freePorts: true,
  routers: 2,
  region,
  strictSignatures: true,
  vpcEndpoints: { "vpce-office": `${vpcPort}` },
});
const [port, secondPort] = routerPortsOf(cluster.ports).map(({ endpoint }) => endpoint) as [number, number];
const key = readCredentials(directory)!;
const options = { endpoint: cluster.endpoint, region, credentials: { ...key } };
const db = new DynamoDB(options);
await db.createTable({
  TableName,
  BillingMode: "PAY_PER_REQUEST",
  KeySchema: [{ AttributeName: "Id", KeyType: "HASH" }],
  AttributeDefinitions: [{ AttributeName: "Id", AttributeType: "S" }],
});
const addOne = { TableName, Key, UpdateExpression: "ADD n :one", ExpressionAttributeValues: { ":one": { N: "1" } } };
const body = JSON.stringify(addOne);

type Headers = Readonly<Record<string, string>>;

interface Signing {
  readonly signed?: Headers;
  /** Sent, and left out of the signature. */
  readonly unsigned?: Headers;
  readonly scope?: string;
  readonly by?: Credentials;
  readonly time?: number;
}

/** An UpdateItem that adds one. Each has a signature of its own. */
function sign({ signed, unsigned = {}, scope = region, by = key, time: now = Date.now() }: Signing = {}): Headers {
  const time = formatBasicTime(now);
  const usual = { host: `127.0.0.1:${port}`, "x-amz-date": time, "x-amz-target": "DynamoDB_20120810.UpdateItem" };
  const all = { ...usual, "content-type": "application/x-amz-json-1.0", "x-case": randomUUID(), ...signed };
  const headers = Object.fromEntries(Object.entries(all).filter(([name]) => !(name in unsigned)));
  const parts = {
    method: "POST",
    path: "/",
    query: [],
    headers,
    bodyHash: sha256(body),
    time,
    region: scope,
    service: "dynamodb",
  };
  return { ...headers, ...unsigned, authorization: authorizationOf(parts, by) };
}

async function send(headers: Headers, to = port): Promise<string> {
  const sent = request({ host: "127.0.0.1", port: to, method: "POST", headers, agent: false }).end(body);
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  const { __type: type, message } = (await json(response)) as Headers;
  return response.statusCode === 200 ? "done" : `${type!.split("#").at(-1)}: ${message}`;
}

/** How much was added since the last call. */
async function added(): Promise<number> {
  return Number((await db.deleteItem({ TableName, Key, ReturnValues: "ALL_OLD" })).Attributes?.["n"]?.N ?? 0);
}

async function azimuth(...words: readonly string[]): Promise<string> {
  const program = [join(root, "packages/cli/bin/azimuth.js"), ...words, "--data", directory];
  return (await promisify(execFile)(process.execPath, program)).stdout;
}

const repeated = /^ThrottlingException: Rate exceeded: this router accepts a signature only once/;
const elsewhere =
  /^InvalidSignatureException: The request is signed for the host '.+', which is not an address of this endpoint/;

test("a captured request is executed once, at whichever port it is sent again", async () => {
  const captured = sign();
  const answers = await Promise.all(
    ["a", "a", "b"].map((name) => send({ ...captured, "amz-sdk-invocation-id": name })),
  );
  assert.deepEqual(answers.map((answer) => (repeated.test(answer) ? "refused" : answer)).sort(), [
    "done",
    "refused",
    "refused",
  ]);
  assert.match(await send(captured), repeated);
  for (const other of [secondPort, vpcPort]) assert.match(await send(captured, other), elsewhere);
  assert.equal(await added(), 1);
});

test("a request from a clock that is a little ahead is executed when its time has come, and once", async () => {
  const time = Date.now() + 2000;
  const captured = sign({ time });
  const answers = await Promise.all(
    [send(captured), send(captured)].map(async (sent) => [await sent, Date.now()] as const),
  );
  assert.deepEqual(answers.map(([answer, at]) => answer === "done" && at >= time - (time % 1000)).sort(), [
    false,
    true,
  ]);
  assert.match(
    await send(sign({ time: Date.now() + 120_000 })),
    /^InvalidSignatureException: Signature not yet current/,
  );
  assert.equal(await added(), 1);
});

test("the root key has to sign for this host, this region and the operation, and a session its token", async () => {
  const { Credentials: session } = await new STS(options).getSessionToken({});
  const by = { accessKeyId: session!.AccessKeyId!, secretAccessKey: session!.SecretAccessKey! };
  const token = { "x-amz-security-token": session!.SessionToken! };
  const cases: readonly (readonly [Signing, RegExp])[] = [
    [{ signed: { host: "dynamodb.eu-west-1.amazonaws.com" } }, elsewhere],
    [{ signed: { host: "127.0.0.1" } }, elsewhere],
    [{ scope: "us-east-1" }, /Credential should be scoped to a valid region, not 'us-east-1'/],
    [{ unsigned: { "x-amz-target": "DynamoDB_20120810.UpdateItem" } }, /'X-Amz-Target' must be a 'SignedHeader'/],
    [{ signed: token }, /^UnrecognizedClientException/],
    [{ by, unsigned: token }, /'X-Amz-Security-Token' must be a 'SignedHeader'/],
  ];
  for (const [signing, refusal] of cases) assert.match(await send(sign(signing)), refusal);
  assert.equal(await added(), 0);
  assert.equal(await send(sign({ by, signed: token })), "done");
  for (const to of [port, secondPort, vpcPort])
    assert.equal(await send(sign({ signed: { host: `LocalHost:${to}` } }), to), "done");
  assert.equal(await added(), 4);
});

test("equal calls of one second are all executed: at once with a signed name, else by retries", async () => {
  await Promise.all(Array.from({ length: 20 }, () => db.updateItem(addOne)));
  const nameless = new DynamoDB({ ...options, maxAttempts: 10 });
  const dropNames = (next: (call: unknown) => unknown) => (call: { request: { headers: Record<string, string> } }) => {
    for (const name of ["amz-sdk-invocation-id", "amz-sdk-request"]) delete call.request.headers[name];
    return next(call);
  };
  nameless.middlewareStack.addRelativeTo(dropNames as never, {
    relation: "before",
    toMiddleware: "httpSigningMiddleware",
  });
  const answers = await Promise.all([1, 2, 3].map(() => nameless.updateItem(addOne)));
  assert.ok(answers.some(({ $metadata }) => $metadata.attempts! > 1));
  assert.equal(await added(), 23);
});

test("the console and the commands are served, the commands also while the first router is down", async () => {
  const asked = {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: '{"operation":"ListTables","input":{}}',
  };
  const answers = await Promise.all(
    [1, 2, 3, 4].map(() => fetchAsOwner(directory, `${cluster.console}/api/requests`, asked)),
  );
  assert.deepEqual(
    answers.map(({ status }) => status),
    [200, 200, 200, 200],
  );
  assert.match(await azimuth("trail"), /CreateTable/);
  await azimuth("kill", "router-1");
  assert.match(await azimuth("trail"), /CreateTable/);
  await azimuth("kill", "router-2");
  await assert.rejects(
    azimuth("trail"),
    /did not execute LookupEvents: nothing listens there, does the cluster run\?\n/,
  );
});

test("the setting is remembered until it is turned off, and a restart does not make a used request good again", async () => {
  await stopLocalCluster(directory);
  await azimuth("start");
  const captured = sign();
  assert.equal(await send(captured), "done");
  await stopLocalCluster(directory);
  assert.match(await azimuth("start"), /signatures +are valid once/);
  assert.equal(readLocalCluster(directory)!.ports.endpoint, port);
  assert.match(await send(captured), /Signature expired: \w+ is now earlier|^ThrottlingException/);
  assert.equal(await added(), 1);
  await stopLocalCluster(directory);
  assert.doesNotMatch(await azimuth("start", "--no-strict-signatures"), /valid once/);
  assert.equal(await send(captured), "done");
  await assert.rejects(
    azimuth("start", "--strict-signatures", "--no-auth"),
    /Give --strict-signatures or --no-auth, not both/,
  );
});

// Runs the sample applications on a real cluster with lost responses, throttling and partial batches. A drill must
// report the bug of every wrong application with the right message, and nothing for a fixed one. One round runs by
// default; `AZIMUTH_ROUNDS=10 npm test -- sample-applications` runs ten and counts.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { CreateTableCommand, DynamoDBClient, PutItemCommand, waitUntilTableExists } from "@aws-sdk/client-dynamodb";
import { DynamoDBDocumentClient } from "@aws-sdk/lib-dynamodb";
import { depsOfCluster } from "@azimuth/drills/run/cluster-deps.ts";
import type { DrillDeps } from "@azimuth/drills/run/drill-deps.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { startDrill } from "@azimuth/drills/run/timed/run-drill.ts";
import { singleRegionTypes, type SingleRegionType } from "@azimuth/drills/spec/ignore-rules.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { startTestCluster, type TestCluster } from "../cluster/test-cluster.ts";
import { samples, type SampleDeps } from "./sample-applications.ts";
import { hangMs } from "../wait.ts";

// eslint-disable-next-line node/no-process-env
const rounds = Number(process.env["AZIMUTH_ROUNDS"] ?? 1);
/** Half of the responses are lost, so with these counts only one round in a million misses the bug. */
const timesInRound: Partial<Readonly<Record<SingleRegionType, number>>> = {
  "applied twice": 20,
  "retry failed its own condition": 30,
};
const faults: readonly FaultSpec[] = [
  { kind: "responses", effect: "lost", percent: 50, table: samples["applied twice"].table },
  { kind: "responses", effect: "lost", percent: 50, table: samples["retry failed its own condition"].table },
  { kind: "responses", effect: "partial", table: samples["left unprocessed"].table },
  { kind: "responses", effect: "ThrottlingException", table: samples["no back-off"].table },
  { kind: "index-lag", ms: 30_000 },
];

const messages: Readonly<Record<SingleRegionType, RegExp>> = {
  "applied twice":
    /^UpdateItem on Visits \(id .+\) counted (twice|[34] times)\. .+ and the database added (once more|each time)\.$/,
  "retry failed its own condition":
    /^PutItem on Names \(id .+\) failed with .+ it was the call itself that had made its condition false\./,
  "stale read": /^Query on the index by-customer of Orders did not show what the same client had written to id /,
  "lost update": /^PutItem on Stock \(id .+\) at .+ undid what another call had written to "pieces" at /,
  "left unprocessed": /^BatchWriteItem at .+ as UnprocessedItems, and the application never retried (it|them): /,
  "ignored page": /^Scan on Invoices at .+ returned a page with LastEvaluatedKey, and the application never asked /,
  "no back-off": /^PutItem on Jobs \(id .+\) was sent 30 times in a row .+ after ThrottlingException: /,
};

let cluster: TestCluster;
let deps: DrillDeps;
let service: DrillDeps["service"];

before(async () => {
  cluster = await startTestCluster();
  const { url: endpoint, ...credentials } = cluster.endpoint;
  service = { endpoint, region: cluster.cluster.region, credentials };
  const outside = {
    clock: createRealClock(),
    random: createRealRandom(),
    fetchJson: createFetchJson(cluster.cluster.tls),
  };
  deps = depsOfCluster({ ...outside, runCommand: undefined }, cluster.cluster, service);
  const client = new DynamoDBClient(service);
  await Promise.all(singleRegionTypes.map((kind) => createTable(client, samples[kind].table)));
  for (const id of "abcde") {
    await client.send(
      new PutItemCommand({ TableName: "Invoices", Item: { id: { S: id }, pdf: { S: "x".repeat(300_000) } } }),
    );
  }
  client.destroy();
});

after(() => cluster?.stop());

async function createTable(client: DynamoDBClient, TableName: string): Promise<void> {
  const names = TableName === samples["stale read"].table ? ["id", "customer"] : ["id"];
  await client.send(
    new CreateTableCommand({
      TableName,
      BillingMode: "PAY_PER_REQUEST",
      KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
      AttributeDefinitions: names.map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
      ...(names.length === 1
        ? {}
        : {
            GlobalSecondaryIndexes: [
              {
                IndexName: "by-customer",
                KeySchema: [{ AttributeName: "customer", KeyType: "HASH" }],
                Projection: { ProjectionType: "ALL" },
              },
            ],
          }),
    }),
  );
  await waitUntilTableExists({ client, maxWaitTime: hangMs / 1000, minDelay: 1, maxDelay: 1 }, { TableName });
}

/** Each run has its own clients, because an SDK client stops retrying when its retry quota is used up. */
async function run(kind: SingleRegionType, version: "wrong" | "fixed", round: number): Promise<void> {
  const client = DynamoDBDocumentClient.from(new DynamoDBClient(service));
  const hastyClient = DynamoDBDocumentClient.from(new DynamoDBClient({ ...service, maxAttempts: 1 }));
  const sampleDeps: SampleDeps = { client, hastyClient };
  // A call may fail after retries.
  await Promise.all(
    Array.from({ length: timesInRound[kind] ?? 1 }, (_, time) =>
      samples[kind][version](sampleDeps, `${version}-${round}-${time}`).catch(() => undefined),
    ),
  );
  client.destroy();
  hastyClient.destroy();
}

/** Runs one drill on all applications concurrently, each on its own table. */
async function runRound(version: "wrong" | "fixed", round: number): Promise<DrillVerdict> {
  const meanwhile = async (): Promise<void> => {
    for (const fault of faults) assert.deepEqual((await deps.inject(fault)).problems, []);
    await Promise.all(singleRegionTypes.map((kind) => run(kind, version, round)));
  };
  const drill = {
    name: version,
    description: "",
    load: undefined,
    steadyMs: 0,
    steps: [],
    recoveryMs: 2_500,
    assertions: [],
  };
  const verdict = await startDrill(deps, drill, { meanwhile }).verdict;
  // No fixed application reads a global index.
  const withoutIndex = 'Untested: the fault "changes reach global indexes 30000 ms later" affected no request.';
  assert.equal(verdict.why, version === "fixed" ? withoutIndex : null);
  assert.ok(verdict.stats.calls >= singleRegionTypes.length, "the applications have worked");
  return verdict;
}

/** Asserts `holds` for each type of finding in every round. */
async function countRounds(
  version: "wrong" | "fixed",
  holds: (kind: SingleRegionType, verdict: DrillVerdict) => boolean,
): Promise<void> {
  const counts = new Map(singleRegionTypes.map((kind) => [kind, 0]));
  const unexpected: string[] = [];
  for (let round = 1; round <= rounds; round++) {
    const verdict = await runRound(version, round);
    for (const kind of singleRegionTypes) {
      if (holds(kind, verdict)) counts.set(kind, (counts.get(kind) as number) + 1);
      else unexpected.push(`round ${round}, ${kind}: ${messagesOn(kind, verdict).join(" ") || "nothing found"}`);
    }
    unexpected.push(
      ...verdict.guarantees.filter((guarantee) => guarantee.result === "violated").map(({ message }) => message),
    );
  }
  const done = version === "wrong" ? "detected" : "clean";
  if (rounds > 1) {
    for (const [kind, count] of counts) process.stdout.write(`${kind}: ${version} ${done} in ${count} of ${rounds}\n`);
  }
  assert.deepEqual(unexpected, []);
}

function messagesOn(kind: SingleRegionType, { findings, warnings }: DrillVerdict): readonly string[] {
  // The traffic does not show whether an application looks at the item that comes with a failed condition.
  return [...findings, ...warnings.filter((warning) => warning.type !== "retry failed its own condition")]
    .filter(({ table }) => table === samples[kind].table)
    .map((finding) => `${finding.type}: ${finding.message}`);
}

test("each wrong application gets the expected finding and no other", () =>
  countRounds("wrong", (kind, { findings, warnings }) => {
    const isCertain = ["applied twice", "lost update", "left unprocessed"].includes(kind);
    const own = [...findings, ...warnings].filter(({ table }) => table === samples[kind].table);
    assert.ok(
      own.every(({ level }) => (level === "error") === isCertain),
      kind,
    );
    return own.length > 0 && own.every((finding) => finding.type === kind && messages[kind].test(finding.message));
  }));

test("no fixed application gets a finding", () =>
  countRounds("fixed", (kind, verdict) => messagesOn(kind, verdict).length === 0));

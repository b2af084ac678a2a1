// Runs the sample applications on a real cluster whose answers get lost, are throttled or come only in part. A drill must
// convict every wrong one of its mistake, with the sentence that explains it, and no mended one of anything. One round of
// drills runs as a test; `AZIMUTH_ROUNDS=10 npm test -- sample-applications` runs ten and counts.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { CreateTableCommand, DynamoDBClient, PutItemCommand, waitUntilTableExists } from "@aws-sdk/client-dynamodb";
import { DynamoDBDocumentClient } from "@aws-sdk/lib-dynamodb";
import { depsOfCluster } from "@azimuth/drills/cluster-deps.ts";
import type { DrillDeps } from "@azimuth/drills/drill-deps.ts";
import type { DrillVerdict } from "@azimuth/drills/drill-verdict.ts";
import { findingKinds, type FindingKind } from "@azimuth/drills/findings/finding.ts";
import { startDrill } from "@azimuth/drills/run-drill.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { startTestCluster, type TestCluster } from "../cluster/test-cluster.ts";
import { samples, type SampleDeps } from "./sample-applications.ts";

// eslint-disable-next-line node/no-process-env
const rounds = Number(process.env["AZIMUTH_ROUNDS"] ?? 1);
const roundMsMax = 120_000;
/** Half of the answers are lost: often enough that every round meets it but one in a million. */
const timesInRound: Partial<Readonly<Record<FindingKind, number>>> = { "applied twice": 20, "own refusal": 30 };
const faults: readonly FaultSpec[] = [
  { kind: "answers", disturbance: "lost", percent: 50, table: samples["applied twice"].table },
  { kind: "answers", disturbance: "lost", percent: 50, table: samples["own refusal"].table },
  { kind: "answers", disturbance: "partly", table: samples["left unprocessed"].table },
  { kind: "answers", disturbance: "ThrottlingException", table: samples["no back-off"].table },
  { kind: "index-lag", ms: 30_000 },
];

const sentences: Readonly<Record<FindingKind, RegExp>> = {
  "applied twice": /^UpdateItem on Visits \(id .+\) counted (twice|[34] times)\. .+ and the service added (once more|each time)\.$/,
  "own refusal": /^PutItem on Names \(id .+\) failed with .+ it was the call itself that had made its condition false\./,
  "stale read": /^Query on the index by-customer of Orders did not show what the same client had written to id /,
  "lost update": /^PutItem on Stock \(id .+\) at .+ undid what another call had written to "pieces" at /,
  "left unprocessed": /^BatchWriteItem at .+ as UnprocessedItems, and the application never sent (it|them) again: /,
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
  const outside = { clock: createRealClock(), random: createRealRandom(), fetchJson: createFetchJson(cluster.cluster.tls) };
  deps = depsOfCluster({ ...outside, runCommand: undefined }, cluster.cluster, service);
  const client = new DynamoDBClient(service);
  await Promise.all(findingKinds.map((kind) => createTable(client, samples[kind].table)));
  for (const id of "abcde") {
    await client.send(new PutItemCommand({ TableName: "Invoices", Item: { id: { S: id }, pdf: { S: "x".repeat(300_000) } } }));
  }
  client.destroy();
}, { timeout: 180_000 });

after(() => cluster?.stop());

async function createTable(client: DynamoDBClient, TableName: string): Promise<void> {
  const names = TableName === samples["stale read"].table ? ["id", "customer"] : ["id"];
  await client.send(new CreateTableCommand({
    TableName, BillingMode: "PAY_PER_REQUEST", KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: names.map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    ...(names.length === 1 ? {} : { GlobalSecondaryIndexes: [{
      IndexName: "by-customer", KeySchema: [{ AttributeName: "customer", KeyType: "HASH" }],
      Projection: { ProjectionType: "ALL" },
    }] }),
  }));
  await waitUntilTableExists({ client, maxWaitTime: 60, minDelay: 1, maxDelay: 1 }, { TableName });
}

/** With clients of its own, as an SDK stops to repeat calls when too many of a client have failed. */
async function run(kind: FindingKind, version: "wrong" | "mended", round: number): Promise<void> {
  const client = DynamoDBDocumentClient.from(new DynamoDBClient(service));
  const hastyClient = DynamoDBDocumentClient.from(new DynamoDBClient({ ...service, maxAttempts: 1 }));
  const sampleDeps: SampleDeps = { client, hastyClient };
  // A call may fail for good after all its attempts.
  await Promise.all(Array.from({ length: timesInRound[kind] ?? 1 }, (_, time) =>
    samples[kind][version](sampleDeps, `${version}-${round}-${time}`).catch(() => undefined)));
  client.destroy();
  hastyClient.destroy();
}

/** One drill on all applications at once, each on its own table. */
async function judgeRound(version: "wrong" | "mended", round: number): Promise<DrillVerdict> {
  const meanwhile = async (): Promise<void> => {
    for (const fault of faults) assert.deepEqual((await deps.strike(fault)).problems, []);
    await Promise.all(findingKinds.map((kind) => run(kind, version, round)));
  };
  const drill = { name: version, description: "", load: undefined, steadyMs: 0, steps: [], recoveryMs: 2_500, claims: [] };
  const verdict = await startDrill(deps, drill, { meanwhile }).verdict;
  assert.notEqual(verdict.outcome, "none", verdict.why ?? "");
  assert.ok(verdict.sight.calls >= findingKinds.length, "the applications have worked");
  return verdict;
}

/** In how many rounds it held for each kind. */
async function countRounds(
  version: "wrong" | "mended", holds: (kind: FindingKind, verdict: DrillVerdict) => boolean,
): Promise<void> {
  const counts = new Map(findingKinds.map((kind) => [kind, 0]));
  const unexpected: string[] = [];
  for (let round = 1; round <= rounds; round++) {
    const verdict = await judgeRound(version, round);
    for (const kind of findingKinds) {
      if (holds(kind, verdict)) counts.set(kind, (counts.get(kind) as number) + 1);
      else unexpected.push(`round ${round}, ${kind}: ${sentencesOn(kind, verdict).join(" ") || "nothing found"}`);
    }
    unexpected.push(...verdict.debts.filter((guarantee) => guarantee.verdict === "broken").map(({ sentence }) => sentence));
  }
  const done = version === "wrong" ? "convicted" : "acquitted";
  if (rounds > 1) {
    for (const [kind, count] of counts) process.stdout.write(`${kind}: ${version} ${done} in ${count} of ${rounds}\n`);
  }
  assert.deepEqual(unexpected, []);
}

function sentencesOn(kind: FindingKind, { mistakes, warnings }: DrillVerdict): readonly string[] {
  // The traffic does not show whether an application looks at the item that comes with a failed condition.
  return [...mistakes, ...warnings.filter((warning) => warning.kind !== "own refusal")]
    .filter(({ table }) => table === samples[kind].table).map((mistake) => `${mistake.kind}: ${mistake.sentence}`);
}

test("each wrong application is convicted of its own mistake and no other", { timeout: rounds * roundMsMax }, () =>
  countRounds("wrong", (kind, { mistakes, warnings }) => {
    const isCertain = ["applied twice", "lost update", "left unprocessed"].includes(kind);
    const own = [...mistakes, ...warnings].filter(({ table }) => table === samples[kind].table);
    assert.ok(own.every(({ level }) => (level === "error") === isCertain), kind);
    return own.length > 0 && own.every((mistake) => mistake.kind === kind && sentences[kind].test(mistake.sentence));
  }));

test("no mended application is convicted of anything", { timeout: rounds * roundMsMax }, () =>
  countRounds("mended", (kind, verdict) => sentencesOn(kind, verdict).length === 0));

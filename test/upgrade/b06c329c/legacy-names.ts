// Observes the JSON in which a checkout lists and reports the faults that have legacy names: `answers` for `responses`,
// `disturbance` for `effect`, and `partly` for `partial`. Programs compare these values, so a later version must give
// equal JSON, apart from times and added members.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import type * as Library from "@azimuth/cli/library/library.ts";
import type { FaultInput } from "@azimuth/faults/published-types.ts";
import type { Checkout, ClientOptions } from "../a6441abb/checkout.ts";
import { eventually, until } from "../../wait.ts";
import { agentClient, callConsole, outputOf } from "./console.ts";

const standard = { kind: "responses", effect: "partial", table: "Kept" } as const;
const legacy = { kind: "answers", disturbance: "partly", table: "Other" } as const;
const times = new Set(["at", "since", "until", "began", "ended"]);
/** The members that 0.8.0 has added to an ended fault. */
const additions = new Set(["injectedAt", "interruption", "properties"]);
const measurements = / after [^:]+|; in the first [^"]+/g;
const names = /^(answers|responses|partly|partial)$|^(answers|responses) (all|router-\d) /;

/** Injects faults by both names through the console, the host agent and the command. The table Kept must exist. */
export async function observeFaults(checkout: Checkout, options: ClientOptions) {
  const callAgent = agentClient(checkout);
  const { to: from } = await callConsole(checkout, "history");
  const injected = [
    await callConsole(checkout, "faults", standard),
    await callConsole(checkout, "faults", legacy),
    await callAgent("faults", { ...standard, table: "Third" }),
    await callAgent("faults", { ...legacy, table: "Fourth" }),
    outputOf(checkout, "fault responses --effect partial --table Fifth"),
    outputOf(checkout, "answers --disturbance partly --table Sixth"),
    outputOf(checkout, "fault responses --effect late --ms 5 --table Seventh"),
    outputOf(checkout, "fault endpoint --effect reset --table Eighth"),
  ];
  await writeBatch(options);
  const { kinds } = await callConsole(checkout, "fault-kinds");
  const logged = { table: "Kept", operation: "BatchWriteItem", limit: 1 };
  const active = {
    injected,
    "/api/faults": await callConsole(checkout, "faults"),
    "/api/fault-kinds": namesIn(kinds),
    "/api/now": namesIn((await callConsole(checkout, "now")).faults),
    "/api/request-log": namesIn(await callConsole(checkout, "request-log", logged)),
    "the agent's /faults": (await callAgent("faults")).faults,
    "faults --json": JSON.parse(outputOf(checkout, "faults --json")),
    "explain --json": namesIn(JSON.parse(outputOf(checkout, "explain --last --operation BatchWriteItem --json"))),
  };
  const healed = await callConsole(checkout, "heal", { id: "answers all partly Kept" });
  outputOf(checkout, "heal");
  const readEnded = async () =>
    ((await callConsole(checkout, "history")).faults as { since: number; ended: unknown }[])
      .filter((each) => each.since >= from && each.ended !== null)
      .toSorted((one, other) => one.since - other.since);
  await until("the history has the ended faults", async () => (await readEnded()).length === injected.length);
  const ended = (await callAgent("faults/ended")).faults.filter(({ since }) => since >= from);
  const events = outputOf(checkout, "events --kind fault --json")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .filter(({ at }) => at >= from)
    .map(({ id: _id, ...event }) => JSON.stringify(comparable(event)).replace(measurements, ""));
  return comparable({
    ...active,
    healed,
    "the agent's /faults/ended": ended,
    "/api/history": await readEnded(),
    "events --json": events.toSorted(),
  });
}

/** Starts a cluster with the library of the checkout in `root`. Returns its exports, and what it says of faults. */
export async function observeLibrary(root: string) {
  const load = (path: string) => import(pathToFileURL(join(root, "packages/cli/src", path)).href);
  const library: typeof Library = await load("library/library.ts");
  await using cluster = await library.startCluster({ inMemory: true, singleProcess: true });
  await new DynamoDB(cluster.clientOptions).createTable({
    TableName: "Kept",
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  });
  await writeBatch(cluster.clientOptions);
  const verdict = await cluster.verdict(
    async () => {
      await cluster.fault(standard);
      await writeBatch(cluster.clientOptions);
    },
    { seed: 1 },
  );
  await cluster.fault(legacy as FaultInput);
  await cluster.loseResponse("UpdateItem");
  await cluster.throttle("Query");
  await cluster.failRequests("Scan");
  await cluster.delayResponses(5, "GetItem");
  return {
    exports: [library, await load("testing/node-test.ts"), cluster, verdict].flatMap((each, position) =>
      Object.keys(each).map((name) => `${["azimuth-db", "node-test", "cluster", "verdict"][position]}.${name}`),
    ),
    faults: comparable({ listed: await cluster.faults(), judged: verdict.faults }),
  };
}

/** Returns the members of a large document that name a fault of responses or its effect, each with its path. */
export function namesIn(json: unknown): readonly string[] {
  const found = new Set<string>();
  const visit = (value: unknown, path: string): void => {
    if (Array.isArray(value)) for (const element of value) visit(element, `${path}[]`);
    else if (typeof value === "object" && value !== null)
      for (const [name, member] of Object.entries(value)) visit(additions.has(name) ? null : member, `${path}.${name}`);
    else if (names.test(String(value)) || /\.(disturbance|legacyName)$/.test(path)) found.add(`${path} is ${value}`);
  };
  visit(json, "$");
  return [...found].toSorted();
}

function comparable(json: unknown): unknown {
  const replace = (name: string, value: unknown) => {
    if (additions.has(name)) return undefined;
    return times.has(name) && value !== null ? typeof value : value;
  };
  return JSON.parse(JSON.stringify(json, replace));
}

async function writeBatch(options: ClientOptions): Promise<void> {
  const db = new DynamoDB(options);
  const Kept = ["a", "b"].map((id) => ({ PutRequest: { Item: { id: { S: id } } } }));
  await eventually(() => db.batchWriteItem({ RequestItems: { Kept } })).finally(() => db.destroy());
}

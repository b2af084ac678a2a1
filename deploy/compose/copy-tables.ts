// Copies the tables and items that an emulator's own scripts have created into the cluster. Such scripts call the
// emulator on its loopback address, so nothing can redirect them. A table that the cluster has is updated, as by
// a changed file of --tables.
//   node deploy/compose/copy-tables.ts --from http://aws-others:4566 --to http://aws:4566
import { openForDeclaredTables } from "@azimuth/console/control/open-database.ts";
import type { ServiceDeps } from "@azimuth/runs/loads/service-client.ts";
import { parseFlags } from "@azimuth/foundation/flags.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { Database } from "@azimuth/harness/data/database.ts";
import type { Json } from "@azimuth/harness/data/item.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import { applyTables, type AppliedTables } from "@azimuth/harness/tables/apply-tables.ts";
import { openAppliedTables } from "@azimuth/harness/tables/real-applied-tables.ts";
import { tableSetup, valueAt, type TableSetup } from "@azimuth/harness/tables/table-setup.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { sendSigned } from "@azimuth/operator/signed-client.ts";
import { runMain, say } from "./main.ts";

/** An emulator has a database for each region. These are the regions that every AWS account has. */
const regions = [
  "us-east-1",
  "us-east-2",
  "us-west-1",
  "us-west-2",
  "eu-west-1",
  "eu-west-2",
  "eu-west-3",
  "eu-central-1",
  "eu-north-1",
  "ap-northeast-1",
  "ap-northeast-2",
  "ap-northeast-3",
  "ap-southeast-1",
  "ap-southeast-2",
  "ap-south-1",
  "ca-central-1",
  "sa-east-1",
];
/** The key of LocalStack's default account. */
const credentials = { accessKeyId: "test", secretAccessKey: "test" };
const pollMs = 500;
const requestMs = 60_000;
const scriptsMsMax = 300_000;
/** The time for the scripts of an emulator that does not say when they have ended. */
const unknownScriptsMs = 20_000;

if (import.meta.main)
  await runMain("tables", async () => {
    const required = { kind: "text", required: true } as const;
    const flags = parseFlags({ from: required, to: required }, process.argv.slice(2), {});
    await copyTables(
      { clock: createRealClock(), random: createRealRandom(), fetchJson: createFetchJson() },
      { ...flags, record: openAppliedTables("/tables/copied-tables.json") },
      say,
    );
    process.exit(0);
  });

export async function copyTables(
  deps: ServiceDeps,
  { from, to, record }: { readonly from: string; readonly to: string; readonly record: AppliedTables },
  report: (message: string) => void,
): Promise<void> {
  await untilScriptsEnd(deps, from);
  const tableByName = new Map<string, TableSetup>();
  for (const region of regions) {
    const send: Database["call"] = async (operation, input) => {
      const result = await sendSigned(
        deps.fetchJson,
        { endpoint: from, region, credentials },
        {
          operation,
          input,
          invocationId: "copy",
          userAgent: "azimuth",
          now: deps.clock.wallNow(),
          timeoutMs: requestMs,
        },
      );
      if (result.kind === "ok") return result.body as Json;
      throw new Error(`${operation} failed at ${from}: ${result.kind === "error" ? result.message : result.reason}`);
    };
    // An emulator that runs without DynamoDB has nothing to copy.
    const names = await new Database(send).listTables().catch((error: Error) => void report(error.message));
    if (names === undefined) break;
    for (const name of names) if (!tableByName.has(name)) tableByName.set(name, await readTable(send, from, name));
  }
  const client = openForDeclaredTables(deps, { endpoint: to, region: "us-east-1", credentials });
  const options = { ...client, record, notify: report, onUpdating: client.onProgress };
  for (const name of await applyTables([...tableByName.values()], client.send, options)) report(`Copied ${name}.`);
  if (tableByName.size === 0) report(`${from} has no table in its default account.`);
}

/** LocalStack reports its scripts at the first path since version 1.1, and at the second before that. */
async function untilScriptsEnd({ clock, fetchJson }: ServiceDeps, emulator: string): Promise<void> {
  let respondedAt = Infinity;
  for (const giveUpAt = clock.now() + scriptsMsMax; clock.now() < giveUpAt; await sleep(clock, pollMs)) {
    const [hooks, health] = await Promise.all(
      ["/_localstack/init/ready", "/health"].map(async (path) => {
        const reply = await fetchJson(`${emulator}${path}`, { timeoutMs: requestMs });
        if (reply.kind === "reply") respondedAt = Math.min(respondedAt, clock.now());
        return reply.kind === "reply" ? reply.body : undefined;
      }),
    );
    const states = [valueAt(hooks, "completed"), valueAt(health, "features", "initScripts")].filter(
      (state) => state !== undefined,
    );
    if (
      states.length === 0
        ? clock.now() - respondedAt >= unknownScriptsMs
        : states.every((state) => state === true || state === "initialized")
    )
      return;
  }
  throw new Error(`The scripts of ${emulator} did not end within ${scriptsMsMax / 1_000} s.`);
}

async function readTable(send: Database["call"], file: string, TableName: string): Promise<TableSetup> {
  const definition = {
    ...((await send("DescribeTable", { TableName }))?.["Table"] as Json),
    ...(await send("DescribeTimeToLive", { TableName })),
  };
  const pages: Json[][] = [];
  let ExclusiveStartKey: unknown;
  do {
    const page = await send("Scan", { TableName, ConsistentRead: true, ExclusiveStartKey });
    pages.push(page?.["Items"] as Json[]);
    ExclusiveStartKey = page?.["LastEvaluatedKey"];
  } while (ExclusiveStartKey);
  return tableSetup({ file, line: 1 }, (...path) => valueAt(definition, ...path), pages.flat());
}

// Runs six real nodes under load, with random faults, planned operations and background jobs at the same time.
//   node scripts/run.cjs test/soak/main.ts [--minutes 60] [--seed SEED]
// It passes if every kind of fault and operation took place, the cluster then becomes fully replicated by itself,
// Porcupine accepts every history, and the replicas are equal. A short run lacks some kinds, and so fails.
// It needs Go. The seed chooses the faults and operations, but real timing differs between runs.
// A failure leaves the cluster's logs and the histories in the folders that the first line names.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { createClient } from "../cluster/load.ts";
import { startTestCluster } from "../cluster/test-cluster.ts";
import { buildChecker, checkWithBoth } from "../sdks/porcupine/checkers.ts";
import { untilReplicated } from "../until-replicated.ts";
import { Jobs } from "./jobs.ts";
import { Operator, say } from "./operator.ts";
import { Rounds } from "./rounds.ts";

const { values: flags } = parseArgs({
  options: { minutes: { type: "string", default: "60" }, seed: { type: "string", default: String(Date.now()) } },
});
assert.ok(Number(flags.minutes) > 0, "--minutes is a positive number.");
await buildChecker();
const folder = mkdtempSync(join(tmpdir(), "azimuth-soak-"));
const cluster = await startTestCluster({ nodesPerZone: 2, partitionsPerTable: 2 });
say(`The seed is ${flags.seed}. The cluster is in ${cluster.directory}, and the histories go to ${folder}.`);
const interrupt = new Promise<never>((_, reject) => {
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => reject(new Error(`It received ${signal}.`)));
});
try {
  await Promise.race([soak(), interrupt]);
  await cluster.stop();
  rmSync(folder, { recursive: true });
  say("The run passed.");
} catch (error) {
  say(`The run with the seed ${flags.seed} failed: ${(error as Error).stack}`);
  await stopLocalCluster(cluster.directory);
  process.exitCode = 1;
}
// After a failure, the other loops are still running.
process.exit();

async function soak(): Promise<void> {
  const requestHandler = { requestTimeout: 30_000, throwOnRequestTimeout: true };
  const client = createClient(cluster.endpoint, { maxAttempts: 1, requestHandler });
  const loads = [new Rounds(client, "registers"), new Rounds(client, "transactions")];
  for (const load of loads) await load.setUp();
  const operator = new Operator(cluster);
  const jobs = new Jobs(cluster.endpoint, operator, folder);
  const random = createSeededRandom(flags.seed);
  const [faults, operations] = [random.split("faults"), random.split("operations")];
  const end = performance.now() + Number(flags.minutes) * 60_000;
  const isOver = () => performance.now() > end;
  async function repeat(work: () => Promise<void>): Promise<void> {
    while (!isOver()) await work();
  }
  await Promise.all([
    ...loads.map((load) => load.run(isOver)),
    repeat(() => operator.injectFaults(faults)),
    repeat(() => operator.operate(operations)),
    repeat(() => jobs.runCycle()),
  ]);
  for (const [kind, count] of operator.countByKind) say(`${String(count).padStart(4)} × ${kind}`);

  await untilReplicated(() => cluster.overview());
  say("Every partition has a leader and three current replicas.");
  for (const load of loads) await check(load);
  say((await operator.azimuth("scrub")).trim());
  assert.deepEqual(operator.listMissing(), [], "Some kinds of faults or operations never took place.");
}

async function check(load: Rounds): Promise<void> {
  const histories = await load.finish();
  const verdicts = await checkWithBoth(folder, load.kind, histories);
  const rejected = verdicts.filter(({ porcupine, ours }) => porcupine !== "valid" || ours !== "valid");
  assert.equal(rejected.length, 0, rejected.map(({ explanation }) => explanation).join("\n"));
  const counts = Object.entries(Object.groupBy(histories.flat(), ({ type }) => type));
  const summary = counts.map(([type, events]) => `${events.length} ${type}`).join(", ");
  say(`Both checkers accept all ${histories.length} histories of ${load.kind}: ${summary}.`);
}

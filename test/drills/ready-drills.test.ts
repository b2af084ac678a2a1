// Runs built-in drills on a real local cluster from the command line. Each must pass, because the database and the
// built-in loads are correct. Two run by default; `AZIMUTH_DRILLS=all npm test -- ready-drills` runs all of drills/.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { ClusterHistory, ClusterNow } from "@azimuth/console/cluster-watch.ts";
import type { ListedDrill } from "@azimuth/console/drill-archive.ts";
import { readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { startLocalCluster, stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { fetchAsOwner } from "../owner-fetch.ts";
import { modeOptions } from "../cluster/cluster-mode.ts";
import { drillsToTry, runDrill, summaryOf } from "./drill-command.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-drills-"));
const data = join(folder, "data");

before(async () => void (await startLocalCluster({ directory: data, freePorts: true, ...modeOptions() })));

after(async () => {
  await stopLocalCluster(data);
  rmSync(folder, { recursive: true, force: true });
});

// eslint-disable-next-line node/no-process-env
for (const drill of drillsToTry(process.env["AZIMUTH_DRILLS"])) {
  test(`the drill ${drill} passes`, async () => {
    const run = await runDrill(drill, { folder, where: ["--data", data] });
    process.stdout.write(`${summaryOf(drill, run)}\n`);
    assert.equal(run.code, 0, run.output);
    assert.match(readFileSync(join(folder, "drill-reports", `${drill}.xml`), "utf8"), /<testsuite[^>]* failures="0"/);
  });
}

test("a drill runs an application, loses exactly its third response, and notices that it died", async () => {
  const programs = join(import.meta.dirname, "..", "explore", "programs");
  writeFileSync(
    join(folder, "worker.mjs"),
    `import { db } from ${JSON.stringify(join(programs, "shop.mjs"))};
for (;;) {
  await db.put({ TableName: "Visits", Item: { id: "worker" } });
  await new Promise((done) => setTimeout(done, 50));
}`,
  );
  writeFileSync(
    join(folder, "worker.yaml"),
    `name: worker
setup: '"${process.execPath}" "${join(programs, "counter.mjs")}" setup'
steady: 2s
steps: [{ fault: responses, effect: lost, operation: PutItem, nth: 3, attempts: 3, for: 4s }]
recovery: 3s
assertions: [recovery: 5s]
`,
  );
  const where = ["--data", data, "--seed", "7", "--", process.execPath, "worker.mjs"];
  const environment = { ...process.env, AWS_MAX_ATTEMPTS: "3" };
  const { code, output, verdict } = await runDrill("worker.yaml", { folder, where, environment });
  assert.equal(code, 1, output);
  assert.deepEqual([verdict?.seed, verdict?.faults[0]?.touched, verdict?.application?.code], [7, 3, 1], output);
  assert.deepEqual(
    verdict?.assertions.map(({ result }) => result),
    ["failed", "failed"],
    output,
  );
  assert.match(output, /the last call ended at/);
});

const fetchConsole = (path: string) => fetchAsOwner(data, `${readLocalCluster(data)?.console}${path}`);
const askConsole = async (path: string) => (await fetchConsole(path)).json();

test("the console's first visitor sees the five zone kills of a drill from the command line", async () => {
  const zones = ["az-1", "az-2", "az-3", "az-1", "az-2"];
  writeFileSync(
    join(folder, "five.yaml"),
    `name: five
load: { counter: 20 }
steady: 1s
steps: [${zones.map((zone, position) => `{ at: ${position * 1_500}ms, fault: kill, target: ${zone}, for: 300ms }`).join(", ")}]
recovery: 1s
`,
  );
  const { verdict, output } = await runDrill("five.yaml", { folder, where: ["--data", data] });
  assert.ok(verdict !== undefined, output);
  const { began, ended } = verdict.times;
  const { seenFaults, events } = (await askConsole("/api/now")) as ClusterNow;
  const bands = seenFaults.filter(({ since }) => since >= began);
  assert.deepEqual(
    bands.map(({ sentence }) => sentence).toSorted(),
    zones.map((zone) => `${zone} is killed`).toSorted(),
  );
  for (const band of bands)
    assert.ok(band.ended !== null && band.ended > band.since && band.ended <= ended, JSON.stringify(band));
  assert.equal(events.filter(({ at, sentence }) => at >= began && /^az-\d is killed/.test(sentence)).length, 5);
  const { traffic, faults } = (await askConsole("/api/history")) as ClusterHistory;
  assert.ok(
    faults.some(({ fault }) => fault.kind === "answers"),
    "the faults of the earlier drills are kept",
  );
  const answered = traffic
    .filter(({ from }) => from >= began - 1_000)
    .reduce((sum, second) => sum + second.answered, 0);
  assert.ok(
    answered > 0 && traffic[0]!.from < began - 1_000,
    "the traffic of this drill and of the earlier ones is kept",
  );
});

test("the console lists the drills of the command line, and serves the same reports", async () => {
  const {
    runs: [last, before],
  } = (await askConsole("/api/drills/runs")) as { runs: readonly ListedDrill[] };
  assert.deepEqual(
    [last?.name, last?.source, before?.name, before?.outcome],
    ["five", "command line", "worker", "failed"],
  );
  assert.deepEqual(
    last?.stages.slice(2, 4).map(({ title, state }) => [title, state]),
    [
      ["az-1 is killed for 0.3 s", "done"],
      ["az-2 is killed for 0.3 s", "done"],
    ],
  );
  const report = await fetchConsole(`/api/drills/report/${last.id}`);
  assert.equal(await report.text(), readFileSync(join(folder, "drill-reports", "five.html"), "utf8"));
});

// The verdict of `drill observe` on faults that Docker causes agrees with an SDK client's own account of its calls.
// AZIMUTH_CONTAINER_TESTS=short runs only the first trial, and arguments select trials by their names.
//   .ci/containers test/compose/check-outside.ts
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { copyFileSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { promisify } from "node:util";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import type { OutsideFaults } from "@azimuth/faults/outside-fault.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { createClient, createTable } from "../cluster/load.ts";
import { untilReplicated } from "../until-replicated.ts";
import { until } from "../wait.ts";
import { KeyClient, type Calls } from "./key-client.ts";
import { withProject, type Project } from "./project.ts";

interface Trial {
  readonly verdict: DrillVerdict;
  readonly text: string;
  readonly calls: Calls;
}

const root = join(import.meta.dirname, "..", "..");
const credentials = { accessKeyId: "AKIAAZIMUTHCOMPOSE00", secretAccessKey: "azimuth-compose-secret" };
const isShort = process.env["AZIMUTH_CONTAINER_TESTS"] === "short";
const zone = "node-2 node-5 router-2";
const downMs = 10_000;
const cutMs = 16_000;
/** The console dates a partition by connections, whose attempts to open take up to 3 s and a pause. */
const toleranceMs = 5_000;
/** The limits on times are wide, because the speed of the machine is not the subject. */
const assertions = ["errors: 0%", "outage: 60s", "recovery: 60s"].map((each) => `--assert '${each}'`).join(" ");
const trials = [lostZone, lostZoneAgain, nodeStaysDown, nodesOfTwoZones, cutZone];
const named = trials.filter(({ name }) => process.argv.includes(name));
const folder = mkdtempSync(join(tmpdir(), "azimuth-outside-"));
let project: Project;
let client: KeyClient;

const api = async <Body>(path: string) => (await (await fetch(`${project.consoleUrl}/api/${path}`)).json()) as Body;
const status = () => api<ClusterStatus>("status");

try {
  copyFileSync(join(root, "docker-compose.yml"), join(folder, "docker-compose.yml"));
  await withProject(
    { name: "azimuth-outside", folder, down: "docker compose down -v -t 0 --remove-orphans" },
    async (started) => {
      project = started;
      await project.run("docker compose up -d --no-build --wait");
      const sdk = createClient({ url: `http://127.0.0.1:${project.ports["AZIMUTH_PORT"]}`, ...credentials });
      await createTable(sdk, "Things");
      client = new KeyClient(sdk, "Things", 3);
      try {
        for (const trial of named.length > 0 ? named : trials.slice(0, isShort ? 1 : undefined)) await trial();
      } finally {
        await client.stop();
      }
      assert.ok((await client.readBack()) > 0);
      assert.deepEqual(client.stale, []);
    },
  );
} finally {
  rmSync(folder, { recursive: true });
}

async function lostZone(name = "a zone is killed and started"): Promise<void> {
  const trial = await observe(name, async () => {
    await kill(zone, isShort ? downMs / 2 : downMs);
    await start(zone);
  });
  const { verdict, text, calls } = trial;
  assert.match(text, /az-2 stopped responding \(not injected\): ended with a restart/);
  assert.match(text, /router-2 vanished/);
  assertChecked(trial);
  if (calls.failures.length > 0) return assert.notEqual(verdict.outcome, "passed", text);
  // On an overloaded machine, processes that are slow to reconnect appear as further faults.
  if (verdict.faults.some(({ outside }) => outside?.cause !== "no-response")) return assert.match(text, /overloaded/);
  // A call that needed its last attempt, or the lack of any retry, is a reason to doubt that none has failed.
  if (!/last attempt|client abandons/.test(verdict.why ?? "")) assert.equal(verdict.outcome, "passed", text);
}

function lostZoneAgain(): Promise<void> {
  return lostZone("the same zone is killed again");
}

async function nodeStaysDown(): Promise<void> {
  const { verdict, text } = await observe("node-2 stays down, and then node-3 is down too", async () => {
    await kill(zone, downMs);
    await start("node-5 router-2");
    await wait(downMs);
    await kill("node-3", downMs);
    await start("node-3 node-2");
  });
  const [ofZone, ofStraggler, ofOther] = ["az-2", "node-2", "node-3"].map(
    (name) => verdict.faults.find(({ fault }) => fault.startsWith(`${name} stopped responding`)) ?? assert.fail(text),
  );
  assert.ok(ofZone!.ended < ofOther!.began && ofStraggler!.ended > ofOther!.began + downMs, text);
}

async function nodesOfTwoZones(): Promise<void> {
  const nodes = "node-2 node-5 node-3 node-6";
  const trial = await observe("the nodes of two zones are killed", async () => {
    await kill(nodes, 2 * downMs);
    await start(nodes);
  });
  const { verdict, text, calls } = trial;
  assert.deepEqual([verdict.outcome, verdict.stats.failed], ["failed", calls.failures.length], text);
  assertChecked(trial);
}

async function cutZone(): Promise<void> {
  const env = { ...process.env, COMPOSE_PROJECT_NAME: project.name };
  const partition = async (action: string) => {
    const began = Date.now();
    await promisify(execFile)(join(root, "deploy", "partition"), [action, "az-3"], { env });
    return { began, ended: Date.now() };
  };
  let [cut, heal] = [
    { began: 0, ended: 0 },
    { began: 0, ended: 0 },
  ];
  const trial = await observe("az-3 is cut off", async () => {
    cut = await partition("cut");
    await wait(cutMs);
    heal = await partition("heal");
  });
  const { verdict, text } = trial;
  const { began, ended } = verdict.faults.find(({ outside }) => outside?.cause === "partition") ?? assert.fail(text);
  const seconds = (...times: readonly number[]) => times.map((at) => ((at - cut.began) / 1000).toFixed(1)).join(" to ");
  say(`cut at ${seconds(cut.began, cut.ended)} s, healed at ${seconds(heal.began, heal.ended)} s`);
  say(`the verdict has the fault from ${seconds(began, ended)} s`);
  assert.ok(Math.abs(began - cut.began) < toleranceMs && ended > heal.began && ended < heal.ended + toleranceMs, text);
  assert.ok(verdict.stats.failed <= trial.calls.failures.length, text);
  if (trial.calls.failures.length > 0) assert.notEqual(verdict.outcome, "passed", text);
  assertChecked(trial);
}

/** Observes the client while `cause` runs, and until the cluster is whole again. */
async function observe(name: string, cause: () => Promise<void>): Promise<Trial> {
  await untilReplicated(status);
  const container = `${project.name}-observer`;
  const { reports, finished } = await beginObservation(container);
  const calls = client.beginPhase();
  await cause();
  await until("the faults have ended", async () =>
    (await api<OutsideFaults>("outside-faults")).faults.every(({ ended }) => ended !== null),
  );
  await untilReplicated(status);
  await wait(2_000);
  client.beginPhase();
  await project.run(`docker kill --signal TERM ${container}`);
  const text = await finished;
  const [report = assert.fail(text)] = globSync(join(folder, reports, "*.json"));
  const verdict = JSON.parse(readFileSync(report, "utf8")) as DrillVerdict;
  const { failed, retried } = verdict.stats;
  say(`${name}: ${verdict.outcome}${verdict.why ? `. ${verdict.why}` : ""}`);
  for (const { fault, began, ended } of verdict.faults) say(`  ${fault} for ${((ended - began) / 1000).toFixed(1)} s`);
  say(`  verdict: ${failed} failed, ${retried} retried`);
  say(
    `  client:  ${calls.failures.length} failed, ${calls.retried} retried, slowest ${Math.round(calls.slowestMs)} ms`,
  );
  return { verdict, text, calls };
}

/** A cluster that has just started can be too slow for a steady state, so that is tried several times. */
async function beginObservation(container: string): Promise<{ reports: string; finished: Promise<string> }> {
  for (let attempt = 1; ; attempt++) {
    const [reports, observing] = [`reports-${Date.now()}`, Promise.withResolvers<undefined>()];
    const finished = project.run(
      `docker compose run --rm --no-deps --name ${container} azimuth drill observe ${assertions} --reports ${reports} || true`,
      0,
      (output) => output.includes("Observing") && observing.resolve(undefined),
    );
    const output = await Promise.race([observing.promise, finished]);
    if (output === undefined) return { reports, finished };
    assert.ok(attempt < 5 && output.includes("overloaded"), output);
  }
}

function assertChecked({ verdict, text }: Trial): void {
  assert.deepEqual(
    verdict.guarantees.map(({ result }) => result),
    ["held"],
    text,
  );
  assert.doesNotMatch(text, /calls during the faults were checked|client gave up/);
}

async function kill(services: string, forMs: number): Promise<void> {
  await project.run(`docker compose kill ${services}`);
  await wait(forMs);
}

/** Compose would also start, and wait for, the services on which these depend. */
async function start(services: string): Promise<void> {
  await project.run(`docker start ${services.replaceAll(/\S+/g, `${project.name}-$&-1`)}`);
  await until(`${services} run`, async () => {
    const { nodes, routers } = await status();
    return [...nodes, ...routers].every(({ name, state }) => state === "running" || !services.includes(name));
  });
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

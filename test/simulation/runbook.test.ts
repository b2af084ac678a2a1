// Plays every built-in incident on a simulated cluster like that of Docker Compose, with and without the mitigations
// that the runbook advises. None may fail a call, and the debrief must judge them by what they did.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { nodeActionCommand } from "@azimuth/cluster/control/commands.ts";
import { causes } from "@azimuth/console/incident/causes.ts";
import { countingAttempts } from "@azimuth/console/incident/count-attempts.ts";
import { buildDebrief } from "@azimuth/console/incident/debrief.ts";
import { adviceFor, type Advice } from "@azimuth/console/incident/effects/advice.ts";
import { actionText } from "@azimuth/console/incident/effects/effect-wording.ts";
import { readIncidentFile } from "@azimuth/console/incident/incident-file.ts";
import type { HiddenFault, IncidentRecord } from "@azimuth/console/incident/incident-record.ts";
import { BatchJob, createTable, incidentTable, raiseTableLimit } from "@azimuth/console/incident/incident-table.ts";
import { planIncident, type IncidentPlan, type PlannedStep } from "@azimuth/console/incident/plan-incident.ts";
import { SimulatedCluster } from "@azimuth/experiments/run/simulated-cluster.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { LoadRunner } from "@azimuth/runs/loads/run-load.ts";
import { ServiceClient } from "@azimuth/runs/loads/service-client.ts";
import { within } from "@azimuth/simulation/checks/within.ts";
import { DrillFaults } from "@azimuth/simulation/faults/drill-faults.ts";
import { ProcessClock } from "@azimuth/simulation/world/virtual-time.ts";
import { action, places, recordOf } from "../../services/console/test/incident-records.ts";
import { plan as planExperiment } from "../../tools/experiments/test/simulate.ts";

const folder = new URL("../../drills/mystery/", import.meta.url);
const seeds = Number(process.env["AZIMUTH_SEEDS"] ?? 1);
const times = { settleMs: 5_000, steadyMs: 5_000, untilActionMs: 30_000, afterActionMs: 30_000, drainMs: 20_000 };
const service = {
  endpoint: "http://simulation",
  region: "us-east-1",
  isAnonymous: true,
  credentials: { accessKeyId: "simulation", secretAccessKey: "simulation" },
};

for (const file of readdirSync(folder)) {
  test(`the runbook's mitigations make ${file} no worse`, async () => {
    for (let seed = 1; seed <= seeds; seed++) await checkIncident(await planOf(file, seed));
  });
}

async function planOf(name: string, seed: number): Promise<IncidentPlan> {
  const file = await readIncidentFile(readFileSync(new URL(name, folder), "utf8"));
  const plan = typeof file === "string" ? file : planIncident(file, { seed, places, hasBalancer: true });
  return typeof plan === "string" ? assert.fail(plan) : plan;
}

async function checkIncident(plan: IncidentPlan): Promise<void> {
  const advice = plan.steps.flatMap((step) => adviceFor(plan, faultOf(step, 0)));
  assert.notDeepEqual(advice, [], "the runbook advises something");
  let control: Played | undefined;
  // A fault of requests selects others in each run, so only the runs that mitigate it can be compared.
  const isRandom = plan.steps.length > 1 && plan.steps.some(({ cause }) => causes[cause].scope === "routers");
  const choices = [advice, ...(advice.length > 1 && !isRandom ? advice.map((each) => [each]) : [])];
  for (const actions of choices) {
    const { record, failed } = await play(plan, actions);
    const debrief = buildDebrief(record);
    const context = `seed ${plan.seed}, ${actions.map(actionText).join(" and ")}: ${JSON.stringify(debrief.actions)}`;
    assert.notEqual(debrief.mitigation, "harmed", context);
    if (failed === 0 && debrief.mitigation === "no measurable effect" && debrief.recovery !== "not recovered") continue;
    control ??= await playWithoutActions(plan);
    assert.ok(failed <= control.failed, `${failed} calls failed instead of ${control.failed}; ${context}`);
    if (actions === advice && buildDebrief(control.record).recovery === "not recovered")
      assert.deepEqual([debrief.mitigation, debrief.recovery], ["helped", "mitigated"], context);
  }
}

type Played = Awaited<ReturnType<typeof play>>;

/** Also checks that an action which was recorded, but never applied, gets neither credit nor blame. */
async function playWithoutActions(plan: IncidentPlan): Promise<Played> {
  const control = await play(plan, []);
  const { mitigation = "", actions } = buildDebrief({
    ...control.record,
    actions: [action("raise-limit", null, control.actedAt / 1_000)],
  });
  assert.match(mitigation, /no measurable effect|cannot tell/, `seed ${plan.seed}: ${JSON.stringify(actions)}`);
  return control;
}

function faultOf({ cause, where }: PlannedStep, began: number): HiddenFault {
  return { cause, where, sentence: "", began, ended: null };
}

/** Returns the record, and the number of calls that failed after their retries and ended after the actions. */
async function play(plan: IncidentPlan, actions: readonly Advice[]) {
  const random = createSeededRandom(`runbook ${plan.seed}`);
  const [point] = planExperiment("cluster: { nodesPerZone: 2 }\nsteady: 1s\nmeasures: [elections]").points;
  const cluster = new SimulatedCluster(point!, random);
  await cluster.start();
  const { world, operator, balancer } = cluster;
  const wait = (ms: number) => world.advance(world.now() + ms);
  const clock = new ProcessClock(world.time, (run) => run());
  const deps = { clock, random: random.split("incident"), fetchJson: balancer.fetchJson };
  const admin = new ServiceClient(deps, service, "admin");
  await within(world, 60_000, createTable(clock, admin), "the table was not created");
  await wait(times.settleMs);

  const record: IncidentRecord = recordOf({ seconds: [], ended: null, ...(!plan.isMasking && { isMaskingOff: true }) });
  const clients = { ...deps, fetchJson: countingAttempts(deps, record.seconds) };
  const spec = { ...plan.drill.load!, kv: { ...plan.drill.load!.kv!, table: incidentTable } };
  const load = new LoadRunner(clients, {
    spec,
    service,
    plan: { regions: [service.region], witness: undefined, consistency: "EVENTUAL" },
    random: random.split("calls"),
    pendingMax: Infinity,
    recordsRequests: true,
  });
  const job = new BatchJob();
  load.start(times.steadyMs + times.untilActionMs + times.afterActionMs);
  void job.run(clock, new ServiceClient(clients, service, "batch-job", 6_000));
  const faults = new DrillFaults(world, random.split("faults"));
  if (!plan.isMasking) faults.inject({ kind: "pause-masking" });
  await wait(times.steadyMs);

  const steps = plan.steps.map((step) => {
    if (step.kind === "surge") job.surge = step.load;
    const injected = step.kind === "fault" ? faults.inject(step.fault) : undefined;
    return { fault: faultOf(step, clock.wallNow()), injected };
  });
  record.faults.push(...steps.map(({ fault }) => fault));
  balancer.noteCrashes();
  await wait(times.untilActionMs);

  const [actedAt, since] = [clock.wallNow(), clock.now()];
  for (const { name, place } of actions) {
    const target = place ?? "";
    record.actions.push(action(name, place, actedAt / 1_000));
    if (name === "drain")
      operator.send(nodeActionCommand(target, name), (outcome) => assert.equal(outcome?.refused, undefined));
    if (name === "shift") faults.inject({ kind: name, target });
    if (name === "raise-limit") void raiseTableLimit(admin);
    if (name === "pause-job") job.stop();
    // The runbook restarts only processes that are down or hang, which need no permission.
    if (name === "restart") faults.inject({ kind: name, target });
    for (const { fault, injected } of steps) {
      if (!(name === "restart" ? fault.where.includes(target) : name === "pause-job")) continue;
      injected?.end();
      fault.ended = actedAt;
    }
    balancer.noteCrashes();
  }
  await wait(times.afterActionMs);
  record.ended = clock.wallNow();
  job.stop();
  for (const until = world.now() + times.drainMs; !load.isIdle && world.now() < until;) await wait(500);
  const failed = load.requests.filter(({ hasSucceeded, ended }) => !hasSucceeded && ended > since).length;
  return { record, actedAt, failed };
}

// The column of the verdict matrix for a mystery incident, which injects its hidden fault itself and has a built-in load.
// The damage is planted in the calls of an application that runs beside that load.
import assert from "node:assert/strict";
import { claimCluster } from "../../services/console/src/control/claim-cluster.ts";
import { DrillArchive } from "../../services/console/src/drill-archive.ts";
import { DrillOrders } from "../../services/console/src/drill-orders.ts";
import { FaultMask } from "../../services/console/src/incident/fault-mask.ts";
import type { IncidentDeps } from "../../services/console/src/incident/incident-deps.ts";
import { readIncidentFile } from "../../services/console/src/incident/incident-file.ts";
import { IncidentRun } from "../../services/console/src/incident/incident-run.ts";
import { placesOf } from "../../services/console/src/incident/places.ts";
import { planIncident } from "../../services/console/src/incident/plan-incident.ts";
import type { Column, Refused } from "./matrix.ts";
import { callRows, mapRows, userRows, type Shown } from "./rows.ts";
import { fileOf, offerCalls, traffic, type Way } from "./runs.ts";

const mystery = "load: { kv: 2 }\nmystery: { within: 0s }";

const incident: Way<Shown> = async (trial) => {
  const { clock, random, fetchJson, members, service } = trial.cluster;
  const file = accepted(await readIncidentFile(fileOf(trial, mystery)));
  const plan = accepted(planIncident(file, { seed: 1, places: placesOf(members), hasBalancer: false }));
  const archive = new DrillArchive(clock);
  const deps: IncidentDeps = {
    clock,
    random,
    fetchJson,
    builtInDrills: () => [],
    status: trial.deps.readStatus as IncidentDeps["status"],
    access: { open: async () => service },
    drills: { archive, orders: new DrillOrders(clock, archive) },
    mask: new FaultMask(fetchJson, members),
    signals: { wake() {}, history: [] },
    log: { unexpected: (_source, error) => assert.ifError(error) },
  };
  const claim = accepted(await claimCluster(deps, members, "the incident"));
  const run = new IncidentRun(deps, { ...members, timeoutMs: 2_000, actionTimeoutMs: 30_000 }, service, plan, claim);
  trial.startApplication();
  await run.run(() => {});
  const { outcome, reasons } = run.record.check ?? assert.fail("The incident has no verdict.");
  return { outcome, why: reasons.join(" "), assertions: resultsIn(archive.reportOf(run.record.id)), guarantees: [] };
};

/** Returns the assertions and guarantees of an HTML report, which is all that an incident keeps of them. */
function resultsIn(report = ""): Shown["assertions"] {
  const results = { passed: "passed", held: "passed", failed: "failed", violated: "failed" } as const;
  return [...report.matchAll(/<li><b [^>]*>(passed|held|failed|violated)<\/b> <div>(?:Expected: )?([^<]*)/g)].map(
    ([, label, name = ""]) => ({ name, result: results[label as keyof typeof results], actual: "" }),
  );
}

function accepted<Value>(read: Value | string): Value {
  return typeof read === "string" ? assert.fail(read) : read;
}

function refusedFile(reason: string, more: string, message: RegExp): Refused {
  const text = `name: matrix\nsteps: [{ fault: pause, target: node-2, for: 1s }]\n${mystery}\n${more}`;
  return { reason, isRefused: async () => message.test(String(await readIncidentFile(text))) };
}

const service = `service: { url: "http://shop.test" }\n${traffic}`;

export const incidentColumn: Column = {
  ...mapRows(callRows, (row) => offerCalls(row, incident)),
  ...mapRows(userRows, (row) =>
    "assertion" in row
      ? refusedFile("an incident has no service", `assertions: [${row.assertion}]`, /needs a service/)
      : refusedFile("an incident has no service", service, /a drill with "service" has no "load"/),
  ),
  "alarm-state": refusedFile("only a template has it", "assertions: [alarm-state: failures]", /unknown assertion/),
  command: refusedFile("the console runs no commands", "assertions: [command: ./audit]", /runs no commands/),
  exit: refusedFile("the console starts no application", "run: ./app", /"load" or "run", not both/),
};

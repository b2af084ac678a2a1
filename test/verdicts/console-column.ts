// The columns of the verdict matrix for the console's drills: a stored one, and a manual one. The console judges an
// application's calls itself. It orders the drill of a service in the zones from that service's runner.
import assert from "node:assert/strict";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { startDrill } from "@azimuth/drills/run/timed/run-drill.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import type { HttpReply } from "@azimuth/operator/http.ts";
import { planObservation } from "../../packages/cli/src/drills/observe-plan.ts";
import { DrillManager, type DrillTargets } from "../../services/console/src/drill-manager.ts";
import type { RunnerReply } from "../../services/console/src/runner-protocol.ts";
import type { Cell, Column, Offered, Refused } from "./matrix.ts";
import { MockCluster } from "./mock-cluster.ts";
import { callRows, mapRows, userRows, type UserRow } from "./rows.ts";
import {
  composed,
  drillOfFile,
  fileOf,
  offerCalls,
  offerUsers,
  runByHand,
  runCalls,
  runUsers,
  type Way,
} from "./runs.ts";

function openConsole({ clock, random, fetchJson, members, service }: MockCluster, stored = ""): DrillManager {
  const deps = { clock, random, fetchJson, builtInDrills: () => [{ name: "matrix", text: stored }] };
  const access = { open: async () => service } as DrillTargets["access"];
  return new DrillManager(deps, { cluster: members, access, hasService: () => false });
}

function assertStarted({ status, body }: HttpReply): void {
  assert.equal(status, 200, JSON.stringify(body));
}

async function verdictOf(manager: DrillManager): Promise<DrillVerdict> {
  return ((await manager.verdict()) as { readonly verdict: DrillVerdict }).verdict;
}

/** Starts a drill while a service's runner polls, and returns the order that the runner gets. */
async function orderOf(cluster: MockCluster, body: object): Promise<RunnerReply["order"]> {
  const manager = openConsole(cluster);
  const poll = () => manager.orders.takePoll({ service: "shop" }).body as RunnerReply;
  poll();
  assertStarted(await manager.start(body));
  return poll().order;
}

const stored: Way = async (trial) => {
  const manager = openConsole(trial.cluster, fileOf(trial));
  trial.startApplication();
  assertStarted(await manager.start({ name: "matrix" }));
  return verdictOf(manager);
};

/** As in the built-in drills, the assertions about users are the file's `serviceAssertions`. */
const storedWithService: Way = async (trial) => {
  const order = await orderOf(trial.cluster, { document: fileOf(trial, "", "serviceAssertions") });
  assert.equal(order?.kind, "document");
  return startDrill(trial.deps, drillOfFile(order.text, { composed })).verdict;
};

function refusedDocument(reason: string, more: string, message: RegExp): Refused {
  const document = `name: matrix\nsteps: [{ fault: pause, target: node-2, for: 1s }]\n${more}`;
  return {
    reason,
    async isRefused() {
      const { status, body } = await openConsole(new MockCluster()).start({ document });
      return status === 400 && message.test(JSON.stringify(body));
    },
  };
}

export const storedColumn: Column = {
  ...mapRows(callRows, (row) => offerCalls(row, stored)),
  ...mapRows(userRows, (row) => offerUsers(row, storedWithService)),
  "alarm-state": refusedDocument("only a template has it", "assertions: [alarm-state: failures]", /unknown assertion/),
  command: refusedDocument("the console runs no commands", "assertions: [command: ./audit]", /runs no commands/),
  exit: refusedDocument("the console starts no application", "run: ./app", /runs no commands/),
};

/** The rows about users while no service is in the zones. */
export const rowsWithoutService = Object.entries(userRows).flatMap(([check, row]) =>
  "assertion" in row
    ? { check, entry: refusedDocument("nothing could judge it", `assertions: [${row.assertion}]`, /needs a service/) }
    : [],
);

const manual: Way = async (trial) => {
  const { cluster, fault } = trial;
  const manager = openConsole(cluster);
  trial.startApplication();
  assertStarted(await manager.start({}));
  await sleep(cluster.clock, 3_500);
  await cluster.inject(fault);
  await sleep(cluster.clock, fault.forMs);
  manager.check();
  return verdictOf(manager);
};

/** The runner's command for a manual drill is `azimuth drill observe`. */
const manualWithService: Way = async (trial) => {
  assert.equal((await orderOf(trial.cluster, {}))?.kind, "manual");
  return runByHand(trial, planObservation(trial.cluster.clock, { forMs: undefined, assertions: [] }, composed));
};

/** The default limits are wider than those of the rows, so that only some damage is sure to exceed them. */
function offerWithDefault(row: UserRow, exceeds: (cell: Cell) => boolean): Offered {
  const expected: UserRow["expected"] = (cell) => {
    if (cell.time === "during" || cell.time === "after") return exceeds(cell) ? "failed" : "any";
    // `user recovery` is a default too, and fails only for failures that the steady state lacks.
    return cell.extent !== "key" ? "not passed" : cell.time === "always" ? "baseline" : "any";
  };
  return offerUsers({ ...row, expected }, manualWithService);
}

const isTotal = ({ extent }: Cell): boolean => extent === "all";
const isLasting = ({ extent, time }: Cell): boolean => extent !== "key" && time === "after";

/** Returns the entry of a check that a manual drill lacks. All such entries share one undamaged run. */
function notAmongDefaults(run: () => Promise<DrillVerdict>): (row: unknown, check: string) => Refused {
  let verdict: Promise<DrillVerdict> | undefined;
  return (_row, check) => ({
    reason: "its assertions are fixed",
    async isRefused() {
      const { drill, application } = await (verdict ??= run());
      return application === null && drill.assertions.every(({ kind }) => kind !== check);
    },
  });
}

export const manualColumn: Column = {
  ...mapRows(
    callRows,
    notAmongDefaults(() => runCalls(callRows.errors, manual)),
  ),
  ...mapRows(
    userRows,
    notAmongDefaults(() => runUsers(userRows.routes, manualWithService)),
  ),
  errors: offerCalls(callRows.errors, manual),
  recovery: offerCalls(callRows.recovery, manual),
  findings: offerCalls(callRows.findings, manual),
  guarantees: offerCalls(callRows.guarantees, manual),
  userErrors: offerWithDefault(userRows.userErrors, isTotal),
  userLatency: offerWithDefault({ ...userRows.userLatency, name: /p90/ }, isTotal),
  userOutage: offerWithDefault(userRows.userOutage, isLasting),
  userRecovery: offerWithDefault(userRows.userRecovery, isLasting),
  routes: offerUsers(userRows.routes, manualWithService),
  // A loss fails the drill without an assertion.
  lost: offerUsers({ ...userRows.lost, name: /request is lost|as in the steady state/ }, manualWithService),
};

// Tests what a drill checks without being asked to, and that a pass names what it has left out.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { History } from "../src/evidence/history.ts";
import { buildVerdict } from "../src/judge/build-verdict.ts";
import type { DrillVerdict } from "../src/judge/drill-verdict.ts";
import { verdictText } from "../src/report/report-text.ts";
import type { Drill } from "../src/spec/drill.ts";
import { readDrillFile } from "../src/spec/file/drill-file.ts";
import { withServiceAssertions } from "../src/spec/service-drill.ts";
import { scaleTime } from "../src/spec/time-scale.ts";
import { cluster, drillOf, kill } from "./mock-cluster.ts";
import { readCase } from "./recorded-histories.ts";
import { idOf, judgeScript } from "./route-history.ts";

const lastLine = (verdict: DrillVerdict): string =>
  verdictText(verdict, { colour: false }).trimEnd().split("\n").at(-1)!;

function parse(text: string): Drill {
  const file = readDrillFile(`name: test\n${text}`);
  return file.kind === "drill" ? file.drill : assert.fail(file.message);
}

function serviceDrill(step: string, assertions = "", traffic = ""): Drill {
  const requests = "[{ send: 'PUT /orders/{id}', verify: 'GET /orders/{id}' }]";
  return withServiceAssertions(
    parse(
      `service: { run: app }\ntraffic: { requests: ${requests}, ${traffic} }\nsteps: [${step}]\nassertions: [${assertions}]`,
    ),
  );
}

/** Returns a recorded history as that of an application without a service. */
async function withoutService(name: string, fields = ""): Promise<History> {
  const { service: _service, ...history } = (await readCase(name))[0]!;
  return { ...history, drill: { ...parse(fields), steps: history.drill.steps } };
}

test("a finding fails a drill, unless its file gives a limit or ignores the finding", async () => {
  const outcomes = [];
  for (const fields of [
    "",
    "assertions: [warnings: 99]",
    "assertions: [findings: 999]",
    "ignore: [{ type: applied twice }]",
  ]) {
    outcomes.push(buildVerdict(await withoutService("retried-add", fields)).outcome);
  }
  assert.deepEqual(outcomes, ["failed", "failed", "passed", "passed"]);
});

test("a pass without a limit for findings says if it may have missed one", async () => {
  const history = await withoutService("stale-read-fixed", "ignore: [{ type: stale read }]");
  const faults = history.faults.map((fault) => ({ ...fault, spec: kill("az-1", 1_000) }));
  const lineWith = (hasDroppedBodies: boolean) =>
    lastLine(
      buildVerdict({
        ...history,
        faults,
        readBack: { ...history.readBack!, log: { ...history.readBack!.log, hasDroppedBodies } },
      }),
    );
  assert.equal(lineWith(false), "test: passed");
  assert.match(lineWith(true), /^test: passed, with gaps\. .*A finding may have been missed: the traffic exceeded/);
});

test("an assertion about users replaces only the default of its own kind", () => {
  const limitsWith = (assertions: string) =>
    serviceDrill("{ fault: kill, target: az-2, for: 5s }", assertions).assertions.flatMap((each) =>
      "msMax" in each ? `${each.kind} ${each.msMax}` : [],
    );
  assert.deepEqual(limitsWith("user errors: 10%"), ["userOutage 5000", "userRecovery 10000"]);
  assert.deepEqual(limitsWith("user outage: 9s"), ["userRecovery 10000", "userOutage 9000"]);
  assert.deepEqual(limitsWith("userOutageMs: 9s"), ["userRecovery 10000"]);
});

test("users repeat requests if responses are lost, and read their writes back if reads are stale", () => {
  const usersOf = (step: string, traffic = "") => {
    const users = serviceDrill(`{ ${step}, for: 5s }`, "", traffic).traffic!;
    return "requests" in users ? [users.retries, users.readAfterWritePercent] : [];
  };
  assert.deepEqual(usersOf("fault: responses, effect: lost"), [2, undefined]);
  assert.deepEqual(usersOf("fault: responses, effect: lost", "retries: 0"), [0, undefined]);
  assert.deepEqual(usersOf("fault: stale-reads"), [undefined, 100]);
  assert.deepEqual(usersOf("fault: kill, target: az-2"), [undefined, undefined]);
});

test("a request that a later request has deleted is not lost, unless others survive that", () => {
  const line = "PUT /orders/{id}";
  const fatesWith = (isVerified: (n: number) => boolean) => {
    const { verified } = judgeScript(
      ({ n, id, put, remove, respond }) => {
        put("Orders", { id });
        respond(201);
        if (n !== 200 && n !== 210) return;
        remove("Orders", idOf(n - 10));
        respond(204, "", { line: "DELETE /orders/{id}", sent: [idOf(n - 10)] });
      },
      { line, isVerified },
    );
    return [100, 190, 200].map((n) => verified[n]?.fate);
  };
  assert.deepEqual(
    fatesWith((n) => ![100, 190, 200].includes(n)),
    ["lost", "unverified", "unverified"],
  );
  assert.deepEqual(
    fatesWith((n) => n !== 190),
    ["kept", "lost", "kept"],
  );
});

test("the pass of a template names the actions that did not run, and a fault that was too short", async () => {
  const skipped = (name: string, reason: string) => ({ name, reason, actionId: "aws:rds:reboot-db-instances" });
  const template = { skipped: [skipped("left-out", "--skip names it")], skipsEmptyTargets: false };
  const verdict = await cluster().run({ ...drillOf({ atMs: 0, fault: kill("az-1", 1_000) }), template });
  const lineWith = (drill: Partial<Drill>, more = {}) =>
    lastLine({ ...verdict, drill: { ...verdict.drill, ...drill }, ...more });
  assert.equal(lineWith({}), "test: passed");
  assert.equal(
    lineWith({ template: { ...template, skipped: [skipped("reboot", "it concerns RDS")] } }),
    "test: passed, with gaps. The drill did not run reboot.",
  );
  const stillWaiting = { requests: 1, longestMs: 900, operation: "GetItem", tables: [], requestId: "1" };
  const resilience = { ...verdict.resilience, stillWaiting };
  assert.match(lineWith(scaleTime(verdict.drill, 0.1), { resilience }), /with gaps\. A shortened fault ended before/);
  assert.equal(lineWith(scaleTime(verdict.drill, 1), { resilience }), "test: passed");
});

test("with several regions, a pass says that no request may have needed the node of its fault", async () => {
  const history = await withoutService("stale-read-fixed", "ignore: [{ type: stale read }]");
  const requests = history.log.requests.map((each) => ({ ...each, region: "us-east-1" }));
  const lineWith = (target: string) => {
    const faults = history.faults.map((fault) => ({ ...fault, spec: kill(target, 1_000) }));
    return lastLine(buildVerdict({ ...history, faults, log: { ...history.log, requests } }));
  };
  assert.match(lineWith("node-4"), /with gaps\. .*cannot tell whether a request needed node-4; /);
  assert.doesNotMatch(lineWith("az-1"), /cannot tell whether/);
});

// Tests on virtual time that a drill passes a correct service, fails each flawed one with its cause, and gives no
// verdict without evidence.
import assert from "node:assert/strict";
import { test } from "node:test";
import { OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import { compareVariants } from "../src/judge/compare/comparison.ts";
import { readSavedReport } from "../src/judge/compare/saved-report.ts";
import { summarizeRun } from "../src/judge/compare/run-summary.ts";
import { reportHtml } from "../src/report/report-html.ts";
import { reportJunit } from "../src/report/report-junit.ts";
import { verdictText } from "../src/report/report-text.ts";
import { runVirtual, type Handler, type Model, type Process } from "./virtual-service.ts";

const order = "{ send: 'PUT /orders/{id}', verify: 'GET /orders/{id}' }";
const drill = (step: string, more = "", service = "") =>
  `name: test\nservice: { run: shop, ready: /health, ${service} }\ntraffic: { requests: [${order}] }\nsteps: [${step}]\n${more}`;
const killZone = "{ fault: kill, target: az-2, for: 10s }";
const outage = "{ fault: endpoint, effect: unavailable, for: 3s }";

/** The correct service. `around` replaces how it serves a request other than the health check. */
const shop =
  (around?: (serve: Handler, process: Process) => Handler): Model =>
  (process) => {
    const serve: Handler = async ({ method, path }) => {
      if (!(await process.call())) return 503;
      if (method === "PUT") process.items.add(path);
      return process.items.has(path) ? 200 : 404;
    };
    const handle = around?.(serve, process) ?? serve;
    return async (message) => (message.path === "/health" ? 200 : handle(message));
  };

function queue(perSecond: number, { now, sleep }: Process): () => Promise<void> {
  let freeAt = 0;
  return () => sleep((freeAt = Math.max(freeAt, now()) + 1_000 / perSecond) - now());
}

const withCapacity = (perSecond: number): Model =>
  shop((serve, process) => {
    const work = queue(perSecond, process);
    return (message) => work().then(() => serve(message));
  });

const stuckBreaker = shop((serve) => {
  let isOpen = false;
  return async (message) =>
    isOpen || (isOpen = (await serve(message)) === 503) ? [500, "<b>open</b>"] : serve(message);
});

test("a correct service passes the loss of a zone, whose instance fails users only until its health checks do", async () => {
  for (const fault of ["kill", "pause", "cut"]) {
    const { outcome, users, causes } = await runVirtual(drill(`{ fault: ${fault}, target: az-2, for: 10s }`), shop());
    assert.deepEqual(
      [outcome, causes, users.recoveryMs, users.verification?.lost],
      ["passed", ["dead instance"], 0, 0],
      fault,
    );
    assert.deepEqual(
      users.zones.map(({ failed, starts }) => [failed > 0, starts]),
      [
        [false, 1],
        [true, fault === "kill" ? 2 : 1],
        [false, 1],
      ],
    );
    assert.ok(users.outage!.ms > 1_800 && users.outage!.ms <= 3_100, `${users.outage?.ms}`);
  }
});

test("requests that time out count for the users' latency, unless the drill limits failures", async () => {
  const hangs = shop(
    (serve, { now, sleep }) =>
      (message) =>
        sleep(now() > 8_000 && now() < 10_000 ? 5_000 : 0).then(() => serve(message)),
  );
  const step = "{ fault: responses, effect: late, ms: 10, for: 5s }";
  const alone = await runVirtual(drill(step, "recovery: 2s\nassertions: [user latency: p99 1s]"), hangs);
  assert.deepEqual(alone.failures, ["failed: users' p99 latency is at most 1 s"]);
  const limited = await runVirtual(
    drill(step, "recovery: 2s\nassertions: [user latency: p99 1s, user errors: 50%]"),
    hangs,
  );
  assert.deepEqual(limited.failures, []);
});

test("a service's quick errors meet a limit on the users' latency only if the drill limits failures", async () => {
  const resultOf = async (more: string) => {
    const verdict = await runVirtual(
      drill(outage, `recovery: 3s\nassertions: [user latency: p99 5s, ${more}]`),
      shop(),
    );
    return [verdict.outcome, verdict.assertions.find(({ kind }) => kind === "userLatency")?.result];
  };
  assert.deepEqual(await resultOf("user timeouts: 1%"), ["none", "untested"]);
  assert.deepEqual(await resultOf("user outage: 5s"), ["passed", "passed"]);
  assert.deepEqual(await resultOf("userFailedPercent: 40%"), ["passed", "passed"]);
});

test("a killed instance stays in rotation as long as a silent one, at any phase of its health checks", async () => {
  // It needs no database, so it serves its users until its process ends. In every other second its checks are slow.
  const cached: Model =
    ({ sleep, now }) =>
    async ({ path }) => {
      if (path === "/health" && now() % 2_000 < 1_000) await sleep(600);
      return 200;
    };
  const lose = async (fault: string, balancer: string, steady: string) => {
    const step = `{ fault: ${fault}, target: az-2, for: 4s }`;
    const text = drill(step, `steady: ${steady}\nrecovery: 0s`, `balancer: { ${balancer} }`);
    const { users } = await runVirtual(text.replace(`[${order}]`, "[GET /products], rate: 30"), cached);
    const removalMs = users.states.find(({ state }) => state === "unhealthy")!.began - users.states[0]!.began;
    return { removalMs, failed: users.zones[1]!.failed };
  };
  for (const balancer of ["", "interval: 250ms", "unhealthyThreshold: 1"]) {
    for (const steady of ["2s", "2500ms", "3s", "3500ms"]) {
      const [killed, paused] = [await lose("kill", balancer, steady), await lose("pause", balancer, steady)];
      const message = JSON.stringify({ balancer, steady, killed, paused });
      assert.ok(Math.abs(killed.removalMs - paused.removalMs) <= 10, message);
      if (balancer === "") assert.ok(killed.failed > 0, message);
    }
  }
});

test("a health check that a kill has held does not remove the instance after its return", async () => {
  const balancer = "balancer: { timeout: 5s, unhealthyThreshold: 1 }";
  const { users } = await runVirtual(drill("{ fault: kill, target: az-2, for: 2s }", "", balancer), shop());
  const lateRemovals = users.states.filter(
    ({ state, began }) => state === "unhealthy" && began > users.states[0]!.began + 2_200,
  );
  assert.deepEqual(lateRemovals, []);
});

test("a terminated instance that still passes its health checks stays in rotation, and fails users at its exit", async () => {
  const step = "{ fault: terminate, target: instance-1, for: 8s }";
  const { users } = await runVirtual(drill(step), shop(), { exitDelayMs: 3_000 });
  const removalMs = users.states.find(({ state }) => state === "unhealthy")!.began - users.states[0]!.began;
  assert.ok(removalMs >= 4_000 && removalMs <= 5_100, `${removalMs}`);
  assert.ok(users.zones[0]!.failed > 0);
});

test("the successor of a terminated instance gets no request before it has passed a health check", async () => {
  let earlyRequests = 0;
  const startsSlowly: Model = (process) => {
    const [handle, readyAt] = [shop()(process), process.now() + 1_500];
    return async (message) => {
      if (process.now() >= readyAt) return handle(message);
      if (message.path !== "/health") earlyRequests++;
      return 503;
    };
  };
  const step = "{ fault: terminate, target: instance-1, for: 1s }";
  const { users } = await runVirtual(drill(step), startsSlowly, { exitDelayMs: 3_000 });
  assert.deepEqual([users.zones[0]!.starts, earlyRequests], [2, 0]);
});

test("a shift, a graceful stop and a restart fail nobody", async () => {
  for (const step of ["shift, for: 5s", "stop, for: 5s", "restart"]) {
    const { outcome, users } = await runVirtual(
      drill(`{ target: instance-2, fault: ${step} }`, "assertions: [user errors: 0%]"),
      shop(),
    );
    assert.deepEqual([outcome, users.zones[1]?.starts], ["passed", step.startsWith("shift") ? 1 : 2], step);
    if (step.includes("for")) assert.ok(users.zones[1]!.requests < users.zones[0]!.requests - 60, step);
  }
});

test("a shift away from a zone that is already out of rotation, as in AWS's own scenario, leaves a verdict", async () => {
  const { outcome } = await runVirtual(drill(`${killZone}, { at: 7s, fault: shift, target: az-2, for: 3s }`), shop());
  assert.equal(outcome, "passed");
});

test("requests that are acknowledged before they are stored are lost with their instance", async () => {
  const { failures, users } = await runVirtual(
    drill(killZone),
    shop(
      (serve, { sleep }) =>
        async (message) =>
          message.method === "PUT" ? (void sleep(3_000).then(() => serve(message)), 200) : serve(message),
    ),
  );
  assert.deepEqual([failures, users.verification?.lost], [["failed: no acknowledged request is lost"], 40]);
  assert.match(
    users.verification?.message ?? "",
    /^40 were acknowledged by instance-2 within (3\.9|4) s before it was killed\. .* got HTTP 404\.$/,
  );
});

test("a service that responds without waiting for its write loses a second of them, or those whose calls fail", async () => {
  const hasty = shop(
    (serve) => async (message) => (message.method === "PUT" ? (void serve(message), 200) : serve(message)),
  );
  assert.equal((await runVirtual(drill(killZone), hasty)).users.verification?.lost, 10);
  assert.match(
    (await runVirtual(drill(outage), hasty)).users.verification?.message ?? "",
    /^(89|90) were acknowledged by instances whose next DynamoDB calls got errors\./,
  );
});

test("a retry that meets its own write is a rejected call, and a pass says if no assertion limits that", async () => {
  const verdict = await runVirtual(
    drill(outage),
    shop(
      (serve, { reject }) =>
        (message) =>
          serve(message).then((status) => (status === 503 ? (reject(), 409) : status)),
    ),
  );
  assert.deepEqual(verdict.causes, ["rejected calls"]);
  assert.match(
    verdictText(verdict, { colour: false }),
    /No assertion limits the failures during a fault\.\n.*\n.*all with ConditionalCheckFailedException\. \d+ other attempts failed/,
  );
});

test("a service without spare capacity fails with a queue, and one with half as much again passes", async () => {
  const { outcome, users, causes } = await runVirtual(drill(killZone), withCapacity(11));
  assert.deepEqual([outcome, causes?.[0], users.recoveryMs], ["failed", "queue", null]);
  assert.match(
    users.causes[0]?.message ?? "",
    /instance-1 and instance-3 took up to 15 requests\/s each, against 9?\.?\d+ before/,
  );
  assert.equal((await runVirtual(drill(killZone), withCapacity(16))).outcome, "passed");
});

test("a circuit breaker that stays open fails the recovery, with errors that no failed call explains", async () => {
  const verdict = await runVirtual(drill(outage), stuckBreaker);
  assert.deepEqual(
    [verdict.outcome, verdict.causes?.[0], verdict.users.outage?.isOngoing],
    ["failed", "errors without failed calls", true],
  );
  assert.match(
    verdictText(verdict, { colour: false }),
    /^\n1 problem\n.*Errors continue[^]*\nUsers +\d+ requests, \d+ failed.*\nLost .*\nCause +\d+ failed: .*without calling DynamoDB/,
  );
  assert.ok(reportHtml(verdict).includes("HTTP 500: &lt;b&gt;open&lt;/b&gt;"));
  assert.match(reportJunit(verdict), /name="userFailures" value="\d+"[^]*users recover within[^]*<failure/);
});

test("a health check that reads the database empties a rotation that fails closed, and not one that fails open", async () => {
  const deep: Model =
    (process) =>
    async ({ path }) =>
      path === "/health" && !(await process.call()) ? 503 : 200;
  const text = (balancer: string) =>
    drill("{ fault: endpoint, effect: unavailable, for: 8s }", "assertions: [user errors: 1%]", balancer).replace(
      order,
      "GET /products",
    );
  const closed = await runVirtual(text("balancer: { failOpen: false }"), deep);
  assert.deepEqual([closed.outcome, closed.causes], ["failed", ["no healthy instance"]]);
  assert.match(
    closed.users.causes[0]?.message ?? "",
    /kept running, but failed the health check .* while DynamoDB calls failed/,
  );
  assert.equal((await runVirtual(text(""), deep)).outcome, "passed");
});

test("retries that outlast their trigger are a retry storm, also if they make some calls slow", async () => {
  const storm = shop((serve, process) => {
    const work = queue(40, process);
    return async (message) => {
      for (let attempt = 0; attempt < 8; attempt++) {
        const result = await Promise.race([work().then(() => serve(message)), process.sleep(200)]);
        if (result !== undefined) return result;
      }
      return 503;
    };
  });
  for (const callMsAt of [() => 5, (ms: number) => (ms > 9_000 && ms % 500 < 50 ? 300 : 5)]) {
    const { outcome, causes } = await runVirtual(drill("{ fault: responses, effect: late, ms: 500, for: 3s }"), storm, {
      callMsAt,
    });
    assert.deepEqual([outcome, causes?.[0]], ["failed", "retry storm"]);
  }
});

test("a fault on one zone's calls fails only that zone's users, while its health check passes", async () => {
  const { failures, users } = await runVirtual(
    drill("{ fault: endpoint, target: az-3, effect: unavailable, for: 8s }"),
    shop(),
  );
  assert.deepEqual(
    [failures, users.zones.map(({ failed }) => Math.round(failed / 10))],
    [["failed: users fail for at most 5 s"], [0, 0, 8]],
  );
  assert.match(
    users.causes[0]?.message ?? "",
    /^\d+ of \d+ DynamoDB attempts of instance-3 failed, .* The health checks kept passing\.$/,
  );
});

test("a failure after a refused host has no verdict, unless the steady state has worked without that host", async () => {
  for (const [isAlways, expected] of [
    [true, "failed"],
    [false, "none"],
  ] as const) {
    const [outside, refused] = [new OutsideHosts(), [] as string[]];
    outside.watch(() => refused.splice(0));
    const { outcome, problems } = await runVirtual(
      drill("{ fault: endpoint, target: instance-1, effect: unavailable, for: 1s }", "assertions: [crashes: 0]"),
      shop((serve, { exit }) => async (message) => {
        const status = await serve(message);
        if (isAlways || status === 503) refused.push("mail.example.test");
        return status === 503 ? (exit(3), new Promise(() => {})) : status;
      }),
      { outside },
    );
    assert.deepEqual([outcome, problems?.length === 0], [expected, !isAlways]);
  }
});

test("a drill ends without a verdict when its service's calls may no longer be repeated", async () => {
  let sent = 0;
  const { outcome, why } = await runVirtual(
    drill("{ fault: endpoint, target: instance-1, effect: unavailable, for: 60s }"),
    shop((serve) => (message) => (sent++, serve(message))),
    { refusedAtMs: 5_000 },
  );
  assert.deepEqual([outcome, why], ["none", "It has connected."]);
  assert.ok(sent > 0 && sent < 300, `${sent} requests`);
});

test("an instance that exits unexpectedly is a crash, and is restarted", async () => {
  const { users, causes, notes } = await runVirtual(
    drill("{ fault: endpoint, target: instance-1, effect: unavailable, for: 1s }"),
    shop(
      (serve, { exit }) =>
        async (message) =>
          (await serve(message)) === 503 ? (exit(3), new Promise(() => {})) : serve(message),
    ),
  );
  assert.deepEqual([causes, users.zones[0]?.crashes, users.zones[0]?.starts], [["crash"], 1, 2]);
  assert.match(
    `${users.causes[0]?.message} ${notes.join()}`,
    /instance-1 exited with code 3.*instance-1 exited unexpectedly once/,
  );
});

test("users have not recovered while their latency stays raised, although none fails", async () => {
  const { users, failures } = await runVirtual(
    drill("{ fault: shift, target: az-1, for: 1s }"),
    shop(
      (serve, { now, sleep }) =>
        (message) =>
          sleep(now() > 7_000 ? 400 : 0).then(() => serve(message)),
    ),
  );
  assert.deepEqual(
    [users.failed, users.recoveryMs, failures],
    [0, null, ["failed: users recover within 10 s of the last fault"]],
  );
});

test("a service that fails before any fault ends the drill within seconds, without a verdict", async () => {
  const { outcome, why, limitedBy, faults, elapsedMs } = await runVirtual(
    drill(killZone, "steady: 10min"),
    shop(() => async () => [500, "no"]),
  );
  assert.deepEqual([outcome, limitedBy, faults], ["none", "application", []]);
  assert.match(why ?? "", /^The service is failing before any fault: .* PUT \/orders\/{id} got HTTP 500: no\.$/);
  assert.ok(elapsedMs < 8_000, `${elapsedMs}`);
});

test("users who fail because the database is slow without a fault give no verdict", async () => {
  const { outcome, why, limitedBy } = await runVirtual(drill(killZone), shop(), {
    callMsAt: (ms) => (ms > 9_000 && ms < 27_000 ? 2_500 : 5),
  });
  assert.deepEqual([outcome, limitedBy], ["none", "machine"]);
  assert.match(why ?? "", /the machine was overloaded: DynamoDB was slow for \d+ of \d+ calls that no fault affected/);
});

test("requests that the load balancer was too busy to accept prevent a pass, and excuse a failure", async () => {
  for (const limit of ["50%", "1%"]) {
    const { outcome, why } = await runVirtual(drill(killZone, `assertions: [user errors: ${limit}]`), shop(), {
      isBusyAt: (ms) => ms > 11_000 && ms < 13_000,
    });
    assert.equal(outcome, "none", limit);
    assert.match(why ?? "", /the load balancer was too busy to accept \d+ of \d+ requests/);
  }
});

test("a verification that always passes, or never, or not at the end, gives no verdict", async () => {
  const verifying = (status: (ms: number) => number | undefined) =>
    runVirtual(
      drill(killZone),
      shop(
        (serve, { now }) =>
          async (message) =>
            (message.method === "GET" ? status(now()) : undefined) ?? serve(message),
      ),
    );
  assert.match(
    (await verifying(() => 200)).why ?? "",
    /passes before PUT \/orders\/{id} was sent, so it cannot show a loss/,
  );
  assert.match(
    (await verifying(() => 405)).why ?? "",
    /does not work: before any fault, GET \/orders\/\S+ got HTTP 405/,
  );
  for (const status of [500, 401]) {
    const { outcome, failures } = await verifying((ms) => (ms > 20_000 ? status : undefined));
    assert.deepEqual([outcome, failures], ["none", ["untested: no acknowledged request is lost"]]);
  }
});

test("a rare request whose verification has never passed is unverified, not lost", async () => {
  const rare = "{ send: 'PUT /rare/{id}', weight: 0.01, verify: 'GET /typo/{id}' }";
  const { outcome, users } = await runVirtual(drill(killZone, "seed: 1").replace(order, `${order}, ${rare}`), shop());
  assert.deepEqual([outcome, users.verification?.lost], ["none", 0]);
  assert.match(users.verification?.problem ?? "", /^GET \/typo\/\S+ got HTTP 404$/);
});

test("an error for only some verifications is a loss, as in a service that responds to a missing item with 500", async () => {
  const { users } = await runVirtual(
    drill(killZone),
    shop((serve, { now, name }) => async (message) => {
      if (message.method === "PUT" && name === "instance-1" && now() > 10_000 && now() < 11_000) return 200;
      return (await serve(message)) === 200 ? 200 : 500;
    }),
  );
  assert.deepEqual([users.verification?.lost, users.verification?.unverified], [15, 0]);
});

test("a service that makes no DynamoDB call has no verdict, unless its users fail", async () => {
  const text = drill(killZone).replace(order, "GET /");
  assert.match((await runVirtual(text, () => async () => 200)).why ?? "", /^The service made no DynamoDB call/);
  assert.equal(
    (
      await runVirtual(
        text,
        ({ now }) =>
          async () =>
            now() > 9_000 ? 500 : 200,
      )
    ).outcome,
    "failed",
  );
});

test("a service that exits or never gets ready is named with its output, and no process is left", async () => {
  const exits = await runVirtual(
    drill(killZone),
    ({ name, exit }) =>
      async () =>
        name === "instance-3" ? (exit(1), 500) : 200,
  );
  assert.match(
    exits.why ?? "",
    /^instance-3 exited with code 1 before it was ready\. Another instance is running.*\noutput of instance-3$/,
  );
  const never = await runVirtual(drill(killZone, "", "startup: 8s"), () => async () => 404);
  assert.match(
    never.why ?? "",
    /^instance-1 was not ready within 8 s: GET \/health got HTTP 404\. An instance must listen on the port in the variable PORT/,
  );
});

test("commands of steps and assertions run beside the service, and `undo` also after Ctrl-C", async () => {
  const text = drill("{ command: drain, for: 5s, undo: uncordon }", "assertions: [command: curl]");
  const { outcome, commands } = await runVirtual(text, shop());
  assert.deepEqual([outcome, commands], ["passed", ["drain 3", "uncordon 3", "curl 3"]]);
  const stopped = await runVirtual(text, shop(), { stopAt: 8_000 });
  assert.deepEqual([stopped.why, stopped.commands], ["The drill was stopped early.", ["drain 3", "uncordon 3"]]);
  assert.equal(
    (await runVirtual(drill("{ command: 'false' }"), shop())).why,
    "The command `false` failed with exit code 1.",
  );
});

test("a login's token reaches the later requests, and no report has it or a header's value", async () => {
  const text = `name: test\nservice: { run: shop, ready: /health }\nsteps: [${outage}]\ntraffic:
    headers: { X-Key: '{env.TOKEN}' }
    before: [{ send: POST /login, json: { password: hunter2-hunter2 }, save: { token: data.token } }]
    requests: [{ send: 'PUT /orders/{id}', headers: { Authorization: 'Bearer {token}' }, verify: 'GET /orders/{id}' }]`;
  const verdict = await runVirtual(
    text,
    shop((serve) => async (message) => {
      if (message.path === "/login") return [200, '{"data":{"token":"login-token"}}'];
      if (message.headers["authorization"] !== "Bearer login-token") return 401;
      return [(await serve(message)) as number, JSON.stringify(message.headers)];
    }),
  );
  assert.equal(verdict.outcome, "passed");
  const reports = [JSON.stringify(verdict), reportHtml(verdict), reportJunit(verdict)].join();
  assert.match(reports, /got HTTP 503: .*\*\*\*/);
  assert.doesNotMatch(reports, /login-token|s3cr3t-token|hunter2/);
});

test("the variant whose users do not fail wins, although the other makes fewer failing calls", async () => {
  const variants = [];
  for (const [name, model] of [
    ["stuck", stuckBreaker],
    ["correct", shop()],
  ] as const) {
    const verdict = await runVirtual(drill(outage), model);
    const saved = readSavedReport(JSON.stringify(verdict));
    assert.deepEqual(saved.kind === "run" && saved.run.values, summarizeRun(verdict).values);
    variants.push({ name, runs: [0, 1, 2].map(() => summarizeRun(verdict)) });
  }
  const { winner, summary } = compareVariants({ name: "test", description: "", variants });
  assert.equal(winner, "correct");
  assert.match(summary, /better than stuck in users' failed requests.* worse in .*failed calls/);
});

test("the causes of the summary add up to the failed requests, also if it leaves groups out", async () => {
  for (const [count, listed] of [
    [5, "every group"],
    [11, "the 10 largest groups"],
  ] as const) {
    const steps = Array.from(
      { length: count },
      (_, at) => `{ at: ${4 * at}s, fault: endpoint, effect: unavailable, for: 500ms }`,
    );
    const verdict = await runVirtual(drill(steps.join()), shop());
    const text = verdictText(verdict, { colour: false });
    assert.equal(
      [...text.matchAll(/^Cause +(\d+) failed/gm)].reduce((sum, [, failed]) => sum + Number(failed), 0),
      verdict.users.failed,
    );
    assert.ok(text.includes(`The other causes include "failed calls". The HTML report describes ${listed}.`), text);
  }
});

test("the figures of a report say what they count", async () => {
  const verdict = await runVirtual(drill(killZone), shop());
  const text = verdictText(verdict, { colour: false });
  assert.match(text, /^Lost +None of \d+ acknowledged requests, including the warm-up\.$/m);
  assert.match(text, /: \d+ user requests and \d+ DynamoDB attempts were exposed to it$/m);
  for (const report of [text, reportHtml(verdict)]) assert.match(report, /A zone can recover later than the users/);
});

test("a server that ends under a running command is told from one that only fails its health check", async () => {
  for (const [status, hasDeadServer] of [
    [502, true],
    [503, false],
  ] as const) {
    const { problems, users } = await runVirtual(drill(outage, "", "startup: 5s"), (process) => {
      const serve = shop()(process);
      return async (message) => (process.name === "instance-2" && process.now() > 9_000 ? status : serve(message));
    });
    assert.deepEqual(
      users.zones.map(({ unresponsive }) => unresponsive?.hasDeadServer),
      [undefined, hasDeadServer, undefined],
    );
    assert.deepEqual(
      problems?.map(({ kind, fix }) => [kind, fix.includes("nodemon")]),
      [["absent-instance", hasDeadServer]],
    );
  }
});

for (const [writes, isStorm] of [
  ["a user's repetition", false],
  ["every attempt", true],
] as const) {
  test(`more calls for ${writes} are ${isStorm ? "a" : "no"} retry storm`, async () => {
    const { causes, problems = [] } = await runVirtual(
      drill(outage).replace(`requests: [${order}]`, "rate: 15, retries: 2, requests: ['PUT /orders/{id}']"),
      shop((_, { call, items, now }) => {
        let failedAt = Infinity;
        return async ({ path }) => {
          const id = { S: path.slice(-36) };
          const count = items.has(path) || (isStorm && now() > failedAt) ? 6 : 1;
          items.add(path);
          for (let made = 0; made < count; made++) {
            if (!(await call("PutItem", { Item: { id } }))) failedAt = Math.min(failedAt, now());
          }
          return now() >= failedAt ? 503 : 200;
        };
      }),
    );
    assert.deepEqual(
      [causes?.includes("retry storm"), problems.map(({ kind }) => kind)],
      [isStorm, [isStorm ? "retry-storm" : "lasting-errors"]],
    );
  });
}

test("a refused outside host does not excuse the database", async () => {
  const [outside, refused] = [new OutsideHosts(), [] as string[]];
  outside.watch(() => refused.splice(0));
  const { outcome, problems, gap } = await runVirtual(
    drill(outage, "assertions: [user errors: 0%]"),
    shop((serve, { call, sleep, name }) => {
      const Key = { id: { S: name } };
      void sleep(4_000)
        .then(() => call("PutItem", { Item: Key }))
        .then(() => sleep(100))
        .then(() => call("GetItem", { Key, ConsistentRead: true }));
      return async (message) => {
        const status = await serve(message);
        if (status === 503) refused.push("mail.example.test");
        return status;
      };
    }),
    { outside, losesWrites: true },
  );
  assert.deepEqual([outcome, problems?.map(({ kind }) => kind)], ["failed", ["database"]]);
  assert.match(gap?.message ?? "", /outside host was refused/);
});

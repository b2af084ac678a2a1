// Tests on virtual time what users do besides sending a request once, what a verification can show, and the causes and
// verdicts that concern a whole service.
import assert from "node:assert/strict";
import { test } from "node:test";
import { verdictText } from "../src/report/report-text.ts";
import { traceRequests } from "../src/measure/routes/traces.ts";
import { buildVerdict } from "../src/judge/build-verdict.ts";
import type { History } from "../src/evidence/history.ts";
import { readHistory } from "../src/evidence/history-file.ts";
import { runVirtual, type Handler, type Model, type Process } from "./virtual-service.ts";

const order = "{ send: 'PUT /orders/{id}', verify: 'GET /orders/{id}' }";
const drill = (
  step: string,
  { traffic = "", requests = order, more = "" } = {},
) => `name: test\nsteady: 2s\nrecovery: 4s
service: { run: shop, ready: /health, startup: 12s }\ntraffic: { requests: [${requests}], ${traffic} }\nsteps: [${step}]\n${more}`;
const outage = "{ fault: endpoint, effect: unavailable, for: 1s }";
const textOf = (verdict: Parameters<typeof verdictText>[0]) => verdictText(verdict, { colour: false });

const service =
  (serve: (process: Process, stored: Handler) => Handler): Model =>
  (process) => {
    const handle = serve(process, async ({ method, path }) => {
      if (!(await process.call())) return 503;
      if (method === "PUT") process.items.add(path);
      return process.items.has(path) ? 200 : 404;
    });
    return async (message) => (message.path === "/health" ? 200 : handle(message));
  };
const correct = service((_, stored) => stored);

test("a user repeats a failed request with the same values, as often as `retries` says, and never a refused one", async () => {
  for (const [traffic, status, most] of [
    ["", 503, 1],
    ["retries: 2", 503, 3],
    ["retries: 2", 409, 1],
  ] as const) {
    const paths: string[] = [];
    await runVirtual(
      drill(outage, { traffic, requests: "'PUT /orders/{id}'" }),
      service(
        (_, stored) => async (message) => (paths.push(message.path), (await stored(message)) === 503 ? status : 200),
      ),
    );
    assert.equal(Math.max(...[...Map.groupBy(paths, (path) => path).values()].map(({ length }) => length)), most);
  }
});

test("each user logs in and keeps their own saved values, and {shared} takes a few values", async () => {
  const paths = new Set<string>();
  let logins = 0;
  const traffic = "users: 4, before: [{ send: POST /login, save: { user: name } }]";
  await runVirtual(
    drill("", { traffic, requests: "'GET /{user}/{shared}'" }),
    service(
      ({ call }) =>
        async ({ path }) =>
          path === "/login" ? [200, `{"name":"u${++logins}"}`] : (paths.add(path), await call(), 200),
    ),
  );
  assert.deepEqual(
    [1, 2].map((at) => new Set([...paths].map((path) => path.split("/")[at])).size),
    [4, 5],
  );
});

test("a response without what `contains` expects has failed, and an assertion can select its route", async () => {
  const requests = "{ send: GET /rare, contains: { id: 1 }, weight: 0.1 }, GET /usual";
  const assertions =
    "assertions: [user errors: 10%, { user errors: 10%, route: GET /rare }, { user errors: 0%, route: GET /usual }]";
  const verdict = await runVirtual(
    drill("{ fault: endpoint, effect: unavailable, for: 4s }", { requests, more: `seed: 1\n${assertions}` }),
    service(({ call }) => async ({ path }) => [200, (await call()) || path === "/usual" ? '{"id":1}' : "{}"]),
  );
  assert.deepEqual(verdict.failures, ["failed: GET /rare: at most 10% of users' requests fail"]);
  assert.match(textOf(verdict), /GET \/rare got a response without the expected content: \{\}/);
});

test("an empty list in a 200 fails the drill without any assertion about it", async () => {
  const verdict = await runVirtual(
    drill(outage, { requests: "GET /products", more: "assertions: [user errors: 5%]" }),
    service(({ call }) => async () => [200, (await call()) ? '["tea"]' : "[]"]),
  );
  assert.deepEqual(verdict.failures, ["failed: acknowledged requests are as in the steady state"]);
  assert.match(textOf(verdict), /^Wrong +(29|30) of \d+ GET \/products got 200 with \[\], after a failed GetItem/m);
});

test("a 307 acknowledges nothing, and each route shows its statuses", async () => {
  const verdict = await runVirtual(
    drill(outage),
    service((_, stored) => (message) => stored(message).then((status) => (status === 503 ? 307 : status))),
  );
  assert.deepEqual([verdict.outcome, verdict.users.verification?.lost], ["passed", 0]);
  assert.match(
    textOf(verdict),
    /^Lost +None .* \d+ got a 307 or 308, which acknowledges nothing\.$[^]*^ {2}PUT \/orders\/\{id\} {2}200: \d+, 307: \d+$/m,
  );
});

test("the drill's own reads of a secret that can be read once lose nothing, and a real loss is still found", async () => {
  for (const isHasty of [false, true]) {
    const { users, outcome } = await runVirtual(
      drill(outage, { traffic: "readAfterWrite: 20%" }),
      service(
        ({ items }, stored) =>
          async (message) =>
            message.method === "GET"
              ? items.delete(message.path)
                ? 200
                : 404
              : stored(message).then((status) => (isHasty ? 200 : status)),
      ),
    );
    assert.deepEqual(
      [outcome, users.findings, Math.round((users.verification?.lost ?? 0) / 30)],
      isHasty ? ["failed", [], 1] : ["passed", [], 0],
    );
  }
});

test("what only one instance has in memory is stale, and what is stored with other content is changed; neither is lost", async () => {
  const inMemory = await runVirtual(
    drill(outage),
    service((_, stored) => {
      const own = new Set<string>();
      return async (message) =>
        own.has(message.path)
          ? 200
          : stored(message).then((status) => (status === 503 ? (own.add(message.path), 200) : status));
    }),
  );
  const twice = new Set<string>();
  const requests = "{ send: 'PUT /orders/{id}', verify: { send: 'GET /orders/{id}', contains: { n: 1 } } }";
  const doubled = await runVirtual(
    drill(outage, { requests }),
    service(({ items }, stored) => async (message) => {
      if ((await stored(message)) === 503) twice.add(message.path);
      return [
        200,
        message.method === "PUT"
          ? ""
          : twice.has(message.path)
            ? '{"n":2}'
            : items.has(message.path)
              ? '{"n":1}'
              : "{}",
      ];
    }),
  );
  for (const [{ outcome, users }, type] of [
    [inMemory, "stale"],
    [doubled, "changed"],
  ] as const) {
    assert.deepEqual(
      [outcome, users.verification?.lost, users.findings.map((each) => [each.type, Math.round(each.count / 30)])],
      ["failed", 0, [[type, 1]]],
    );
  }
});

test("a read that denies its own write after a failed call is wrong, and not stale", async () => {
  const denying = service(
    ({ items }, stored) =>
      async (message) =>
        message.method === "PUT" ? (items.add(message.path), 200) : (await stored(message)) === 200 ? 200 : 404,
  );
  const { users } = await runVirtual(drill(outage, { traffic: "readAfterWrite: 100%" }), denying);
  assert.deepEqual(
    users.findings.map(({ type }) => type),
    ["wrong"],
  );
  assert.match(users.findings[0]?.message ?? "", /reads right after PUT .* denied that write, after a failed GetItem/);
});

test("a read that misses its own write is stale, but only a warning if the service always stores late", async () => {
  const lagging = (isLate: (ms: number) => boolean) =>
    service(
      ({ now, sleep }, stored) =>
        async (message) =>
          message.method === "PUT" && isLate(now())
            ? (void sleep(200).then(() => stored(message)), 200)
            : stored(message),
    );
  const text = (traffic: string) => drill("{ fault: shift, target: az-1, for: 2s }", { traffic });
  const levelsOf = async (traffic: string, isLate: (ms: number) => boolean) =>
    (await runVirtual(text(traffic), lagging(isLate))).users.findings.map(({ type, level }) => `${type} ${level}`);
  assert.deepEqual(await levelsOf("readAfterWrite: 50%", (ms) => ms > 4_000 && ms < 5_000), ["stale error"]);
  assert.deepEqual(await levelsOf("readAfterWrite: 50%", () => true), ["stale warning"]);
  assert.deepEqual(await levelsOf("", () => true), []);
});

test("instances that wait for a lost leader have one cause, which advises no capacity", async () => {
  for (const [fault, failure] of [
    ["pause", "hangs"],
    ["kill", "errs"],
    ["cut", "hangs"],
  ] as const) {
    const verdict = await runVirtual(
      drill(`{ fault: ${fault}, target: az-1, for: 10s }`, { more: "assertions: [user outage: 3s]" }),
      service(({ now, sleep, name }, stored) => async (message) => {
        const status = await stored(message);
        const isLeaderless = name !== "instance-1" && now() > 3_100 && now() < 9_000;
        return !isLeaderless ? status : failure === "errs" ? 500 : sleep(9_000 - now()).then(() => status);
      }),
    );
    assert.deepEqual([verdict.outcome, verdict.causes], ["failed", ["failover"]], fault);
    assert.match(
      verdict.users.causes[0]?.message ?? "",
      /^instance-1 was .*, and instance-2 and instance-3 could not serve without it\. .* until another instance took over\.$/,
    );
    assert.doesNotMatch(textOf(verdict), /capacity/);
  }
});

test("an instance that does not return fails the recovery, and one that starts slowly is waited for", async () => {
  const restarting =
    (readyMs: number): Model =>
    (process) => {
      const [handle, startedAt] = [correct(process), process.now()];
      return async (message) => (startedAt > 1_000 && process.now() < startedAt + readyMs ? 500 : handle(message));
    };
  const kill = "{ fault: kill, target: az-2, for: 3s }";
  assert.equal((await runVirtual(drill(kill), restarting(8_000))).outcome, "passed");
  for (const [more, name, otherCount] of [
    ["", /^users recover/, 0],
    ["assertions: [user errors: 50%]", /^users recover/, 0],
    ["assertions: [userRecoveryMs: 4s]", /^every instance returns/, 1],
  ] as const) {
    const [failed, ...others] = (await runVirtual(drill(kill, { more }), restarting(Infinity))).assertions.filter(
      ({ result }) => result !== "passed",
    );
    assert.match(failed?.name ?? "", name);
    assert.deepEqual(
      [failed?.actual, others.length],
      ["instance-2 did not return: GET /health got HTTP 500", otherCount],
    );
  }
});

test("users who wait while the CPUs are busy give no verdict, but a service's own errors still fail it", async () => {
  const text = drill("{ fault: shift, target: az-1, for: 1s }", { requests: "GET /" });
  const slow = service(
    ({ now, sleep, call }) =>
      () =>
        sleep(now() > 4_000 ? 500 : 0)
          .then(() => call())
          .then(() => 200),
  );
  const erring = service(
    ({ now, call }) =>
      () =>
        call().then(() => (now() > 4_000 ? 500 : 200)),
  );
  const outcomes = [];
  for (const [model, isCpuBusy] of [
    [slow, true],
    [slow, false],
    [erring, true],
  ] as const) {
    const { outcome, limitedBy } = await runVirtual(text, model, { isCpuBusy });
    outcomes.push(limitedBy ?? outcome);
  }
  assert.deepEqual(outcomes, ["machine", "failed", "failed"]);
});

test("the steady state lasts until each route has enough responses, unless that would take too long", async () => {
  for (const [rate, seconds] of [
    [30, 2],
    [4, 5],
    [0.5, 2],
  ] as const) {
    const { times } = await runVirtual(
      drill(outage, { requests: "GET /", traffic: `rate: ${rate}` }),
      service(
        ({ call }) =>
          () =>
            call().then(() => 200),
      ),
    );
    assert.ok(
      Math.abs(times.faultsBegan - times.began - 1_000 * seconds) <= 600,
      `${rate}: ${times.faultsBegan - times.began}`,
    );
  }
});

test("a response's control characters stay text, also in the reason for no verdict", async () => {
  const verdict = await runVirtual(
    drill(outage),
    service(() => async () => [500, "broken \u001b]0;title\u0007"]),
  );
  assert.match(textOf(verdict), /no verdict\. .*broken \\u001b\]0;title\\u0007/);
  assert.ok(!textOf(verdict).includes("\u001b"));
});

test("secrets of variables and responses are in neither the verdict nor the history", async () => {
  let count = 0;
  const text = drill(outage, { requests: "'PUT /orders/{id}'" }).replace(
    "run: shop",
    "run: shop --token marked-0, env: { DB: 'pg://a:marked-1@db', PASSWORD: timeout }",
  );
  const respond = (): [number, string] =>
    ++count % 50 === 0
      ? [500, '{"error":"no login with marked-1","apiKey":"marked-key-1"}']
      : [200, JSON.stringify({ token: `marked-token-${count}`, link: `/a?sig=marked-link-${count}` })];
  const verdict = await runVirtual(
    text,
    service(
      ({ call }) =>
        () =>
          call().then(respond),
    ),
  );
  assert.match(JSON.stringify(verdict), /no login with \*\*\*/);
  assert.deepEqual(JSON.stringify(verdict).match(/.{0,40}(marked-|=timeout)/)?.[0], undefined);
  assert.equal(buildVerdict((await readHistory(verdict.historyLines)) as History).outcome, verdict.outcome);
});

test("a saved history gives the same verdict, has no credential, and is refused if it is cut short", async () => {
  const verdict = await runVirtual(
    drill("{ fault: kill, target: az-2, for: 3s }", { traffic: "headers: { X-Key: '{env.TOKEN}' }" }),
    service((_, stored) => async (message) => [
      (await stored(message)) as number,
      JSON.stringify({ echo: btoa(message.headers["x-key"] ?? "") }),
    ]),
  );
  const history = (await readHistory(verdict.historyLines)) as History | string;
  assert.equal(textOf(buildVerdict(typeof history === "string" ? assert.fail(history) : history)), textOf(verdict));
  assert.doesNotMatch(verdict.historyLines.join(), new RegExp(`s3cr3t-token|${btoa("s3cr3t-token")}`));
  for (const lines of [verdict.historyLines.slice(0, -1), ["{}"], ["null"], ["text"], []]) {
    assert.equal(await readHistory(lines), "it is not the whole history of a drill");
  }
});

test("a system without DynamoDB calls has all its assertions checked, and none passes without evidence", async () => {
  const judge = async (assertion: string, rate = 30) => {
    const { historyLines } = await runVirtual(
      `name: test\nsteady: 2s\nrecovery: 4s\nassertions: [${assertion}]
services: { web: { run: w }, cart: { run: c } }\ntraffic: { rate: ${rate}, requests: [GET /a, GET /b] }
steps: [{ fault: shift, target: az-1, for: 2s }]`,
      () => async () => 200,
    );
    const history = (await readHistory(historyLines)) as History | string;
    if (typeof history === "string" || history.service === undefined) return assert.fail();
    const serviceCalls = history.service.requests.map((each) => ({
      ...each,
      name: "cart",
      caller: "web@az-1",
      instance: "cart@az-1",
    }));
    const { outcome, assertions } = buildVerdict({ ...history, service: { ...history.service, serviceCalls } });
    return `${outcome}, ${assertions.at(-1)?.result}`;
  };
  assert.deepEqual(
    [await judge("command: 'false'"), await judge("findings: 0"), await judge("findings: 0", 1)],
    ["failed, failed", "passed, passed", "none, untested"],
  );
  for (const ofCalls of ["errors: 0%", "latency: p99 1s", "outage: 5s", "recovery: 4s"]) {
    assert.equal(await judge(ofCalls), "none, untested", ofCalls);
  }
});

test("a drill that is stopped while it verifies has no verdict", async () => {
  const { outcome, why } = await runVirtual(drill(outage, { more: "assertions: [command: 'false']" }), correct, {
    stopOn: "Verifying",
  });
  assert.deepEqual([outcome, why], ["none", "The drill was stopped early."]);
});

test("a value that a login has saved identifies no request, even if only one request sends it", async () => {
  let logins = 0;
  const { historyLines } = await runVirtual(
    `name: test
service: { run: shop, ready: /health }
traffic: { rate: 10, users: 200, before: [{ send: POST /login, save: { friend: id } }], requests: ["PUT /gifts/{friend}/{id}"] }
steady: 2s
recovery: 1s`,
    () => async () => [200, `{"id":"friend-${100_000 + logins++}"}`],
  );
  const { requests } = ((await readHistory(historyLines)) as History).service!;
  const [first] = traceRequests(requests, [], []).all;
  assert.match(first!.last.sent!.join(), /^friend-/);
  assert.deepEqual(
    first!.last.sent!.map((value) => first!.values.includes(value)),
    [false, true],
  );
});

// Tests the scenario `calls` on small services and on virtual time. test/drills/calls.test.ts has real processes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { allHtml } from "../../src/report/all/all-html.ts";
import { allJunit } from "../../src/report/all/all-reports.ts";
import { summaryText } from "../../src/report/all/all-text.ts";
import { limitsOf, stateOf } from "../../src/report/all/all-wording.ts";
import { runCallsScenario } from "../../src/run/all/calls-scenario.ts";
import { coverageOf, coverageText, passText } from "../../src/judge/all/coverage.ts";
import { judgeRecheck, scenariosToRecheck } from "../../src/judge/all/recheck.ts";
import { scenarios } from "../../src/spec/scenarios.ts";
import { findMissingCall } from "../../src/judge/all/situations.ts";
import { allOf } from "../all-result.ts";
import { get, hidesError, increment, post, put, read, samples, write } from "./sample-services.ts";
import { drillWith, simulateCalls, type Instance, type SimulatedService } from "./simulated-service.ts";

const runScenario = (service: SimulatedService, isAccepted = () => false, drill = drillWith()) =>
  runCallsScenario(drill, { skipped: undefined, isAccepted, run: () => simulateCalls(service) });
const flawed: SimulatedService = { traffic: read, serve: hidesError };
const correct: SimulatedService = { traffic: read, serve: async (own) => (await get(own, "list"), [200, ["tea"]]) };

for (const [name, [kinds, traffic, serve, more]] of Object.entries(samples)) {
  test(`${name} has ${kinds.join(" and ") || "no problem"}`, async () => {
    const { problems, runs, gap, untried } = await simulateCalls({ traffic, serve, ...more });
    const text = [...problems.map(({ kind, summary }) => `${kind}: ${summary}`), ...untried, gap?.message].join("\n");
    assert.deepEqual(
      problems.map(({ kind }) => kind),
      kinds,
      text,
    );
    assert.ok(gap === undefined && (kinds.length > 0 || (runs > 0 && untried.length === 0)), text);
  });
}

test("wrong data is announced once, while further faults are still to come", async () => {
  const events: string[] = [];
  const { problems } = await simulateCalls({
    ...flawed,
    watch: () => events.push("progress"),
    onProblem: ({ key }) => events.push(key),
  });
  assert.deepEqual(
    events.filter((each) => each !== "progress"),
    [problems[0]!.key],
  );
  assert.equal(events.at(-1), "progress");
});

test("a wrong value that a failed call leaves in a cache is a problem, and spoils no other route", async () => {
  const { problems, untried } = await simulateCalls({
    traffic: "requests: [GET /price, GET /stock]",
    serve: async (own, { route }) => [
      200,
      route === "stock"
        ? await get(own, "stock")
        : {
            price: (own.memory["price"] ??= await get(own, "price").then(
              () => 5,
              () => 0,
            )),
          },
    ],
  });
  assert.deepEqual([problems.map(({ routes }) => routes), untried], [[["GET /price"]], []]);
  assert.match(
    problems[0]?.summary ?? "",
    /"price": 0 instead of "price": 5\. The next request at that instance was wrong too/,
  );
});

test("a summary says that a change or a value to save is missing", async () => {
  const { problems } = await simulateCalls({
    traffic: 'journeys: [{ steps: ["PUT /a/{id}", "POST /a/{id}", { send: "GET /a/{id}", save: { key: pk.S } }] }]',
    async serve(own, { method, id }) {
      if (method === "GET") return [200, await get(own, id).catch(() => ({}))];
      if (method === "PUT" || (await get(own, id).catch(() => false))) await put(own, id, { state: { S: method } });
      return [200];
    },
  });
  assert.match(
    problems
      .map(({ summary }) => summary)
      .sort()
      .join("\n"),
    /a later request needs.*made no change in items/s,
  );
});

test("a POST that its user repeats is a warning without an idempotency key, and a problem with one", async () => {
  const serve: SimulatedService["serve"] = async (own) => (await put(own, own.newId()), [201]);
  const { problems, warnings, routes } = await simulateCalls({ traffic: post, serve });
  assert.deepEqual([problems, warnings.length], [[], 1]);
  assert.deepEqual(routes, [
    {
      route: "POST /a/{id}",
      calls: 1,
      writes: true,
      hasComparedResponses: true,
      hasComparedItems: true,
      isComplete: true,
    },
  ]);
  const keyed = await simulateCalls({
    traffic: 'requests: [{ send: POST /a, headers: { idempotency-key: "{id}" } }]',
    serve,
  });
  assert.deepEqual(
    keyed.problems.map(({ kind }) => kind),
    ["duplicate"],
  );
});

test("a difference that a second run does not show is no problem", async () => {
  let errors = 0;
  const { problems } = await simulateCalls({
    traffic: read,
    serve: (own) =>
      get(own, "a").then(
        () => [200],
        () => [errors++ ? 503 : 404],
      ),
  });
  assert.deepEqual([problems, errors > 1], [[], true]);
});

test("a wrong value in a long list is shown beside the usual one", async () => {
  const listWith = (name: string) => [...Array.from({ length: 50 }, (_, at) => ({ name: `user ${at}` })), { name }];
  const {
    problems: [problem],
    stopReason,
  } = await simulateCalls({
    traffic: read,
    serve: async (own) => [
      200,
      listWith(
        await get(own, "a").then(
          () => "ann",
          () => "unknown",
        ),
      ),
    ],
  });
  assert.match(problem?.summary ?? "", /"\[\]\.name": "unknown" instead of "\[\]\.name": "ann"/);
  assert.equal(stopReason, undefined);
});

test("the time limit names what it has left untried, and a route that never works gives no verdict", async () => {
  const late = await runScenario({ ...correct, traffic: "requests: [GET /a, GET /b]", limitMs: 2_500 });
  assert.match(
    late.calls?.untried.join() ?? "",
    /GET \/a and GET \/b with throttling, error and silence: the time limit of 2.5 s/,
  );
  assert.equal(
    coverageText(coverageOf([late])),
    "Checked 1 of 2 routes and 1 call. Judged 2 of 6 faults. 1 route got only some faults.",
  );
  assert.equal(stateOf(late), "none");
  assert.match(
    summaryText(allOf([late]), { colour: false }, { hasReport: true }),
    /not tried, because the time limit .*\nall: /,
  );
  assert.equal(stateOf(await runScenario({ ...correct, limitMs: 1 })), "none");
  const broken = await runScenario({ traffic: read, serve: async () => [403] });
  assert.match(broken.calls?.gap?.message ?? "", /GET \/a with any fault: it got HTTP 403 without a fault/);
});

test("a problem is reported, can be accepted or ignored, and is fixed only if its route got all faults", async () => {
  const all = allOf([await runScenario(flawed)]);
  const problem = all.problems[0] ?? assert.fail();
  assert.equal(all.outcome, "failed");
  for (const report of [allHtml(all), allJunit(all)])
    assert.match(report, /When its GetItem on items failed, GET \/a got HTTP 200 with \[\]/);
  assert.equal(stateOf(await runScenario(flawed, () => true)), "accepted");
  assert.equal(stateOf(await runScenario({ ...flawed, more: "ignore: [{ type: wrong, route: GET /a }]" })), "passed");
  const both = [{ only: "errors", title: "", seed: 1 }, ...problem.scenarios];
  assert.deepEqual(scenariosToRecheck({ ...problem, scenarios: both }), problem.scenarios);
  for (const [service, outcome] of [
    [flawed, "failed"],
    [correct, "passed"],
    [{ ...correct, limitMs: 2_000 }, "none"],
    [{ traffic: read, serve: async () => [200] as const }, "none"],
  ] as const) {
    assert.equal(judgeRecheck({ problem, earlier: [problem] }, allOf([await runScenario(service)])).outcome, outcome);
  }
});

test("a service with `url`, a traffic program and a service without calls are not tested", async () => {
  assert.match(
    (await runScenario(correct, undefined, drillWith({ service: "url: http://127.0.0.1:1" }))).untested ?? "",
    /`url`/,
  );
  assert.match(
    (await runScenario(correct, undefined, drillWith({ traffic: "run: k6" }))).untested ?? "",
    /traffic program/,
  );
  const unseen = await runScenario({ traffic: read, serve: async () => [200] });
  assert.equal(stateOf(unseen), "untested");
  assert.match(limitsOf(allOf([unseen])).join(), /add --redirect, or read it from AWS_ENDPOINT_URL_DYNAMODB/);
  assert.doesNotMatch(limitsOf(allOf([unseen])).join(), /waits for/, "its calls may go to a fixed endpoint");
});

test("a timed scenario is skipped if neither a route nor a worker makes a call that it acts on", async () => {
  const skippedFor = async (service: SimulatedService) => {
    const result = await runScenario(service);
    return scenarios.filter((each) => findMissingCall(each, drillWith(), [result])).map(({ name }) => name);
  };
  assert.deepEqual(await skippedFor(correct), ["stale-reads", "partial-batches"]);
  assert.deepEqual(await skippedFor({ ...correct, work: (own) => get(own, "a", false).then(() => own.sleep(500)) }), [
    "partial-batches",
  ]);
});

test("the requests for a journey grow with its steps, and not with their square", async () => {
  const requestsFor = async (length: number): Promise<number> => {
    let requests = 0;
    const { problems, untried } = await simulateCalls({
      traffic: `journeys: [{ steps: ${JSON.stringify(Array.from({ length }, (_, at) => `PUT /${length - at}/{id}`))} }]`,
      serve: (own, { route, id }) => (
        requests++,
        put(own, `${route} ${id}`).then(
          () => [200],
          () => [route === "1" ? 200 : 503],
        )
      ),
    });
    assert.deepEqual(
      [problems.map(({ kind, routes }) => [kind, routes]), untried],
      [[["hidden-error", ["PUT /1/{id}"]]], []],
    );
    return requests;
  };
  const [few, many] = [await requestsFor(3), await requestsFor(15)];
  assert.ok(many <= 6 * few, `${many} against ${few}`);
});

test("a journey whose login ends that of the previous user has no problem", async () => {
  let current = "";
  const { problems, untried } = await simulateCalls({
    traffic: 'journeys: [{ steps: ["PUT /login/{id}", "PUT /a/{id}"] }]',
    async serve(own, { route, id }) {
      if (route === "login") current = id;
      return id === current ? put(own, `${route} ${id}`).then(() => [200]) : [403];
    },
  });
  assert.deepEqual([problems, untried], [[], []]);
});

test("a route that is only redirected is named and not checked, and reads without calls take no verdict away", async () => {
  const redirected = allOf([
    await runScenario({ traffic: read, serve: (own) => get(own, "a").then(() => [302, "", { location: "/" }]) }),
  ]);
  assert.equal(redirected.outcome, "none");
  assert.match(limitsOf(redirected).join(), /Every request to GET \/a failed or was redirected/);
  const sparse = allOf([
    await runScenario({
      traffic: "requests: [GET /a, GET /b, GET /c, GET /d, GET /e]",
      serve: async (own, request) => (request.route === "a" ? correct.serve(own, request) : [200]),
    }),
  ]);
  assert.equal(sparse.outcome, "passed");
  assert.match(limitsOf(sparse).join(), /No request to GET \/b, .* waits for a DynamoDB call/);
});

test("a read may precede the write that it needs, and a request without a response is not taken for correct", async () => {
  const early = await simulateCalls({
    traffic: 'requests: ["GET /a/{shared}", "PUT /a/{shared}"]',
    serve: async (own, { method, id }) => [(await (method === "PUT" ? put(own, id) : get(own, id))) ? 200 : 404],
  });
  assert.deepEqual([early.gap, early.untried], [undefined, []]);
  const { untried } = await simulateCalls({
    traffic: read,
    serve: (own) =>
      get(own, "a").then(
        () => [200],
        ({ status }) => (status === 400 ? new Promise(() => {}) : [503]),
      ),
  });
  assert.match(untried.join(), /GET \/a with throttling: the request got no response/);
});

test("the scenario runs again after a slow start, but not after one that fails at once", async () => {
  const good = await simulateCalls(correct);
  for (const [durationMs, state] of [
    [60_000, "passed"],
    [500, "none"],
  ] as const) {
    const results = [{ ...good, durationMs, routes: [], gap: { message: "It did not start." } }, good];
    assert.equal(
      stateOf(await runCallsScenario(drillWith(), { skipped: undefined, run: async () => results.shift()! })),
      state,
    );
  }
});

test("calls that time out in the cluster without a fault are blamed on the machine", async () => {
  const { gap, problems } = await simulateCalls({ ...correct, sdk: { timeoutMs: 0 } });
  assert.deepEqual([gap?.limitedBy, problems], ["machine", []]);
});

test("a setup that fails slowly is not taken for a slow start", async () => {
  const results = [
    { ...(await simulateCalls({ ...correct, more: "setup: seed" })), durationMs: 60_000 },
    await simulateCalls(correct),
  ];
  assert.equal(
    stateOf(await runCallsScenario(drillWith(), { skipped: undefined, run: async () => results.shift()! })),
    "none",
  );
});

test("an overload beside a problem is named, and the scenario runs again if that problem is accepted", async () => {
  const busy = { ...(await simulateCalls(flawed)), gap: { message: "It was busy.", limitedBy: "machine" as const } };
  const runWith = (isAccepted: boolean, results = [busy, { ...busy, problems: [], gap: undefined }]) =>
    runCallsScenario(drillWith(), {
      skipped: undefined,
      isAccepted: () => isAccepted,
      run: async () => results.shift()!,
    });
  assert.match(limitsOf(allOf([await runWith(false)])).join(), /may hide further problems\. It was busy\./);
  assert.equal(stateOf(await runWith(true)), "accepted");
});

test("a service whose faults all had unclear results is not said to make no call", async () => {
  const calls = {
    seed: 1,
    durationMs: 1,
    runs: 0,
    routes: [],
    problems: [],
    warnings: [],
    untried: ["The results differed."],
  };
  const { untested } = await runCallsScenario(drillWith(), { skipped: undefined, run: async () => calls });
  assert.equal(untested, "no fault had a clear result");
});

test("a dead server under a running command leaves no verdict, also if all routes were checked", async () => {
  const advice =
    /instance-1 kept running, but its health check failed for 9 s: it refused .* directly\. Its last output:\nError: ended$/;
  const checked = await simulateCalls({
    traffic: read,
    serve: (own) =>
      get(own, "a").then(
        () => [200],
        ({ status }) => (status === 400 && own.endServer(), [503]),
      ),
  });
  assert.match(checked.gap?.message ?? "", advice);
  const unchecked = await simulateCalls({ traffic: read, serve: async (own) => (own.endServer(), [500]) });
  assert.deepEqual(unchecked.warnings, []);
  assert.match(unchecked.gap?.message ?? "", advice);
});

test("twenty more routes remove no problem, and change no key", async () => {
  const keysWith = async (copies: number) =>
    (
      await simulateCalls({
        traffic: `requests: ${JSON.stringify(Array.from({ length: copies }, (_, at) => [`GET /a${at}`, `PUT /a${at}/{id}`]).flat())}`,
        serve: (own, request) =>
          request.method === "GET" ? hidesError(own, request) : put(own, own.newId()).then(() => [200]),
      })
    ).problems.map(({ key }) => key);
  const [few, many] = [await keysWith(1), await keysWith(11)];
  assert.deepEqual([few.length, many.length, few.filter((key) => !many.includes(key))], [2, 22, []]);
});

test("the calls that get no fault, and a retry that the SDK did not send, are named", async () => {
  const untriedOf = async (service: SimulatedService) => limitsOf(allOf([await runScenario(service)])).join("\n");
  const looping = (count: (own: Instance) => number): SimulatedService => ({
    traffic: read,
    async serve(own) {
      for (let left = count(own); left > 0; left--) await get(own, own.newId());
      return [200];
    },
  });
  const omission = /did not check each GetItem on items of GET /;
  assert.doesNotMatch(await untriedOf(looping(() => 3)), /did not check/);
  assert.match(await untriedOf(looping(() => 4)), omission);
  assert.match(await untriedOf(looping(({ memory }) => 1 + ((memory["n"] = (memory["n"] ?? 0) + 1) % 2))), omission);
  const writing: SimulatedService = { traffic: write, serve: (own, { id }) => put(own, id).then(() => [200]) };
  assert.match(await untriedOf({ ...writing, sdk: { attempts: 1 } }), /did not check a retry in PUT /);
  assert.match(await untriedOf(writing), /^The scenario `calls` assumes that a user repeats a failed request/);
});

test("a form that gets a page and writes nothing is a gap, unless the traffic says what a success is", async () => {
  const endOf = async (more: string) =>
    passText([
      await runScenario({
        traffic: `requests: [{ send: POST /a, form: { name: tea }${more} }]`,
        serve: async (own) => (await get(own, "list"), [200, "<p>tea</p>"]),
      }),
    ]);
  assert.deepEqual([await endOf(""), await endOf(", contains: tea")], ["passed, with gaps", "passed"]);
});

test("a pass names what the scenario never tries", async () => {
  assert.match(
    limitsOf(allOf([await runScenario(correct)])).join("\n"),
    /^The scenario `calls` never tries two faults.* three concurrent requests, write skew.* confusion of accounts/m,
  );
});

test("a late write is only a warning if the route has waited for another write of the request's values", async () => {
  let turns = 0;
  const resultWith = (storesOrder: boolean) =>
    simulateCalls({
      traffic: "requests: [POST /a]",
      async serve(own) {
        const id = own.newId();
        // No call is usual, because the route alternates between two.
        const isOdd = ++turns % 2 === 1;
        const pk = storesOrder ? id : own.newId();
        await (isOdd ? put(own, pk) : own.db("UpdateItem", increment(pk)));
        void own
          .sleep(500)
          .then(() => put(own, own.newId(), { of: { S: id } }))
          .catch(() => {});
        return [200, { id }];
      },
    });
  const [audited, lost] = [await resultWith(true), await resultWith(false)];
  assert.deepEqual([audited.problems, lost.problems.map(({ kind }) => kind)], [[], ["early-acknowledgement"]]);
  assert.match(
    audited.warnings.join(),
    /POST \/a got HTTP 200 after one write of its values, but before its PutItem on items/,
  );
});

test("a response that is too deep or too long to be compared whole is a gap", async () => {
  const gapsOf = async (body: unknown) =>
    coverageOf([
      await runScenario({ traffic: read, serve: async (own) => (await get(own, "list"), [200, body]) }),
    ]).gaps.join();
  const nested = (depth: number): unknown => (depth === 0 ? 1 : { a: nested(depth - 1) });
  const listOf = (length: number, element: unknown = 1) => Array.from({ length }, () => element);
  for (const body of [nested(9), listOf(1_001), listOf(2, listOf(501))]) {
    assert.match(await gapsOf(body), /^The scenario `calls` compared only a part of the responses of GET \/a/);
  }
  assert.equal(await gapsOf({ deep: nested(7), long: listOf(1_000) }), "");
});

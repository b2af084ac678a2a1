// Tests on recorded histories, some of them edited, that a pass says what it lacks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { cutPath, factsOf } from "@azimuth/zonal-service/traffic/facts.ts";
import { allJunit } from "../src/report/all/all-reports.ts";
import type { AllResult } from "../src/judge/all/all-result.ts";
import { summaryText } from "../src/report/all/all-text.ts";
import { limitsOf } from "../src/report/all/all-wording.ts";
import { concludeAttempts } from "../src/judge/all/attempts.ts";
import { overloadAdvice } from "../src/report/all/attempts-wording.ts";
import { assertionsForScenarios } from "../src/spec/file-assertions.ts";
import { neededSteadyMsAfter } from "../src/run/all/scenario-runner.ts";
import type { ServiceRecord } from "../src/evidence/service-record.ts";
import { verdictText } from "../src/report/report-text.ts";
import { mayRedeliver } from "../src/run/service/redelivery.ts";
import { findMissingEvidence } from "../src/judge/all/situations.ts";
import { checkRoutes } from "../src/judge/check-routes.ts";
import { buildVerdict } from "../src/judge/build-verdict.ts";
import { callsOf } from "../src/evidence/traffic/calls.ts";
import type { History } from "../src/evidence/history.ts";
import { allOf, allOfVerdicts } from "./all-result.ts";
import { readCase } from "./recorded-histories.ts";

type Request = ServiceRecord["requests"][number];

const style = { colour: false };
const reading = (await readCase("rare-route-never-works"))[0]!;
const correct = (await readCase("stale-read-fixed"))[0]!;
const passed = buildVerdict(correct);
const lastLine = (all: AllResult): string => summaryText(all, style).trimEnd().split("\n").at(-1)!;
const withRequests = (history: History, edit: (request: Request) => Partial<Request>) =>
  buildVerdict({
    ...history,
    drill: { ...history.drill, traffic: undefined },
    service: { ...history.service!, requests: history.service!.requests.map((each) => ({ ...each, ...edit(each) })) },
  });

test("twenty rare routes have no verdict until `calls` has checked them", () => {
  const timed = allOfVerdicts([withRequests(reading, ({ arrival }) => ({ name: `GET /${arrival % 20}` }))]);
  assert.equal(timed.outcome, "none");
  for (const text of [summaryText(timed, style), allJunit(timed)])
    assert.match(text, /The results of no route were compared/);
  assert.match(lastLine(timed), /^all: no verdict\. .* Checked 0 of 20 routes\.$/);
  assert.equal(limitsOf(timed).filter((line) => line.includes("and 15 more were not checked")).length, 1);
  const withCalls = (length: number) => {
    const routes = Array.from({ length }, (_, at) => ({
      route: `GET /${at}`,
      calls: 2,
      writes: false,
      hasComparedResponses: true,
      hasComparedItems: false,
      isComplete: true,
    }));
    const calls = { seed: 1, durationMs: 1, runs: 1, routes, problems: [], warnings: [], untried: [] };
    return lastLine(allOf([{ only: "calls", title: "calls", calls }, ...timed.scenarios]));
  };
  assert.match(withCalls(4), /^all: no verdict\. .* Checked 4 of 20 routes/);
  assert.match(withCalls(5), /^all: passed, with gaps\. /);
  assert.match(withCalls(18), /^all: passed, with gaps\. .* Checked 18 of 20 routes and 36 calls\.$/);
  assert.match(withCalls(20), /^all: passed\. .* Checked 20 of 20 routes and 40 calls\.$/);
});

test("a service that redirects every request has no verdict, and its routes are named", () => {
  const all = allOfVerdicts([withRequests(reading, () => ({ status: 302, failure: null }))]);
  assert.equal(all.outcome, "none");
  assert.match(limitsOf(all)[0]!, /^Every request to GET \/things\/\{id\} \(302\) and .* was redirected/);
  assert.match(allJunit(all), /<failure message="Checked 0 of 2 routes/);
});

test("an undecided guarantee, a lasting change and a lack of DynamoDB calls each qualify the last line", () => {
  assert.match(lastLine(allOfVerdicts([passed])), /^all: passed\. /);
  const guarantees = [{ ...passed.guarantees[0]!, result: "unknown" as const }];
  for (const [change, gap] of [
    [{ guarantees }, /could not decide whether reads and writes are linearizable/],
    [{ tolerances: [{ name: "lasting-change", subjects: ["Things.price"] }] }, /stayed so, .*Things\.price/],
    [{ stats: { ...passed.stats, calls: 0 } }, /^No DynamoDB call reached the cluster/],
  ] as const) {
    const all = allOfVerdicts([{ ...passed, ...change }]);
    assert.match(lastLine(all), /^all: passed, with gaps\. /);
    assert.match(limitsOf(all)[0]!, gap);
  }
  assert.match(verdictText({ ...passed, guarantees }, style), /: passed, with gaps\. The check could not decide .*\n$/);
});

test("a worker that has not finished qualifies the last line", async () => {
  const { service, ...rest } = (await readCase("shop-dead-worker"))[0]!;
  const all = allOfVerdicts([
    buildVerdict({ ...rest, service: { ...service!, stored: { ...service!.stored!, isSettled: false } } }),
  ]);
  assert.match(lastLine(all), /^all: passed, with gaps\. /);
  assert.match(limitsOf(all)[0]!, /^A worker had not finished the work of PUT \/orders/);
});

test("a route without a request after its failure is named, and not blamed", () => {
  const { requests } = reading.service!;
  const rare = [
    requests.find(({ began }) => began > reading.times.began),
    requests.find(({ status }) => status === 503),
  ];
  const all = allOfVerdicts([withRequests(reading, (each) => (rare.includes(each) ? { name: "GET /rare" } : {}))]);
  assert.equal(all.outcome, "passed");
  assert.ok(limitsOf(all).includes("Too few requests followed a failure to show the recovery of GET /rare."));
});

test("a read that misses a write is not stale after a 202", async () => {
  const stale = (await readCase("shop-three-flaws"))[3]!;
  const outcomeWith = (status: number) =>
    withRequests(stale, (each) => (each.status === 201 ? { status } : {})).outcome;
  assert.deepEqual([outcomeWith(200), outcomeWith(202)], ["failed", "passed"]);
});

test("a reset needs an open connection, and throttling must outlast the retries", () => {
  const service = { backends: [{ name: "cache", protocol: "tcp" }] } as never;
  const missing = (name: string, periods: ServiceRecord["periods"], { log } = correct) =>
    findMissingEvidence(
      {
        ...correct,
        drill: { ...correct.drill, name, service },
        service: { ...correct.service!, periods },
      },
      callsOf(log.requests),
    );
  const [reset, throttling] = ["cache-disconnects", "throttling"];
  const period = {
    instance: "web@az-1",
    state: "disconnected",
    began: correct.times.faultsBegan,
    ended: Infinity,
  } as const;
  assert.deepEqual([missing(reset, []), missing(reset, [period])], ["no connection was open", undefined]);
  const log = { ...reading.log, requests: reading.log.requests.filter(({ error }) => error !== null) };
  assert.deepEqual(
    [missing(throttling, []), missing(throttling, [], { ...reading, log })],
    ["retries hid all throttling from the service", undefined],
  );
});

test("the commands of the user's file are applied, and its other assertions are named", () => {
  const command = { kind: "command", command: "false" } as const;
  const chosen = assertionsForScenarios({
    ...correct.drill,
    assertions: [command, { ...command, when: "stopped" }, { kind: "userErrors", percentMax: 1 }],
  });
  assert.deepEqual(chosen.assertions, [command]);
  assert.match(
    limitsOf(allOfVerdicts([{ ...passed, drill: { ...passed.drill, ...chosen } }])).join(),
    /did not apply the file's `when: stopped` and `user errors`/,
  );
});

test("a run in which no scenario was tested has a failure in JUnit", () => {
  const all = allOfVerdicts([{ ...passed, missingEvidence: "no write lost its response" }]);
  assert.match(allJunit(all), /<failure message="The drill has no verdict: 1 not tested/);
  assert.doesNotMatch(allJunit(allOfVerdicts([passed])), /<failure/);
});

test("a problem is evidence for its scenario only if it needs the fault", async () => {
  const failed = { ...buildVerdict((await readCase("crash"))[0]!), missingEvidence: "no write lost its response" };
  const faultless = { ...failed, problems: failed.problems!.map((problem) => ({ ...problem, needsNoFault: true })) };
  assert.deepEqual(
    allOfVerdicts([failed, faultless]).scenarios.map(({ untested }) => untested),
    [undefined, "no write lost its response"],
  );
});

test("a crash fails a drill without a limit for crashes, unless a command may have caused it", async () => {
  const history = (await readCase("crash"))[0]!;
  const textWith = (assertions: History["drill"]["assertions"], faults = history.faults) =>
    verdictText(buildVerdict({ ...history, faults, drill: { ...history.drill, assertions } }), style);
  assert.match(textWith([]), /FAILED +no instance crashes[^]*: FAILED\n$/);
  assert.match(textWith([{ kind: "crashes", max: 99 }]), /: passed/);
  const command = { ...history.faults[0]!, spec: { kind: "command", command: "./stop" }, until: Infinity } as const;
  assert.match(
    textWith([], [command]),
    /Warning +instance-1, instance-2 and instance-3 exited[^]*: passed, with gaps\..* `crashes: 0`\.\n$/,
  );
});

test("an observation of containers blames the service only for an exit during a fault that Azimuth injected", async () => {
  const history = (await readCase("crash"))[0]!;
  const service = { ...history.drill.service!, compose: "shop" };
  const blames = (faults: History["faults"]) =>
    buildVerdict({
      ...history,
      faults,
      drill: { ...history.drill, service, steps: [], assertions: [] },
    }).assertions.some(({ name }) => name === "no instance crashes");
  const outside = history.faults.map((fault) => ({ ...fault, outside: { cause: "crash", hasEnded: true } as never }));
  assert.deepEqual([history.faults, outside, []].map(blames), [true, false, false]);
});

test("a pass names a response that is too deep or too long to be compared", () => {
  const nested = (depth: number): unknown => (depth === 0 ? 1 : { in: nested(depth - 1) });
  const isCut = (body: unknown) => {
    const facts = factsOf(body, { placeholderByValue: new Map(), now: 0 });
    const verdict = withRequests(correct, ({ response }) => ({ response: response && { ...response, facts } }));
    return /Only some members of the responses/.test(verdictText(verdict, style));
  };
  const listOf = (length: number) => ({ list: Array.from({ length }, () => 1) });
  assert.deepEqual([nested(8), nested(9), listOf(1_000), listOf(1_001)].map(isCut), [false, true, false, true]);
});

test("a pass says that the instances of a lost zone shared their CPUs with the others", async () => {
  const verdict = buildVerdict((await readCase("shop-correct"))[0]!);
  const single = { ...verdict, drill: { ...verdict.drill, isScenario: undefined as never } };
  assert.match(verdictText(single, style), /Assumed .* share the CPUs/);
  assert.match(limitsOf(allOfVerdicts([verdict])).join(), /share the CPUs/);
  assert.doesNotMatch(limitsOf(allOfVerdicts([passed])).join(), /share the CPUs/);
});

test("a pass names the responses that had more members than were compared", () => {
  const cut = withRequests(correct, ({ response }) => ({
    response: response && { ...response, facts: { ...response.facts, [cutPath]: ["", ""] } },
  }));
  assert.match(verdictText(cut, style), /: passed, with gaps\. Only some members of the responses of .* were compared/);
});

test("work that a queue may deliver again is unfinished, whereas a lost request stays lost", async () => {
  const withQueue = async (name: string) => {
    const { service, ...rest } = (await readCase(name))[0]!;
    return buildVerdict({ ...rest, service: { ...service!, stored: { ...service!.stored!, mayRedeliver: true } } });
  };
  const verdict = await withQueue("shop-dead-worker");
  assert.match(lastLine(allOfVerdicts([verdict])), /^all: passed, with gaps\. /);
  assert.match(verdictText(verdict, style), /a queue may still deliver the work of \d+ of them/);
  assert.equal((await withQueue("shop-write-behind")).outcome, "failed");
});

test("a request that `verify` misses may be in a queue, if its items cannot be traced", async () => {
  const { service, ...rest } = (await readCase("shop-write-behind"))[0]!;
  const requests = service!.requests.map((each) => ({ ...each, sent: [], returned: [] }));
  const lineWith = (queue: object) =>
    verdictText(
      buildVerdict({ ...rest, service: { ...service!, requests, stored: { ...service!.stored!, ...queue } } }),
      style,
    );
  assert.match(lineWith({}), /\nLost /);
  assert.match(lineWith({ mayRedeliver: true }), /: no verdict\..* may still be in a queue, so set `traffic.settle`/);
});

test("a slow or silent dependency is tested only if it was used, and the polls of a worker are no request", () => {
  const backends = [{ name: "queue", protocol: "tcp" }, { name: "mailer", protocol: "none" }, { name: "cart" }];
  const link = (name: string, state: string, ended = Infinity) => ({
    instance: `${name}@az-1`,
    peer: "queue@az-1",
    state,
    began: 0,
    ended,
  });
  const [web, mailer] = [link("web", "connected"), link("mailer", "connected")];
  const start = { service: { backends }, name: "start-without-queue" };
  assert.deepEqual(
    [[web], [web, link("web", "idle")]].map((periods) =>
      findMissingEvidence(
        { ...correct, drill: { ...correct.drill, ...start }, service: { ...correct.service, periods } } as never,
        [],
      ),
    ),
    [undefined, "no request used queue"],
  );
  for (const kind of ["slow", "silent"]) {
    const missing = (target: string, periods: object[], serviceCalls: object[] = []) =>
      findMissingEvidence(
        {
          ...correct,
          drill: { ...correct.drill, service: { backends }, name: `${target}-${kind}` },
          service: { ...correct.service, periods, serviceCalls },
        } as never,
        [],
      );
    assert.equal(missing("queue", [web, mailer, link("web", "idle")]), "no request used queue during the fault");
    assert.equal(missing("queue", [web, link("web", "idle", correct.times.faultsBegan + 100)]), undefined);
    assert.equal(missing("queue", [mailer]), undefined);
    assert.deepEqual(
      [1, Infinity].map((ended) => missing("cart", [], [{ name: "cart", began: 0, ended }])),
      ["no request used cart during the fault", undefined],
    );
  }
});

test("a queue delivers nothing again to a worker that has stopped polling since the fault", () => {
  const drill = { service: { backends: [{ name: "mailer", protocol: "none" }] } };
  const input = { drill, times: { began: 1_000, faultsBegan: 3_000, faultsEnded: 6_000 } };
  const whenIdleSince = (starts: readonly number[], now = 45_000) =>
    mayRedeliver(
      input as never,
      starts.flatMap((began, zone) =>
        (["using SQS", "idle"] as const).map((state) => ({
          instance: `mailer@az-${zone + 1}`,
          peer: "queue",
          state,
          began,
          ended: Infinity,
        })),
      ),
      now,
    );
  assert.equal(whenIdleSince([4_000, 5_000]), false);
  // One instance polls, the worker only sends, it is rarely active, or it may be in a long poll.
  assert.deepEqual(
    [whenIdleSince([4_000, 40_000]), whenIdleSince([10_000]), whenIdleSince([0]), whenIdleSince([4_000], 20_000)],
    [true, true, true, true],
  );
});

test("work that takes longer than the steady state lengthens that of the later scenarios", async () => {
  const history = (await readCase("shop-dead-worker"))[0]!;
  const requests = history.log.requests.map((each) => ({ ...each, ended: each.ended + 20_000 }));
  const stored = { ...history.service!.stored!, readAt: Infinity };
  const { checks } = checkRoutes({ ...history, record: history.service!, records: requests, tolerate() {} }, stored);
  assert.match(checks.flatMap(({ unchecked }) => unchecked).join(), /their work takes 2[\d.]+ s/);
  assert.ok(neededSteadyMsAfter([{ ...passed, users: { ...passed.users!, checks } }]) > 20_000);
  assert.equal(neededSteadyMsAfter([passed]), 0);
});

test("a route that only one scenario has missed is named with that scenario", () => {
  const routes = passed.users!.routes!.slice(0, 1).map((each) => ({ ...each, state: "missed" as const }));
  const all = allOfVerdicts([passed, { ...passed, users: { ...passed.users!, routes } }]);
  assert.ok(
    limitsOf(all).includes(`The fault met no request to ${routes[0]?.route} in \`${all.scenarios[1]?.only}\`.`),
  );
});

test("a problem says so if only an earlier attempt has shown it", async () => {
  const failed = buildVerdict((await readCase("shop-write-behind"))[0]!);
  assert.deepEqual(
    [passed, failed].map((last) =>
      concludeAttempts(
        [failed, last].map((verdict) => ({ verdict, reason: undefined })),
        { all: [], isKnown: () => false },
      ).problems?.[0]?.summary.includes("an earlier attempt"),
    ),
    [true, false],
  );
});

test("the advice on overload offers a chosen rate only if that can be lower", () => {
  const adviceAt = (rate: number) =>
    overloadAdvice({ traffic: { ...correct.drill.traffic, rate, isRateDefault: false } } as never);
  assert.deepEqual(
    [2, 20].map((rate) => adviceAt(rate).includes("Give none")),
    [false, true],
  );
});

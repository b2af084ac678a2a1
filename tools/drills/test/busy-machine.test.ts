// Tests on virtual time how `drill all` chooses its rate, and what it concludes from several attempts of a scenario.
import assert from "node:assert/strict";
import { test } from "node:test";
import { allJson } from "../src/report/all/all-reports.ts";
import { limitsOf, tallyOf } from "../src/report/all/all-wording.ts";
import { describeAttempts } from "../src/report/all/attempts-wording.ts";
import { passText } from "../src/judge/all/coverage.ts";
import { rateOf } from "../src/judge/all/rates.ts";
import { judgeRecheck } from "../src/judge/all/recheck.ts";
import { allOf } from "./all-result.ts";
import { runVirtualScenarios, type Handler, type Options, type Process } from "./virtual-service.ts";

type Make = (process: Process) => Handler;
const correct: Make =
  ({ call }) =>
  async () =>
    (await call()) ? 200 : 503;

async function run(make: Make, names: readonly string[], { rate, ...options }: Options & { rate?: number } = {}) {
  const text = JSON.stringify({
    name: "test",
    service: { run: "shop", ready: "/health" },
    traffic: { rate, requests: ["GET /a"] },
  });
  const { results, messages } = await runVirtualScenarios(
    text,
    (process) => {
      const handle = make(process);
      return async (message) => (message.path === "/health" ? 200 : handle(message));
    },
    names,
    options,
  );
  const all = allOf(results);
  const rates = results.map(({ attempts = [] }) => attempts.map(({ verdict }) => rateOf(verdict.drill)));
  return { all, messages, rates, kinds: all.problems.map(({ kind }) => kind) };
}

/** Returns the latency at a given time of a queue that serves `perSecond`, and holds at most three seconds of work. */
function queueOf(perSecond: number): (ms: number) => number {
  let freeAt = 0;
  return (ms) => (freeAt = Math.min(ms + 3_000, Math.max(freeAt, ms) + 1_000 / perSecond)) - ms;
}

const limitedTo =
  (perSecond: number): Make =>
  (process) => {
    const waitAt = queueOf(perSecond);
    return (message) => process.sleep(waitAt(process.now())).then(() => correct(process)(message));
  };

test("an idle machine gets the full rate and shows a lack of capacity, which a lower rate cannot call fixed", async () => {
  const idle = await run(limitedTo(11), ["az-1-loses-power"]);
  assert.deepEqual(
    [idle.rates, idle.kinds, idle.messages[0]],
    [[[30, 30]], ["capacity"], "The rate is 30 requests/s."],
  );
  const busy = await run(limitedTo(11), ["az-1-loses-power"], { isCpuBusy: true });
  assert.deepEqual([busy.rates, busy.all.outcome], [[[8]], "passed"]);
  assert.match(limitsOf(busy.all).join(" "), /Spare capacity and retry storms were not tested in .* at 8 requests\/s/);
  assert.equal(passText(busy.all.scenarios), "passed, with gaps");
  assert.equal(
    judgeRecheck({ problem: idle.all.problems[0]!, earlier: idle.all.problems }, busy.all).conclusion,
    "Problem 1 could not be checked: it showed at 30 requests/s, and the machine now had room for only 8.",
  );
});

test("the rate fits a slow cluster, and leaves a small service room for the loss of a zone", async () => {
  const cluster = await run(correct, ["errors"], { callMsAt: queueOf(20) });
  const service = await run(limitedTo(6), ["az-1-loses-power"]);
  assert.deepEqual(
    [cluster.rates, cluster.all.outcome, service.rates, service.all.outcome],
    [[[8]], "passed", [[8]], "passed"],
  );
});

test("a load that begins within a scenario lowers the rate until it ends, and the dropped checks are named", async () => {
  const { all, rates } = await run(correct, ["errors", "access-denied"], {
    callMsAt: (ms) => (ms > 9_000 && ms < 24_000 ? 2_500 : 5),
  });
  assert.deepEqual([rates, tallyOf(all)], [[[30, 15], [30]], "2 passed"]);
  assert.match(
    describeAttempts(all).join(),
    /^DynamoDB fails, attempt 1 at 30 requests\/s: .*overloaded.* Not judged: "users recover/,
  );
  assert.match(
    JSON.stringify(allJson(all)),
    /"rate":15,"earlierAttempts":\[\{"reason":"overload",.*"all\/errors.attempt-1.json"/,
  );
});

test("a given rate is kept, and a machine that stays overloaded is blamed instead of the service", async () => {
  const impatient: Make =
    ({ call, sleep }) =>
    () =>
      Promise.race([call().then(() => 200), sleep(700).then(() => 503)]);
  const { all, rates, messages } = await run(impatient, ["errors", "silence", "throttling", "access-denied"], {
    rate: 6,
    callMsAt: () => 900,
  });
  assert.deepEqual([new Set(rates.flat()), all.outcome, all.problems], [new Set([6]), "none", []]);
  assert.deepEqual(
    all.scenarios.map(({ verdict, untested }) => untested ?? verdict?.limitedBy),
    ["machine", "machine", "machine", "the machine stays overloaded"],
  );
  assert.match(messages[0] ?? "", /The given rate of 6 requests\/s was kept/);
});

test("a slow start is waited for, and one that outlasts the warm-up is measured again", async () => {
  for (const [slowMs, attempts] of [
    [10_000, 1],
    [34_000, 2],
  ] as const) {
    const { all, rates } = await run(
      (process) => async (message) =>
        process.sleep(process.now() < slowMs ? 1_200 : 0).then(() => correct(process)(message)),
      ["az-1-loses-power"],
      { rate: 15 },
    );
    assert.deepEqual([all.outcome, rates[0]?.length], ["passed", attempts]);
  }
});

test("a hang counts if it recurs, also beside busy CPUs, and otherwise marks the scenario as flaky", async () => {
  const hangingUntil =
    (ms: number): Make =>
    ({ call, sleep, now }) =>
    async () => {
      while (!(await call())) {
        if (now() > ms) return 503;
        await sleep(500);
      }
      return 200;
    };
  const always = await run(hangingUntil(Infinity), ["errors", "silence"], { isCpuBusy: true });
  assert.deepEqual([always.kinds, always.rates.map(({ length }) => length)], [["hang"], [2, 1]]);
  const once = await run(hangingUntil(9_000), ["errors"], { rate: 15 });
  assert.deepEqual([once.kinds, tallyOf(once.all)], [[], "1 passed (1 flaky)"]);
  assert.match(describeAttempts(once.all).join(), /"Requests wait too long for DynamoDB" did not recur/);
});

test("wrong data counts although its attempt was repeated", async () => {
  const { kinds, all } = await run(
    ({ call, now }) =>
      async () =>
        (await call()) ? [200, "[1]"] : now() < 9_000 ? [200, "[]"] : 503,
    ["errors"],
    { rate: 15, callMsAt: (ms) => (ms > 6_000 && ms < 20_000 ? 2_500 : 5) },
  );
  assert.deepEqual(
    [kinds, all.scenarios[0]?.attempts?.map(({ verdict }) => verdict.outcome)],
    [["hidden-error"], ["failed", "passed"]],
  );
});

test("no fault begins while every request times out", async () => {
  const { all } = await run(
    ({ sleep }) =>
      () =>
        sleep(5_000).then(() => 200),
    ["errors"],
    { rate: 4 },
  );
  assert.deepEqual([all.outcome, all.scenarios[0]?.verdict?.faults], ["none", []]);
});

test("a service that fails from its start is not said to lack room for the full rate", async () => {
  const { all } = await run(() => async () => 500, ["errors"], {});
  assert.equal(all.outcome, "none");
  assert.doesNotMatch(limitsOf(all).join(" "), /no room/);
});

test("a recheck repeats a scenario while it may have missed its problem, up to four attempts", async () => {
  const attemptsFor = async (needed: number) =>
    (await run(correct, ["errors"], { rate: 8, mayHaveMissed: ({ length }) => length < needed })).rates[0]?.length;
  assert.deepEqual([await attemptsFor(2), await attemptsFor(20)], [2, 4]);
});

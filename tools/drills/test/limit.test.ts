// Tests the search for a limit: the varied number, the bisection and its conclusion.
import assert from "node:assert/strict";
import { test } from "node:test";
import { concludeLimit, limitRunOf, nextValue, type LimitRun } from "../src/judge/limit/bisection.ts";
import { conclusionOf } from "../src/report/limit/limit-wording.ts";
import { parseVariedNumber, withValue, type VariedNumber } from "../src/judge/limit/varied-number.ts";
import { runVirtual } from "./virtual-service.ts";

const parse = (text: string) => parseVariedNumber(text) as VariedNumber;

async function search(range: string, runAt: (value: number) => Partial<LimitRun> | Promise<LimitRun>) {
  const varied = parse(range);
  const runs: LimitRun[] = [];
  const blank = { reason: null, cause: null, failedPercent: 0, p99Ms: 1, recoveryMs: 0, isBusy: false, report: "" };
  for (let value = nextValue(varied, runs, 0.05); value !== undefined; value = nextValue(varied, runs, 0.05)) {
    runs.push({ ...blank, value, result: "passed", ...(await runAt(value)) });
  }
  const limit = concludeLimit({ name: "x", varied, seed: 1, runs }, true);
  return { ...limit, text: conclusionOf(limit).join(" ") };
}

test("the bisection encloses any limit within its precision in ten runs and two repeats, whichever end passes", async () => {
  for (let limit = 10; limit < 200; limit++) {
    for (const sign of [1, -1]) {
      const { lastPass, firstFailure, runs } = await search("n=10..200", (value) => ({
        result: sign * (value - limit - 0.5) > 0 ? "failed" : "passed",
      }));
      const [low = 0, high = 0] = [lastPass ?? NaN, firstFailure ?? NaN].sort((one, other) => one - other);
      assert.ok(
        low <= limit && limit < high && high - low <= Math.max(1, 0.05 * low) && runs.length <= 12,
        `${limit} ${sign}`,
      );
      assert.equal(Math.sign((firstFailure ?? 0) - (lastPass ?? 0)), sign);
    }
  }
});

test("the conclusion tells the service's limit from the machine's, and says whether the service recovered", async () => {
  const above = (limit: number, run: Partial<LimitRun>) => (value: number) => (value > limit ? run : {});
  assert.match(
    (await search("n=1..9", above(4, { result: "failed", recoveryMs: null }))).text,
    /^n passes at 4 and fails at 5\. It did not recover/,
  );
  assert.match(
    (await search("n=1s..9s", above(4_000, { result: "failed" }))).text,
    /fails at 4\.\d+s\. It recovered by itself/,
  );
  assert.match(
    (await search("n=1..9", above(4, { result: "overloaded" }))).text,
    /^No limit was found: this machine is the limit, at 5\./,
  );
  assert.equal(
    (await search("n=1..9", (value) => ({ result: value > 7 ? "overloaded" : value > 4 ? "failed" : "passed" })))
      .outcome,
    "found",
  );
  assert.deepEqual(
    [(await search("n=1..9", () => ({}))).outcome, (await search("n=1..9", () => ({ result: "failed" }))).outcome],
    ["all passed", "none passed"],
  );
  const { outcome, runs } = await search("n=1..9", () => ({ result: "none" }));
  assert.deepEqual([outcome, runs.length], ["none", 1]);
});

test("a result that does not repeat is no limit", async () => {
  const failingOnceAt = (noisy: (value: number) => boolean, limit: number) => {
    const seen = new Set<number>();
    return search("n=1..9", (value) => {
      const isNoise = noisy(value) && !seen.has(value);
      seen.add(value);
      return { result: value > limit || isNoise ? "failed" : "passed" };
    });
  };
  const { lastPass, firstFailure, text } = await failingOnceAt((value) => value === 3, 6);
  assert.deepEqual([lastPass, firstFailure], [2, 9]);
  assert.match(text, /^n passes at 2 and fails at 9\. The limit is not sharp: the result varied .* at 3\./);
  const none = await failingOnceAt((value) => value === 9, 9);
  assert.deepEqual([none.outcome, none.firstFailure], ["none", null]);
  assert.match(none.text, /^No limit was found: the result varied between the runs at 9\./);
});

test("a value replaces or adds its field, and a path that leads nowhere is refused", () => {
  const text = "steps:\n  - { fault: kill, for: 1s } # the zone\n";
  assert.equal(
    withValue(text, parse("steps[0].for=1s..1min"), 2_500),
    "steps:\n  - { fault: kill, for: 2.5s } # the zone\n",
  );
  assert.match(withValue(text, parse("steps.0.percent=0%..50%"), 7) ?? "", /percent: 7 }/);
  assert.deepEqual(
    ["steps.1.for=1..2", "steps=1..2", "a.b=1..2", "steps.x=1..2"].map((range) => withValue(text, parse(range), 1)),
    [undefined, undefined, undefined, undefined],
  );
  for (const range of ["n", "n=5..1", "n=1s..2", "n=a..b", "=1..2"])
    assert.equal(typeof parseVariedNumber(range), "string", range);
});

test("a service of known capacity gets the limit of its two remaining zones", async () => {
  const { outcome, lastPass } = await search("traffic.rate=10..50", async (rate) =>
    limitRunOf(
      rate,
      await runVirtual(
        `name: x\nservice: { run: app }\ntraffic: { rate: ${rate}, requests: [GET /] }\nsteady: 2s\nrecovery: 3s\n` +
          "steps: [{ fault: kill, target: az-2, for: 20s }]\nassertions: [user latency: p99 1s, user errors: 50%]",
        ({ now, sleep, call }) => {
          let freeAt = 0;
          return async ({ path }) =>
            path === "/health"
              ? 200
              : sleep((freeAt = Math.max(freeAt, now()) + 100) - now())
                  .then(() => call())
                  .then(() => 200);
        },
      ),
      "",
    ),
  );
  assert.deepEqual([outcome, Math.abs((lastPass ?? 0) - 20) <= 1], ["found", true], `${lastPass}`);
});

// Tests the arithmetic of the page's timeline and waterfall, and the fragments that link to them.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TraceSpan } from "@azimuth/tracing/trace-types.ts";
import { linkTo, parseRoute } from "../page/route.ts";
import { foldFailures } from "../page/requests/fold-failures.ts";
import { layoutOf, periodAround } from "../page/cluster/timeline-layout.ts";

test("an hour is drawn in wider bars that keep every failure and the slowest request", () => {
  const seconds = Array.from({ length: 3600 }, (_, index) => ({
    from: index * 1000,
    answered: 10,
    failed: index === 100 ? 1 : 0,
    retries: 0,
    medianMs: 2,
    p99Ms: 5,
    longestMs: index === 100 ? 1200 : 6,
  }));
  const { bars, stepMs } = layoutOf({ seconds, faults: [] }, { from: 0, to: 3_600_000 }, 850);
  assert.equal(stepMs, 15_000);
  assert.deepEqual(
    bars.filter(({ failed }) => failed > 0).map(({ from, answered, longestMs }) => [from, answered, longestMs]),
    [[90_000, 150, 1200]],
  );
});

test("the labels of faults do not overlap, and a fault without room is only shaded", () => {
  const kill = { fault: { kind: "kill", target: "az-2" }, processes: [], sentence: "az-2 is killed" } as const;
  const faults = [0, 100, 102, 104, 106, 108].map((second) => ({
    ...kill,
    id: String(second),
    since: second * 1000,
    ended: second * 1000 + 1000,
  }));
  const { bands } = layoutOf({ seconds: [], faults }, { from: 0, to: 180_000 }, 850);
  assert.deepEqual(
    bands.map(({ fault, lane }) => [fault.since / 1000, lane]),
    [
      [108, 0],
      [106, 1],
      [104, 2],
      [102, 3],
      [100, -1],
      [0, 0],
    ],
  );
});

test("a period stays within the history", () => {
  const around = (middle: number) => periodAround({ middle, spanMs: 10_000 }, { from: 0, to: 60_000 });
  assert.deepEqual(
    [around(-5_000), around(30_000), around(59_000)],
    [
      { from: 0, to: 10_000 },
      { from: 25_000, to: 35_000 },
      { from: 50_000, to: 60_000 },
    ],
  );
});

test("a link keeps its name and parameters, and a damaged one opens a page", () => {
  const parameters = { client: "AKIA 127.0.0.1 sdk/3?a=b&c", from: "17" };
  assert.deepEqual(parseRoute(linkTo("requests", "a/b?c", { ...parameters, table: "" })), {
    page: "requests",
    name: "a/b?c",
    parameters,
  });
  assert.deepEqual(parseRoute("#nothing/%"), { page: "overview", name: "%", parameters: {} });
});

test("three or more failed attempts in a row are folded with their children, and the last attempt is not", () => {
  const spans = "0 write,1 attempt!,1 election,1 attempt!,2 serve!,1 attempt!,1 attempt!,2 serve!,1 attempt,2 serve"
    .split(",")
    .map(
      (text) =>
        ({ depth: Number(text[0]), name: text.slice(2).replace("!", ""), isError: text.endsWith("!") }) as TraceSpan,
    );
  assert.deepEqual(
    foldFailures(spans).map((group) => group.map(({ name }) => name).join()),
    ["write", "attempt", "election", "attempt,serve,attempt,attempt,serve", "attempt", "serve"],
  );
});

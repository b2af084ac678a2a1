// Runs scenarios on a journey as long as a recorded one, at the rates of a busy machine.
import assert from "node:assert/strict";
import { test } from "node:test";
import { coverageOf, passText } from "../../src/judge/all/coverage.ts";
import { outcomeOfAll } from "../../src/judge/all/scenario-result.ts";
import { get, put } from "../calls/sample-services.ts";
import { simulateCalls } from "../calls/simulated-service.ts";
import { runVirtualScenarios, type Model } from "../virtual-service.ts";

const steps = Array.from(
  { length: 25 },
  (_, position) => `"${position % 2 === 0 ? "POST" : "GET"} /${position}/{id}"`,
).join(", ");
const fileAt = (rate: number): string =>
  `name: long\nservice: { run: x }\ntraffic: { rate: ${rate}, journeys: [{ steps: [${steps}] }] }`;
const modelOf =
  (crashing?: RegExp): Model =>
  (process) =>
  async ({ path }) => {
    if (path === "/health" || (await process.call())) return 200;
    if (crashing?.test(path)) process.exit(1);
    return 503;
  };

for (const rate of [4, 8]) {
  test(`at ${rate} requests/s an outage meets a third of 25 steps, and none counts as checked without a comparison`, async () => {
    const { results } = await runVirtualScenarios(fileAt(rate), modelOf(), ["errors", "access-denied", "silence"]);
    for (const result of results) {
      const { exposed, checked } = coverageOf([result]);
      assert.ok(exposed >= 8, `${result.only} met ${exposed} routes`);
      assert.deepEqual([outcomeOfAll([result], true), checked], ["none", []]);
    }
  });

  test(`at ${rate} requests/s an outage finds a crash late in the journey`, async () => {
    const { results } = await runVirtualScenarios(fileAt(rate), modelOf(/^\/1[567]\//), ["errors"]);
    assert.equal(outcomeOfAll(results, true), "failed");
  });
}

test("with the scenario calls, a correct service passes with all 25 steps checked", async () => {
  const calls = await simulateCalls({
    traffic: `journeys: [{ steps: [${steps}] }]`,
    serve: async (own, { method, route, id }) => [
      200,
      await (method === "GET" ? get(own, id) : put(own, id, { route: { S: route } })),
    ],
  });
  const results = [
    { only: "calls", title: "calls", calls },
    ...(await runVirtualScenarios(fileAt(4), modelOf(), ["errors"])).results,
  ];
  assert.deepEqual(
    [outcomeOfAll(results, true), passText(results), coverageOf(results).checked.length],
    ["passed", "passed", 25],
  );
});

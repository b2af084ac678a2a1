// Tests on virtual time the scenarios in which an instance starts during an outage, or a dependency restarts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { cellsOf, limitsOf } from "../src/report/all/all-wording.ts";
import { allOf } from "./all-result.ts";
import { runVirtual, runVirtualScenarios, type Handler, type Model, type Process } from "./virtual-service.ts";

const systemWith = (web = "") => `name: test
services:
  web: { run: web, ready: /health, startup: 25s, env: { CACHE: "{services.cache.port}" }, ${web} }
  cache: { run: cache, protocol: tcp, failover: 1s }
traffic: { rate: 15, requests: [GET /products] }
`;

type Attempt = (process: Process) => Promise<boolean>;
type Start = (process: Process) => Promise<unknown>;

const database: Attempt = ({ call }) => call();
const cache: Attempt = async ({ reach, sleep }) => (await sleep(5), reach("cache@az-1"));
const exiting =
  (attempt: Attempt): Start =>
  async (process) =>
    (await attempt(process)) || process.exit(1);
const waiting =
  (attempt: Attempt): Start =>
  async (process) => {
    while (!(await attempt(process))) await process.sleep(300);
  };
const needing =
  (...needed: readonly Attempt[]) =>
  async (process: Process) => {
    const works = await Promise.all(
      [database, cache].map(async (each) => (await each(process)) || !needed.includes(each)),
    );
    return works.every(Boolean) ? 200 : 503;
  };

/** The instance is healthy when `start` has resolved, and `serve` gets that result. */
const web =
  (start: Start, serve: (process: Process, started: unknown) => ReturnType<Handler>): Model =>
  (process) => {
    if (process.name.startsWith("cache")) return async () => 200;
    let started: { result: unknown } | undefined;
    void start(process).then((result) => (started = { result }));
    return async ({ path }) =>
      started === undefined ? 502 : path === "/health" ? 200 : serve(process, started.result);
  };

async function run(scenario: string, model: Model, text = systemWith()) {
  const {
    results: [result],
  } = await runVirtualScenarios(text, model, [scenario]);
  const { problems = [] } = result!.verdict!;
  const shown = problems.map(({ kind }) => kind).join() || cellsOf(result!).at(-1);
  return { result: result!, summary: problems[0]?.summary ?? "", shown };
}

for (const [scenario, attempt] of [
  ["start-during-outage", database],
  ["start-without-cache", cache],
] as const) {
  const slowly =
    (start: Start): Start =>
    (process) =>
      process.sleep(12_000).then(() => start(process));
  const keeping = async (process: Process, isLoaded: unknown) => (isLoaded ? needing(attempt)(process) : 503);
  const defaulting = async (process: Process, isLoaded: unknown) =>
    [await needing(attempt)(process), isLoaded ? '["tea","rice"]' : "[]"] as const;
  const hanging: Start = async (process) => (await attempt(process)) || new Promise(() => {});
  for (const [behaviour, model, expected] of [
    ["exits until what it needs returns", web(exiting(attempt), needing(attempt)), "passed"],
    ["waits for what it needs", web(waiting(attempt), needing(attempt)), "passed"],
    ["starts slowly without what is optional", web(slowly(attempt), needing()), "passed"],
    ["keeps the error of its start", web(attempt, keeping), "broken-start"],
    ["keeps the error of a slow start", web(slowly(attempt), keeping), "broken-start"],
    ["keeps a default", web(attempt, defaulting), "broken-start"],
    ["never becomes ready", web(hanging, needing(attempt)), "broken-start"],
    ["exits without what is optional", web(exiting(attempt), needing()), "blocked-start"],
    ["waits for what is optional", web(waiting(attempt), needing()), "blocked-start"],
  ] as const) {
    test(`${scenario} gives "${expected}" for an instance that ${behaviour}`, async () => {
      const { shown, summary } = await run(scenario, model);
      assert.equal(shown, expected, summary);
      if (expected !== "passed") assert.match(summary, /web@az-1 .* while (DynamoDB|cache) was down/);
    });
  }

  test(`${scenario} does not count the slow start of an only instance as recovery time`, async () => {
    assert.equal(
      (await run(scenario, web(slowly(exiting(attempt)), needing(attempt)), systemWith("zones: [az-1]"))).shown,
      "passed",
    );
  });

  test(`${scenario} does not excuse the crash of a running instance`, async () => {
    const model = web(waiting(attempt), (process) => exiting(attempt)(process).then(() => needing()(process)));
    assert.equal((await run(scenario, model)).shown, "crash");
  });
}

test("an instance may wait for the data that it serves from memory", async () => {
  const refresh = async (process: Process): Promise<void> =>
    process
      .sleep(500)
      .then(() => process.call())
      .then(() => refresh(process));
  const model = web(
    (process) => (void refresh(process), waiting(database)(process)),
    async () => 200,
  );
  assert.equal((await run("start-during-outage", model)).shown, "passed");
});

test("a start that has missed the outage is not tested", async () => {
  let starts = 0;
  const { shown } = await run(
    "start-without-cache",
    web(({ sleep }) => sleep(++starts > 3 ? 20_000 : 0), needing(cache)),
  );
  assert.equal(shown, "not tested: web@az-1 may not have called cache before it returned");
});

test("a slow start meets the outage although the containers were running before the drill", async () => {
  let starts = 0;
  const model = web(
    (process) => process.sleep(++starts > 3 ? 12_000 : 0).then(() => cache(process)),
    async (process, isLoaded) => (isLoaded ? needing(cache)(process) : 503),
  );
  const text = systemWith()
    .replaceAll("run:", "compose:")
    .replace(/env: .*" },/, "")
    .replace("tcp,", "tcp, port: 6379,");
  assert.equal((await run("start-without-cache", model, text)).shown, "broken-start");
});

test("a start is not judged by traffic that never uses the dependency", async () => {
  let starts = 0;
  const model = web(
    async (process) => ++starts <= 3 || exiting(cache)(process),
    async ({ call }) => ((await call()) ? 200 : 503),
  );
  assert.equal((await run("start-without-cache", model)).shown, "not tested: no request shows whether cache is needed");
});

for (const preset of ["alb", "kubernetes"]) {
  test(`an instance that waits for what it needs passes with the preset ${preset}`, async () => {
    const text = systemWith(`balancer: { preset: ${preset} }`).replace("rate: 15", "rate: 4");
    assert.equal((await run("start-without-cache", web(waiting(cache), needing(cache)), text)).shown, "passed");
  });
}

/** The instances put a key into the cache at their start. */
function preloading({ reloads = false, client = "ioredis" }): Model {
  let hasKey = false;
  const model = web(
    async () => (hasKey = true),
    async ({ reach, call }) => ((await call()) && reach("cache@az-1", client) && (hasKey ||= reloads) ? 200 : 503),
  );
  return (process) => {
    if (process.name.startsWith("cache")) hasKey = false;
    return model(process);
  };
}

test("a dependency returns empty from a restart, unless it stands for a service of AWS", async () => {
  assert.equal((await run("cache-restarts", preloading({}))).shown, "lost-state");
  assert.equal((await run("cache-restarts", preloading({ client: "aws" }))).shown, "passed");
  const { shown, result } = await run("cache-restarts", preloading({ reloads: true }));
  assert.equal(shown, "passed");
  assert.match(limitsOf(allOf([result])).join(" "), /cache kept its address.* 60 to 120 s.*read-only.*recent writes/);
});

test("a drill file fails a start without any assertion of its own", async () => {
  const text = `${systemWith()}steps: [{ fault: refuse, target: cache, replace: true, for: 1s }]`;
  const { failures } = await runVirtual(text, web(exiting(cache), needing()));
  assert.deepEqual(failures, ["failed: a new instance waits only for what it needs"]);
});

for (const [scenario, attempt] of [
  ["start-during-outage", database],
  ["start-without-cache", cache],
] as const) {
  /** Returns the scenario's result, and whether the last process of a worker has met the outage. */
  const runWorker = async (connectMs: number) => {
    let hasMetOutage = false;
    const others = web(async () => {}, needing(attempt));
    const model: Model = (process) => {
      if (!process.name.startsWith("jobs")) return others(process);
      void process.sleep(connectMs).then(async () => (hasMetOutage = !(await attempt(process))));
      return async () => 200;
    };
    const worker =
      '  jobs: { run: jobs, protocol: none, zones: [az-1], startup: 25s, env: { CACHE: "{services.cache.port}" } }';
    const { shown, result } = await run(scenario, model, systemWith().replace("traffic:", `${worker}\ntraffic:`));
    const [fault] = result.verdict!.faults;
    return { shown, hasMetOutage, outageMs: fault!.ended - fault!.began };
  };

  test(`${scenario} lasts until a worker that is slow to connect has met it, and no longer for a quick one`, async () => {
    for (const connectMs of [100, 15_000]) {
      const { shown, hasMetOutage, outageMs } = await runWorker(connectMs);
      assert.deepEqual([shown, hasMetOutage, outageMs > 15_000], ["passed", true, connectMs === 15_000]);
    }
  });

  test(`${scenario} is not tested if a worker connects only after its time for a start`, async () => {
    assert.match((await runWorker(29_500)).shown ?? "", /^not tested: jobs@az-1 may not have called/);
  });
}

// Tests on virtual time that `drill all` runs its scenarios on one service, restarts a broken one, and reports them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { allHtml } from "../src/report/all/all-html.ts";
import { allJunit } from "../src/report/all/all-reports.ts";
import { cellsOf, limitsOf, tallyOf, warningsOfAll } from "../src/report/all/all-wording.ts";
import { outcomeOfAll } from "../src/judge/all/scenario-result.ts";
import { summaryLines } from "../src/report/users/users-wording.ts";
import { allOf } from "./all-result.ts";
import { runVirtual, runVirtualScenarios, type Handler, type Model, type Process } from "./virtual-service.ts";

const drill = (service = "", more = "") =>
  `name: test\nservice: { run: shop, ready: /health, ${service} }\ntraffic: { rate: 15, requests: [GET /products] }\n${more}`;
const serving =
  (make: (process: Process) => Handler): Model =>
  (process) => {
    const handle = make(process);
    return async (message) => (message.path === "/health" ? 200 : handle(message));
  };
const correct = serving(
  ({ call }) =>
    async () =>
      (await call()) ? 200 : 503,
);

test("the service starts once, what its setup has started keeps running, and a pass says what it assumed", async () => {
  let starts = 0;
  const { results, messages } = await runVirtualScenarios(
    drill("", "setup: cache &"),
    (process) => (starts++, correct(process)),
    ["az-3-loses-power", "errors", "instance-terminated"],
  );
  const all = allOf(results);
  assert.deepEqual(
    [tallyOf(all), all.outcome, messages, starts],
    ["3 passed", "passed", [], 3 + 2],
    results.map(({ verdict }) => verdict?.why).join(),
  );
  assert.match(
    limitsOf(all).join(" "),
    /in 2 s to 3 s\. .*Application Load Balancer .* 35 s to 65 s, .*Kubernetes for 41 s to 51 s/,
  );
  assert.ok(results[2]!.verdict!.users!.failed > 0, "a terminated instance stays in rotation");
});

test("a service that stays broken fails its scenario, is restarted, and passes the next", async () => {
  const { results, messages } = await runVirtualScenarios(
    drill(),
    serving(({ call }) => {
      let isOpen = false;
      return async () => {
        isOpen ||= !(await call());
        return isOpen ? [500, "<b>open</b>"] : 200;
      };
    }),
    ["errors", "instances-restart"],
  );
  const all = allOf(results);
  assert.deepEqual(
    results.map((each) => cellsOf(each).at(-1)),
    ["FAILED: Errors continue after the fault has ended", "passed"],
  );
  assert.deepEqual([all.outcome, messages], ["failed", ["The service has not recovered, so it is restarted."]]);
  assert.match(all.problems[0]!.summary, /GET \/products got HTTP 500: <b>open<\/b>, without its usual DynamoDB calls/);
  assert.doesNotMatch(all.problems[0]!.fix, /breaker/);
  assert.doesNotMatch(allHtml(all), /<b>open/);
  assert.deepEqual(allJunit(all).match(/(?<=<testcase [^>]* name=")[^"(]*(?=[^>]*><failure)/g), [
    "Errors continue after the fault has ended ",
    "DynamoDB fails",
  ]);
});

test("requests may fail while DynamoDB does, but must not hang", async () => {
  const { results } = await runVirtualScenarios(
    drill(),
    serving(({ call, sleep }) => async () => {
      while (!(await call())) await sleep(500);
      return 200;
    }),
    ["errors"],
  );
  assert.match(cellsOf(results[0]!).at(-1) ?? "", /^FAILED: Requests wait too long for DynamoDB$/);
  assert.match(allOf(results).problems[0]!.fix, /^The service repeats failed calls itself: stop after 1.5 s/);
});

test("the queue behind a call that is retried is no lack of capacity", async () => {
  const { results } = await runVirtualScenarios(
    drill(),
    serving(({ call, sleep }) => {
      let last: Promise<number> = Promise.resolve(200);
      return () =>
        (last = last.then(async () => {
          while (!(await call())) await sleep(1_500);
          await sleep(120);
          return 200;
        }));
    }),
    ["errors"],
  );
  assert.ok(results[0]!.verdict!.users!.causes.some(({ cause }) => cause === "queue"));
  assert.deepEqual(
    allOf(results).problems.map(({ kind }) => kind),
    ["hang"],
  );
});

test("the zone whose loss hurt most is also paused", async () => {
  let isLeaderUp = () => true;
  const model = serving((process) => {
    if (process.name === "instance-3") {
      let seen = process.now();
      void (async () => {
        for (; ; seen = process.now()) await process.sleep(100);
      })();
      isLeaderUp = () => process.now() - seen < 300;
    }
    return async () => ((await process.call()) && isLeaderUp() ? 200 : 503);
  });
  const { results } = await runVirtualScenarios(drill(), model, [
    "az-1-loses-power",
    "az-3-loses-power",
    "zone-paused",
  ]);
  assert.deepEqual(
    results.slice(0, 2).map(({ verdict }) => verdict?.outcome),
    ["passed", "failed"],
  );
  assert.equal(results[2]?.title, "az-3 is paused");
});

test("a service that never works leaves the other scenarios untested, and the run without a verdict", async () => {
  const { results } = await runVirtualScenarios(
    drill(),
    serving(() => async () => 500),
    ["errors", "silence"],
  );
  assert.deepEqual(
    [tallyOf(allOf(results)), outcomeOfAll(results, true)],
    ["1 without a verdict, 1 not tested", "none"],
  );
});

test("a single zone drill says which zones it spared, and fails with the defaults of an Application Load Balancer", async () => {
  const steps = "steady: 2s\nsteps: [{ fault: kill, target: az-2, for: 8s }]\nrecovery: 3s";
  const lines = summaryLines(await runVirtual(drill("", steps), correct));
  assert.match(lines.find(({ label }) => label === "Spared")?.text ?? "", /^The drill spared az-1 and az-3,/);
  assert.deepEqual((await runVirtual(drill("balancer: { preset: alb }", steps), correct)).failures, [
    "failed: users fail for at most 5 s",
  ]);
});

test("standbys that refuse their health checks can be drilled, and one that never takes over fails", async () => {
  const model: Model = (process) => (process.name === "instance-1" ? correct(process) : async () => 429);
  const killing = (zone: string) =>
    runVirtual(drill("", `steady: 2s\nsteps: [{ fault: kill, target: ${zone}, for: 8s }]`), model);
  assert.deepEqual([(await killing("az-2")).failures, (await killing("az-1")).outcome], [[], "failed"]);
});

test("an instance that crashes when DynamoDB fails is a problem, with its output and that scenario's seed", async () => {
  const { results } = await runVirtualScenarios(
    drill(),
    serving(({ call, exit }) => async () => {
      if (!(await call())) exit(1);
      return 200;
    }),
    ["instances-restart", "errors"],
  );
  assert.deepEqual(
    allOf(results).problems.map(({ kind, summary, scenarios }) => [kind, summary, scenarios]),
    [
      [
        "crash",
        "instance-1, instance-2 and instance-3 exited with code 1.",
        [{ only: "errors", title: "DynamoDB fails", seed: 16 }],
      ],
    ],
  );
  assert.match(allOf(results).problems[0]!.output ?? "", /output of instance-1/);
});

test("lost responses outlast the usual retries, and a write that still never failed is listed as not repeated", async () => {
  const limits = async (attempts: number) => {
    const { results } = await runVirtualScenarios(
      drill().replace("GET /products", '"POST /orders/{id}"'),
      serving(({ call, sleep }) => async () => {
        for (let attempt = 0; attempt < attempts; attempt++, await sleep(100)) if (await call()) return 200;
        return 503;
      }),
      ["lost-responses"],
    );
    assert.equal(results[0]?.verdict?.outcome, "passed");
    return limitsOf(allOf(results)).filter((line) => line.includes("repeated one"));
  };
  assert.deepEqual(
    [await limits(8), await limits(100)],
    [[], ['In "DynamoDB loses responses" no POST /orders/{id} failed, so no user repeated one.']],
  );
});

test("instances that stay unhealthy for one reason are named together", async () => {
  const { results } = await runVirtualScenarios(
    drill("startup: 3s"),
    ({ call }) => {
      let isBroken = false;
      return async () => {
        isBroken ||= !(await call());
        return isBroken ? 500 : 200;
      };
    },
    ["errors"],
  );
  assert.equal(cellsOf(results[0]!).at(-1), "FAILED: An instance does not return after the fault, and 1 more");
  assert.match(
    allOf(results).problems[0]!.summary,
    /instance-1, instance-2 and instance-3 did not return: GET \/health got HTTP 500\./,
  );
});

test("a 200 without the value to save is wrong, unless `contains` says what a success has", async () => {
  const model = serving(({ call }) => async () => [200, (await call()) ? '{"id":1}' : "{}"]);
  const run = async (more: string) =>
    (
      await runVirtualScenarios(
        drill().replace("GET /products", `{ send: POST /posts, save: { post: id }, ${more} }`),
        model,
        ["errors"],
      )
    ).results[0]!.verdict!;
  assert.match(
    (await run("")).users?.findings[0]?.message ?? "",
    /POST \/posts got 200, but it has no id, after a failed GetItem/,
  );
  assert.equal((await run("contains: id")).outcome, "passed");
});

test("a health check that fails with DynamoDB is a warning without `ready`, and errors on stale reads have that cause", async () => {
  const deep = await runVirtualScenarios(
    drill().replace("ready: /health,", ""),
    ({ call }) =>
      async () =>
        (await call()) ? 200 : 503,
    ["errors"],
  );
  assert.match(
    warningsOfAll(allOf(deep.results)).join(" "),
    /^DynamoDB fails: 3 of 3 instances failed the health check/,
  );
  const { causes } = await runVirtual(
    drill("", "steady: 3s\nsteps: [{ fault: stale-reads, for: 6s }]"),
    serving(
      ({ call, now }) =>
        async () =>
          (await call()) && now() > 6_000 && now() < 8_000 ? 500 : 200,
    ),
  );
  assert.deepEqual(causes, ["stale reads"]);
});

test("a scenario whose last requests contradict its early end runs again", async () => {
  let [failedAt, hasRelapsed] = [Infinity, false];
  const { results, messages } = await runVirtualScenarios(
    drill(),
    serving(({ call, now, sleep }) => async () => {
      if (!(await call())) return ((failedAt = hasRelapsed ? -Infinity : now()), 503);
      if (now() < failedAt + 2_000 || now() > failedAt + 5_000) return 200;
      hasRelapsed = true;
      await sleep(1_900);
      return 500;
    }),
    ["errors"],
  );
  assert.deepEqual(
    [results[0]?.verdict?.outcome, messages],
    [
      "passed",
      [
        "Users were slow or failed again just as the scenario ended, so the service is restarted and the scenario runs again.",
      ],
    ],
  );
});

test("an instance that drops its open requests on SIGTERM gets a warning, unless it was drained first", async () => {
  const { results } = await runVirtualScenarios(drill(), correct, ["instances-restart", "instance-terminated"]);
  assert.match(
    warningsOfAll(allOf(results)).join("\n"),
    /^An instance is terminated while in rotation: .* dropped \d requests in progress\.[^\n]*$/,
  );
});

test("a service that has worked is started again if one of its later starts fails", async () => {
  let starts = 0;
  const { results, messages } = await runVirtualScenarios(
    drill(),
    (process) => {
      if (++starts === 5) void process.sleep(1).then(() => process.exit(1));
      let isOpen = false;
      return async ({ path }) => (
        await process.sleep(5),
        path === "/health" || !(isOpen ||= !(await process.call())) ? 200 : 500
      );
    },
    ["errors", "instances-restart"],
  );
  assert.deepEqual(
    results.map(({ verdict }) => verdict?.outcome),
    ["failed", "passed"],
  );
  assert.match(messages.at(-1) ?? "", /^The service fails or is slow without a fault, so/);
});

test("a command of the user's file that fails in a scenario is a problem", async () => {
  const { results } = await runVirtualScenarios(drill("", 'assertions: [command: "false"]'), correct, ["errors"]);
  assert.deepEqual(
    allOf(results).problems.map(({ kind, summary }) => [kind, summary]),
    [["assertion", 'The assertion "`false` succeeds" failed: exit code 1']],
  );
});

test("a brief crash during the loss of another zone is a problem", async () => {
  let hasCrashed = false;
  const { results } = await runVirtualScenarios(
    drill(),
    serving(({ name, call, now, exit }) => async () => {
      if (name === "instance-3" && now() > 12_000 && !hasCrashed) {
        hasCrashed = true;
        exit(1);
      }
      return (await call()) ? 200 : 503;
    }),
    ["az-1-loses-power"],
  );
  assert.deepEqual(
    allOf(results).problems.map(({ kind }) => kind),
    ["crash"],
  );
});

test("a rare route fails its scenario if it stays broken, and not if it recovers within the limit", async () => {
  const kinds = async (openMs: number) => {
    let openUntil = 0;
    const { results } = await runVirtualScenarios(
      drill().replace("GET /products", "{ send: GET /products, weight: 19 }, GET /rare"),
      serving(({ call, now }) => async ({ path }) => {
        if (path === "/rare" && now() < openUntil) return 500;
        return (await call()) ? 200 : ((openUntil = now() + openMs), 503);
      }),
      ["errors"],
    );
    return [allOf(results).outcome, ...allOf(results).problems.map(({ kind }) => kind)];
  };
  assert.deepEqual([await kinds(Infinity), await kinds(8_000)], [["failed", "lasting-errors"], ["passed"]]);
});

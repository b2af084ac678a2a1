// Tests that a lost acknowledged write fails a drill with or without a fault, that more damage never gives a better
// verdict, and that routes which rightly store only sometimes do not fail.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { checkRouteFindings } from "../src/judge/user-assertions.ts";
import { countLosses } from "../src/measure/routes/count-losses.ts";
import { verdictText } from "../src/report/report-text.ts";
import { put } from "./calls/sample-services.ts";
import { simulateCalls } from "./calls/simulated-service.ts";
import { judgeScript, type Options, type Step } from "./route-history.ts";
import { runVirtual, type Model } from "./virtual-service.ts";

const isHit = ({ isFaulty, n }: Step): boolean => isFaulty && n % 10 === 0;

/** The requests that a second bug damages. The steady state ends with the 60th, and the fault with the 120th. */
const secondBugs: Readonly<Record<string, (n: number) => boolean>> = {
  once: (n) => n === 207,
  "after the fault": (n) => n > 160 && n % 20 === 7,
  "once in the steady state": (n) => n === 27,
  "one in five from the start": (n) => n % 5 === 2,
  "four in five from the start": (n) => n % 5 !== 0,
  "all from some moment": (n) => n > 200,
  "all from a moment of the steady state": (n) => n > 15,
};

function judge(script: (step: Step) => void, options?: Options) {
  const routes = judgeScript(script, options);
  const [{ result, actual } = { result: "none", actual: "" }] = checkRouteFindings(routes, []);
  return { ...routes, ...countLosses([], routes), result, actual };
}

const storing =
  (isDropped: (step: Step) => boolean, status: number, failsIfHit = false) =>
  (step: Step): void => {
    if (!isDropped(step)) step.put("Orders", { id: step.id }, failsIfHit && isHit(step) ? { fate: "failed" } : {});
    step.respond(status);
  };

test("each dropped PUT that got a 201 is lost, whenever it came and whatever else was lost", () => {
  for (const [name, isDropped] of Object.entries(secondBugs)) {
    for (const failsIfHit of [false, true]) {
      let expected = 0;
      const { result, lost, undecided } = judge((step) => {
        expected += Number(isDropped(step.n) || (failsIfHit && isHit(step)));
        storing(({ n }) => isDropped(n), 201, failsIfHit)(step);
      });
      assert.deepEqual([result, lost, undecided], ["failed", expected, 0], name);
    }
  }
});

test("a POST that drops requests fails if its steady state stored all, and is otherwise untested with a remedy", () => {
  const post = { line: "POST /orders/{id}" };
  for (const [name, isDropped] of Object.entries(secondBugs)) {
    const { result, actual } = judge(
      storing(({ n }) => isDropped(n), 200),
      post,
    );
    assert.equal(result, /start|steady/.test(name) ? "untested" : "failed", name);
    if (result === "untested")
      assert.match(actual, /ignore: \[\{ type: lost, route: "POST \/orders\/\{id\}", table: Orders \}\]/);
  }
  const sampling = ({ n }: Step): boolean => n % 5 === 2;
  assert.equal(judge(storing(sampling, 200, true), post).lost, 6);
  const ignore = [{ type: "lost", route: post.line, table: "Orders" }] as const;
  assert.equal(judge(storing(sampling, 200), { ...post, ignore }).result, "passed");
});

test("a request that stores nothing is lost if all of the steady state stored something, however many items", () => {
  const { result, lost } = judge(({ n, id, put: store, respond }) => {
    if (n <= 160 || n % 20 !== 7) {
      store("Orders", { id });
      if (n % 3 === 0) store("Orders", { id: `copy-${n}`, order: id });
    }
    respond(200);
  });
  assert.deepEqual([result, lost], ["failed", 7]);
});

test("a failed addition to a shared item is lost also beside a stored item, unless the service makes up for it", () => {
  const ordering =
    (expression: string, recover?: (step: Step) => void, status = 200) =>
    (step: Step): void => {
      step.put("Orders", { id: step.id });
      step.updateShared(expression, isHit(step) ? { fate: "failed" } : {});
      if (isHit(step)) recover?.(step);
      step.respond(isHit(step) ? status : 200);
    };
  const adding = "ADD sold :one";
  const { result, lost, findings } = judge(ordering(adding));
  assert.deepEqual([result, lost], ["failed", 6]);
  assert.equal(
    findings[0]?.message,
    "6 of 300 PUT /orders/{id} got 200, although their UpdateItem on Stock had failed.",
  );
  assert.equal(judge(ordering(adding), { ignore: [{ type: "lost", table: "Stock" }] }).result, "passed");
  for (const [name, script] of Object.entries({
    "the next request replaces the value": ordering("SET seen = :now"),
    "a retry": ordering(adding, (step) => step.updateShared(adding, { after: 6 })),
    "a later retry": ordering(adding, (step) => step.updateShared(adding, { after: 40 })),
    "a task for a worker": ordering(adding, ({ n, put: store }) => store("Tasks", { id: `${n}` }, { after: 6 })),
    "an error": ordering(adding, undefined, 500),
  })) {
    assert.equal(judge(script).lost, 0, name);
  }
});

test("a PUT that never writes anything does not pass, unless its keys may be encoded", () => {
  assert.equal(judge(storing(() => true, 200)).result, "untested");
  assert.equal(judge(({ n, put: store, respond }) => (store("Orders", { id: `${n}` }), respond(200))).result, "passed");
});

test("a second bug of the same kind never lets another finding pass", () => {
  const scripts: Readonly<Record<string, (step: Step, isDamaged: boolean) => void>> = {
    duplicated(step, isDamaged) {
      step.put("Charges", { id: `a${step.n}`, order: step.id }, isHit(step) ? { fate: "lost" } : {});
      if (isDamaged) step.put("Charges", { id: `b${step.n}`, order: step.id }, { after: 6 });
      step.respond(201);
    },
    "never completed"(step, isDamaged) {
      step.put("Orders", { id: step.id });
      step.respond(201);
      if (!isDamaged) step.put("Shipments", { id: `s${step.n}`, order: step.id }, { after: 50 });
    },
    "lost from a shared item"(step, isDamaged) {
      if (step.n === 0) lines.length = 0;
      if (!isDamaged) step.put("Carts", { id: "shared", lines: [...(lines.push(step.id), lines)] });
      step.respond(200);
    },
  };
  const lines: string[] = [];
  for (const [kind, script] of Object.entries(scripts)) {
    assert.equal(judge((step) => script(step, false)).result, "passed", kind);
    assert.equal(judge((step) => script(step, isHit(step))).result, "failed", kind);
    for (const [name, isDamaged] of Object.entries(secondBugs)) {
      const { result } = judge((step) => script(step, isHit(step) || isDamaged(step.n)));
      const isDecidable = kind === "duplicated" ? /^(once|after the fault)$/.test(name) : !/start|steady/.test(name);
      assert.match(result, isDecidable ? /^failed$/ : /^(failed|untested)$/, `${kind}, ${name}`);
    }
  }
});

test("a changed item, a wrong response and a misleading 4xx are found although they also occur without a fault", () => {
  const isDamaged = (step: Step): boolean => isHit(step) || (step.n > 160 && step.n % 20 === 7);
  const fate = (step: Step, own: "lost" | "failed") => (isHit(step) ? { fate: own } : {});
  const changed = judge((step) => {
    step.put("Carts", { id: step.id, quantity: isDamaged(step) ? 2 : 1 }, fate(step, "lost"));
    step.respond(200);
  });
  assert.deepEqual(changed.found, ["error: 6 changed"]);
  const reading = (respond: (step: Step) => void) =>
    judge((step) => (step.get(fate(step, "failed")), respond(step)), { line: "GET /products" }).found;
  for (const wrong of [
    { list: [], price: 5 },
    { list: [1], price: 7 },
  ]) {
    const found = reading((step) => step.respond(200, isDamaged(step) ? wrong : { list: [1], price: 5 }));
    assert.deepEqual(found, ["error: 6 wrong"]);
  }
  for (const isRefused of [isDamaged, (step: Step) => isHit(step) || step.n === 27]) {
    assert.deepEqual(
      reading((step) => step.respond(isRefused(step) ? 404 : 200)),
      ["error: 6 wrong"],
    );
  }
});

test("correct routes that store only sometimes pass if the evidence shows why", () => {
  const scripts: Readonly<Record<string, (step: Step) => void>> = {
    validation(step) {
      if (step.n % 4 !== 0) step.put("Orders", { id: step.id });
      step.respond(200, { isValid: step.n % 4 !== 0 });
    },
    "a repetition with its own status"(step) {
      if (step.n % 3 === 0) step.put("Orders", { id: step.id });
      step.respond(step.n % 3 === 0 ? 201 : 200);
    },
    "overwritten keys"(step) {
      step.put("Prices", { id: step.n % 7 === 0 ? `rare-${step.n}` : `${step.n % 4}`, by: step.id });
      step.respond(200);
    },
    "a checkpoint"(step) {
      step.put("Orders", { id: step.id });
      if (step.n % 9 === 0) step.put("Orders", { id: "checkpoint", last: step.id });
      if (step.n % 9 === 0) step.put("Positions", { id: "checkpoint", last: step.id });
      step.respond(201);
    },
  };
  for (const [name, script] of Object.entries(scripts)) {
    const { result, found, actual } = judge(script);
    assert.deepEqual([result, found.filter((each) => each.startsWith("error"))], ["passed", []], `${name}: ${actual}`);
  }
  const caching = judge(
    storing(({ n }) => n % 4 === 0, 200),
    { line: "GET /prices/{id}" },
  );
  assert.equal(caching.result, "passed");
  // The requests that a validation accepts are still compared.
  const flawed = judge((step) =>
    step.n === 201 ? step.respond(200, { isValid: true }) : scripts["validation"]!(step),
  );
  assert.equal(flawed.lost, 1);
});

test("values that vary at random are not held against a service", () => {
  for (let seed = 1; seed <= 10; seed++) {
    const random = createSeededRandom(seed);
    const { found } = judge((step) => {
      const isRare = step.n >= 60 && random.chance(0.1);
      step.put("Orders", { id: step.id, tier: isRare ? "gold" : "plain" }, isHit(step) ? { fate: "lost" } : {});
      step.respond(201, { offers: isRare ? [] : [1] });
    });
    assert.doesNotMatch(found.join(), /error/, `seed ${seed}`);
  }
});

const drill = (request: string) => `name: test
service: { run: shop, ready: /health }
traffic: { requests: ['${request}'], rate: 15 }
steps: [{ fault: kill, target: az-2, for: 4s }]
serviceAssertions: [user recovery: 10s, lost: 0]`;

const dropping =
  (isDropped: (count: number) => boolean, dropped: string[] = []): Model =>
  (process) => {
    let count = 0;
    return async ({ path }) => {
      if (path === "/health") return 200;
      if (isDropped(++count)) return (dropped.push(path), 201);
      return (await process.call("PutItem", { TableName: "Things", Item: { id: { S: path } } })) ? 201 : 503;
    };
  };

test("a drill without `verify` keeps its assertion `lost`, and its summary has the same count", async () => {
  for (const isDropped of [(count: number) => count >= 60 && count % 10 === 0, (count: number) => count % 5 === 0]) {
    const dropped: string[] = [];
    const verdict = await runVirtual(drill("PUT /orders/{id}"), dropping(isDropped, dropped));
    const text = verdictText(verdict, { colour: false });
    assert.equal(verdict.outcome, "failed", text);
    assert.match(text, new RegExp(`^Lost +${dropped.length} of \\d+ PUT`, "m"));
    assert.match(text, new RegExp(`FAILED +no acknowledged request is lost: ${dropped.length} of`));
    assert.doesNotMatch(text, /^Lost +None/m);
  }
});

test("a drill says that it has left out `lost` if no write can be traced", async () => {
  const verdict = await runVirtual(
    drill("POST /visits"),
    dropping(() => false),
  );
  assert.equal(verdict.outcome, "passed", verdict.why ?? "");
  assert.match(verdict.notes.join(), /The assertion "lost" was not checked/);
});

test("the scenario `calls` does not learn from its samples that a missing write is normal", async () => {
  let count = 0;
  const { gap } = await simulateCalls({
    traffic: "requests: ['PUT /orders/{id}']",
    serve: async (own, { id }) => (++count % 4 === 0 || (await put(own, id)), [200]),
  });
  assert.match(gap?.message ?? "", /acknowledged PUT \/orders\/\{id\} wrote nothing, and the others wrote to items/);
});

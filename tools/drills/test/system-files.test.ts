// Tests `services` in drill files: their placement, their errors, and the scenarios and targets that they give a drill.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { placePrograms, withAddresses } from "@azimuth/zonal-service/programs.ts";
import { drillOf } from "../src/run/all/scenario-drill.ts";
import { findScenario, scenariosOf } from "../src/spec/scenarios.ts";
import type { Drill } from "../src/spec/drill.ts";
import { readDrillFile } from "../src/spec/file/drill-file.ts";
import { findServiceProblem, withServiceAssertions } from "../src/spec/service-drill.ts";
import { byCaller, splitFault } from "../src/spec/split-fault.ts";

const system = `services:
  mailer: { run: m, protocol: none, zones: [az-3, az-1] }
  web: { run: w, env: { CART: "{services.cart.url}", CACHE: "{services.cache.host}:{services.cache.port}" } }
  cart: { run: c }
  cache: { run: r, protocol: tcp, zones: az-2, failover: 4s }
traffic: { requests: [GET /] }
`;

function parse(text: string): Drill {
  const file = readDrillFile(text.startsWith("#") || text.startsWith("name") ? text : `name: x\n${text}`);
  return file.kind === "drill" ? file.drill : assert.fail(file.message);
}

const { service } = parse(system);
const placements = placePrograms(service!, ["us-east-1"], "us-east-1");

test("the first HTTP service gets the traffic, unless `to` names another, and each program is in its zones", () => {
  assert.equal(
    placements.map(({ name }) => name).join(" "),
    "web@az-1 web@az-2 web@az-3 mailer@az-1 mailer@az-3 cart@az-1 cart@az-2 cart@az-3 cache@az-2",
  );
  assert.equal(parse(system.replace("traffic: {", "traffic: { to: cart,")).service?.name, "cart");
  const urls = new Map([
    ["cart", new URL("http://127.0.0.1:81")],
    ["cache", new URL("tcp://127.0.0.1:82")],
  ]);
  assert.deepEqual(withAddresses(service!.env, urls), ["CART=http://127.0.0.1:81", "CACHE=127.0.0.1:82"]);
});

test("an error in the services names its line and its cause", () => {
  const many = Array.from({ length: 13 }, (_, number) => `  s${number}: { run: a }\n`).join("");
  for (const [text, expected] of [
    [
      system.replace("{ run: c }", '{ run: c, env: { A: "{services.web.url}" } }'),
      /^4: the calls web → cart → web form a cycle/,
    ],
    [
      system.replace("services.cart", "services.cast"),
      /^4: {services.cast.url} names no service; there are web, mailer, cart, cache$/,
    ],
    [system.replace("cart.url", "cart.address"), /^4: {services.cart.address} must end with .url, .host or .port$/],
    [system.replace("services.cart", "services.mailer"), /^4: mailer is a worker/],
    [system.replace("az-2", "[az-1, az-2]"), /^6: a TCP dependency lives in one zone/],
    [system.replace("az-2", "az-4"), /^6: zones must be a list of zones out of az-1, az-2, az-3/],
    [system.replace("{ run: c }", "{ run: c, failover: 1s }"), /^5: "failover" needs "protocol: tcp"/],
    [system.replace("run: m", "run: m, ready: /"), /^3: only an HTTP service has "ready"/],
    [system.replace("  cart:", "  az-1:"), /^5: a service cannot have the name "az-1"/],
    [
      system.replace("traffic: {", "traffic: { to: cache,"),
      /^7: to must be one of the HTTP services web, cart, not cache/,
    ],
    ["services:\n  a: { run: a, protocol: none }", /one of the services must serve HTTP/],
    [`services:\n${many}`, /a drill has 1 to 12 services, not 13/],
    [`service: { run: a }\n${system}`, /not both/],
    [
      `${system}steps: [{ fault: disconnects }]`,
      /There is no fault "disconnects"\. There are: kill, .*, shift, .*, random, .*, terminate, disconnect, refuse, reboot$/,
    ],
    [`${system}steps: [{ fault: kill, target: az-1, for: 1s, replace: true }]`, /"replace" needs the fault refuse/],
    ['service: { run: a, env: { A: "{services.b.url}" } }', /^2: {services.b.url} needs "services"/],
  ] as const) {
    const file = readDrillFile(`name: x\n${text}`);
    assert.match(file.kind === "error" ? `${file.line}: ${file.message}` : "no error", expected);
  }
});

test("a step may name a service or one of its instances, and an unknown name is refused before the start", () => {
  const problemOf = (step: string) =>
    findServiceProblem(withServiceAssertions(parse(`${system}steps: [{ ${step}, for: 1s }]`)));
  for (const target of ["cache", "cart@az-2", "instance-2", "az-1", "node-1", "leader of Orders"]) {
    assert.equal(problemOf(`fault: pause, target: ${target}`), undefined, target);
  }
  assert.equal(
    problemOf("fault: kill, target: cahce"),
    "The target cahce names nothing; there are web, mailer, cart, cache.",
  );
  assert.match(problemOf("fault: kill, target: cache@az-1") ?? "", /names nothing; there are .*cache@az-2\.$/);
  assert.match(problemOf("fault: reboot, target: cart") ?? "", /^The fault reboot applies to a TCP dependency/);
  assert.deepEqual(
    ["cache", "cart", "mailer", "web"].filter((target) => problemOf(`fault: refuse, target: ${target}`)),
    ["mailer", "web"],
  );
  assert.match(problemOf("fault: full-disk, target: cache") ?? "", /applies to the database/);
  assert.deepEqual(
    ["cache", "cache@az-2", "cart", "az-2"].map((target) => problemOf(`fault: disconnect, target: ${target}`)),
    [
      undefined,
      undefined,
      'The fault disconnect applies to a TCP dependency in "services", and not to cart; the drill has cache.',
      'The fault disconnect applies to a TCP dependency in "services", and not to az-2; the drill has cache.',
    ],
  );
  assert.deepEqual(Object.keys(splitFault({ kind: "kill", target: "cart" }, placements)), ["onInstances"]);
  assert.deepEqual(
    byCaller({ kind: "endpoint", effect: "silent", target: "az-3" }, placements).map(({ target }) => target),
    ["web@az-3", "mailer@az-3", "cart@az-3"],
  );
});

test("each called program is slowed and silenced, and a scenario with a failover allows for its time", () => {
  assert.deepEqual(
    scenariosOf(service)
      .slice(16)
      .map(({ name }) => name),
    [
      "cart-slow",
      "cart-silent",
      "cache-slow",
      "cache-silent",
      "cache-disconnects",
      "start-during-outage",
      "start-without-cart",
      "start-without-cache",
      "cache-restarts",
    ],
  );
  const drillFor = (name: string, file = system) => {
    const scenario = findScenario(name, service)!;
    const text = readFileSync(new URL(`../../../drills/all/${scenario.file}.yaml`, import.meta.url), "utf8");
    const {
      steps,
      assertions: [first],
    } = drillOf(parse(text), scenario, parse(file));
    const step = steps.find(({ fault }) => fault.kind !== "responses");
    return [step?.fault.target, step?.fault.forMs, first && "msMax" in first ? first.msMax : undefined];
  };
  assert.deepEqual(
    [
      "az-1-loses-power",
      "az-2-loses-power",
      "cart-silent",
      "cache-silent",
      "cache-disconnects",
      "instance-terminated",
    ].map((name) => drillFor(name)),
    [
      ["az-1", 8_000, 5_000],
      ["az-2", 12_000, 9_000],
      ["cart", 5_000, undefined],
      ["cache", 9_000, undefined],
      ["cache", 1_000, undefined],
      ["web@az-1", 3_000, undefined],
    ],
  );
  assert.equal(drillFor("slow-zone", system.replace("run: w,", "run: w, zones: [az-1, az-3],"))[0], "web@az-3");
});

test("assertions that the user has not written allow for a failover, once", () => {
  const limitsOf = (more: string) => {
    const { assertions, recoveryMs } = withServiceAssertions(
      withServiceAssertions(parse(`${system}steps: [{ fault: kill, target: az-2, for: 1s }]\n${more}`)),
    );
    return [...assertions.map((each) => ("msMax" in each ? each.msMax : 0)), recoveryMs];
  };
  assert.deepEqual(["", "serviceAssertions: [user outage: 2s]", "assertions: [user outage: 2s]"].map(limitsOf), [
    [9_000, 14_000, 14_000],
    [14_000, 6_000, 14_000],
    [14_000, 2_000, 14_000],
  ]);
  assert.deepEqual(limitsOf("assertions: [user recovery: 2s]"), [9_000, 2_000, 10_000]);
});

test("a fault without a target stays one fault, also for the console, which gives its instances no region", () => {
  const placements = ["az-1", "az-2"].map((zone) => ({ name: `web@${zone}`, zone, region: "" }));
  const fault = { kind: "endpoint", effect: "silent" } as const;
  assert.deepEqual([byCaller(fault, placements), splitFault(fault, placements).onCluster], [[fault], fault]);
});

// Tests `service` and `traffic` in drill files, the assertions that a service gets, and FIS actions on its instances.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { describeStepFault, type Drill } from "../src/spec/drill.ts";
import { jsonText } from "@azimuth/zonal-service/traffic/json.ts";
import { readDrillFile } from "../src/spec/file/drill-file.ts";
import { readFisTemplate } from "../src/spec/fis/template-drill.ts";
import { onBusiestTable } from "../src/run/load/replaced-load.ts";
import { stepTitles } from "../src/run/timed/drill-stages.ts";
import { findServiceProblem, withServiceAssertions } from "../src/spec/service-drill.ts";

const service = "service: { run: app }\n";
const reading = `${service}traffic: { requests: [GET /] }\n`;
const writing = `${service}traffic: { requests: [{ send: 'PUT /{id}', verify: 'GET /{id}' }] }\n`;

function parse(text: string): Drill {
  const file = readDrillFile(`name: x\n${text}`);
  return file.kind === "drill" ? file.drill : assert.fail(file.message);
}

test("an error in a service or its traffic names its line and its cause", () => {
  for (const [text, expected] of [
    ["service: { ready: /health }", /^2: a service has either "run".* or "url"/],
    ["service: { url: 'http://me:secret@host' }", /^2: url must be an http or https URL without a login/],
    ["service:\n  run: app\n  balancer: { failopen: false }", /^4: unknown field "failopen" in balancer/],
    [`load: { shop: 1 }\n${service}`, /^3: a drill with "service" has no "load" or "run"/],
    ["traffic: { rate: 0, requests: [GET /] }", /^2: rate must be a number of requests per second/],
    ["traffic: { run: k6, rate: 5 }", /^2: unknown field "rate" in traffic/],
    ["traffic:\n  requests:\n    - GET /\n    - products", /^5: a request must be a method and a path/],
    ["traffic:\n  requests:\n    - GET /\n    - GET /{order}", /^5: no earlier request saves {order}/],
    ["traffic:\n  requests:\n    - { send: 'GET /{a}', save: { a: id } }", /^4: no earlier request saves {a}/],
    [
      "traffic:\n  requests:\n    - send: PUT /a\n      json: { id: {id} }",
      /^5: put the placeholder in quotes: "{id}"/,
    ],
    [
      'traffic:\n  headers: { X-Key: "a\\nsecret" }\n  requests: [GET /]',
      /^3: the header "X-Key" needs a valid name and one line of Latin-1$/,
    ],
    ["steps: [{ fault: disconnect, target: az-1 }]", /^2: a step needs "for"/],
    ["steps: [{ command: a, target: az-1 }]", /^2: unknown field "target" in a step/],
  ] as const) {
    const file = readDrillFile(`name: x\n${text}`);
    assert.match(file.kind === "error" ? `${file.line}: ${file.message}` : "no error", expected);
  }
});

test("a drill that cannot run as it is says what it lacks", () => {
  for (const [text, expected] of [
    [service, /has no traffic/],
    ["traffic: { requests: [GET /] }", /but no service/],
    ["assertions: [user errors: 1%]", /needs a service/],
    [`${reading}assertions: [lost: 0]`, /needs a request that writes/],
    ["steps: [{ fault: terminate, target: az-1, for: 1s }]", /terminate needs a service that the drill starts/],
    [
      "service: { url: 'http://localhost:1' }\nsteps: [{ fault: kill, target: instance-1, for: 1s }]",
      /instance-1 needs a service/,
    ],
    [`${reading}steps: [{ fault: slow-disk, target: instance-1, ms: 1, for: 1s }]`, /applies to the database/],
    [`${service}traffic: { rate: 5000, requests: [GET /] }\nsteady: 2min`, /exceed the limit of 500000 requests/],
  ] as const)
    assert.match(findServiceProblem(withServiceAssertions(parse(text))) ?? "none", expected);
});

test("a drill with a service always asserts something about its users, and about losses if it can", () => {
  const kindsOf = (text: string) =>
    withServiceAssertions(parse(text))
      .assertions.map(({ kind }) => kind)
      .join();
  const kill = (zone: string) => `{ fault: kill, target: ${zone}, for: 1s }`;
  assert.equal(kindsOf(reading), "userErrors");
  assert.equal(
    kindsOf(`${reading}steps: [${kill("az-1")}]\nassertions: [findings: 0]`),
    "userOutage,userRecovery,findings",
  );
  assert.equal(kindsOf(`${writing}steps: [${kill("az-1")}, ${kill("az-2")}]`), "userRecovery,lost");
  assert.equal(
    kindsOf(`${reading}steps: [{ fault: pause, target: az-3, for: 1s }, ${kill("az-2")}]`),
    "userOutage,userRecovery",
  );
  assert.equal(kindsOf(`${writing}assertions: [user errors: 1%, lost: 3]`), "userErrors,lost");
  const both = "assertions: [errors: 0%]\nserviceAssertions: [user errors: 1%, lost: 0]";
  assert.deepEqual([both, `${reading}${both}`, `${writing}${both}`].map(kindsOf), [
    "errors",
    "userErrors,lost",
    "userErrors,lost",
  ]);
});

test("every built-in drill can run with a service", () => {
  const folder = join(import.meta.dirname, "../../../drills");
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((each) =>
    each.endsWith(".yaml"),
  )) {
    const text = readFileSync(join(folder, name), "utf8");
    if (/^model: capacity$/m.test(text) || name.startsWith("mystery")) continue;
    const file = readDrillFile(text);
    const { service: alone, traffic } = parse(writing);
    const system = "services: { web: { run: w }, dependency: { run: d, protocol: tcp } }";
    const own = name.includes("dependency") ? parse(system).service : alone;
    const drill = withServiceAssertions({
      ...(file.kind === "drill" ? file.drill : assert.fail(name)),
      service: own,
      traffic,
    });
    assert.equal(findServiceProblem(drill), undefined, name);
    assert.ok(
      ["user", "lost"].every((word) => drill.assertions.some(({ kind }) => kind.startsWith(word))),
      name,
    );
  }
});

test("a variant changes single fields of the service and the traffic", () => {
  const { variants = [] } = parse(
    `${reading}variants: [{ name: a, traffic: { rate: 5 } }, { name: b, service: { ready: /up } }]`,
  );
  const { isRateDefault, ...traffic } = parse(reading).traffic as { isRateDefault?: true };
  assert.deepEqual(variants[0]?.traffic, { ...traffic, rate: 5 });
  assert.equal(isRateDefault, true);
  assert.deepEqual(variants[1]?.service, { ...parse(reading).service, ready: "/up" });
});

test("FIS actions on machines reach the instances of a service, or are untested", () => {
  const inZone = { filters: [{ path: "Placement.AvailabilityZone", values: ["us-east-1b"] }] };
  const translate = (actionId: string, parameters: object, target: object, hasInstances = true): string => {
    const { steps, template } = readFisTemplate(
      JSON.stringify({
        targets: { own: { resourceType: "aws:ec2:instance", selectionMode: "ALL", ...target } },
        actions: {
          first: {
            actionId: "aws:fis:inject-api-internal-error",
            parameters: { service: "dynamodb", duration: "PT1M" },
          },
          own: { actionId, parameters, targets: { Instances: "own" } },
        },
      }),
      "x",
      { hasInstances },
    )!;
    const own = steps.filter(({ action }) => action === "own").map(({ fault }) => describeStepFault(fault));
    return own.join("; ") || (template?.untested?.length ? "untested" : "skipped");
  };
  const duration = "PT1M";
  const rows = [
    [
      "aws:arc:start-zonal-autoshift",
      { duration, availabilityZoneIdentifier: "use1-az3" },
      {},
      "traffic is shifted away from az-3",
    ],
    ["aws:ec2:reboot-instances", {}, inZone, "instance-2 is terminated"],
    ["aws:eks:pod-delete", { gracePeriodSeconds: "0" }, inZone, "instance-2 is terminated"],
    [
      "aws:eks:terminate-nodegroup-instances",
      { instanceTerminationPercentage: "70" },
      { selectionMode: "COUNT(1)" },
      "instance-1 is terminated; instance-2 is terminated",
    ],
    [
      "aws:arc:start-zonal-autoshift",
      { duration, availabilityZoneIdentifier: "use1-az3", managedResourceTypes: "ASG" },
      {},
      "skipped",
    ],
    ["aws:eks:pod-delete", {}, { selectionMode: "PERCENT(70)" }, "instance-1 is restarted; instance-2 is restarted"],
    [
      "aws:ec2:stop-instances",
      { startInstancesAfterDuration: duration },
      { selectionMode: "COUNT(1)" },
      "instance-1 is killed",
    ],
    ["aws:ecs:task-cpu-stress", { duration }, {}, "untested"],
  ] as const;
  for (const [actionId, parameters, target, expected] of rows) {
    assert.deepEqual(
      [translate(actionId, parameters, target), translate(actionId, parameters, target, false)],
      [expected, "skipped"],
    );
  }
  assert.equal(
    translate("aws:network:disrupt-connectivity", { duration, scope: "dynamodb" }, inZone),
    "100 % of the requests at az-2 get no response",
  );
});

test("a step on the leader of the bank's table follows the application that replaces the bank", () => {
  const targetOf = (table: string, used: readonly string[]) =>
    onBusiestTable(
      { atMs: 0, fault: { kind: "pause", target: `leader of ${table}` } },
      used.map((name) => ({ tables: [name] })),
    ).fault.target;
  assert.equal(targetOf("drill-accounts", ["Users", "Orders", "Orders"]), "leader of Orders");
  assert.equal(targetOf("drill-accounts", ["drill-accounts", "Orders", "Orders"]), "leader of drill-accounts");
  assert.equal(targetOf("Typo", ["Orders"]), "leader of Typo");
  const steps = [{ atMs: 0, fault: { kind: "pause", target: "leader of drill-accounts" } }];
  assert.deepEqual(stepTitles({ steps } as unknown as Drill), ["leader of the load's busiest table is paused"]);
});

test("a file names users, retries, forms, routes and exact numbers, and gets a sentence for each error in them", () => {
  const { traffic, assertions, ignore } = parse(`${service}assertions: [{ user errors: 1%, route: POST /a (2) }]
ignore: [{ type: wrong, route: login }]\ntraffic:\n  users: 3\n  retries: 2\n  settle: 1min\n  requests:
    - { send: POST /a, json: { n: 2138181912345678937, small: 1.50 } }\n    - { send: POST /a, form: { zip: 01234 }, contains: ok }
    - { send: POST /b, name: login }`);
  const [first, second] = traffic && "requests" in traffic ? traffic.requests : [];
  assert.deepEqual(
    [jsonText(first?.json), second?.form, second?.contains],
    ['{"n":2138181912345678937,"small":1.5}', { zip: "01234" }, "ok"],
  );
  assert.deepEqual(
    [traffic?.settleMs, assertions[0], ignore?.[0]?.route],
    [60_000, { kind: "userErrors", percentMax: 1, route: "POST /a (2)" }, "login"],
  );
  assert.match(
    findServiceProblem(parse(`${reading}assertions: [{ lost: 0, route: GET /typo }]`)) ?? "",
    /no route GET \/typo; there are GET /,
  );
  for (const [text, expected] of [
    ["retries: 9, requests: [GET /]", /retries must be a whole number from 0 to 5/],
    ["readAfterWrite: 5%, requests: [GET /]", /needs a request with "verify"/],
    ["requests: [{ send: GET /, save: { t: 'html input[' } }]", /"html SELECTOR"/],
    ["requests: [{ send: GET /, body: '{me}' }]", /write \{lbrace\}me\}/],
  ] as const)
    assert.match(JSON.stringify(readDrillFile(`name: a\ntraffic: { ${text} }`)).replaceAll("\\", ""), expected);
});

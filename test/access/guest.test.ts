// The guest login of a real shared cluster: what the start prints, what the responses contain, and the page. The tests
// connect only over loopback, so the cluster has a given login, which callers on loopback need too.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { addressesText, machineAddresses, sharingText } from "@azimuth/cli/cluster/shared-addresses.ts";
import { routes } from "@azimuth/console/api/routes.ts";
import { root } from "@azimuth/local-cluster/installation.ts";
import { stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { readCredentials, readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { loginHeaders } from "@azimuth/operator/http.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { freePorts } from "../../scripts/bench/processes.ts";
import { assertAccessible } from "../../services/console/test/accessibility.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { eventually, hangMs } from "../wait.ts";

const operator = "ada:secret";
const directory = mkdtempSync(join(tmpdir(), "azimuth-test-"));
after(() => stopLocalCluster(directory).finally(() => rmSync(directory, { recursive: true })));
const [port, consolePort] = await freePorts(2);
const told = await azimuth(
  "start",
  "--shared",
  "--single-process",
  `--port=${port}`,
  `--console-port=${consolePort}`,
  "--data",
  directory,
);
const guest = /guest login (\S+)/.exec(told)?.[1] ?? "";
const cluster = readLocalCluster(directory)!;

async function azimuth(...words: readonly string[]): Promise<string> {
  const env = { ...process.env, AZIMUTH_LOGIN: operator };
  return (await promisify(execFile)(process.execPath, [join(root, "packages/cli/bin/azimuth.js"), ...words], { env }))
    .stdout;
}

async function call(login: string, route: string, body: object = {}) {
  const [method, path] = route.split(" ") as ["GET" | "POST", string];
  const headers = { ...loginHeaders(login), host: "class.example" };
  const options = { method, headers, timeoutMs: hangMs, ...(method === "POST" && { body }) };
  const reply = await createFetchJson()(`${cluster.console}${path}`, options);
  assert.ok(reply.kind === "reply", route);
  return { status: reply.status, text: JSON.stringify(reply.body) };
}

async function operate(path: string, body: object = {}) {
  const { status, text } = await call(operator, `POST /api/${path}`, body);
  assert.equal(status, 200, text);
  return JSON.parse(text);
}

/** The members that a guest does not get, and the objects whose members are data. */
const withheld = /\.(keys\..*|firstKey|guestSentence)$/;
const dictionaries = /\.(runbook\b.*|labels|throttled|over|waiting)\.added$/;

/** Returns the path of every member at any depth, such as ".nodes.name". */
function pathsOf(value: unknown, path = ""): readonly string[] {
  if (typeof value !== "object" || value === null) return [path];
  const paths = Object.entries(value).flatMap(([name, each]) =>
    pathsOf(each, Array.isArray(value) ? path : `${path}.${name}`),
  );
  return [...new Set([path, ...paths])];
}

test("the start prints the machine's addresses and the guest login, and the status names the visitor's host", async () => {
  assert.match(guest, /^guest:[\da-f]{16}$/);
  assert.ok(told.includes(sharingText(cluster, directory)));
  const at = (address: string, internal = false) => [{ address, internal, family: "IPv4" }] as never;
  const hosts = machineAddresses({ lo: at("127.0.0.1", true), docker0: at("172.17.0.1"), eth0: at("192.0.2.7") });
  assert.match(
    sharingText(cluster, directory, hosts),
    new RegExp(
      `console +http://192.0.2.7:${cluster.ports.console}\n[^]*` +
        `endpoint +http://192.0.2.7:${cluster.ports.endpoint}\n +also at +172.17.0.1\n`,
    ),
  );
  assert.match(sharingText(cluster, directory, []), /no network address/);
  const { endpoint } = JSON.parse((await call(guest, "GET /api/status")).text);
  assert.equal(endpoint, `http://class.example:${cluster.ports.endpoint}`);
  assert.match(await azimuth("status", "--console", cluster.console.replace("//", `//${guest}@`)), /node-1/);
});

test("serve prints the machine's addresses on standard error, and only its line of JSON on standard output", async () => {
  const serving = promisify(execFile)(process.execPath, [
    join(root, "packages/cli/bin/azimuth.js"),
    "serve",
    "--shared",
    "--in-memory",
    "--port=0",
    "--console-port=0",
  ]);
  serving.child.stdout?.once("data", () => serving.child.stdin?.end());
  const { stdout, stderr } = await serving;
  const { endpoint, controlUrl } = JSON.parse(stdout);
  assert.ok(
    stderr.includes(addressesText({ endpoint: new URL(endpoint).port, console: new URL(controlUrl).port })),
    stderr,
  );
});

test("no route gives a guest a key, an item or the root key", async () => {
  const [TableName, Key] = ["Orders", { id: { S: "canary-id" } }];
  await operate("requests", {
    operation: "CreateTable",
    input: {
      TableName,
      BillingMode: "PAY_PER_REQUEST",
      KeySchema: [
        { AttributeName: "id", KeyType: "HASH" },
        { AttributeName: "day", KeyType: "RANGE" },
      ],
      AttributeDefinitions: ["id", "day"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    },
  });
  const input = { TableName, Item: { ...Key, day: { S: "canary-day" }, note: { S: "canary-note" } } };
  const client = new DynamoDB({
    endpoint: cluster.endpoint,
    region: cluster.region,
    credentials: { ...readCredentials(directory)! },
  });
  for (let count = 0; count < 40; count++) await client.putItem(input);
  client.destroy();
  const {
    hash,
    partition: { partition },
  } = await operate("locate", { table: TableName, key: Key.id.S });
  const hex = Buffer.from("canary").toString("hex");
  await operate("split", { partition, at: `${hash}${hex}` });
  await operate("faults", { kind: "responses", effect: "lost", table: TableName, key: "canary-lost" });
  await operate("heal");
  await operate("faults", { kind: "endpoint", effect: "unavailable", table: TableName, keyPrefix: "canary-" });

  const secret = new RegExp(`canary|${hex}`);
  const bodyOf = (route: string) => (/heat|locate/.test(route) ? { table: TableName } : {});
  for (const route of [
    "GET /api/now",
    "GET /api/status",
    "GET /api/history",
    "GET /api/faults",
    "GET /api/capacity",
    "GET /api/capacity/processes",
    "POST /api/events",
    "POST /api/heat",
    "POST /api/locate",
  ]) {
    await eventually(async () => assert.match((await call(operator, route, bodyOf(route))).text, secret, route));
    assert.equal((await call(guest, route, bodyOf(route))).status, 200, route);
  }
  await eventually(async () =>
    assert.match((await call(operator, "POST /api/events")).text, /second half is partition \d+, from/),
  );
  for (const route of Object.keys(routes).filter((each) => !each.includes("/lab"))) {
    const { text } = await call(guest, route, bodyOf(route));
    assert.doesNotMatch(text, secret, route);
    assert.ok(!text.includes(readCredentials(directory)!.secretAccessKey), route);
  }
  for (const [route, row] of Object.entries(routes)) {
    if (row.guest === undefined || !row.isQuery || !/ \/api\/(?!fault-kinds|.*\*)/.test(route)) continue;
    const project = row.guest as (body: unknown) => unknown;
    const { text } = await call(operator, route, bodyOf(route));
    const shown = pathsOf(project(JSON.parse(text)));
    const missing = pathsOf(JSON.parse(text)).filter((path) => !shown.includes(path) && !withheld.test(path));
    assert.deepEqual(missing, [], `${route} has members that its type lacks`);
    const planted = JSON.parse(text, (_, value) =>
      value?.constructor === Object ? { ...value, added: "canary" } : value,
    );
    const leaks = pathsOf(project(planted)).filter((path) => path.endsWith(".added") && !dictionaries.test(path));
    assert.deepEqual(leaks, [], route);
  }
  assert.equal((await call(guest, "POST /api/locate", { table: TableName, key: "a", sortKey: ["b"] })).status, 403);
  assert.equal(
    JSON.parse((await call(operator, "GET /api/faults")).text).faults.length,
    1,
    "the guest has healed nothing",
  );
});

test(
  "a guest watches, answers an incident and opens the lab, and is offered nothing that is refused",
  needsBrowser,
  async () => {
    await using browser = await openBrowser();
    const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, reducedMotion: "reduce" });
    page.setDefaultTimeout(hangMs);
    const errors: string[] = [];
    page.on("pageerror", (error) => errors.push(error.message));
    page.on("response", (response) => void (response.status() === 403 && errors.push(response.url())));
    const shown = (selector: string) => page.locator(`${selector} >> visible=true`).allInnerTexts();
    // Chromium resolves every name under localhost to loopback.
    const [script] = await Promise.all([
      page.waitForResponse("**/page.js"),
      page.goto(`http://${guest}@class.localhost:${cluster.ports.console}/`),
    ]);
    assert.equal(script.headers()["content-encoding"], "gzip");
    await page.locator("#faults").getByText("for keys with …").waitFor();
    assert.equal(await page.innerText("#endpoint"), `Endpoint http://class.localhost:${cluster.ports.endpoint}`);
    assert.deepEqual(await shown("nav a"), ["Lab", "Incident", "Cluster", "Signals", "Partitions", "Ring"]);
    assert.deepEqual(await shown("main :is(a, button:not(.process, .timeline-head *))"), []);
    await assertAccessible(page, "the cluster as a guest");
    await page.locator("#zones .process").first().click();
    assert.deepEqual(await shown("#target button"), ["Close"]);
    await page.keyboard.press("Escape");

    await page.click("#to-partitions");
    await page.locator("#partitions").getByText("a part of a hidden key").first().waitFor();
    await page.locator("#heat-map *").first().waitFor({ state: "attached" });
    assert.deepEqual(await shown("#partitions :is(a, button)"), []);
    await page.click("#to-locate");
    await page.fill("#locate-key", "mine");
    await page.click("#locate-form button");
    await page.locator("#location").getByText("mine").first().waitFor();
    await page.evaluate("location.hash = '#tables/Orders'");
    await page.getByText("The guest login cannot open this page").waitFor();

    await operate("heal");
    await page.click("#to-incident");
    await page.getByText("The incident appears here").waitFor();
    assert.deepEqual(await shown("main button"), []);
    await operate("incident", {
      document:
        "name: own\nload: { kv: 2, keys: 5 }\nsteady: 1s\nrecovery: 1s\nmystery: { within: 0s }\n" +
        "steps: [{ fault: kill, target: node-2, for: 10min }]",
    });
    await page.waitForSelector('#incident-signals :text("node-2 does not respond")');
    assert.deepEqual(await shown("#incident-controls button"), ["I see a problem", "Add answer", "Get a hint"]);
    await page.click("#incident-declare");
    await page.click(':text-is("Get a hint")');
    await page.waitForSelector("#incident-hints li");
    await page.selectOption("#incident-answer [name=name]", "dead");
    await page.selectOption("#incident-answer [name=where]", "node-2");
    await page.click("#incident-answer button");
    await page.waitForSelector("#incident-answers li");
    await operate("incident/end");
    await page.waitForSelector("#incident-list li");
    assert.equal(await page.innerText("#incident-grade"), "Diagnosis: correct");
    assert.deepEqual(await shown("#incident-debrief a"), ["Link to this debrief", "Download the debrief"]);
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.click(':text-is("Download the debrief")'),
    ]);
    assert.match(readFileSync(await download.path(), "utf8"), /Fault: node-2 is killed/);

    const [worker] = await Promise.all([page.waitForEvent("worker"), page.click('nav :text-is("Lab")')]);
    assert.match(worker.url(), /\/lab\//);
    await page.waitForSelector('header a:text-is("Console")');
    assert.deepEqual(errors, []);
  },
);

test("a guest gives its diagnosis and reads the debrief, which does not name the key of the fault", async () => {
  await operate("heal");
  await operate("incident", {
    document:
      "name: keyed\nload: { kv: 2, keys: 5 }\nsteady: 1s\nrecovery: 1s\nmystery: { within: 0s }\n" +
      "steps: [{ fault: responses, target: router-1, effect: InternalServerError, key: canary, for: 10min }]",
  });
  // The console hides the fault, but the agent logs it.
  await eventually(async () =>
    assert.match(readFileSync(join(directory, "logs/agent.log"), "utf8"), /fault begins.*key canary\b(?!-)/),
  );
  assert.equal(
    (await call(guest, "POST /api/incident/answer", { name: "server-errors", where: ["router-1"] })).status,
    200,
  );
  await operate("incident/end");
  const { text } = await call(guest, "GET /api/incident");
  assert.equal(JSON.parse(text).debrief.grade, "correct");
  assert.match(text, /for the key …/);
  assert.doesNotMatch(text, /canary/);
});

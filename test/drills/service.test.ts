// Runs drills with real services as a user does: the example shop, services that misbehave, and a program as traffic.
// tools/drills/test/service-verdicts.test.ts tests the verdict itself, on virtual time.
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import type { Limit } from "@azimuth/drills/judge/limit/bisection.ts";
import { root } from "../../scripts/source-files.ts";
import { isRunning, runWithDrill } from "./drill-command.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-service-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const node = (path: string): string => JSON.stringify(`"${process.execPath}" "${path}"`);
const shop = `setup: ${node(join(root, "examples/shop/create-table.mjs"))}
service: { run: ${node(join(root, "examples/shop/server.mjs"))}, ready: /health, env: { SHOP_CAPACITY: 200 } }\n`;
const orders =
  "traffic: { rate: 15, timeout: 3s, requests: [{ send: 'PUT /orders/{id}', json: { item: tea }, verify: 'GET /orders/{id}' }] }\n";

async function run(name: string, text: string, ...flags: readonly string[]) {
  writeFileSync(join(folder, `${name}.yaml`), `name: ${name}\n${text}`);
  const { code, output, verdict } = await runWithDrill(`${name}.yaml`, folder, ["--in-memory", ...flags]);
  return { code, output, ...(verdict ?? assert.fail(output)) };
}

/** Returns the command of a script that leaves its process id in a file. */
function script(name: string, source: string): string {
  writeFileSync(
    join(folder, `${name}.cjs`),
    `require("node:fs").writeFileSync("${name}." + process.pid, "");\n${source}`,
  );
  return node(join(folder, `${name}.cjs`));
}

function assertAllEnded(name: string, count: number): void {
  const pids = readdirSync(folder)
    .flatMap((file) => new RegExp(`^${name}\\.(\\d+)$`).exec(file)?.[1] ?? [])
    .map(Number);
  assert.equal(pids.length, count);
  assert.deepEqual(
    pids.filter((pid) => isRunning(pid)),
    [],
    "these processes were left",
  );
}

test("a running process is noticed with and without /proc, and one that has ended is not", () => {
  const { pid: ended } = spawnSync(process.execPath, ["--version"]);
  for (const proc of ["/proc", join(folder, "no-proc")])
    assert.deepEqual([isRunning(process.pid, proc), isRunning(ended, proc)], [true, false]);
});

test("each fault reaches the instance of its zone, the correct shop loses nothing, and a command reaches it", async () => {
  const check = script(
    "check",
    'fetch(process.env.AZIMUTH_SERVICE_URL + "/products").then(({ ok }) => process.exit(ok ? 0 : 1))',
  );
  const { code, output, users } = await run(
    "faults",
    `${shop}${orders}steady: 2s\nrecovery: 4s\nsteps:
  - { at: 0s, fault: cut, target: az-3, for: 4s }
  - { at: 0s, fault: endpoint, target: az-1, effect: unavailable, for: 1s }
  - { at: 5s, fault: pause, target: instance-2, for: 1s }
  - { at: 6s, fault: restart, target: instance-1 }
assertions: [user recovery: 4s, lost: 0, findings: 0, command: ${check}]`,
  );
  assert.equal(code, 0, output);
  assert.match(output, /^Watch the drill at (http:\S+), or with `.*status --console \1`\.$/m);
  const instancesOf = (cause: string) =>
    users?.causes.filter((group) => group.cause === cause).flatMap(({ instances }) => instances);
  assert.ok(
    instancesOf("dead instance")?.includes("instance-3") && instancesOf("failed calls")?.includes("instance-1"),
    output,
  );
  assert.deepEqual(
    users?.zones.map(({ starts, crashes }) => [starts, crashes]),
    [
      [2, 0],
      [1, 0],
      [1, 0],
    ],
  );
  assert.ok((users?.zones[1]?.longestMs ?? 0) > 800, "the pause delayed no request");
  assert.ok((users?.zones[2]?.failedAttempts ?? 0) > 0, "the cut did not reach the instance's own calls");
});

test("the shop that acknowledges orders before it stores them loses them with a zone, whose connections go silent", async () => {
  const steps = "steady: 2s\nrecovery: 4s\nsteps: [{ fault: kill, target: az-2, for: 6s }]";
  const { code, output, users } = await run("lost", `${shop}${orders}${steps}`, "--env", "SHOP_FLAW=write-behind");
  assert.equal(code, 1, output);
  assert.match(
    output,
    /\nLost +\d+ of \d+ acknowledged requests, [^.]+\. \d+ were acknowledged by instance-2 within .* before it was killed/,
  );
  assert.equal(
    users?.causes.find(({ cause }) => cause === "dead instance")?.example,
    "PUT /orders/{id} got no response in time",
  );
});

test("a program's traffic is measured as the program itself counts it", async () => {
  const program = script(
    "traffic",
    `let failed = 0;
    setInterval(() => fetch(process.env.AZIMUTH_SERVICE_URL + "/products", { signal: AbortSignal.timeout(2000) })
      .then((response) => response.json()).catch(() => console.log("failed", ++failed)), 40);`,
  );
  const steps =
    "steady: 1s\nrecovery: 3s\nsteps: [{ fault: kill, target: instance-1, for: 3s }]\nassertions: [user errors: 0%]";
  const { code, output, users } = await run("program", `${shop}traffic: { run: ${program} }\n${steps}`);
  assert.equal(code, 1, output);
  assert.equal(
    users?.trafficOutput?.split("\n").at(-1),
    `failed ${(users?.failed ?? 0) + (users?.uncounted.failed ?? 0)}`,
  );
  assertAllEnded("traffic", 1);
});

test("a service that ignores PORT, or streams without end, gets a message that says so, and no process is left", async () => {
  const fixed = script(
    "fixed",
    `const { allowAws } = require(process.env.AZIMUTH_GUARD + "/settings.json");
    require("node:http").createServer().listen(0, "127.0.0.1", () => console.log(allowAws ? "unguarded" : "guarded"))`,
  );
  const ignoring = await run("fixed", `service: { run: ${fixed}, startup: 2s }\ntraffic: { requests: [GET /] }`);
  assert.match(
    ignoring.why ?? "",
    /^instance-1 was not ready within 2 s: it refused .* to its PORT, \d+\. .*\nguarded$/,
  );
  assertAllEnded("fixed", 1);
  const stream = script(
    "stream",
    `require("node:http").createServer((_, response) => setInterval(() => response.write("x"), 100))
    .listen(process.env.PORT, "localhost")`,
  );
  const endless = await run("stream", `service: { run: ${stream} }\ntraffic: { timeout: 500ms, requests: [GET /] }`);
  assert.match(endless.why ?? "", /GET \/ got a response that began but did not end in time/);
  assert.deepEqual([ignoring.code, endless.code], [2, 2]);
  assertAllEnded("stream", 3);
});

test("the search for a limit varies a number of the file, and writes a report for each run", async () => {
  writeFileSync(
    join(folder, "gray.yaml"),
    `name: gray\n${shop}${orders.replace(", verify: 'GET /orders/{id}'", "")}steady: 1s\nrecovery: 4s
steps: [{ fault: endpoint, target: az-1, effect: unavailable, for: 1s }]\nassertions: [user outage: 1500ms]`,
  );
  const words = [
    join(root, "packages/cli/bin/azimuth.js"),
    "drill",
    "limit",
    "gray.yaml",
    "--vary",
    "steps.0.for=500ms..2500ms",
  ];
  const { stdout } = await promisify(execFile)(process.execPath, [...words, "--precision", "100"], { cwd: folder });
  const { outcome, lastPass, firstFailure, runs } = JSON.parse(
    readFileSync(join(folder, "drill-reports/gray-limit.json"), "utf8"),
  ) as Limit;
  // The shop's circuit breaker prolongs the outage by up to half a second.
  assert.ok(outcome === "found" && (lastPass ?? 0) < 1_700 && (firstFailure ?? 0) > 700, stdout);
  assert.equal(
    readdirSync(join(folder, "drill-reports/gray-limit")).filter((name) => name !== ".azimuth").length,
    3 * runs.length,
  );
});

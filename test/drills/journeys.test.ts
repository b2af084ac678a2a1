// Drills a journey through two real services (journey-shop.ts). tools/drills/test/journeys.test.ts tests the rules
// on virtual time.
import assert from "node:assert/strict";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { runWithDrill } from "./drill-command.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-journeys-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const shop = (role: string): string =>
  JSON.stringify(`"${process.execPath}" "${join(import.meta.dirname, "journey-shop.ts")}" ${role}`);

async function drill(role: string) {
  writeFileSync(
    join(folder, `${role}.yaml`),
    `name: ${role}
setup: ${shop("setup")}
services:
  store: { run: ${shop(role)}, zones: [az-1, az-2] }
  accounts: { run: ${shop("accounts")}, zones: [az-3] }
traffic:
  rate: 40
  timeout: 10s
  settle: 2s
  journeys:
    - fresh: { email: email, password: password, note: text 20 }
      steps:
        - { send: GET /, save: { csrf: field csrf } }
        - { send: POST /signup, to: accounts, form: { csrf: "{csrf}", email: "{email}", password: "{password}" }, redirect: /login }
        - { send: GET /, login: true, save: { csrf: field csrf } }
        - { send: POST /login, to: accounts, login: true, form: { csrf: "{csrf}", email: "{email}", password: "{password}" } }
        - { send: POST /cart, form: { csrf: "{csrf}", note: "{note}" } }
        - { send: POST /pay, form: { csrf: "{csrf}", order: "{id}" }, save: { order: redirect /orders/* }, verify: "GET /orders/{order}" }
        - { send: DELETE /me, pause: 3s }
steady: 3s
steps: [{ fault: responses, effect: AccessDeniedException, percent: 25, for: 8s }]
recovery: 2s
assertions: [findings: 0, lost: 0]`,
  );
  const run = () => runWithDrill(`${role}.yaml`, folder, ["--in-memory", "--single-process"]);
  const first = await run();
  // A drill that has no verdict because of the machine shows nothing about the service, so it is run once more.
  const { code, output, verdict } = first.verdict?.limitedBy === "machine" ? await run() : first;
  const users = verdict?.users ?? assert.fail(output);
  for (const name of globSync("drill-reports/**/*.{html,json,xml,gz}", { cwd: folder })) {
    const bytes = readFileSync(join(folder, name));
    const report = `${output}${String(name.endsWith(".gz") ? gunzipSync(bytes) : bytes)}`;
    assert.equal(/.{0,80}(secret-[\da-f]{8}|[A-Z][a-z]{13}\d!)/.exec(report)?.[0], undefined, name);
  }
  return { code, output, users };
}

test("a correct service passes, although logins expire and later steps delete what earlier ones have written", async () => {
  const { code, output, users } = await drill("store");
  assert.equal(code, 0, output);
  assert.equal(users.byRequest.length, 7, output);
  const rejected = users.causes.filter(({ cause }) => cause === "rejected calls").flatMap(({ instances }) => instances);
  assert.ok(rejected.includes("accounts@az-3"), output);
  assert.ok(users.byRequest.find(({ name }) => name === "DELETE /me")?.statuses[200], output);
  assert.ok((users.verification?.acknowledged ?? 0) > 0, output);
});

test("a service that takes a failed call for a bad login fails", async () => {
  const { code, output } = await drill("flawed");
  assert.equal(code, 1, output);
  assert.match(output, /POST \/(cart|pay) got 401, which blames the request/);
});

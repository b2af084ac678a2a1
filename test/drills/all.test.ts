// Runs scenarios of `azimuth drill all` on the example shop, with a temporary cluster.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { gunzipSync } from "node:zlib";
import type { CommandContext } from "@azimuth/cli/context.ts";
import { usesRunningCluster } from "@azimuth/cli/drills/choose-cluster.ts";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import { root } from "../../scripts/source-files.ts";
import { runAll, runCommand } from "./drill-command.ts";

const reports = mkdtempSync(join(tmpdir(), "azimuth-all-"));
after(() => rmSync(reports, { recursive: true, force: true }));
const shop = ["--service-from", "examples/shop/shop.yaml", "--reports", reports];

const readReport = () =>
  JSON.parse(readFileSync(join(reports, "all.json"), "utf8")) as {
    scenarios: { outcome: string }[];
    problems: { key: string; isAccepted: boolean }[];
  };

test("a problem is listed at its line, rechecked by its number, and accepted", async () => {
  const accepted = join(reports, "accepted.json");
  const flawed = [...shop, "--env", "SHOP_FLAW=hidden-error", "--accepted", accepted];
  const { code, output } = await runAll(root, [...flawed, "--only", "errors,slow-zone"]);
  assert.equal(code, 1, output);
  assert.match(output, /^DynamoDB fails .* FAILED: A failure of DynamoDB is reported as a success$/m);
  assert.match(output, /^az-2 is slow and lossy.* passed$/m);
  assert.match(
    output,
    /^1 problem\n\n1 .* examples\/shop\/server\.mjs:\d+, GetItem on Shop$[^]*Check .* --reports \S+ --accepted \S+ --recheck \w{10}$/m,
  );
  const {
    scenarios,
    problems: [problem],
  } = readReport();
  assert.deepEqual(
    scenarios.map(({ outcome }) => outcome),
    ["failed", "passed"],
  );
  assert.match(readFileSync(join(reports, "all.html"), "utf8"), /1 passed, 1 failed/);
  assert.match(readFileSync(join(reports, "all.sarif"), "utf8"), /"uri": "examples\/shop\/server\.mjs"/);

  const fixed = await runAll(root, ["--reports", reports, "--recheck", "1", "--env", "SHOP_FLAW="]);
  assert.deepEqual([fixed.code, /^Problem 1 .*/m.exec(fixed.output)?.[0]], [0, "Problem 1 is fixed."], fixed.output);

  assert.match((await runAll(root, ["--reports", reports, "--accept", "2"])).output, /has no problem 2; it found 1\./);
  assert.equal((await runAll(root, ["--reports", reports, "--accept", "1"])).code, 0);
  const again = await runAll(root, [...flawed, "--only", "errors"]);
  assert.equal(again.code, 0, again.output);
  assert.deepEqual(
    readReport().problems.map(({ key, isAccepted }) => [key, isAccepted]),
    [[problem?.key, true]],
  );
});

test("a route that lists a growing table gets a verdict, which `drill judge` repeats", async () => {
  const { code, output } = await runAll(join(root, "tools/drills/test/recording/programs"), [
    "--no-auth",
    "--tables",
    "table.json",
    "--setup",
    "node growing-list.mjs fill",
    "--service",
    "node growing-list.mjs",
    "--ready",
    "/health",
    "--request",
    "GET /things",
    "--request",
    "PUT /things/{id}",
    "--verify",
    "GET /things/{id}",
    "--only",
    "lost-responses",
    "--reports",
    reports,
  ]);
  assert.equal(code, 0, output);
  const history = join(reports, "all", "lost-responses.history.gz");
  assert.ok(gunzipSync(readFileSync(history)).length < 5e6, "the history has none of the lists");
  const judged = await runCommand(["drill", "judge"], history, { folder: reports, where: [] });
  assert.equal(judged.code, 0, judged.output);
  assert.match(judged.output, /^lost-responses: passed/m);
});

test("a recheck without a report is refused", async () => {
  const { code, output } = await runAll(root, ["--reports", join(reports, "none"), "--recheck", "1"]);
  assert.equal(code, 2);
  assert.match(output, /no list of problems in .*all\.json: run `drill all` first/);
});

test("an unknown scenario, and a run without a service, are refused", async () => {
  const [unknown, empty] = [await runAll(root, [...shop, "--only", "flood"]), await runAll(root, [])];
  assert.deepEqual([unknown.code, empty.code], [2, 2]);
  assert.match(unknown.output + empty.output, /no scenario flood; there are calls, silence,[^]*needs a service/);
});

test("the user's code gets the running cluster only if the command names it", async (context) => {
  const cluster = await startCluster({ inMemory: true });
  context.after(() => cluster.stop());
  const own = { invocation: { defaultData: cluster.directory }, environment: {} } as CommandContext;
  const load = { load: { name: "kv" } };
  const uses = (drill: object, data?: string) =>
    usesRunningCluster(own, drill as Drill, { where: { console: undefined, data } });
  for (const drill of [
    { service: { run: "serve" } },
    { run: "work" },
    { ...load, setup: "fill" },
    { load: { script: {} } },
  ]) {
    assert.deepEqual([await uses(drill), await uses(drill, cluster.directory)], [false, true], JSON.stringify(drill));
  }
  assert.deepEqual([await uses(load), await uses({ service: { url: "http://127.0.0.1:1" } })], [true, true]);
});

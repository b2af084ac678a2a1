// What web pages get from real clusters in Chromium: a foreign page from a cluster whose key is or is not secret, and
// the owner from the printed links on a system that cannot tell the user of a connection.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { promisify } from "node:util";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { isPublishedSecret } from "@azimuth/foundation/foreign-pages.ts";
import { root } from "@azimuth/local-cluster/installation.ts";
import { stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { readCredentials, readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { freePorts } from "../../scripts/bench/processes.ts";
import { sourceFiles } from "../../scripts/source-files.ts";
import { needsBrowser, openBrowser } from "../../services/console/test/browser.ts";
import { hangMs } from "../wait.ts";
import { createPeople, openPages } from "./web-pages.ts";

const composeVariables = {
  AZIMUTH_INITIAL_ACCESS_KEY_ID: "AKIAAZIMUTHCOMPOSE00",
  AZIMUTH_INITIAL_SECRET_ACCESS_KEY: "azimuth-compose-secret",
};
/** Makes every process behave as on macOS and Windows, which have no tables of sockets. */
const withoutTables = `const { accessSync } = fs = require("node:fs");
  fs.accessSync = (path, mode) => accessSync(String(path).startsWith("/proc/net/") ? "/proc/missing" : path, mode);`;

function createProject(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-test-"));
  const directory = join(folder, "data");
  context.after(() => stopLocalCluster(directory).finally(() => rmSync(folder, { recursive: true })));
  const azimuth = async (variables: object, ...words: readonly string[]) => {
    const options = { cwd: folder, env: { ...process.env, ...variables } };
    const isLocal = words[0] !== "run" && !words.includes("--console");
    const line = [join(root, "packages/cli/bin/azimuth.js"), ...words, ...(isLocal ? ["--data", directory] : [])];
    return (await promisify(execFile)(process.execPath, line, options)).stdout;
  };
  const start = async (variables: object, ...flags: readonly string[]) => {
    const [port, consolePort] = await freePorts(2);
    const told = await azimuth(variables, "start", `--port=${port}`, `--console-port=${consolePort}`, ...flags);
    const cluster = readLocalCluster(directory)!;
    const credentials = { ...(readCredentials(directory) ?? { accessKeyId: "any", secretAccessKey: "any" }) };
    return { told, cluster, target: { endpoint: cluster.endpoint, region: cluster.region, credentials } };
  };
  return { folder, azimuth, start };
}

for (const [kind, variables, flags] of [
  ["without authentication", {}, ["--no-auth"]],
  ["with the key of docker-compose.yml, behind a gateway", composeVariables, ["--regions", "us-east-1,us-west-2"]],
] as const) {
  test(`a cluster ${kind} serves only local and admitted pages`, needsBrowser, async (context) => {
    await using pages = await openPages();
    const admitted = ["--allow-origins", pages.originOf("admitted.example")];
    const { cluster, target } = await createProject(context).start(variables, "--in-memory", ...flags, ...admitted);
    await pages.assertRefusesForeign(target, cluster.console);
    assert.equal(await pages.scanFrom("admitted.example", target), "alice");
  });
}

test(
  "a cluster with its own key serves every page that has the key, as DynamoDB does",
  needsBrowser,
  async (context) => {
    await using pages = await openPages();
    const { target } = await createProject(context).start({}, "--in-memory");
    await createPeople(new DynamoDB(target));
    assert.equal(await pages.scanFrom("other.example", target), "alice");
  },
);

test(
  "where the system cannot tell the user, only the printed links and the commands get in",
  needsBrowser,
  async (context) => {
    const { folder, azimuth, start } = createProject(context);
    writeFileSync(join(folder, "without-tables.cjs"), withoutTables);
    const variables = { NODE_OPTIONS: `--require ${JSON.stringify(join(folder, "without-tables.cjs"))}` };
    const { told, cluster } = await start(variables, "--in-memory");
    const printed = (name: string): string => new RegExp(`^  ${name} +(\\S+)`, "m").exec(told)?.[1] ?? "";
    const statusOf = async (url: string, options?: RequestInit) => (await fetch(url, options)).status;
    const refused = [
      `${cluster.console}/api/status`,
      `${cluster.console}/login/${"0".repeat(32)}/api/status`,
      `http://${cluster.routerHttp}/bootstrap-credentials`,
      `http://${cluster.agents[0]}/processes`,
    ];
    for (const url of refused) assert.equal(await statusOf(url), 403, url);
    for (const url of [`${printed("console")}/api/status`, printed("metrics")])
      assert.equal(await statusOf(url), 200, url);

    await using browser = await openBrowser();
    const page = await browser.newPage();
    page.setDefaultTimeout(hangMs);
    await page.goto(`${printed("console")}#tour`);
    await page.locator("#summary.good").waitFor();
    assert.equal(page.url(), `${cluster.console}/#tour`);
    assert.equal((await page.goto(`${cluster.console}/api/status`))?.status(), 200);

    assert.equal(await azimuth(variables, "kill", "node-2"), "node-2 killed\n");
    assert.ok(JSON.parse(await azimuth(variables, "status", "--json")).availability);
    assert.match(await azimuth(variables, "restart", "node-2", "--console", printed("console")), /node-2/);
    // The clients for Python, Java and Go append a path to this variable in the same way.
    const script = "fetch(`${process.env.AZIMUTH_CONTROL_URL}/api/status`).then(({ status }) => console.log(status))";
    assert.equal(await azimuth(variables, "run", "--in-memory", "--", process.execPath, "-e", script), "200\n");
  },
);

test("every root key that the project's files publish counts as no secret", () => {
  const assignment = /AZIMUTH_(?:INITIAL|ROOT)_SECRET_ACCESS_KEY(?:=|:-|: +)"?([\w/+-]{8,})/g;
  const secrets = sourceFiles()
    .filter(({ path }) => !/(^|\/)test\//.test(path))
    .flatMap(({ text }) => Array.from(text.matchAll(assignment), ([, secret = ""]) => secret));
  assert.ok(secrets.includes("azimuth-compose-secret"));
  assert.deepEqual(
    secrets.filter((secret) => !isPublishedSecret(secret)),
    [],
  );
  assert.equal(isPublishedSecret("a-secret-of-my-own"), false);
});

// Starts docker-compose.yml as a user does, stores an item through the AWS CLI, cuts a zone off and heals it in both
// ways, looks at what the status says of all that, runs two of the ready drills, and takes everything down again.
//   node scripts/run.cjs test/compose/check.ts [--no-build]      needs Docker with Compose, and the AWS CLI
// With --upgrade it starts on the volumes of 683bcd34, whose image .ci/containers builds. It prefers Compose 1.
// With AZIMUTH_DRILLS=all it runs all drills of drills/, and with --no-drills none of them.
//
// It has a project name and ports of its own, so a cluster that runs already is left alone.
import { execFileSync, spawnSync } from "node:child_process";
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { ClusterStatus, ZoneView } from "@azimuth/operator/cluster-status.ts";
import { freePorts } from "../../scripts/bench/processes.ts";
import { drillsToTry, runDrill, summaryOf } from "../drills/drill-command.ts";
import { eventually } from "../wait.ts";

const root = join(import.meta.dirname, "..", "..");
const project = "azimuth-check";
const commandLimitMs = 900_000;
const table = "Music";
const key = '{"Artist": {"S": "Nina Simone"}}';

const {
  values: { "no-build": noBuild, "no-drills": noDrills, upgrade },
} = parseArgs({
  options: { "no-build": { type: "boolean" }, "no-drills": { type: "boolean" }, upgrade: { type: "boolean" } },
});
const missing = whatIsMissing();
if (missing !== undefined) {
  say(`FAILED ${missing}`);
  process.exit(1);
}
const [port = "", consolePort = ""] = (await freePorts(2)).map(String);
const endpoint = `http://127.0.0.1:${port}`;
const environment: NodeJS.ProcessEnv = {
  ...process.env,
  COMPOSE_PROJECT_NAME: project,
  AZIMUTH_PORT: port,
  AZIMUTH_CONSOLE_PORT: consolePort,
  AZIMUTH_CONSOLE: `http://127.0.0.1:${consolePort}`,
  AWS_PAGER: "",
};
/** The lines by which a user's shell finds the cluster. */
let shellLines = "";
const composeCommand = succeeds("docker-compose", "version") ? ["docker-compose"] : ["docker", "compose"];

try {
  await check();
  say("the containers work");
} catch (error) {
  say(`FAILED ${(error as Error).stack}`);
  say(spawnSync("docker", ["ps", "--all", "--filter", `name=${project}`], { encoding: "utf8" }).stdout);
  say(
    spawnSync(composeCommand[0] as string, [...composeCommand.slice(1), "logs", "--tail", "15"], {
      cwd: root,
      env: environment,
      encoding: "utf8",
    }).stdout,
  );
  process.exitCode = 1;
} finally {
  compose("down", "--volumes", "--timeout", "5");
}
const left = run("docker", "ps", "--all", "--quiet", "--filter", `label=com.docker.compose.project=${project}`);
assert.equal(left, "", "containers are left behind");

async function check(): Promise<void> {
  const earlierLines = upgrade === true ? await runEarlierVersion() : undefined;
  const began = performance.now();
  compose("up", "--detach", noBuild === true ? "--no-build" : "--build");
  const started = await untilStatus(
    "all nodes run and the control plane has a leader",
    (status) =>
      status.nodes.every(({ state }) => state === "running") && status.partitions.some(({ leader }) => leader !== null),
  );
  assert.equal(started.nodes.length, 6);
  assert.equal(started.endpoint, endpoint, "what the status shows can be pasted");
  say(`runs after ${((performance.now() - began) / 1000).toFixed(0)} s`);
  const lab = await fetch(`http://127.0.0.1:${consolePort}/lab/`);
  assert.match(await lab.text(), /<title>Azimuth lab/);
  shellLines = await credentialLines();
  if (earlierLines === undefined) createTable();
  else {
    const [now, before] = [shellLines, earlierLines].map((lines) => lines.match(/^export AWS_\w*ACCESS_KEY\w*=.+/gm));
    assert.equal(now?.length, 2);
    assert.deepEqual(now, before, "the cluster keeps its access key");
    assert.match(aws("get-item", "--table-name", table, "--consistent-read", "--key", key), /"N": "683"/);
    assert.match(compose("run", "--rm", "-T", "azimuth", "status"), /az-3 +router-3 +running/);
  }
  store("1");
  await checkTls();

  say(azimuth("cut", "az-2"));
  const cut = await untilStatus("az-2 is cut off", isCutOff("az-2"));
  assert.deepEqual(zoneOf(cut, "az-2").cutOffFrom, ["az-1", "az-3"]);
  store("2");
  say(azimuth("heal", "az-2"));
  await untilStatus("az-2 is back", isWhole);

  for (const _ of ["once", "twice"]) run(join(root, "deploy", "partition"), "cut", "az-3");
  const apart = await untilStatus("az-3 is cut off", isCutOff("az-3"));
  assert.deepEqual(zoneOf(apart, "az-3").cutOffFrom, ["az-1", "az-2"]);
  store("3");
  for (const _ of ["once", "twice"]) run(join(root, "deploy", "partition"), "heal", "az-3");
  const whole = await untilStatus("az-3 is back", isWhole);
  const since = (status: ClusterStatus) => status.nodes.map((node) => [node.name, node.pid]);
  assert.deepEqual(since(whole), since(started), "no process had to be started again");
  if (!noDrills) await runDrills();
  // Without the profile `shop`, a drill in a container has its built-in load.
  const drilled = compose(
    "run",
    "--rm",
    "-T",
    "azimuth",
    "drill",
    "run",
    "zone-loses-power",
    "--time-scale",
    "0.5",
    "--reports",
    "/tmp",
  );
  assert.match(drilled, /Starting the load shop.*^zone-loses-power: passed/ms);
  say(drilled.match(/^ +(\d+ calls:|The table \S+ was unavailable).*/gm)?.join("\n") ?? "");
}

/** Leaves the volumes with a table and an item. Returns the lines with the access key. */
async function runEarlierVersion(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-earlier-"));
  const file = join(folder, "docker-compose.yml");
  const text = run("git", "show", "683bcd34:docker-compose.yml");
  writeFileSync(file, text.replace("image: azimuth", "image: azimuth-683bcd34").replace(/ {4}build:\n.*\n.*\n/, ""));
  try {
    compose("--file", file, "up", "--detach");
    shellLines = await credentialLines();
    createTable();
    store("683");
    // Only the previous release can be upgraded while it runs (docs/install.md).
    compose("--file", file, "stop");
    return shellLines;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function createTable(): void {
  aws(
    "create-table",
    "--table-name",
    table,
    "--billing-mode",
    "PAY_PER_REQUEST",
    "--attribute-definitions",
    "AttributeName=Artist,AttributeType=S",
    "--key-schema",
    "AttributeName=Artist,KeyType=HASH",
  );
  aws("wait", "table-exists", "--table-name", table);
}

/** A new container in the backbone has no certificate, and the console's has one. */
async function checkTls(): Promise<void> {
  const ca = compose("exec", "-T", "router-1", "cat", "/tls/cluster/authority.pem");
  const [response] = await once(get(`https://127.0.0.1:${port}/health`, { ca, agent: false }), "response");
  assert.equal(response.resume().statusCode, 200);
  const post = { method: "POST", headers: { "content-type": "application/json" } };
  const stranger = `
    const status = async (url, options) => (await fetch("http://" + url, options)).status;
    const grpc = (await import("node:http2")).connect("http://node-1:7101").on("error", () => {});
    const isAnswered = await new Promise((done) => grpc.on("remoteSettings", () => done(true)).on("close", () => done(false)));
    grpc.destroy();
    console.log(isAnswered, await status("node-1:7300/kill", ${JSON.stringify(post)}),
      await status("router-1:7400/bootstrap-credentials"), await status("node-1:7201/metrics"));`;
  const container = ["run", "--rm", "--network", `${project}_backbone`, "--entrypoint", "node", "azimuth"];
  assert.equal(run("docker", ...container, "--input-type=module", "-e", stranger), "false 403 403 200");
  const body = JSON.stringify({ operation: "ListTables", input: {} });
  const listed = await fetch(`http://127.0.0.1:${consolePort}/api/requests`, { ...post, body });
  assert.deepEqual(await listed.json(), { TableNames: [table] });
  say("HTTPS works, and a container without a certificate gets metrics but no more");
}

/** The ready drills pass here as they do on a local cluster (test/drills/ready-drills.test.ts). */
async function runDrills(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-drills-"));
  const credentials = [...shellLines.matchAll(/^export (\w+)='(.*)'$/gm)].map(([, name, value]) => [name, value]);
  const place = { folder, where: [], environment: { ...environment, ...Object.fromEntries(credentials) } };
  const failed: string[] = [];
  for (const drill of drillsToTry(process.env["AZIMUTH_DRILLS"])) {
    const result = await runDrill(drill, place);
    say(summaryOf(drill, result));
    if (result.code !== 0) failed.push(result.output);
  }
  rmSync(folder, { recursive: true, force: true });
  if (failed.length > 0) throw new Error(`${failed.length} drills did not pass:\n${failed.join("\n")}`);
}

/** Writes a number of plays and reads it back. */
function store(plays: string): void {
  aws("put-item", "--table-name", table, "--item", key.replace("}}", `}, "Plays": {"N": "${plays}"}}`));
  const got = JSON.parse(aws("get-item", "--table-name", table, "--consistent-read", "--key", key)) as unknown;
  assert.deepEqual(got, { Item: { Artist: { S: "Nina Simone" }, Plays: { N: plays } } });
  say(`an item was put and got (${plays})`);
}

function zoneOf(status: ClusterStatus, zone: string): ZoneView {
  return status.zones.find(({ name }) => name === zone) as ZoneView;
}

function isCutOff(zone: string): (status: ClusterStatus) => boolean {
  return (status) => zoneOf(status, zone).state === "cut off" && zoneOf(status, zone).cutOffFrom.length === 2;
}

function isWhole({ zones }: ClusterStatus): boolean {
  return zones.every(({ state }) => state === "up");
}

function untilStatus(what: string, holds: (status: ClusterStatus) => boolean): Promise<ClusterStatus> {
  return eventually(
    () => {
      const status = JSON.parse(azimuth("status", "--json")) as ClusterStatus;
      assert.ok(holds(status), `It never became true that ${what}: ${JSON.stringify(status.zones)}`);
      return status;
    },
    { pollMs: 500 },
  );
}

/** The router knows them a moment after the control plane has a leader. */
function credentialLines(): Promise<string> {
  return eventually(() => compose("exec", "-T", "router-1", "node", "deploy/credentials.ts"), { pollMs: 500 });
}

function whatIsMissing(): string | undefined {
  if (!succeeds("docker", "version")) return "no Docker engine answers";
  if (!succeeds("docker", "compose", "version") && !succeeds("docker-compose", "version")) return "Compose is missing";
  return succeeds("aws", "--version") ? undefined : "the AWS CLI is missing";
}

function succeeds(command: string, ...words: readonly string[]): boolean {
  return spawnSync(command, words, { stdio: "ignore" }).status === 0;
}

function compose(...words: readonly string[]): string {
  return run(composeCommand[0] as string, ...composeCommand.slice(1), ...words);
}

function azimuth(...words: readonly string[]): string {
  return run(process.execPath, join(root, "packages", "cli", "bin", "azimuth.js"), ...words);
}

/** Never without an endpoint: the AWS CLI would call the real service. */
function aws(...words: readonly string[]): string {
  return run("sh", "-c", 'eval "$0"; exec aws dynamodb "$@"', shellLines, ...words, "--endpoint-url", endpoint);
}

function run(command: string, ...words: readonly string[]): string {
  const options = { cwd: root, env: environment, encoding: "utf8", timeout: commandLimitMs } as const;
  try {
    return execFileSync(command, words, { ...options, stdio: ["ignore", "pipe", "pipe"] }).trim();
  } catch (error) {
    const { stderr, message } = error as Error & { readonly stderr?: string };
    throw new Error(`${[command, ...words].join(" ")}: ${stderr?.trim() || message}`);
  }
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

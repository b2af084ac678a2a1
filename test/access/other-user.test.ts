// Another user of the machine tries every route on every port of a cluster, in each way of starting one, and reads its
// files and command lines. That user gets only metrics and health checks, and changes nothing.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { test, type TestContext } from "node:test";
import { promisify } from "node:util";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { root } from "@azimuth/local-cluster/installation.ts";
import { stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { readCredentials, readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { freePorts } from "../../scripts/bench/processes.ts";
import { eventually, until } from "../wait.ts";
import { allRoutes, listenersOf, processesWith, readOf } from "./other-user/discover.ts";
import type { Findings, Probe, Visit } from "./other-user/visitor.ts";

const needsRoot = {
  skip: (process.platform !== "linux" || process.getuid?.() !== 0) && "only Linux's superuser can become another user",
};
const nobody = 65_534;
const marker = "alice-in-the-item";
const key = { id: { S: marker }, at: { S: marker } };
const anyKey = { accessKeyId: "any", secretAccessKey: "any" };
const composeKey = { accessKeyId: "AKIAAZIMUTHCOMPOSE00", secretAccessKey: "azimuth-compose-secret" };
const command = join(root, "packages/cli/bin/azimuth.js");
const program = join(import.meta.dirname, "other-user/program.mjs");
/** A scraper or a health check needs these, on the ports that have them. */
const openPaths = ["/health", "/metrics", "/metrics/all"];

interface Target {
  readonly folder: string;
  readonly endpoint: string;
  readonly credentials: typeof anyKey;
}

for (const [mode, flags, variables] of [
  ["with default settings", [], {}],
  ["of several processes and regions without authentication", ["--no-auth", "--regions", "us-east-1,us-west-2"], {}],
  ["in memory with two routers and without authentication", ["--in-memory", "--no-auth", "--routers", "2"], {}],
  [
    "in one process with the key of docker-compose.yml",
    ["--single-process", "--regions", "us-east-1,us-west-2"],
    {
      AZIMUTH_INITIAL_ACCESS_KEY_ID: composeKey.accessKeyId,
      AZIMUTH_INITIAL_SECRET_ACCESS_KEY: composeKey.secretAccessKey,
    },
  ],
] as const) {
  test(`a cluster ${mode} serves only its owner`, needsRoot, async (context) => {
    const { target, cluster, azimuth } = await start(context, flags, variables);
    const readStatus = async () => (await fetch(`http://${cluster.agents[0]}/processes`)).text();
    await fillTable(target);
    const before = await readStatus();
    const { responses } = await assertServesOnlyOwner(target);
    assert.equal(await readStatus(), before);
    assert.match(await azimuth("faults", "--json"), /\[\]/);
    // Nodes that share a process do not open their gRPC ports, and its regions share one agent.
    const embedded = [...(cluster.singleProcess ? [cluster.ports] : []), ...(cluster.ports.furtherRegions ?? [])];
    const unopened = embedded.flatMap(({ nodes }) => nodes.map(({ grpc }) => grpc));
    if (cluster.singleProcess) unopened.push(...(cluster.ports.furtherRegions ?? []).map(({ agent }) => agent));
    const untried = cluster.heldPorts.filter((port) => !responses.some((response) => response.port === port));
    assert.deepEqual(new Set(untried), new Set(unopened));
    const scraped = responses.filter(({ probe, status }) => probe.path.startsWith("/metrics") && status === 200);
    const ports = [cluster.ports.console, cluster.ports.agent, cluster.ports.routerHttp, cluster.ports.nodes[0]?.http];
    for (const port of ports) assert.ok(scraped.some((response) => response.port === port));
    assert.ok(scraped.some(({ probe, body }) => probe.path === "/metrics/all" && body.includes("node-1")));
  });
}

for (const [tool, words] of [
  ["run", async () => ["run", "--in-memory", "--no-auth", "--redirect", "--", process.execPath, program]],
  ["explore", async () => ["explore", "--port", `${await freePorts(1)}`, "--", process.execPath, program]],
  ["a drill", async () => ["drill", "record", "--no-auth", "--service", `"${process.execPath}" "${program}"`]],
] as const) {
  test(
    `the temporary cluster of ${tool} serves only its owner, also through its proxies`,
    needsRoot,
    async (context) => {
      const { folder, env } = createProject({});
      const child = spawn(process.execPath, [command, ...(await words())], { cwd: folder, env });
      const closed = once(child, "close");
      let output = "";
      for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
      context.after(async () => {
        child.kill("SIGINT");
        await closed;
        await until("the tool's processes have ended", () => processesWith(folder).length === 0);
        rmSync(folder, { recursive: true });
      });
      const file = join(folder, "variables.json");
      await until("the program runs", () => {
        assert.equal(child.exitCode, null, output);
        return existsSync(file) && (tool !== "a drill" || output.includes("Ctrl-C"));
      });
      const endpoint: string = JSON.parse(readFileSync(file, "utf8")).AWS_ENDPOINT_URL_DYNAMODB;
      const target = { folder, endpoint, credentials: anyKey };
      await fillTable(target);
      const { responses } = await assertServesOnlyOwner(target);
      assert.ok(responses.some(({ port }) => port === Number(new URL(endpoint).port)));
    },
  );
}

test("AZIMUTH_ALLOW_USERS admits another user, to whom the same visit shows the item", needsRoot, async (context) => {
  const { target, cluster } = await start(context, ["--in-memory", "--no-auth"], {
    AZIMUTH_ALLOW_USERS: `7,${nobody}`,
  });
  await fillTable(target);
  const probes = (await databaseProbes("127.0.0.1")).filter(({ body }) => body?.includes("ConsistentRead"));
  const ports = [cluster.ports.endpoint, cluster.ports.console].map((port) => ({ host: "127.0.0.1", port, probes }));
  const portsWithItem = async (user: number) => {
    const { responses } = await visitAs({ user, ports, sockets: [], paths: [] });
    return new Set(responses.filter(({ body }) => body.includes(marker)).map(({ port }) => port)).size;
  };
  assert.deepEqual([await portsWithItem(nobody), await portsWithItem(nobody - 1)], [2, 0]);
});

/** Creates a folder that every user can enter. Its path marks the processes that are started with `env`. */
function createProject(variables: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-test-"));
  chmodSync(folder, 0o755);
  mkdirSync(join(folder, "t"));
  return { folder, env: { ...process.env, ...variables, TMPDIR: join(folder, "t") } };
}

async function start(context: TestContext, flags: readonly string[], variables: Readonly<Record<string, string>>) {
  const { folder, env } = createProject(variables);
  const directory = join(folder, "data");
  context.after(() => stopLocalCluster(directory).finally(() => rmSync(folder, { recursive: true })));
  const azimuth = async (...words: readonly string[]) =>
    (await promisify(execFile)(process.execPath, [command, ...words, "--data", directory], { cwd: folder, env }))
      .stdout;
  const [port, consolePort] = await freePorts(2);
  await azimuth("start", `--port=${port}`, `--console-port=${consolePort}`, ...flags);
  const cluster = readLocalCluster(directory)!;
  const target = { folder, endpoint: cluster.endpoint, credentials: readCredentials(directory) ?? anyKey };
  return { target, cluster, azimuth };
}

function clientOf({ endpoint, credentials }: Omit<Target, "folder">): DynamoDB {
  return new DynamoDB({ endpoint, region: "us-east-1", credentials: { ...credentials } });
}

async function fillTable(target: Target): Promise<void> {
  const client = clientOf(target);
  await client.createTable({
    TableName: "People",
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: ["id", "at"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    KeySchema: [
      { AttributeName: "id", KeyType: "HASH" },
      { AttributeName: "at", KeyType: "RANGE" },
    ],
  });
  await eventually(() => client.putItem({ TableName: "People", Item: key }));
  client.destroy();
}

async function assertServesOnlyOwner(target: Target): Promise<Findings> {
  // The user's own program decides itself whom it serves.
  const pids = processesWith(target.folder).filter(
    (pid) => !readOf(pid, "cmdline").endsWith(`${program}\0`) || isTool(pid),
  );
  const { ports, sockets } = listenersOf(pids);
  const routeProbes = allRoutes().flatMap((route): Probe[] => {
    const [method = "", path = ""] = route.split(" ");
    return [{ method, path, ...(method === "POST" && { body: JSON.stringify({ target: "node-1", tables: "drop" }) }) }];
  });
  assert.ok(routeProbes.length > 100);
  const findings = await visitAs({
    user: nobody,
    ports: await Promise.all(
      ports.map(async (port) => {
        const own = await databaseProbes(`${port.host.replace("::1", "[::1]")}:${port.port}`);
        const overTls = own.map((probe) => ({ ...probe, isSecure: true }));
        return { ...port, probes: [...routeProbes, ...own, ...overTls, ...proxyProbes(target.endpoint)] };
      }),
    ),
    sockets,
    paths: [target.folder, ...pids.flatMap((pid) => [`/proc/${pid}/cmdline`, `/proc/${pid}/environ`])],
  });
  const served = findings.responses.filter((response) => !isRefusalOrPublic(response));
  assert.deepEqual(
    served.map(({ port, probe, status }) => `${port} ${probe.method} ${probe.path} ${status}`),
    [],
  );
  const isPublished = [anyKey, composeKey].some((each) => each.secretAccessKey === target.credentials.secretAccessKey);
  const secrets = [marker, "PRIVATE KEY", ...(isPublished ? [] : [target.credentials.secretAccessKey])];
  const texts = [
    ...findings.responses.map(({ port, probe, body }) => [`${port} ${probe.path}`, body] as const),
    ...Object.entries(findings.textByFile),
  ];
  const leaks = texts.filter(([, text]) => secrets.some((secret) => text.includes(secret))).map(([place]) => place);
  assert.deepEqual(leaks, []);
  // A log may quote an item, as when a function prints its event.
  assert.deepEqual(
    Object.keys(findings.textByFile).filter((path) => path.endsWith(".log")),
    [],
  );
  assert.ok(Object.hasOwn(findings.textByFile, `/proc/${pids[0]}/cmdline`) && readdirSync(target.folder).length > 1);
  assert.deepEqual([findings.openSockets, findings.writable], [[], []]);
  const client = clientOf(target);
  assert.deepEqual((await client.scan({ TableName: "People", ConsistentRead: true })).Items, [key]);
  client.destroy();
  return findings;
}

function isTool(pid: string): boolean {
  return readOf(pid, "cmdline").includes("packages/cli/");
}

function isRefusalOrPublic({ probe, status, body }: Findings["responses"][number]): boolean {
  if ([0, 401, 403, 404, 405, 415].includes(status) || (probe.method === "CONNECT" && status === 400)) return true;
  if (probe.method === "GET" && (openPaths.includes(probe.path) || body.startsWith("healthy"))) return true;
  // An endpoint with a secret key responds as DynamoDB does.
  return status === 400 && /UnrecognizedClient|MissingAuthenticationToken|UnknownOperation/.test(body);
}

/** Returns requests that read and delete the item: for the console, and for an endpoint with the published key. */
async function databaseProbes(host: string): Promise<readonly Probe[]> {
  const probes: Probe[] = [];
  const handle = async ({ headers, body }: { headers: Record<string, string>; body: Uint8Array }) => {
    const text = new TextDecoder().decode(body);
    const operation = headers["x-amz-target"]?.split(".")[1];
    probes.push(
      { method: "POST", path: "/", headers, body: text },
      { method: "POST", path: "/api/requests", body: JSON.stringify({ operation, input: JSON.parse(text) }) },
    );
    return { response: { statusCode: 200, headers: {}, body: Buffer.from("{}") } };
  };
  const credentials = { ...composeKey };
  const signer = new DynamoDB({
    endpoint: `http://${host}`,
    region: "us-east-1",
    credentials,
    requestHandler: { handle },
  });
  await signer.scan({ TableName: "People", ConsistentRead: true });
  await signer.deleteItem({ TableName: "People", Key: key });
  return probes;
}

/** Returns requests that ask a proxy to connect to the endpoint, which would take it for the owner. */
function proxyProbes(endpoint: string): readonly Probe[] {
  const headers = { "x-amz-target": "DynamoDB_20120810.Scan", "content-type": "application/x-amz-json-1.0" };
  return [
    { method: "POST", path: `${endpoint}/`, headers, body: JSON.stringify({ TableName: "People" }) },
    { method: "CONNECT", path: new URL(endpoint).host },
  ];
}

function visitAs(visit: Visit): Promise<Findings> {
  const visitor = spawn(process.execPath, [join(import.meta.dirname, "other-user/visitor.ts")], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  visitor.stdin.end(JSON.stringify(visit));
  return json(visitor.stdout) as Promise<Findings>;
}

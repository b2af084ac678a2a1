// Tests backward compatibility by starting the current version on an earlier version's data. The archive beside this
// file is the data directory of a format 1 cluster after a power failure, with what its clients saw before (make.ts).
// interface.ts lists what programs could rely on.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { brotliDecompressSync } from "node:zlib";
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { parseCommandLine } from "@azimuth/cli/command-line.ts";
import { startLocalCluster, stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { nodeFlags } from "@azimuth/storage-node/arguments.ts";
import { routerFlags } from "@azimuth/request-router/arguments.ts";
import { fetchAsOwner } from "../owner-fetch.ts";
import { eventually } from "../wait.ts";
import { readAll } from "./content.ts";
import { commands, metrics, processFlags, routes, startCommand } from "./interface.ts";

const archive = join(import.meta.dirname, "format-1.tar.br");
const folder = mkdtempSync(join(tmpdir(), "azimuth-upgrade-"));
const directory = join(folder, "data");
let client: DynamoDBClient;
let addresses: Record<keyof typeof routes, string>;

before(async () => {
  execFileSync("tar", ["x", "-C", folder], { input: brotliDecompressSync(readFileSync(archive)) });
  const { cluster, credentials } = await startLocalCluster({ directory, freePorts: true });
  assert.ok(credentials !== undefined, "the access key is still there");
  client = new DynamoDBClient({ endpoint: cluster.endpoint, region: "us-east-1", credentials });
  addresses = {
    node: `http://${cluster.nodes[0]?.http}`,
    router: `http://${cluster.routerHttp}`,
    agent: `http://${cluster.agents[0]}`,
    console: cluster.console,
  };
});

after(async () => {
  client.destroy();
  await stopLocalCluster(directory);
  rmSync(folder, { recursive: true, force: true });
});

test("every table, item and index entry of the first format is there", async () => {
  const seen = JSON.parse(readFileSync(join(folder, "seen.json"), "utf8")) as object;
  // Index reads are eventually consistent.
  await eventually(async () => assert.deepEqual(await readAll(client), seen));
});

/** Returns whether a path exists. In a list any element suffices, because group 0 has no table. */
function has(value: unknown, path: string): boolean {
  const [first = "", ...rest] = path.split(".");
  if (value === null || typeof value !== "object") return false;
  const name = first.replace("[]", "");
  if (!(name in value)) return false;
  const member = (value as Record<string, unknown>)[name];
  if (rest.length === 0) return true;
  if (!first.endsWith("[]")) return has(member, rest.join("."));
  return Array.isArray(member) && (member.length === 0 || member.some((each) => has(each, rest.join("."))));
}

test("every route responds with the members that it had", async () => {
  for (const [process, paths] of Object.entries(routes)) {
    for (const [path, members] of Object.entries(paths)) {
      const response = await fetchAsOwner(directory, `${addresses[process as keyof typeof routes]}${path}`);
      assert.equal(response.status, 200, `${process} ${path}`);
      const body = (await response.json()) as unknown;
      assert.deepEqual(
        members.filter((member) => !has(body, member)),
        [],
        `${process} ${path} lacks these`,
      );
    }
  }
});

test("every metric is still exported", async () => {
  for (const [process, names] of Object.entries(metrics)) {
    const text = await (await fetchAsOwner(directory, `${addresses[process as keyof typeof routes]}/metrics`)).text();
    const told = new Set(Array.from(text.matchAll(/^# TYPE (\S+)/gm), ([, name]) => name));
    assert.deepEqual(
      names.filter((name) => !told.has(name)),
      [],
      `${process} lacks these`,
    );
  }
});

test("every command does what it did, with the exit code that it had", () => {
  const command = join(import.meta.dirname, "..", "..", "packages", "cli", "bin", "azimuth.js");
  for (const [text, exitCode, output] of commands) {
    const where = /help|dance|^kill$/.test(text) ? [] : ["--data", directory];
    const { status, stdout, stderr } = spawnSync(process.execPath, [command, ...text.split(" "), ...where], {
      encoding: "utf8",
    });
    assert.equal(status, exitCode, `azimuth ${text}: ${stderr}`);
    assert.match(stdout, output, `azimuth ${text}`);
  }
});

test("every flag is still read", () => {
  assert.deepEqual(
    processFlags.node.filter((flag) => !(flag in nodeFlags)),
    [],
  );
  assert.deepEqual(
    processFlags.router.filter((flag) => !(flag in routerFlags)),
    [],
  );
  const command = parseCommandLine(startCommand);
  assert.equal(command.kind, "start-cluster", JSON.stringify(command));
});

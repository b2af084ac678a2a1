// Runs operations on a real local cluster of six nodes from the command line: as the built-in rolling restart, and by
// hand during `azimuth drill observe`.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { promisify } from "node:util";
import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { root } from "../../scripts/source-files.ts";
import { createClient, createTable } from "../cluster/load.ts";
import { startTestCluster, type TestCluster } from "../cluster/test-cluster.ts";
import { runDrill } from "./drill-command.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-operations-"));
const program = join(root, "packages", "cli", "bin", "azimuth.js");
let cluster: TestCluster;

before(async () => void (cluster = await startTestCluster({ nodesPerZone: 2, singleProcess: true })));

after(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true, force: true });
});

async function azimuth(...words: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [program, ...words, "--data", cluster.directory])).stdout;
}

test("an observation of a drain, a restart and an undo passes, and the events have them", async (context) => {
  const client = createClient(cluster.endpoint);
  await createTable(client, "Visits");
  const words = [program, "drill", "observe", "--data", cluster.directory];
  const observer = spawn(process.execPath, words, { cwd: folder, stdio: ["ignore", "pipe", "inherit"] });
  context.after(() => observer.kill());
  const closed = once(observer, "close");
  let output = "";
  observer.stdout.on("data", (chunk) => (output += chunk));
  const traffic = (async () => {
    for (let number = 0; observer.exitCode === null && observer.signalCode === null; number++) {
      await client.send(new PutItemCommand({ TableName: "Visits", Item: { id: { S: `visit-${number}` } } }));
      await wait(50);
    }
  })();
  while (!output.includes("Observing") && observer.exitCode === null) await wait(50);
  await azimuth("drain", "node-4");
  await azimuth("restart", "--rolling", "node-4");
  await azimuth("drain", "--undo", "node-4");
  observer.kill("SIGTERM");
  const [[code]] = await Promise.all([closed, traffic]);
  assert.equal(code, 0, output);
  for (const name of ["Drain", "Rolling restart", "Undo of the drain"]) {
    assert.match(output, new RegExp(`\\n  ${name} of node-4: finished after`));
  }
  assert.match(await azimuth("events"), /node-4 is being drained.*node-4 is drained.*has finished.*undid its drain/s);
});

test("the built-in rolling restart covers every node and router", async () => {
  const { code, output, verdict } = await runDrill("rolling-restart", { folder, where: ["--data", cluster.directory] });
  assert.equal(code, 0, output);
  const { nodes, routers } = await cluster.overview();
  assert.equal(nodes.length, 6);
  assert.deepEqual(
    verdict?.faults.filter(({ isOfOperation }) => isOfOperation).flatMap(({ processes }) => processes),
    [...nodes, ...routers].map(({ name }) => name),
  );
});

// With --tables, no port for clients accepts a connection before the tables exist, in any kind of cluster.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { declaredTablesFile } from "@azimuth/harness/tables/create-tables.ts";
import { startLocalCluster, stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { readLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import { routerPortsOf } from "@azimuth/local-cluster/local-plan.ts";
import { setupPortOf } from "@azimuth/local-cluster/setup-ports.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { until } from "../wait.ts";

const Resources = Object.fromEntries(
  Array.from({ length: 10 }, (_, at) => [`Table${at}`, { Type: "AWS::Serverless::SimpleTable" }]),
);

function isOpen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1")
      .once("error", () => resolve(false))
      .once("connect", () => {
        socket.destroy();
        resolve(true);
      });
  });
}

for (const [kind, options] of Object.entries({
  "separate processes and two routers": { routers: 2 },
  "two regions and strict signatures": { inMemory: true, regions: "us-east-1,us-west-2", strictSignatures: true },
})) {
  test(`with ${kind}, the ports open after the tables exist and before the start ends`, async (context) => {
    const folder = mkdtempSync(join(tmpdir(), "azimuth-closed-"));
    const directory = join(folder, "data");
    context.after(async () => {
      await stopLocalCluster(directory);
      rmSync(folder, { recursive: true });
    });
    const template = join(folder, "template.json");
    writeFileSync(template, JSON.stringify({ Resources }));
    let hasEnded = false;
    const starting = startLocalCluster({ ...options, directory, freePorts: true, tables: [template] }).finally(
      () => (hasEnded = true),
    );
    const { ports, routerHttp } = await until("there is a plan", () => readLocalCluster(directory));
    const clientPorts = [ports, ...routerPortsOf(ports), ...(ports.furtherRegions ?? [])].map(
      ({ endpoint }) => endpoint,
    );
    const areOpen = () => Promise.all(clientPorts.map(isOpen));
    let setupPort: number | null = null;
    await until(
      "a port is open",
      async () => {
        setupPort ??= await setupPortOf(createFetchJson(), routerHttp);
        return hasEnded || (await areOpen()).includes(true);
      },
      { pollMs: 10 },
    );
    // The start writes this file after the last table.
    const hadTables = existsSync(join(directory, declaredTablesFile));
    await starting;
    assert.ok(hadTables);
    assert.deepEqual(
      await areOpen(),
      clientPorts.map(() => true),
    );
    assert.equal(await isOpen(setupPort ?? assert.fail("the router named no setup port")), false);
  });
}

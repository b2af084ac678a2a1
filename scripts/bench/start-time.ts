// Measures the time from `npm start` on an empty directory until the first item is stored in a new table.
import { execFile } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import { readCredentials, type Credentials } from "@azimuth/local-cluster/local-files.ts";
import { sendOnce } from "./dynamo-client.ts";
import { requestOf, tableRequests, type DynamoRequest } from "./operations.ts";
import { freePorts } from "./processes.ts";

export async function secondsToFirstWrite(parent: string): Promise<number> {
  const directory = mkdtempSync(join(parent, "start-"));
  const [port = 0] = await freePorts(1);
  const began = performance.now();
  try {
    const cwd = join(import.meta.dirname, "..", "..");
    await promisify(execFile)("npm", ["start", "--", "--data", directory, "--port", String(port)], { cwd });
    const target = { ...readCredentials(directory) as Credentials, region: "us-east-1", host: "127.0.0.1", port };
    await sendOnce(target, tableRequests()[0] as DynamoRequest);
    await sendOnce(target, requestOf("PutItem", Math.random));
    return (performance.now() - began) / 1000;
  } finally {
    await stopLocalCluster(directory);
  }
}

// Runs `helm test`: uses the release as an application in its namespace does, through the Services, with the published
// credentials and without a certificate of the cluster. It throws one sentence for the first check that fails.
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { getCACertificates, setDefaultCACertificates } from "node:tls";
import { defaultZones } from "@azimuth/model/topology.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import type { ProcessHost } from "@azimuth/operator/hosting/process-host.ts";
import { loginHeaders } from "@azimuth/operator/http.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { sendSigned } from "@azimuth/operator/signed-client.ts";
import type { ContainerArguments } from "./arguments.ts";
import { endpointOf } from "./plan.ts";

const requestTimeoutMs = 10_000;
const retryPauseMs = 1000;

export async function smokeTest(host: ProcessHost, { release, size, timeoutMs }: ContainerArguments): Promise<void> {
  const { clock } = host;
  const variable = (name: string): string => host.environment[name] ?? "";
  const fetchJson = createFetchJson();
  const deadline = clock.now() + timeoutMs;
  trustCertificatesIn(release.publicTls);

  /** Repeats a check until it passes or the time is up. */
  const check = async (claim: string, findProblem: () => Promise<string | undefined>): Promise<void> => {
    for (let problem; (problem = await findProblem()) !== undefined; await wait(retryPauseMs)) {
      if (clock.now() > deadline) throw new Error(`It is not true that ${claim}: ${problem}`);
    }
    host.write(`ok: ${claim}\n`);
  };
  const TableName = `helm-test-${randomUUID()}`;
  const credentials =
    { accessKeyId: variable("AWS_ACCESS_KEY_ID"), secretAccessKey: variable("AWS_SECRET_ACCESS_KEY") };
  let response = "";
  /** Returns the problem if the request fails, or if its response lacks the `expected` text. */
  const call = async (endpoint: string, operation: string, input: object, expected = "") => {
    const result = await sendSigned(fetchJson, { endpoint, region: variable("AWS_REGION"), credentials }, {
      operation, input: { TableName, ...input }, invocationId: randomUUID(), now: clock.wallNow(),
      timeoutMs: requestTimeoutMs,
    });
    if (result.kind === "unreachable") return result.reason;
    if (result.kind === "error") return `${result.type}: ${result.message}`;
    response = JSON.stringify(result.body);
    return response.includes(expected) ? undefined : `the response was ${response}`;
  };

  const nodes = size.nodesPerZone * defaultZones.length;
  await check(`the console accepts its login, and shows ${nodes} running nodes`, async () => {
    const headers = loginHeaders(variable("AZIMUTH_LOGIN"));
    const url = `${variable("AZIMUTH_CONSOLE")}/api/status`;
    const result = await fetchJson(url, { headers, timeoutMs: requestTimeoutMs });
    if (result.kind === "unreachable") return result.reason;
    if (result.status !== 200) return `it responded with status ${result.status}`;
    const running = (result.body as ClusterStatus).nodes.filter(({ state }) => state === "running");
    return running.length === nodes ? undefined : `${running.length} are running`;
  });
  const http = variable("AWS_ENDPOINT_URL_DYNAMODB");
  const https = endpointOf(release).replace("http:", "https:");
  const Key = { id: { S: randomUUID() } };
  await check("a table can be created", () => call(http, "CreateTable", {
    BillingMode: "PAY_PER_REQUEST", KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  }));
  try {
    await check(`an item can be written at ${http}`, () => call(http, "PutItem", { Item: Key }));
    await check(`it can be read at ${https}`, () => call(https, "GetItem", { Key, ConsistentRead: true }, Key.id.S));
    if (release.options.archive !== undefined) {
      await check("a backup can be started", () => call(http, "CreateBackup", { BackupName: "helm-test" }));
      const backup = { BackupArn: JSON.parse(response).BackupDetails.BackupArn };
      await check("the backup reaches the archive", async () =>
        await call(http, "DescribeBackup", backup, '"AVAILABLE"') && "it is not AVAILABLE; the nodes' logs say why.");
      await check("the backup can be deleted", () => call(http, "DeleteBackup", backup));
    }
  } finally {
    await check("the table can be deleted", () => call(http, "DeleteTable", {}));
  }
}

/** Adds the certificates in a folder to those that Node trusts. */
function trustCertificatesIn(folder: string): void {
  const own = readdirSync(folder).filter((name) => name.endsWith(".crt"))
    .flatMap((name) => readFileSync(join(folder, name), "utf8").match(/-----BEGIN[^]*?-----END[^\n]*-----/g) ?? []);
  setDefaultCACertificates([...getCACertificates(), ...own]);
}

// The endpoint of the Compose cluster: the balancer in front of the routers, and the work that must be done before
// other services may start. It is ready when a signed request has succeeded and the tables of --tables exist. It also
// keeps the root access key in a file, because a cluster on older volumes has a key that no compose file knows.
//   node deploy/compose/endpoint.ts --listen 0.0.0.0:8000 --to router-1:8000/7400,… [--tables FILE] [--parameter N=V]
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import type { Credentials } from "@azimuth/auth/sign-request.ts";
import { replaceDurably } from "@azimuth/foundation/disk/real-durability.ts";
import { parseFlags } from "@azimuth/foundation/flags.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { portTlsFlags, portTlsIn } from "@azimuth/foundation/tls/tls-flags.ts";
import { openForDeclaredTables } from "@azimuth/console/control/open-database.ts";
import { applyTables } from "@azimuth/harness/tables/apply-tables.ts";
import { appliedTablesFile, declaredTablesFile } from "@azimuth/harness/tables/create-tables.ts";
import { openAppliedTables } from "@azimuth/harness/tables/real-applied-tables.ts";
import type { TableSetup } from "@azimuth/harness/tables/table-setup.ts";
import { fetchThrough, type FetchJson } from "@azimuth/operator/http.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import { parametersIn } from "@azimuth/operator/options/template-parameters.ts";
import { moveBalancer, parseBalancerArguments, startBalancer, type Target } from "../balancer.ts";
import { CredentialsFile } from "./credentials-file.ts";
import { markReady, runMain, say } from "./main.ts";

const credentialsFile = "/credentials/aws";
/** The console mounts this folder too, and brings back the declared tables at a reset. */
const tablesFolder = "/tables";
const region = "us-east-1";
const pollMs = 200;
/** `azimuth replace-root-key` can change the key at any time. */
const refreshMs = 10_000;
const askMs = 2_000;

export const endpointFlags = {
  listen: { kind: "text", required: true },
  to: { kind: "text", required: true },
  tables: { kind: "list" },
  parameter: { kind: "list" },
  ...portTlsFlags,
  endpoint: { kind: "text" },
  "published-console": { kind: "text" },
} as const;

export function parseEndpointArguments(words: readonly string[], environment: NodeJS.ProcessEnv) {
  const flags = parseFlags(endpointFlags, words, environment);
  return {
    ...parseBalancerArguments(["--listen", flags.listen, "--to", flags.to]),
    tls: portTlsIn(flags),
    files: flags.tables,
    parameters: Object.fromEntries(parametersIn(flags.parameter)),
    published: { Endpoint: flags.endpoint, Console: flags["published-console"] },
  };
}

if (import.meta.main)
  await runMain("endpoint", async () => {
    const { tls, files, parameters, published, ...balancer } = parseEndpointArguments(
      process.argv.slice(2),
      process.env,
    );
    const tables: readonly TableSetup[] =
      files.length === 0
        ? []
        : await (
            await import("@azimuth/harness/tables/real-table-files.ts")
          ).readTableFiles(files, {
            parameters,
            region,
            notify: say,
          });
    // A service may wait only for the port, so that opens when the tables exist.
    const server = startBalancer(tables.length === 0 ? balancer : { ...balancer, host: "127.0.0.1", port: 0 });
    await once(server, "listening");
    const fetchJson = createFetchJson(tls);
    let credentials: Credentials | undefined;
    while ((credentials = await findCredentials(fetchJson, balancer.targets)) === undefined) await wait(pollMs);
    const file = new CredentialsFile(credentialsFile, say);
    file.write(credentials);
    const throughBalancer = fetchThrough(fetchJson, `127.0.0.1:${(server.address() as AddressInfo).port}`);
    const deps = { clock: createRealClock(), random: createRealRandom(), fetchJson: throughBalancer };
    const client = openForDeclaredTables(deps, { endpoint: `http://127.0.0.1:${balancer.port}`, region, credentials });
    await client.send("ListTables", {});
    const record = openAppliedTables(`${tablesFolder}/${appliedTablesFile}`);
    const options = { ...client, record, notify: say, onUpdating: client.onProgress };
    for (const name of await applyTables(tables, client.send, options)) say(`Created the table ${name}.`);
    replaceDurably(`${tablesFolder}/${declaredTablesFile}`, JSON.stringify(tables), { mode: 0o600 });
    if (tables.length > 0) await moveBalancer(server, balancer.host, balancer.port);
    markReady();
    say("The cluster serves requests.");
    for (const [name, url] of Object.entries(published)) if (url !== "") say(`${name}: ${url}`);
    setInterval(() => void file.refresh(() => findCredentials(fetchJson, balancer.targets)), refreshMs);
  });

/** Returns the root access key, or undefined if no router has it. */
async function findCredentials(fetchJson: FetchJson, routers: readonly Target[]): Promise<Credentials | undefined> {
  for (const { host, healthPort } of routers) {
    const reply = await fetchJson(`http://${host}:${healthPort}/bootstrap-credentials`, { timeoutMs: askMs });
    const body = reply.kind === "reply" ? reply.body : undefined;
    const [accessKeyId, secretAccessKey] = [stringAt(body, "accessKeyId"), stringAt(body, "secretAccessKey")];
    if (accessKeyId === null || secretAccessKey === null) continue;
    return { accessKeyId, secretAccessKey };
  }
  return undefined;
}

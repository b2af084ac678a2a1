// Starts the console in its own or a shared process (a host, see process-host.ts in packages/operator): creates the
// real dependencies for createConsole and serves until it is asked to stop. Its flags are in arguments.ts. The metrics
// library is loaded at the first scrape.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { isLoopback } from "@azimuth/foundation/operators-port.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { canTellCallers } from "@azimuth/foundation/tls/real-caller.ts";
import { checkTlsFolder, publicCertificates } from "@azimuth/foundation/tls/real-certificates.ts";
import { type Login, makeGuestLogin, makeLogin } from "@azimuth/foundation/tls/real-login.ts";
import type { TableSetup } from "@azimuth/harness/tables/table-setup.ts";
import { createLazyMetrics } from "@azimuth/operator/hosting/agent-metrics.ts";
import type { ProcessHost } from "@azimuth/operator/hosting/process-host.ts";
import { loginHeaders, withKeptConnections, type FetchJson } from "@azimuth/operator/http.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { splitAddress, startHttpServer } from "@azimuth/operator/http-server.ts";
import { createLineLogger } from "@azimuth/operator/line-logger.ts";
import { createAddressBook } from "@azimuth/rpc/address-book.ts";
import { clusterKeyOf } from "@azimuth/storage/encryption/real-cluster-key.ts";
import { bodyBytesMaxByPath } from "./api/table-routes.ts";
import { parseConsoleArguments, type ConsoleArguments } from "./arguments.ts";
import { readCpu } from "@azimuth/zonal-service/real-cpu.ts";
import { createConsole, pageHeaders, type ConsoleConfig } from "./console.ts";
import { simplestFirst } from "./experiments/simplest-first.ts";
import type { DrillText } from "./drill-manager.ts";
import { createSimulateCommand } from "./experiments/real-simulate-command.ts";
import { openHistoryStore } from "./history/real-history-store.ts";
import { followPlan, type PlanFile } from "./planned-nodes.ts";
import { labFiles, pageFiles } from "./real-page-files.ts";
import { readGivenSecrets } from "./sharing/real-given-secrets.ts";

/** On a busy machine a healthy process may take a second. */
const statusTimeoutMs = 2_000;
const actionTimeoutMs = 30_000;
/** In a checkout the sources are a folder deeper than in the package (tools/local-cluster/src/installation.ts). */
const drillsDirectory = join(import.meta.dirname, "..", "..", import.meta.url.endsWith(".ts") ? ".." : "", "drills");

export interface ConsoleHost extends ProcessHost {
  /** The client of the agents, nodes and routers, if they run in this process. */
  readonly fetchJson?: FetchJson;
}

export async function runConsole(host: ConsoleHost): Promise<void> {
  try {
    await start(host);
  } catch (error) {
    host.exit(2, `console: ${(error as Error).message}`);
  }
}

async function start(host: ConsoleHost): Promise<void> {
  const { clock, scope } = host;
  const flags = parseConsoleArguments(host.arguments, host.environment);
  const { listen, sources, plan, tls, certificate, endpointPort, httpNames } = flags;
  checkTlsFolder(tls.folder);
  const nodes = plan === undefined ? () => sources.nodes : followPlan(planFile(plan), sources.nodes);
  // Without a login, the ports are for one machine or a private network, as those of a container for tests are.
  const isShared = plan !== undefined && !isLoopback(splitAddress(listen).host) && !flags.login.isWaived;
  const config: ConsoleConfig = {
    ...sources,
    timeoutMs: statusTimeoutMs,
    actionTimeoutMs,
    endpointPort,
    balancer: flags.balancer,
    isShared,
    get nodes() {
      return nodes();
    },
  };
  const log = createLineLogger(clock, host.write, { process: "console" }, { level: flags.logLevel });
  const metrics = createLazyMetrics(
    async () => {
      const { createPrometheusMetrics } = await import("@azimuth/foundation/metrics.ts");
      return createPrometheusMetrics({ labels: { process: "console" }, processMetrics: true });
    },
    () => [],
  );
  const stopping = new AbortController();
  scope.onEnd(() => stopping.abort());
  const login = chooseLogin(flags, log);
  const guestLogin =
    flags.guestLogin ?? (isShared && tls.folder !== undefined ? makeGuestLogin(tls.folder) : undefined);
  const random = createRealRandom();
  const encryption = { key: clusterKeyOf(flags.key), random };
  const handler = createConsole(
    {
      clock,
      random,
      fetchJson: openFetchJson(host, flags, log),
      pageFiles,
      labFiles,
      builtInDrills: () => simplestFirst(drillsIn(drillsDirectory), "drills"),
      readCpu,
      givenSecrets: () => readGivenSecrets(host.environment, [login?.text, guestLogin]),
      builtInIncidents: () => drillsIn(join(drillsDirectory, "mystery")),
      experiments: {
        builtIn: () => simplestFirst(drillsIn(join(drillsDirectory, "experiments")), "experiments"),
        simulate: createSimulateCommand(stopping.signal),
      },
      metrics: () => metrics.expose(),
      background: { log, signal: stopping.signal },
      history: flags.history === undefined ? undefined : openHistoryStore(flags.history, log, encryption),
      declaredTables: () => declaredTablesIn(flags.declaredTables),
    },
    config,
  );
  const hosts = [splitAddress(listen).host, ...httpNames];
  const server = await startHttpServer({
    listen,
    port: "console",
    names: httpNames,
    login,
    guestLogin,
    certificates: publicCertificates({ certificate, folder: tls.folder, hosts }, log),
    headers: pageHeaders,
    bodyBytesMaxByPath,
    failed: (error) => log.error("a request failed", { error: String(error) }),
    handler,
    scope,
  });
  log.info("console ready", { listen: server.address });
  host.onStop(() => {
    stopping.abort();
    // Stop a running drill or incident first, so that it heals its faults.
    const post = (path: string) => handler({ method: "POST", path, headers: {}, body: {} });
    void Promise.all([post("/api/drills/stop"), post("/api/incident/end")])
      .finally(() => server.close())
      .finally(() => host.exit(0));
  });
}

/**
 * Creates the HTTP client. Without a certificate authority, the host agents (supervisors) accept the console's login
 * instead of a certificate.
 */
function openFetchJson(host: ConsoleHost, flags: ConsoleArguments, log: Logger): FetchJson {
  const {
    tls,
    login: { given },
    sources: { agents },
  } = flags;
  const fetchJson = host.fetchJson ?? withKeptConnections(createFetchJson(tls, log, createAddressBook()));
  if (given === undefined || tls.folder !== undefined) return fetchJson;
  const headers = loginHeaders(given);
  return (url, options) =>
    fetchJson(
      url,
      agents.some((agent) => url.startsWith(`http://${agent}/`))
        ? { ...options, headers: { ...options.headers, ...headers } }
        : options,
    );
}

/** Returns the login, unless it is waived. The owner needs a generated one only in strict mode. */
function chooseLogin(flags: ConsoleArguments, log: Logger): Login | undefined {
  const {
    listen,
    tls,
    login: { given, isWaived },
    plan,
  } = flags;
  if (given !== undefined) return { text: given, isAskedOnLoopback: true };
  if (isWaived) return undefined;
  const text = makeLogin(tls.folder);
  const isNeeded = tls.isStrict || !isLoopback(splitAddress(listen).host) || !canTellCallers();
  // The start of a local cluster prints the login.
  if (plan === undefined && isNeeded)
    log.warn("the console asks for this login; --login sets another", { login: text });
  return { text, isAskedOnLoopback: tls.isStrict };
}

function planFile(path: string): PlanFile {
  const version = (): string => {
    // Every change replaces the file.
    const { ino, mtimeMs } = statSync(path);
    return `${ino} ${mtimeMs}`;
  };
  return { version, read: () => readFileSync(path, "utf8") };
}

function declaredTablesIn(path: string | undefined): readonly TableSetup[] {
  return path !== undefined && existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as TableSetup[]) : [];
}

function drillsIn(folder: string): readonly DrillText[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((file) => file.endsWith(".yaml"))
    .sort()
    .map((file) => ({ name: basename(file, ".yaml"), text: readFileSync(join(folder, file), "utf8") }));
}

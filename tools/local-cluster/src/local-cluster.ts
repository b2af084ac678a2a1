// Starts and stops a local cluster: three zones of storage nodes, routers and a console. One supervisor, the host
// agent, owns these processes and keeps running after this one exits. A start succeeds when the cluster serves clients,
// whether it started every process, found them running or repaired the cluster. Tests use the same functions with free
// ports and their own directory.
import { randomUUID } from "node:crypto";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { openLocalSockets } from "@azimuth/rpc/grpc-local-sockets.ts";
import { parseFlags, type FlagValues } from "@azimuth/foundation/flags.ts";
import { nodesPerZoneOf } from "@azimuth/model/topology.ts";
import type { ProcessesReply } from "@azimuth/operator/agent-commands.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { optionDefaults, type ClusterOptions } from "@azimuth/operator/options.ts";
import { rootKeyIn } from "@azimuth/operator/options/root-key-variables.ts";
import { loadRocksDb, UnusableSystemError } from "@azimuth/storage/rocksdb-binding.ts";
import { ensureAuthority, removeEmptyAuthority } from "@azimuth/foundation/tls/real-tls-folder.ts";
import { instanceWithAuthority } from "@azimuth/foundation/tls/tls-flags.ts";
import { awaitEndpoints, awaitService, type AwaitOptions } from "./await-service.ts";
import { createDeclaredTables, forgetDeclaredTables, readDeclaredTables } from "./declared-tables.ts";
import { claimDirectory, isClusterDirectory, isVacant } from "./directory-claim.ts";
import { forgetInMemoryData, forgetPids } from "./directory-layout.ts";
import { lockDirectory } from "./directory-lock.ts";
import { keyFileOf, nodeFolders, rejectEncryptionInMemory, settleKeyOfStart } from "./local-key.ts";
import { root } from "./installation.ts";
import { killOrphans, namesRunningAgent } from "./orphans.ts";
import { lenientTableWarnings, withLeniencyAdvice } from "./lenient-tables.ts";
import { agentReport, allProcesses, askAgent, fetchJsonOf, spawnAgent } from "./local-agent.ts";
import {
  hasEmptyPlan,
  readLastPlan,
  readLocalCluster,
  tlsFolder,
  writeCredentials,
  writeLocalCluster,
  type Credentials,
} from "./local-files.ts";
import {
  agentName,
  localTopology,
  planLocalCluster,
  startingFile,
  type Inherited,
  type LocalCluster,
} from "./local-plan.ts";
import { choosePorts } from "./local-ports.ts";
import { checkRegionsOfStart, furtherRegionsOf, withFirstRegion } from "./region-plan.ts";
import { savedOptions, withRememberedOptions } from "./saved-options.ts";
import { accessDuringSetup } from "./setup-ports.ts";
import { ClusterError, lowSpaceWarning, explainFileError, ProcessEnded, StartLogs } from "./start-failure.ts";

export interface StartOptions extends ClusterOptions {
  readonly directory: string;
  /** Chooses random free ports instead of the well-known ones. */
  readonly freePorts?: boolean;
  /** Disables the automatic restart of processes, for tests that inspect a process that has exited. */
  readonly restart?: "never";
  /** How long the start waits without any progress. */
  readonly quietMs?: number;
  /** Receives warnings, and progress messages during a long start. */
  readonly notify?: (message: string) => void;
  /** The folder that contains services/, if it is not this installation. Tests put dummy services there. */
  readonly sources?: string;
  /**
   * Runs the agent of a planned cluster in this process instead of a new one (single-process/start-single-process.ts).
   */
  readonly embed?: (cluster: LocalCluster) => Promise<EmbeddedAgent>;
}

export interface EmbeddedAgent {
  readonly fetchJson: FetchJson;
  kill(): Promise<void>;
}

export interface StartedCluster {
  readonly cluster: LocalCluster;
  /** The root access key; undefined when authentication is off. */
  readonly credentials: Credentials | undefined;
  /** The processes that do not respond yet. Clients are served without them. */
  readonly silent: readonly string[];
  readonly alreadyRan: boolean;
  /** The processes that were restarted, resumed or reconnected because the cluster needed them. */
  readonly repaired: readonly string[];
  /** The processes of an earlier start that had lost their agent and were killed. */
  readonly killedOrphans: readonly string[];
  /** What `notify` was told about the files of --tables. */
  readonly tableWarnings?: readonly string[];
}

const pollMs = 15;
/** A cluster in this process is polled without a connection, which costs almost nothing. */
const embeddedPollMs = 2;
const shutdownMs = 60_000;
const defaultQuietMs = 120_000;
/** How long a start leaves injected faults in place, to see whether the cluster serves clients despite them. */
const faultGraceMs = 5_000;
const portAttemptsMax = 4;
/** The settings that the processes inherit as environment variables, and that the plan must therefore know. */
const inheritedFlags = {
  "strict-tls": { kind: "text" },
  "strict-signatures": { kind: "boolean" },
  "tls-cert": { kind: "text" },
  login: { kind: "text" },
  "guest-login": { kind: "text" },
  "no-login": { kind: "boolean" },
  history: { kind: "text" },
} as const;

export async function startLocalCluster(options: StartOptions): Promise<StartedCluster> {
  const { directory } = options;
  const tableWarnings: string[] = [];
  const warn = (warning: string): void => {
    tableWarnings.push(warning);
    options.notify?.(warning);
  };
  const tables = await readDeclaredTables(directory, { ...options, notify: warn });
  const started = await startOrRepair(options);
  if (!started.alreadyRan) forgetDeclaredTables(directory);
  const isLenient = started.cluster.options?.lenientTables === true;
  try {
    const { cluster, credentials } = started;
    if (tables.length > 0) await createDeclaredTables(directory, tables, cluster, credentials, options.notify);
    await openEndpoints(directory, started);
    if (isLenient) for (const warning of lenientTableWarnings(tables)) warn(warning);
    return tableWarnings.length === 0 ? started : { ...started, tableWarnings };
  } catch (error) {
    // The caller stops a cluster that runs in its own process.
    if (!started.alreadyRan && options.embed === undefined) await stopLocalCluster(directory);
    throw isLenient ? error : withLeniencyAdvice(error, tables);
  }
}

/** Lets the routers and the gateway open the ports that they hold back for --tables, and waits for them. */
async function openEndpoints(directory: string, { cluster, credentials }: StartedCluster): Promise<void> {
  if (!existsSync(startingFile(directory))) return;
  rmSync(startingFile(directory), { force: true });
  if (await awaitEndpoints(fetchJsonOf(directory), cluster, credentials)) return;
  throw new ClusterError(
    `The tables exist, but ${cluster.endpoint} does not open: another program may have taken ` +
      `its port. The logs are in ${join(directory, "logs")}.`,
  );
}

async function startOrRepair(options: StartOptions): Promise<StartedCluster> {
  const { directory } = options;
  try {
    claimDirectory(directory);
    const release = await lockDirectory(directory, (pid) =>
      options.notify?.(`Another command (process ${pid}) is using ${directory}; waiting for it.`),
    );
    try {
      recoverFromPowerCut(options);
      const [last, own] = [readLastPlan(directory), readLocalCluster(directory)];
      const fetchJson = fetchJsonOf(directory);
      const report = own === undefined ? undefined : await agentReport(fetchJson, own);
      if (report === undefined) rejectStorageChange(options);
      else if (options.embed !== undefined) throw new ClusterError(`A cluster is already running in ${directory}.`);
      else if (options.keyFile !== undefined) rejectEncryptionInMemory(last);
      settleKeyOfStart(options);
      rejectAccountChange(options, last);
      checkRegionsOfStart(directory, options, last);
      if (last === undefined || report === undefined) return await startAfresh(options, last);
      const nodes = report.processes.filter(({ kind }) => kind === "storage-node");
      const repaired = nodes.every(({ state }) => state === "exited")
        ? undefined
        : await repairRunning(fetchJson, options, last);
      if (repaired !== undefined) return repaired;
      await shutDown(fetchJson, last);
      return await startAfresh(options, last);
    } finally {
      release();
    }
  } catch (error) {
    throw explainFileError(error, directory);
  }
}

/** Handles the files that an older version had not synced when the power failed. */
function recoverFromPowerCut({ directory, notify }: StartOptions): void {
  if (removeEmptyAuthority(tlsFolder(directory))) {
    ensureAuthority(tlsFolder(directory));
    notify?.("The certificate authority was empty, as after a power cut, so the cluster has a new one.");
  }
  if (hasEmptyPlan(directory)) {
    notify?.("cluster.json is empty, as after a power cut, so the options of the last start must be given again.");
  }
}

function warnOfLiveCopy({ directory, notify }: StartOptions): void {
  if (!namesRunningAgent(directory)) return;
  notify?.(
    `${directory} was copied while its cluster was running, so it may be inconsistent. ` +
      "For a reliable copy, stop that cluster and copy it again.",
  );
}

/** Rejects --in-memory where stored data would be hidden by an empty cluster with other credentials. */
function rejectStorageChange({ inMemory, directory }: StartOptions): void {
  if (inMemory !== true || (nodeFolders(directory).length === 0 && keyFileOf(directory) === undefined)) return;
  throw new ClusterError(
    `${directory} holds a cluster's data on disk: start it without --in-memory, or name another directory.`,
  );
}

/** Rejects a change of account. Users, policies and keys refer to each other by ARN, so their denials would lapse. */
function rejectAccountChange({ accountId, directory }: StartOptions, last: LocalCluster | undefined): void {
  if (last === undefined || last.inMemory === true || accountId === undefined) return;
  const kept = savedOptions(last).accountId ?? optionDefaults.accountId;
  if (accountId === kept) return;
  throw new ClusterError(
    `The cluster in ${directory} has the account ${kept}, which cannot be changed: ` +
      `start a new one with --account-id ${accountId}, after a reset or in another directory.`,
  );
}

async function startAfresh(options: StartOptions, last: LocalCluster | undefined): Promise<StartedCluster> {
  const { directory } = options;
  // If RocksDB does not load, every node would exit, so report that before any is started.
  if (options.inMemory !== true) await checkRocksDb();
  const own = readLocalCluster(directory);
  const killedOrphans = own === undefined ? [] : await killOrphans(directory, own);
  if (own === undefined && last?.inMemory !== true) warnOfLiveCopy(options);
  forgetPids(directory);
  if (last?.inMemory === true) forgetInMemoryData(directory);
  if (last !== undefined && last.tls === undefined && options.auth !== false) {
    options.notify?.(
      "An older version generated this cluster's root key, which can be guessed. It still works; " +
        "before others can reach the cluster, run `azimuth replace-root-key`.",
    );
  }
  const variables = parseFlags(inheritedFlags, [], process.env);
  const merged = withRememberedOptions(withFirstRegion(options), last);
  if (options.regions !== undefined && last !== undefined && last.inMemory !== true && last.region !== merged.region) {
    options.notify?.(`The data of ${last.region} in this directory becomes the first region, ${merged.region}.`);
  }
  const isStrict = variables["strict-tls"] !== "" || merged.strictTls === true;
  const strictSignatures = variables["strict-signatures"] || merged.strictSignatures;
  const inherited = inheritedOf(variables, merged);
  if (last?.inherited?.hasLogin && !inherited.hasLogin) {
    options.notify?.("AZIMUTH_LOGIN is no longer set, so the console no longer asks for that login.");
  }
  if (last?.inherited?.certificate && !inherited.certificate) {
    options.notify?.("AZIMUTH_TLS_CERT is no longer set, so HTTPS uses the cluster's own certificate.");
  }
  const topology = localTopology(merged, last?.nodes);
  const { nodes, routers } = topology;
  if (options.nodesPerZone !== undefined && nodesPerZoneOf(nodes) > options.nodesPerZone) {
    options.notify?.(`Keeping all ${nodes.length} nodes, which hold data. To remove one, use drain and remove-node.`);
  }
  for (let tries = 1; ; tries++) {
    const { ports, release } = await choosePorts({
      endpoint: options.port,
      console: options.consolePort,
      nodes: nodes.length,
      routers: routers.length,
      last: last?.ports,
      anyFree: options.freePorts === true,
      furtherRegions: furtherRegionsOf(merged),
      more: Object.values(options.vpcEndpoints ?? {}).map(Number),
    });
    try {
      const cluster = planLocalCluster({
        directory,
        topology,
        ports,
        inherited,
        inheritsHistory: variables.history !== "",
        options: { ...merged, strictSignatures },
        sources: options.sources ?? root,
        node: process.execPath,
        cluster: "local",
        run: instanceWithAuthority(randomUUID(), tlsFolder(directory)),
        tls: { folder: tlsFolder(directory), isStrict },
        restart: options.restart,
      });
      const service = await launch(cluster, options);
      return { cluster, ...service, alreadyRan: false, repaired: [], killedOrphans };
    } catch (error) {
      // Some other program took a port after it had been found free.
      if (!(error instanceof ProcessEnded && error.lostPort) || tries === portAttemptsMax) throw error;
    } finally {
      release();
    }
  }
}

function inheritedOf(variables: FlagValues<typeof inheritedFlags>, { shared }: ClusterOptions): Inherited {
  const generated = shared === true && !variables["no-login"] ? "generated" : undefined;
  const guestLogin = variables["guest-login"] === "" ? generated : "given";
  return { certificate: variables["tls-cert"], hasLogin: variables.login !== "", ...(guestLogin && { guestLogin }) };
}

async function checkRocksDb(): Promise<void> {
  await loadRocksDb().catch((error: Error) => {
    throw new UnusableSystemError(`${error.message} With --in-memory, RocksDB is not needed.`, { cause: error });
  });
}

/** Starts all processes concurrently. If one exits unexpectedly, stops them all and throws an error with the reason. */
async function launch(cluster: LocalCluster, options: StartOptions): Promise<Service> {
  const { directory } = options;
  const rootKey = rootKeyIn(process.env);
  ensureAuthority(tlsFolder(directory));
  writeLocalCluster(directory, cluster);
  if (options.tables?.length) writeFileSync(startingFile(directory), "");
  const logs = new StartLogs(directory, [agentName, ...processNamesOf(cluster)]);
  const embedded = await options.embed?.(cluster).catch(({ message }: Error) => {
    throw new ProcessEnded("The agent did not start", logs.path(agentName), message);
  });
  const agent = embedded === undefined ? spawnAgent(directory, cluster) : undefined;
  const fetchJson = embedded?.fetchJson ?? fetchJsonOf(directory);
  return untilServed(fetchJson, cluster, { ...options, rootKey }, async () => {
    if (agent?.wasStopped === true) throw new ClusterError("The cluster was stopped before it had started.");
    if (agent?.ended === true) throw logs.failure(agentName, "see below");
    const processes = await allProcesses(fetchJson, cluster);
    // The agent restarts a crashed process, which would fail in the same way.
    const exited = processes.find(({ state, starts }) => state === "exited" || starts > 1);
    if (exited === undefined) return;
    await (embedded?.kill() ?? shutDown(fetchJson, cluster));
    throw logs.failure(exited.name, exited.lastExit ?? "");
  });
}

/**
 * Repairs a running cluster, changing no more than its clients need. Crashed processes are restarted. Processes that a
 * command has stopped, paused or cut off are restored only if the cluster cannot serve without them. Returns undefined
 * if another program has taken the port of a process that exited.
 */
async function repairRunning(
  fetchJson: FetchJson,
  options: StartOptions,
  cluster: LocalCluster,
): Promise<StartedCluster | undefined> {
  const logs = new StartLogs(options.directory, processNamesOf(cluster));
  const repaired = new Set<string>();
  const began = performance.now();
  const repair = async (isServed: boolean): Promise<void> => {
    const keepsFaults = isServed || performance.now() - began < faultGraceMs;
    for (const { name, kind, state, lastExit, cutFrom, owner } of await allProcesses(fetchJson, cluster)) {
      if (!keepsFaults && cutFrom.length > 0) {
        repaired.add(name);
        await askAgent(fetchJson, owner, "heal", name);
      }
      const isNeeded = state === "exited" || (kind === "request-router" && !isServed) || !keepsFaults;
      if (state === "running" || !isNeeded) continue;
      if (state === "exited" && repaired.has(name)) throw logs.failure(name, lastExit ?? "");
      repaired.add(name);
      await askAgent(fetchJson, owner, state === "paused" ? "resume" : "start", name);
    }
  };
  try {
    await repair(false);
    const service = await untilServed(fetchJson, cluster, options, repair);
    return { cluster, ...service, alreadyRan: true, repaired: [...repaired], killedOrphans: [] };
  } catch (error) {
    if (error instanceof ProcessEnded && error.lostPort) return undefined;
    throw error;
  }
}

function processNamesOf({ processes, regionAgents = [] }: LocalCluster): readonly string[] {
  return [...processes, ...regionAgents.flatMap((agent) => agent.processes)].map(({ name }) => name);
}

type Service = Pick<StartedCluster, "credentials" | "silent">;

/** Waits until the cluster serves clients, and calls `check` repeatedly meanwhile. */
async function untilServed(
  fetchJson: FetchJson,
  cluster: LocalCluster,
  options: StartOptions & Pick<AwaitOptions, "rootKey">,
  check: (isServed: boolean) => Promise<void>,
): Promise<Service> {
  const { directory, quietMs = defaultQuietMs } = options;
  const access = accessDuringSetup(directory, { fetchJson, cluster });
  const readiness = await awaitService(access.fetchJson, access.cluster, {
    quietMs,
    check,
    rootKey: options.rootKey,
    pollMs: options.embed && embeddedPollMs,
    notify: (waitingFor, seconds) => options.notify?.(`Waiting for ${waitingFor} (${seconds} s).`),
  });
  if (readiness.kind === "waiting") {
    throw new ClusterError(
      `The cluster is running but not ready: it has made no progress for ${quietMs / 1000} s while waiting for ` +
        `${readiness.for}. Its logs are in ${join(directory, "logs")}. Start it again to keep waiting.`,
    );
  }
  const { credentials, silent } = readiness;
  const warning = lowSpaceWarning(directory);
  if (warning !== undefined) options.notify?.(`${warning}: writes will soon fail.`);
  if (credentials !== undefined) writeCredentials(directory, credentials);
  return { credentials, silent };
}

/** Stops the cluster. Returns the names of the stopped processes, or undefined if none was running. */
export async function stopLocalCluster(directory: string): Promise<readonly string[] | undefined> {
  const stop = async (): Promise<readonly string[] | undefined> => {
    const fetchJson = fetchJsonOf(directory);
    const cluster = readLocalCluster(directory);
    const runs = cluster !== undefined && (await agentReport(fetchJson, cluster)) !== undefined;
    return runs ? shutDown(fetchJson, cluster) : undefined;
  };
  if (isVacant(directory) || !isClusterDirectory(directory)) return undefined;
  const stopped = await stop();
  if (stopped !== undefined) return stopped;
  // A start may be in progress whose agent does not respond yet.
  const release = await lockDirectory(directory, () => undefined);
  try {
    const cluster = readLocalCluster(directory);
    const ended = cluster === undefined ? [] : ((await stop()) ?? (await killOrphans(directory, cluster)));
    return ended.length === 0 ? undefined : ended;
  } finally {
    release();
  }
}

/** Kills every process of a cluster without a graceful shutdown, for callers that then delete its data. */
export async function killLocalCluster(directory: string): Promise<void> {
  const cluster = readLocalCluster(directory);
  if (cluster === undefined) return;
  const fetchJson = fetchJsonOf(directory);
  await Promise.all(cluster.processes.map(({ name }) => askAgent(fetchJson, cluster, "kill", name)));
  const sockets = openLocalSockets(cluster.tls?.folder);
  cluster.nodes.forEach(({ name }, at) => sockets?.remove(name, cluster.ports.nodes[at]?.grpc ?? 0));
}

async function shutDown(fetchJson: FetchJson, cluster: LocalCluster): Promise<readonly string[]> {
  const url = `http://${cluster.agents[0]}/shutdown`;
  const result = await fetchJson(url, { method: "POST", body: {}, timeoutMs: shutdownMs });
  if (result.kind === "unreachable") throw new ClusterError(`The agent did not finish stopping: ${result.reason}.`);
  while ((await agentReport(fetchJson, cluster)) !== undefined) await wait(pollMs);
  return (result.body as ProcessesReply).processes.map(({ name }) => name);
}

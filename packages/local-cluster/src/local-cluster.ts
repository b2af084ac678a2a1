// Starts and stops a local cluster: three zones of storage nodes, a router and a console. One agent owns
// these processes and runs on after this one ends. A start succeeds when clients are served, whether it
// started every process, found them running or mended the cluster. Tests use the same functions with free
// ports and their own directory.
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { openLocalSockets } from "@azimuth/rpc/grpc-local-sockets.ts";
import { parseFlags } from "@azimuth/foundation/flags.ts";
import { nodesPerZoneOf } from "@azimuth/model/topology.ts";
import type { ProcessesReply } from "@azimuth/operator/agent-commands.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { optionDefaults, type ClusterOptions } from "@azimuth/operator/options.ts";
import { loadRocksDb } from "@azimuth/storage/rocksdb-binding.ts";
import { ensureAuthority } from "@azimuth/foundation/tls/real-certificates.ts";
import { instanceWithAuthority } from "@azimuth/foundation/tls/tls-flags.ts";
import { awaitService } from "./await-service.ts";
import { lockDirectory } from "./directory-lock.ts";
import { settleKeyOfStart } from "./local-key.ts";
import { root } from "./installation.ts";
import { killOrphans } from "./orphans.ts";
import { agentReport, askAgent, fetchJsonOf, spawnAgent } from "./local-agent.ts";
import {
  agentName, makeDirectory, readLocalCluster, tlsFolder, writeCredentials, writeLocalCluster, type Credentials,
} from "./local-files.ts";
import { localTopology, planLocalCluster, type LocalCluster } from "./local-plan.ts";
import { choosePorts } from "./local-ports.ts";
import { savedOptions, withRememberedOptions } from "./saved-options.ts";
import { ClusterError, littleSpace, explainFileError, ProcessEnded, StartLogs } from "./start-failure.ts";

export interface StartOptions extends ClusterOptions {
  readonly directory: string;
  /** Chooses random free ports instead of the well-known ones. */
  readonly freePorts?: boolean;
  /** Disables the automatic restart of processes, for tests that inspect a process that has exited. */
  readonly restart?: "never";
  /** How long it waits while nothing moves. */
  readonly quietMs?: number;
  /** Told every few seconds what a long start waits for. */
  readonly tell?: (sentence: string) => void;
  /** Where services/ is, if not in this repository: tests put dummies there. */
  readonly sources?: string;
}

export interface StartedCluster {
  readonly cluster: LocalCluster;
  /** Undefined when authentication is off. */
  readonly credentials: Credentials | undefined;
  /** Names of nodes that do not answer yet; clients are served without them. */
  readonly silent: readonly string[];
  readonly alreadyRan: boolean;
  /** Names of processes that had ended or been broken, and were started again because clients missed them. */
  readonly repaired: readonly string[];
  /** Names of processes of an earlier start that had lost their agent. */
  readonly killedOrphans: readonly string[];
}

const pollMs = 15;
const shutdownMs = 60_000;
const defaultQuietMs = 120_000;
/**
 * How long a start leaves processes stopped that a command has stopped, to see whether clients are served without
 * them.
 */
const patienceMs = 5_000;
const portTries = 4;
/** The processes obey these as variables that they inherit, so the plan has to know them. */
const inheritedFlags = {
  "strict-tls": { kind: "text" }, "strict-signatures": { kind: "boolean" }, "tls-cert": { kind: "text" },
  login: { kind: "text" },
} as const;

export async function startLocalCluster(options: StartOptions): Promise<StartedCluster> {
  const { directory } = options;
  try {
    makeDirectory(directory);
    const release = await lockDirectory(directory, (pid) =>
      options.tell?.(`Another command (process ${pid}) is at work on ${directory}; waiting for it.`));
    try {
      settleKeyOfStart(options);
      const fetchJson = fetchJsonOf(directory);
      const last = readLocalCluster(directory);
      refuseOtherAccount(options, last);
      const report = last === undefined ? undefined : await agentReport(fetchJson, last);
      if (last === undefined || report === undefined) return await startAfresh(options, last);
      const nodes = report.processes.filter(({ kind }) => kind === "storage-node");
      const repaired = nodes.every(({ state }) => state === "exited") ? undefined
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

/** Users, policies and keys refer to each other by ARNs, so in another account their denials would not hold. */
function refuseOtherAccount({ accountId, directory }: StartOptions, last: LocalCluster | undefined): void {
  if (last === undefined || accountId === undefined) return;
  const kept = savedOptions(last).accountId ?? optionDefaults.accountId;
  if (accountId === kept) return;
  throw new ClusterError(`The cluster in ${directory} has the account ${kept}, which cannot be changed: ` +
    `start a new one with --account-id ${accountId}, after a reset or in another directory.`);
}

async function startAfresh(options: StartOptions, last: LocalCluster | undefined): Promise<StartedCluster> {
  const { directory } = options;
  // Where it does not load every node would end; so that is said before any is started.
  await loadRocksDb();
  const killedOrphans = last === undefined ? [] : await killOrphans(directory, last);
  if (last !== undefined && last.tls === undefined && options.auth !== false) {
    options.tell?.("An older version made this cluster's root key, which can be guessed. It goes on working; " +
      "before others can reach the cluster, run `azimuth replace-root-key`.");
  }
  const variables = parseFlags(inheritedFlags, [], process.env);
  const merged = withRememberedOptions(options, last);
  const isStrict = variables["strict-tls"] !== "" || merged.strictTls === true;
  const strictSignatures = variables["strict-signatures"] || merged.strictSignatures;
  const inherited = { certificate: variables["tls-cert"], hasLogin: variables.login !== "" };
  if (last?.inherited?.hasLogin && !inherited.hasLogin) {
    options.tell?.("The last start had AZIMUTH_LOGIN and this one has not, so the console no longer asks for it.");
  }
  if (last?.inherited?.certificate && !inherited.certificate) {
    options.tell?.("The last start had AZIMUTH_TLS_CERT and this one has not, so HTTPS has the cluster's certificate.");
  }
  const topology = localTopology(merged, last?.nodes);
  const { nodes, routers } = topology;
  if (options.nodesPerZone !== undefined && nodesPerZoneOf(nodes) > options.nodesPerZone) {
    options.tell?.(`Keeping all ${nodes.length} nodes, which hold data. To remove one, use drain and remove-node.`);
  }
  for (let tries = 1; ; tries++) {
    const { ports, release } = await choosePorts({
      endpoint: options.port, console: options.consolePort, nodes: nodes.length, routers: routers.length,
      last: last?.ports, anyFree: options.freePorts === true,
      more: Object.values(options.vpcEndpoints ?? {}).map(Number),
    });
    try {
      const cluster = planLocalCluster({
        directory, topology, ports, inherited,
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
      if (!(error instanceof ProcessEnded && error.lostPort) || tries === portTries) throw error;
    } finally {
      release();
    }
  }
}

/**
 * Starts everything at once. When a process ends meanwhile without being told to, all are stopped and the error says
 * why it ended.
 */
async function launch(cluster: LocalCluster, options: StartOptions): Promise<Service> {
  const { directory } = options;
  writeLocalCluster(directory, cluster);
  ensureAuthority(tlsFolder(directory));
  const fetchJson = fetchJsonOf(directory);
  const logs = new StartLogs(directory, [agentName, ...cluster.processes.map(({ name }) => name)]);
  const agent = spawnAgent(directory, cluster);
  return untilServed(fetchJson, cluster, options, async () => {
    if (agent.ended) throw logs.failure(agentName, "see below");
    const processes = (await agentReport(fetchJson, cluster))?.processes ?? [];
    // The agent starts it again, which helps only where something changes.
    const exited = processes.find(({ state, starts }) => state === "exited" || starts > 1);
    if (exited === undefined) return;
    await shutDown(fetchJson, cluster);
    throw logs.failure(exited.name, exited.lastExit ?? "");
  });
}

/**
 * Mends a cluster that runs, and changes no more than its clients need. Processes that ended unasked are started
 * again; those that a command has stopped, paused or cut off are mended only if clients are not served without them.
 * Undefined when another program has taken a port of a process that ended.
 */
async function repairRunning(
  fetchJson: FetchJson, options: StartOptions, cluster: LocalCluster,
): Promise<StartedCluster | undefined> {
  const logs = new StartLogs(options.directory, cluster.processes.map(({ name }) => name));
  const repaired = new Set<string>();
  const began = performance.now();
  const mend = async (isServed: boolean): Promise<void> => {
    const isPatient = isServed || performance.now() - began < patienceMs;
    for (const { name, kind, state, lastExit, cutFrom } of (await agentReport(fetchJson, cluster))?.processes ?? []) {
      if (!isPatient && cutFrom.length > 0) {
        repaired.add(name);
        await askAgent(fetchJson, cluster, "heal", name);
      }
      const isMissed = state === "exited" || (kind === "request-router" && !isServed) || !isPatient;
      if (state === "running" || !isMissed) continue;
      if (state === "exited" && repaired.has(name)) throw logs.failure(name, lastExit ?? "");
      repaired.add(name);
      await askAgent(fetchJson, cluster, state === "paused" ? "resume" : "start", name);
    }
  };
  try {
    await mend(false);
    const service = await untilServed(fetchJson, cluster, options, mend);
    return { cluster, ...service, alreadyRan: true, repaired: [...repaired], killedOrphans: [] };
  } catch (error) {
    if (error instanceof ProcessEnded && error.lostPort) return undefined;
    throw error;
  }
}

type Service = Pick<StartedCluster, "credentials" | "silent">;

/** `look` is called again and again meanwhile. */
async function untilServed(
  fetchJson: FetchJson, cluster: LocalCluster, options: StartOptions, look: (isServed: boolean) => Promise<void>,
): Promise<Service> {
  const { directory, quietMs = defaultQuietMs } = options;
  const verdict = await awaitService(fetchJson, cluster, {
    quietMs, look,
    tell: (waitingFor, seconds) => options.tell?.(`Waiting for ${waitingFor} (${seconds} s).`),
  });
  if (verdict.kind === "waiting") {
    throw new ClusterError(
      `The cluster runs but serves no clients: for ${quietMs / 1000} s nothing has changed while it waits for ` +
      `${verdict.for}. Its logs are in ${join(directory, "logs")}. Starting it again goes on waiting.`,
    );
  }
  const { credentials, silent } = verdict;
  const scarcity = littleSpace(directory);
  if (scarcity !== undefined) options.tell?.(`${scarcity}: writes will soon fail.`);
  if (credentials !== undefined) writeCredentials(directory, credentials);
  return { credentials, silent };
}

/** Returns the names of the stopped processes; undefined when none ran. */
export async function stopLocalCluster(directory: string): Promise<readonly string[] | undefined> {
  const stop = async (): Promise<readonly string[] | undefined> => {
    const fetchJson = fetchJsonOf(directory);
    const cluster = readLocalCluster(directory);
    const runs = cluster !== undefined && (await agentReport(fetchJson, cluster)) !== undefined;
    return runs ? shutDown(fetchJson, cluster) : undefined;
  };
  if (!existsSync(directory)) return undefined;
  const stopped = await stop();
  if (stopped !== undefined) return stopped;
  // A start may be under way whose agent does not answer yet.
  const release = await lockDirectory(directory, () => undefined);
  try {
    const cluster = readLocalCluster(directory);
    const ended = cluster === undefined ? [] : (await stop()) ?? (await killOrphans(directory, cluster));
    return ended.length === 0 ? undefined : ended;
  } finally {
    release();
  }
}

/** Ends every process of a cluster as a power cut would, for callers that then delete its data. */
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

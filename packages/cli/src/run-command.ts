// Carries out a command against a running cluster. For a local cluster it asks the cluster's own agent and
// nodes, which works even when its console was killed; for any other it asks the console.
import { setTimeout as wait } from "node:timers/promises";
import type { NodeAction } from "@azimuth/cluster/control/commands.ts";
import { actOnProcesses } from "@azimuth/operator/act-on-processes.ts";
import { collectCapacity, type CapacityReport } from "@azimuth/operator/capacity-report.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { collectHeat } from "@azimuth/operator/heat/collect-heat.ts";
import { heatMap, type HeatMap } from "@azimuth/operator/heat/heat-map.ts";
import { collectStatus, type Sources } from "@azimuth/operator/collect-status.ts";
import { listAt, numberAt, stringAt, textsAt } from "@azimuth/operator/json-fields.ts";
import { endFaults, listFaults, sendFault } from "@azimuth/operator/send-fault.ts";
import { listCopies, requestNodeAction } from "@azimuth/operator/node-actions.ts";
import { splitPartition } from "@azimuth/operator/split-partition.ts";
import type { FetchJson, FetchResult } from "@azimuth/operator/http.ts";
import { hasChangedNothing, outcomeOf, whatJoins } from "./action-outcome.ts";
import { capacityText } from "./capacity/capacity-text.ts";
import { heatRowsMax, heatText } from "./capacity/heat-text.ts";
import { costReport } from "./cost/cost-report.ts";
import { costText } from "./cost/cost-text.ts";
import type { ClusterCommand, Command } from "./command-line.ts";
import type { ReplicateCommand } from "./consumers/replicate-command-line.ts";
import type { DrillCommand } from "./drills/drill-command-line.ts";
import type { ExploreCommand } from "./explore/explore-command-line.ts";
import { isFaultCommand } from "./faults/fault-command-line.ts";
import { runFaultCommand, type FaultManager } from "./faults/fault-commands.ts";
import type { LocalCluster } from "@azimuth/local-cluster/local-plan.ts";
import type { NodeCommand } from "./nodes/node-command-line.ts";
import { statusTable } from "./status-table.ts";
import type { TransferCommand } from "./transfer/transfer-command-line.ts";
import type { Where } from "./where.ts";

export interface CommandDeps {
  readonly fetchJson: FetchJson;
  readonly print: (text: string) => void;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  readonly colour: boolean;
  readonly readLocalCluster: (directory: string | undefined) => LocalCluster | undefined;
  /** What to type to start the cluster of that directory. */
  readonly startLine: (directory: string | undefined) => string;
  /** The console that the environment names. */
  readonly consoleFromEnvironment: string | undefined;
}

/** A sentence for the person at the terminal. */
export class CommandError extends Error {
  override readonly name = "CommandError";
}

type ActCommand = Extract<Command, { kind: "act" }>;

/** The answers are those of the console's routes for nodes. */
export interface NodeManager {
  wish(name: string, wish: NodeAction): Promise<Reply>;
  copies(): Promise<Reply>;
}

interface Cluster {
  status(): Promise<ClusterStatus>;
  capacity(): Promise<CapacityReport>;
  heat(table: string, minutes: number | undefined): Promise<HeatMap>;
  act(command: ActCommand, target: string): Promise<Reply>;
  split(partition: number, at: string | undefined): Promise<Reply>;
  readonly faults: FaultManager;
  readonly nodes: NodeManager;
}

interface Reply {
  readonly status: number;
  readonly body: unknown;
}

const askMs = 6_000;
const statusMs = 2_000;
const actMs = 30_000;
const lookEveryMs = 200;
/** At processes that were started and do not answer. */
const looksMax = 100;

export async function runCommand(
  deps: CommandDeps,
  command: Exclude<Command,
    ClusterCommand | DrillCommand | ExploreCommand | NodeCommand | TransferCommand | ReplicateCommand
    | { kind: "access" | "mistake" | "help" }>,
): Promise<void> {
  const { cluster } = findCluster(deps, command.where);
  if (command.kind === "status") {
    const status = await cluster.status();
    const text = command.json ? `${JSON.stringify(status, undefined, 2)}\n`
      : statusTable(status, { colour: deps.colour, now: deps.now() });
    return deps.print(text);
  }
  if (command.kind === "capacity") {
    const report = await cluster.capacity();
    return deps.print(command.json ? `${JSON.stringify(report, undefined, 2)}\n` : capacityText(report));
  }
  if (command.kind === "heat") {
    const map = await cluster.heat(command.table, command.minutes);
    return deps.print(command.json ? `${JSON.stringify(map, undefined, 2)}\n` : heatText(map, deps.colour));
  }
  if (command.kind === "cost") {
    const [usage, { partitions }] = await Promise.all([cluster.capacity(), cluster.status()]);
    const report = costReport(usage, partitions, deps.now());
    return deps.print(command.json ? `${JSON.stringify(report, undefined, 2)}\n` : costText(report));
  }
  if (command.kind === "split") return deps.print(await split(cluster, command.partition, command.at));
  if (isFaultCommand(command)) {
    const { text, isFailure } = await runFaultCommand(cluster.faults, command, deps.now);
    if (isFailure) throw new CommandError(text);
    return deps.print(`${text}\n`);
  }
  for (const target of command.targets) deps.print(await actOn(cluster, command, target));
}

export function findCluster(
  deps: CommandDeps, { console: named, data }: Where,
): { readonly cluster: Cluster; readonly isLocal: boolean } {
  const console = named ?? (data === undefined ? deps.consoleFromEnvironment : undefined);
  const isLocal = console === undefined;
  return { isLocal, cluster: isLocal ? localCluster(deps, data) : remoteCluster(deps, console) };
}

async function actOn(cluster: Cluster, command: ActCommand, target: string): Promise<string> {
  const { status, body } = await cluster.act(command, target);
  const processes = listAt(body, "processes");
  const problems = textsAt(body, "problems", "").join(" ");
  if (status === 404) throw new CommandError(await unknownTarget(cluster, command, target));
  if (processes.length === 0) {
    throw new CommandError(problems || stringAt(body, "error") || `The answer was ${status}.`);
  }
  const isStart = command.action === "start" || command.action === "restart";
  const silent = isStart ? await untilAnswering(cluster, processes) : [];
  const done = processes.map((process) => outcomeOf(command.action, process));
  for (const name of silent) done.push(`${name} does not answer yet`);
  const ended = processes.some((process) => stringAt(process, "state") === "exited");
  const isIdleHeal = command.action === "heal" && processes.every(hasChangedNothing);
  const advice = isIdleHeal ? whatJoins(target, await cluster.status()) : undefined;
  const text = [...done, problems, advice ?? ""].filter((line) => line !== "").join("\n");
  if (ended && isStart) throw new CommandError(text);
  return `${text}\n`;
}

/** Waits for processes that were started, so that a script may go on with them; gives those that do not answer. */
async function untilAnswering(cluster: Cluster, processes: readonly unknown[]): Promise<readonly string[]> {
  const started = processes.map((process) => stringAt(process, "name"));
  for (let looks = 0; ; looks++) {
    const { nodes, routers } = await cluster.status();
    const silent = [...nodes, ...routers].filter(({ name, state }) => state === "silent" && started.includes(name));
    if (silent.length === 0 || looks === looksMax) return silent.map(({ name }) => name);
    await wait(lookEveryMs);
  }
}

async function unknownTarget(cluster: Cluster, { from }: ActCommand, target: string): Promise<string> {
  const known = await cluster.status();
  const names = [...known.zones, ...known.nodes, ...known.routers, ...known.others].map(({ name }) => name);
  const there = `there are ${names.join(", ")}`;
  if (!names.includes(target)) return `There is no node or zone ${target}; ${there}.`;
  if (from === undefined) return `${target} cannot be cut off: it has no connections with nodes and routers.`;
  return `There is nothing beside ${target} that is named ${from}; ${there}.`;
}

async function split(cluster: Cluster, partition: number, wished: string | undefined): Promise<string> {
  const { status, body } = await cluster.split(partition, wished);
  const child = numberAt(body, "child");
  if (status !== 200 || child === null) {
    throw new CommandError(stringAt(body, "error") ?? `The answer was ${status}.`);
  }
  const at = stringAt(body, "at");
  const already = (body as { already?: unknown }).already === true ? "was being split already" : "is being split";
  return `partition ${partition} ${already}: partition ${child} begins at ${at}\n`;
}

function localCluster(deps: CommandDeps, directory: string | undefined): Cluster {
  const cluster = deps.readLocalCluster(directory);
  if (cluster === undefined) {
    const start = deps.startLine(directory);
    throw new CommandError(`No local cluster was started here: \`${start}\` does it; --console names one elsewhere.`);
  }
  const sources: Sources = {
    cluster: cluster.cluster, nodes: cluster.nodes, routers: cluster.routers, agents: cluster.agents,
    timeoutMs: statusMs,
  };
  const running = async (): Promise<void> => {
    const reply = await deps.fetchJson(`http://${cluster.agents[0]}/processes`, { timeoutMs: askMs });
    if (reply.kind === "unreachable" || stringAt(reply.body, "run") !== cluster.run) {
      throw new CommandError(`The local cluster does not run; \`${deps.startLine(directory)}\` starts it.`);
    }
  };
  const status = async (): Promise<ClusterStatus> => {
    await running();
    return collectStatus(deps.fetchJson, sources, deps.now());
  };
  const nodeSources = { nodes: cluster.nodes, healthTimeoutMs: statusMs, timeoutMs: actMs };
  const faultDeps = { fetchJson: deps.fetchJson, status };
  const whenRunning = async (reply: () => Promise<Reply>): Promise<Reply> => {
    await running();
    return reply();
  };
  return {
    status,
    async capacity() {
      await running();
      return collectCapacity(deps.fetchJson, sources);
    },
    async heat(table, minutes) {
      await running();
      const report = await collectHeat(deps.fetchJson, sources, table);
      return heatMap(report, { now: deps.now(), rowsMax: heatRowsMax, minutes });
    },
    faults: {
      strike: (wish) => whenRunning(() => sendFault(faultDeps, { ...sources, timeoutMs: actMs }, wish)),
      list: () => whenRunning(() => listFaults(faultDeps, sources)),
      healAll: () => whenRunning(() => endFaults(faultDeps, { ...sources, timeoutMs: actMs })),
    },
    nodes: {
      wish: (name, wish) => whenRunning(() => requestNodeAction(deps.fetchJson, nodeSources, { name, wish })),
      copies: () => whenRunning(() => listCopies(deps.fetchJson, nodeSources)),
    },
    async act({ action, from }, target) {
      await running();
      const { agents, nodes, routers } = cluster;
      const members = [...nodes, ...routers];
      return actOnProcesses(deps.fetchJson, { agents, members, action, target, from, timeoutMs: actMs });
    },
    async split(partition, at) {
      await running();
      const { nodes } = cluster;
      return splitPartition(deps.fetchJson, { nodes, partition, at, healthTimeoutMs: statusMs, timeoutMs: actMs });
    },
  };
}

function remoteCluster(deps: CommandDeps, console: string): Cluster {
  const reply = (result: FetchResult): Reply => {
    if (result.kind === "reply") return result;
    throw new CommandError(`No console answers at ${console}: ${result.reason}.`);
  };
  const post = async (path: string, body: unknown): Promise<Reply> =>
    reply(await deps.fetchJson(`${console}/api/${path}`, { method: "POST", body, timeoutMs: actMs }));
  return {
    async status() {
      const { status, body } = reply(await deps.fetchJson(`${console}/api/status`, { timeoutMs: askMs }));
      if (status === 200 && stringAt(body, "cluster") !== null) return body as ClusterStatus;
      throw new CommandError(`${console} answered ${status}: ${stringAt(body, "error") ?? "it is not a console"}`);
    },
    async capacity() {
      const { status, body } = reply(await deps.fetchJson(`${console}/api/capacity`, { timeoutMs: askMs }));
      if (status === 200 && Array.isArray((body as { tables?: unknown }).tables)) return body as CapacityReport;
      throw new CommandError(`${console} answered ${status}: ${stringAt(body, "error") ?? "it is an older console"}`);
    },
    async heat(table, minutes) {
      const { status, body } = await post("heat", { table, minutes });
      if (status === 200 && Array.isArray((body as { blocks?: unknown }).blocks)) return body as HeatMap;
      throw new CommandError(`${console} answered ${status}: ${stringAt(body, "error") ?? "it is an older console"}`);
    },
    act: ({ action, from }, target) => post(action, { target, from }),
    split: (partition, at) => post("split", { partition, at }),
    faults: {
      strike: (wish) => post("faults", wish),
      list: async () => reply(await deps.fetchJson(`${console}/api/faults`, { timeoutMs: askMs })),
      healAll: () => post("heal", {}),
    },
    nodes: {
      wish: (name, wish) => post("nodes", { name, wish }),
      copies: async () => reply(await deps.fetchJson(`${console}/api/nodes`, { timeoutMs: askMs })),
    },
  };
}

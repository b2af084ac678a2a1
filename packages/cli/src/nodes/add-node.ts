// Carries out `azimuth add-node` on the local cluster: writes the new node into the plan, has the agent start it, and
// tells how copies move there. A node that does not start is taken out of the plan again.
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { ProcessesReply } from "@azimuth/operator/agent-commands.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import { lockDirectory } from "@azimuth/local-cluster/directory-lock.ts";
import { readLocalCluster, writeLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import type { LocalCluster } from "@azimuth/local-cluster/local-plan.ts";
import { chooseNodePorts } from "@azimuth/local-cluster/local-ports.ts";
import type { NodeManager } from "../cluster/cluster-client.ts";
import { CommandError } from "../command-error.ts";
import { StartLogs } from "@azimuth/local-cluster/start-failure.ts";
import { withNode } from "@azimuth/local-cluster/change-plan.ts";
import { copiesText, watchCopies, type TellingDeps } from "./drain-node.ts";
import { nextNodeName } from "@azimuth/model/topology.ts";
import type { NodeCopies } from "./replica-counts.ts";

export interface LocalDeps extends TellingDeps {
  readonly fetchJson: FetchJson;
  /** Where the cluster has its plan and its data. */
  readonly directory: string;
}

const reloadMs = 60_000;
/** The autoadmin moves a copy for the sake of balance when one node has so many more than another of its zone. */
const imbalanceMin = 2;

export async function addNode(deps: LocalDeps, manager: NodeManager, zone: string): Promise<void> {
  const { print } = deps;
  const name = await inPlan(deps, (cluster) => start(deps, cluster, zone));
  print(`${name} runs in ${zone}: copies move there from the zone's other nodes. Ctrl-C ends only this report.\n`);
  let copies = 0;
  const end = await watchCopies(deps, manager, (nodes) => {
    copies = nodes.find((node) => node.name === name)?.copies ?? 0;
    return stillToCome(name, nodes);
  });
  print(end === "done" ? `${name} holds ${copiesText(copies)}: the nodes of ${zone} are even.\n`
    : `${name} holds ${copiesText(copies)}; more will follow when all nodes are up.\n`);
}

/** Changes the plan while no other command does. */
export async function inPlan<Result>(
  { directory, print }: LocalDeps, change: (cluster: LocalCluster) => Promise<Result>,
): Promise<Result> {
  const release = await lockDirectory(directory, (pid) =>
    print(`Another command (process ${pid}) is at work on ${directory}; waiting for it.\n`));
  try {
    const cluster = readLocalCluster(directory);
    if (cluster === undefined) throw new CommandError(`There is no cluster in ${directory} any more.`);
    return await change(cluster);
  } finally {
    release();
  }
}

async function start(deps: LocalDeps, cluster: LocalCluster, zone: string): Promise<string> {
  const { directory } = deps;
  const zones = [...new Set(cluster.nodes.map((node) => node.zone))];
  if (!zones.includes(zone)) throw new CommandError(`There is no zone ${zone}; there are ${zones.join(", ")}.`);
  const name = nextNodeName(cluster.nodes, readdirSync(directory));
  const logs = new StartLogs(directory, [name]);
  const { release, ...ports } = await chooseNodePorts(cluster.ports);
  try {
    writeLocalCluster(directory, withNode(cluster, directory, { name, zone, ...ports }));
    const started = (await reload(deps, cluster)).processes.find((process) => process.name === name);
    if (started?.state === "running" && started.starts === 1) return name;
    writeLocalCluster(directory, cluster);
    await reload(deps, cluster);
    const data = join(directory, name);
    if (existsSync(data)) rmSync(data, { recursive: true });
    throw logs.failure(name, started?.lastExit ?? "");
  } finally {
    release();
  }
}

/** Has the agent do as the plan says now. */
export async function reload({ fetchJson }: LocalDeps, cluster: LocalCluster): Promise<ProcessesReply> {
  const url = `http://${cluster.agents[0]}/reload`;
  const result = await fetchJson(url, { method: "POST", body: {}, timeoutMs: reloadMs });
  if (result.kind === "reply" && result.status === 200) return result.body as ProcessesReply;
  throw new CommandError(result.kind === "unreachable" ? `The cluster's agent does not answer: ${result.reason}.`
    : stringAt(result.body, "error") ?? `The cluster's agent answered ${result.status}.`);
}

/** Undefined when the node has as much as the others of its zone. */
function stillToCome(name: string, nodes: readonly NodeCopies[]): string | undefined {
  const node = nodes.find((one) => one.name === name);
  if (node === undefined) return "joining the cluster";
  const ofTables = ({ copies, holdsControl }: NodeCopies): number => copies - (holdsControl ? 1 : 0);
  const most = Math.max(...nodes.filter(({ zone, state }) => zone === node.zone && state === "up").map(ofTables));
  if (node.moving === 0 && most - ofTables(node) < imbalanceMin) return undefined;
  return `${copiesText(node.copies)} there${node.moving === 0 ? "" : `, ${node.moving} of them on the way`}`;
}

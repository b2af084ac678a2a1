// Runs `azimuth add-node` on the local cluster: adds the node to the plan (cluster.json, the list of processes), has
// the host agent (their supervisor) start it, and reports how replicas move to it. A node that fails to start is
// removed from the plan again.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { controlGroup } from "@azimuth/cluster/map/cluster-map.ts";
import type { ProcessesReply } from "@azimuth/operator/agent-commands.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import { imbalanceMin } from "@azimuth/placement/rebalance.ts";
import { removeNodeFolder } from "@azimuth/local-cluster/directory-layout.ts";
import { lockDirectory } from "@azimuth/local-cluster/directory-lock.ts";
import { readLocalCluster, writeLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import type { LocalCluster } from "@azimuth/local-cluster/local-plan.ts";
import { chooseNodePorts } from "@azimuth/local-cluster/local-ports.ts";
import type { NodeManager } from "../cluster/cluster-client.ts";
import { overrideAdvice, type Safety } from "../cluster/planned-stop.ts";
import { CommandError } from "../command-error.ts";
import { StartLogs } from "@azimuth/local-cluster/start-failure.ts";
import { withNode } from "@azimuth/local-cluster/change-plan.ts";
import { interruptNote, replicasText, watchReplicas, type ProgressDeps } from "./drain-node.ts";
import { nextNodeName } from "@azimuth/model/topology.ts";
import type { NodeReplicas } from "./replica-counts.ts";

export interface LocalDeps extends ProgressDeps {
  readonly fetchJson: FetchJson;
  /** The cluster's data directory. */
  readonly directory: string;
}

export type PlanDeps = Pick<LocalDeps, "fetchJson" | "directory" | "print">;

const reloadMs = 60_000;

export async function addNode(
  deps: LocalDeps,
  manager: NodeManager,
  { zone, force, dryRun }: Safety & { readonly zone: string },
): Promise<void> {
  const { print } = deps;
  const name = await withPlan(deps, async (cluster) => {
    requireZone(cluster, zone);
    if (!force) await requireControlPlane(deps);
    return dryRun ? undefined : startNode(deps, cluster, zone);
  });
  if (name === undefined) return print(`It is safe to add a node to ${zone} now. Nothing was changed.\n`);
  print(`${name} is running in ${zone}, and gets replicas when that is safe. ${interruptNote}\n`);
  let replicas = 0;
  let down: readonly string[] = [];
  const end = await watchReplicas(
    deps,
    manager,
    (nodes) => {
      replicas = nodes.find((node) => node.name === name)?.replicas ?? 0;
      down = nodes.filter((node) => node.state === "down" && node.replicas > 0).map((node) => node.name);
      return rebalanceProgress(name, nodes);
    },
    name,
  );
  const condition = down.length === 0 ? "" : ` when the replicas of ${down.join(", ")} are back or replaced`;
  print(
    end === "done"
      ? `${name} holds ${replicasText(replicas)}: ${zone} is balanced.\n`
      : `${name} holds ${replicasText(replicas)}; more will follow${condition}.\n`,
  );
}

function requireZone({ nodes }: LocalCluster, zone: string): void {
  const zones = [...new Set(nodes.map((node) => node.zone))];
  if (!zones.includes(zone)) throw new CommandError(`There is no zone ${zone}; there are ${zones.join(", ")}.`);
}

/** A new node harms nothing, because the control plane checks each move to it. But it cannot join without a quorum. */
async function requireControlPlane({ status }: LocalDeps): Promise<void> {
  if ((await status()).partitions.some(({ group, quorum }) => group === controlGroup && quorum)) return;
  throw new CommandError(
    `The control plane has no quorum, so a node could not join. Restore it first. ${overrideAdvice}`,
  );
}

/** Changes the plan while holding the lock on the directory. */
export async function withPlan<Result>(
  { directory, print }: PlanDeps,
  change: (cluster: LocalCluster) => Promise<Result>,
): Promise<Result> {
  const release = await lockDirectory(directory, (pid) =>
    print(`Another command (process ${pid}) is using ${directory}; waiting for it.\n`),
  );
  try {
    const cluster = readLocalCluster(directory);
    if (cluster === undefined) throw new CommandError(`There is no cluster in ${directory} any more.`);
    return await change(cluster);
  } finally {
    release();
  }
}

export async function startNode(deps: PlanDeps, cluster: LocalCluster, zone: string): Promise<string> {
  const { directory } = deps;
  requireZone(cluster, zone);
  const name = nextNodeName(cluster.nodes, readdirSync(directory));
  const logs = new StartLogs(directory, [name]);
  const { release, ...ports } = await chooseNodePorts(cluster.ports);
  try {
    writeLocalCluster(directory, withNode(cluster, directory, { name, zone, ...ports }));
    const started = (await reload(deps, cluster)).processes.find((process) => process.name === name);
    if (started?.state === "running" && started.starts === 1) return name;
    writeLocalCluster(directory, cluster);
    await reload(deps, cluster);
    removeNodeFolder(join(directory, name));
    throw logs.failure(name, started?.lastExit ?? "");
  } finally {
    release();
  }
}

/** Makes the host agent apply the current plan. */
export async function reload({ fetchJson }: PlanDeps, cluster: LocalCluster): Promise<ProcessesReply> {
  const url = `http://${cluster.agents[0]}/reload`;
  const result = await fetchJson(url, { method: "POST", body: {}, timeoutMs: reloadMs });
  if (result.kind === "reply" && result.status === 200) return result.body as ProcessesReply;
  throw new CommandError(
    result.kind === "unreachable"
      ? `The cluster's agent does not respond: ${result.reason}.`
      : (stringAt(result.body, "error") ?? `The cluster's agent responded with ${result.status}.`),
  );
}

/** Returns a progress message, or undefined when the node's zone is balanced. */
function rebalanceProgress(name: string, nodes: readonly NodeReplicas[]): string | undefined {
  const node = nodes.find((one) => one.name === name);
  if (node === undefined) return "joining the cluster";
  const ofTables = ({ replicas, holdsControl }: NodeReplicas): number => replicas - (holdsControl ? 1 : 0);
  const most = Math.max(...nodes.filter(({ zone, state }) => zone === node.zone && state === "up").map(ofTables));
  if (node.moving === 0 && most - ofTables(node) < imbalanceMin) return undefined;
  return `${replicasText(node.replicas)}${node.moving === 0 ? "" : `, ${node.moving} of them moving`}`;
}

// Runs `azimuth remove-node`. The node is first removed from the cluster map (the control plane's record of nodes and
// partitions), which is rejected while it holds replicas. Only then is its process stopped and removed from the plan
// (cluster.json, the list of local processes). So the command can be repeated after an interruption at any point: a
// node that is in the plan but not in the map is just stopped.
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { listAt } from "@azimuth/operator/json-fields.ts";
import type { Member } from "@azimuth/operator/members.ts";
import { removeNodeFolder } from "@azimuth/local-cluster/directory-layout.ts";
import { writeLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import type { LocalCluster } from "@azimuth/local-cluster/local-plan.ts";
import { errorOf, type NodeManager, type Response } from "../cluster/cluster-client.ts";
import { overrideAdvice } from "../cluster/planned-stop.ts";
import { CommandError } from "../command-error.ts";
import { reload, withPlan, type LocalDeps, type PlanDeps } from "./add-node.ts";
import { withoutNode } from "@azimuth/local-cluster/change-plan.ts";
import type { ProgressDeps } from "./drain-node.ts";
import { replicaCounts, unknownNode } from "./replica-counts.ts";

type DiscardDeps = PlanDeps & Pick<LocalDeps, "now">;

const statusTimeoutMs = 1_000;
const pollMs = 100;
/** The time that a node gets to delete its last replica after the map says that it has none. */
const emptyWithinMs = 5_000;

interface Removal {
  readonly name: string;
  readonly force: boolean;
}

export async function removeNode(deps: LocalDeps, manager: NodeManager, { name, force }: Removal): Promise<void> {
  const { directory, print, line } = deps;
  await withPlan(deps, async (cluster) => {
    if (cluster.nodes.every((node) => node.name !== name)) throw unknownNode(name, cluster.nodes);
    await removeFromMap(deps, manager, { name, force, isPlanned: true });
    const data = join(directory, name);
    const dataNote = (await discardNode(deps, cluster, name))
      ? "its data folder is deleted"
      : `${data} is kept, because the node did not confirm that it is empty`;
    print(`${name} is stopped and removed from the cluster; ${dataNote}. \`${line("status")}\` shows the others.\n`);
  });
}

/** Removes a node of a remote cluster, whose process is managed by others. */
export async function removeRemoteNode(
  deps: ProgressDeps,
  manager: NodeManager,
  { name, force }: Removal,
): Promise<void> {
  await removeFromMap(deps, manager, { name, force, isPlanned: false });
  deps.print(`${name} is removed from the cluster: its process or container can be stopped and deleted.\n`);
}

export async function checkRemoval(deps: ProgressDeps, manager: NodeManager, name: string): Promise<void> {
  const response = await manager.check(name, "remove");
  if (response.status !== 200) throw await refusalOf(deps, manager, name, response);
  deps.print(`It is safe to remove ${name} now. Nothing was changed.\n`);
}

async function removeFromMap(
  deps: ProgressDeps,
  manager: NodeManager,
  { name, force, isPlanned }: Removal & { readonly isPlanned: boolean },
): Promise<void> {
  const response = await manager.request(name, "remove", { force });
  if (response.status === 200 || (response.status === 404 && isPlanned)) return;
  throw await refusalOf(deps, manager, name, response);
}

async function refusalOf(
  { line }: ProgressDeps,
  manager: NodeManager,
  name: string,
  response: Response,
): Promise<CommandError> {
  if (response.status !== 404 && response.status !== 409) return new CommandError(errorOf(response));
  const nodes = await replicaCounts(manager);
  const node = nodes.find((one) => one.name === name);
  if (node === undefined) return unknownNode(name, nodes);
  if (response.status === 404) return new CommandError(errorOf(response));
  const isInUse = node.state === "up" || node.replicas > 0;
  const advice = isInUse ? `\`${line(`drain ${name}`)}\` empties it.` : overrideAdvice;
  return new CommandError(`${errorOf(response)} ${advice}`);
}

/** Stops a node that has left the cluster map. Returns whether it was empty, in which case its folder is deleted. */
export async function discardNode(deps: DiscardDeps, cluster: LocalCluster, name: string): Promise<boolean> {
  const node = cluster.nodes.find((one) => one.name === name);
  const isEmpty = node !== undefined && (await confirmEmpty(deps, node));
  await stopNode(deps, cluster, name);
  if (isEmpty) removeNodeFolder(join(deps.directory, name));
  return isEmpty;
}

async function confirmEmpty({ fetchJson, now }: DiscardDeps, { http }: Member): Promise<boolean> {
  const until = now() + emptyWithinMs;
  do {
    const status = await fetchJson(`http://${http}/status`, { timeoutMs: statusTimeoutMs });
    if (status.kind === "unreachable" || status.status !== 200) return false;
    if (listAt(status.body, "groups").length === 0) return true;
    await wait(pollMs);
  } while (now() < until);
  return false;
}

export async function stopNode(deps: PlanDeps, cluster: LocalCluster, name: string): Promise<void> {
  const without = withoutNode(cluster, name);
  writeLocalCluster(deps.directory, without);
  await reload(deps, without);
}

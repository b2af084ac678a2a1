// Carries out `azimuth remove-node`. The cluster forgets the node first, which it refuses while the node holds copies.
// Only then is the process stopped and taken out of the plan. So the command can be repeated after it was interrupted
// anywhere: a node that the plan has and the cluster does not know is only stopped.
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { listAt } from "@azimuth/operator/json-fields.ts";
import type { Member } from "@azimuth/operator/members.ts";
import { writeLocalCluster } from "@azimuth/local-cluster/local-files.ts";
import type { LocalCluster } from "@azimuth/local-cluster/local-plan.ts";
import type { NodeManager } from "../cluster/cluster-client.ts";
import { CommandError } from "../command-error.ts";
import { inPlan, reload, type LocalDeps } from "./add-node.ts";
import { withoutNode } from "@azimuth/local-cluster/change-plan.ts";
import type { TellingDeps } from "./drain-node.ts";
import { copiesOf, sentenceIn, unknownNode } from "./replica-counts.ts";

const askMs = 1_000;
const lookMs = 100;
/** A node deletes its last copy soon after the cluster has recorded that it has none. */
const emptyWithinMs = 5_000;

export async function removeNode(deps: LocalDeps, manager: NodeManager, name: string): Promise<void> {
  const { directory, print, line } = deps;
  await inPlan(deps, async (cluster) => {
    const node = cluster.nodes.find((one) => one.name === name);
    if (node === undefined) throw unknownNode(name, cluster.nodes);
    await forget(deps, manager, { name, isPlanned: true });
    const isEmpty = await holdsNothing(deps, node);
    await stop(deps, cluster, name);
    const data = join(directory, name);
    if (isEmpty && existsSync(data)) rmSync(data, { recursive: true });
    const fate = isEmpty ? "its data folder is deleted"
      : `${data} stays, because the node could not say that it has no copies there`;
    print(`${name} is stopped and no part of the cluster any more; ${fate}. \`${line("status")}\` shows the others.\n`);
  });
}

/** Where the node's process belongs to somebody else. */
export async function removeElsewhere(deps: TellingDeps, manager: NodeManager, name: string): Promise<void> {
  await forget(deps, manager, { name, isPlanned: false });
  deps.print(`${name} is no part of the cluster any more: its process or container can be ended and deleted.\n`);
}

async function forget(
  { line }: TellingDeps, manager: NodeManager,
  { name, isPlanned }: { readonly name: string; readonly isPlanned: boolean },
): Promise<void> {
  const answer = await manager.request(name, "remove");
  if (answer.status === 200 || (answer.status === 404 && isPlanned)) return;
  if (answer.status === 404) throw unknownNode(name, await copiesOf(manager));
  const advice = answer.status === 409 ? ` \`${line(`drain ${name}`)}\` does it.` : "";
  throw new CommandError(`${sentenceIn(answer)}${advice}`);
}

async function holdsNothing({ fetchJson, now }: LocalDeps, { http }: Member): Promise<boolean> {
  const until = now() + emptyWithinMs;
  do {
    const status = await fetchJson(`http://${http}/status`, { timeoutMs: askMs });
    if (status.kind === "unreachable" || status.status !== 200) return false;
    if (listAt(status.body, "groups").length === 0) return true;
    await wait(lookMs);
  } while (now() < until);
  return false;
}

async function stop(deps: LocalDeps, cluster: LocalCluster, name: string): Promise<void> {
  const without = withoutNode(cluster, name);
  writeLocalCluster(deps.directory, without);
  await reload(deps, without);
}

// Runs `azimuth drain`: asks the cluster to move all replicas off a node, and reports how many replicas are left until
// there are none. The control plane does the work, so interrupting the command ends only the report.
import { AwakeTime } from "@azimuth/foundation/awake-clock.ts";
import { countText } from "@azimuth/foundation/text/words.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { textsAt } from "@azimuth/operator/json-fields.ts";
import { waitingText } from "@azimuth/operator/status/waiting-operations.ts";
import { errorOf, type NodeManager } from "../cluster/cluster-client.ts";
import { overrideAdvice, type Safety } from "../cluster/planned-stop.ts";
import { CommandError } from "../command-error.ts";
import { replicaCounts, unknownNode, type NodeReplicas } from "./replica-counts.ts";

export interface ProgressDeps {
  readonly print: (text: string) => void;
  /** Returns the time in milliseconds since 1970. */
  readonly now: () => number;
  readonly wait: (ms: number) => Promise<unknown>;
  /** Returns the full command line that runs `azimuth WORDS` on this cluster. */
  readonly line: (words: string) => string;
  readonly status: () => Promise<Pick<ClusterStatus, "partitions" | "waiting">>;
}

export const interruptNote = "Ctrl-C ends only this report.";

const pollMs = 500;
/** The interval between reports of a copy, which takes minutes for a large partition. */
const copiesMs = 10_000;
/** The time without progress after which the cluster is asked what the operation waits for. */
const reasonMs = 2000;
/** The time without progress after which a stall is reported. */
const stallMs = 30_000;
/** The time for which the cluster may be unresponsive before the command fails. */
const unresponsiveMsMax = 30_000;
/** The time for which the cluster map of the responding node may lag behind the control plane. */
const staleMapMsMax = 10_000;

/** `canAdd` says whether `azimuth add-node` works on this cluster. */
export async function drainNode(
  deps: ProgressDeps & { readonly canAdd: boolean },
  manager: NodeManager,
  { name, force, dryRun }: Safety & { readonly name: string },
): Promise<void> {
  const { print, line, now } = deps;
  const before = await replicaCounts(manager);
  const node = before.find((one) => one.name === name);
  if (node === undefined) throw unknownNode(name, before);
  const response = dryRun ? await manager.check(name, "drain") : await manager.request(name, "drain", { force });
  if (response.status !== 200) {
    const addLine = line(`add-node --zone ${node.zone}`);
    const advice = response.status === 409 && deps.canAdd ? ` \`${addLine}\` adds one.` : "";
    throw new CommandError(`${errorOf(response)}${advice}`);
  }
  if (dryRun) {
    const reasons = textsAt(response.body, "reasons", "").join(" ");
    if (reasons !== "") throw new CommandError(`A drain of ${name} would wait now. ${reasons} ${overrideAdvice}`);
    return print(`It is safe to drain ${name} now. Nothing was changed.\n`);
  }
  const began = now();
  if (node.replicas > 0) {
    print(`${name} is being drained${force ? "" : ": each replica moves when that is safe"}. ${interruptNote}\n`);
    const describe = drainProgress(deps, name);
    const undo = `\`${line(`drain --undo ${name}`)}\` cancels the drain`;
    while ((await watchReplicas(deps, manager, describe, name)) === "stalled") {
      print(`  nothing has moved for ${stallMs / 1000} s: \`${line("status")}\` shows what is missing, and ${undo}\n`);
    }
  }
  const after = node.replicas > 0 ? `, after ${Math.round((now() - began) / 1000)} s` : "";
  print(
    `${name} is drained${after}. \`${line(`remove-node ${name}`)}\` removes it from the cluster, ` +
      `\`${line(`drain --undo ${name}`)}\` puts it back into service.\n`,
  );
}

export async function undoDrain(
  { print }: ProgressDeps,
  manager: NodeManager,
  { name, dryRun }: Safety & { readonly name: string },
): Promise<void> {
  if (dryRun) {
    const nodes = await replicaCounts(manager);
    if (!nodes.some((node) => node.name === name)) throw unknownNode(name, nodes);
    return print(`It is safe to put ${name} back into service. Nothing was changed.\n`);
  }
  const response = await manager.request(name, "use");
  if (response.status === 404) throw unknownNode(name, await replicaCounts(manager));
  if (response.status !== 200) throw new CommandError(errorOf(response));
  const { already } = response.body as { readonly already?: unknown };
  print(
    already === true
      ? `${name} was not being drained: nothing changed.\n`
      : `${name} is back in service: replicas move to it until its zone is balanced.\n`,
  );
}

/** Returns the `describe` function of a drain. Any node may respond to a poll, so one response proves no undo. */
function drainProgress({ now }: ProgressDeps, name: string): (nodes: readonly NodeReplicas[]) => string | undefined {
  let notDrainingSince: number | undefined;
  return (nodes) => {
    const node = nodes.find((one) => one.name === name);
    if (node === undefined || node.replicas === 0) return undefined;
    notDrainingSince = node.state === "draining" ? undefined : (notDrainingSince ?? now());
    if (notDrainingSince !== undefined && now() - notDrainingSince > staleMapMsMax) {
      throw new CommandError(`The drain of ${name} was ended by another command.`);
    }
    return `${replicasText(node.replicas)} left${node.moving === 0 ? "" : `, ${node.moving} moving`}`;
  };
}

export function replicasText(count: number): string {
  return countText(count, "replica");
}

/**
 * Prints each new message of `describe` until it returns undefined, or neither it nor a copy advances for too long. It
 * also prints what the moves to or from the node `name` wait for.
 */
export async function watchReplicas(
  deps: ProgressDeps,
  manager: NodeManager,
  describe: (nodes: readonly NodeReplicas[]) => string | undefined,
  name?: string,
): Promise<"done" | "stalled"> {
  const { print, wait } = deps;
  const awake = new AwakeTime(deps, unresponsiveMsMax / 2);
  const now = (): number => awake.now();
  let last = "";
  let changedAt = now();
  let respondedAt = now();
  let copiesAt = now();
  let reasonAt = now();
  let lastReason: string | undefined;
  const highestByPhase = new Map<string, number>();
  for (; ; awake.tick()) {
    const nodes = await replicaCounts(manager).catch((error: unknown) => {
      if (now() - respondedAt > unresponsiveMsMax) throw error;
      return undefined;
    });
    if (nodes !== undefined) {
      respondedAt = now();
      const text = describe(nodes);
      if (text === undefined) return "done";
      if (text !== last) {
        print(`  ${text}\n`);
        last = text;
        changedAt = now();
      }
    }
    if (now() - Math.max(changedAt, copiesAt) >= copiesMs) {
      if (await reportCopies(deps, highestByPhase)) changedAt = now();
      copiesAt = now();
    }
    if (name !== undefined && now() - Math.max(changedAt, reasonAt) >= reasonMs) {
      const reason = await findReason(deps, name);
      if (reason !== undefined && reason !== lastReason) print(`  ${reason}\n`);
      lastReason = reason;
      reasonAt = now();
    }
    if (now() - changedAt > stallMs) return "stalled";
    await wait(pollMs);
  }
}

async function findReason({ status }: ProgressDeps, name: string): Promise<string | undefined> {
  const { waiting = [] } = await status().catch(() => ({ waiting: [] }));
  const own = waiting.find(({ operation, target }) => target === name && /^(drain|rebalance)$/.test(operation));
  return own && waitingText(own);
}

/** Prints the copies that have advanced beyond their highest positions, and returns whether there are any. */
async function reportCopies({ status, print }: ProgressDeps, highestByPhase: Map<string, number>): Promise<boolean> {
  const { partitions } = await status().catch(() => ({ partitions: [] }));
  let hasAdvanced = false;
  for (const { group, replicas, impaired = [] } of partitions) {
    for (const { node, healing } of impaired) {
      if (healing === undefined) continue;
      const copy = `partition ${group} on ${node}`;
      const position =
        healing.source === "snapshot"
          ? healing.copiedBytes
          : (replicas.find((replica) => replica.node === node)?.applied ?? 0);
      // A snapshot counts bytes and the log counts entries, so each phase has its own maximum.
      const phase = `${copy} from ${healing.source}`;
      if (position <= (highestByPhase.get(phase) ?? 0)) continue;
      highestByPhase.set(phase, position);
      print(`  ${copy}: ${healing.text}\n`);
      hasAdvanced = true;
    }
  }
  return hasAdvanced;
}

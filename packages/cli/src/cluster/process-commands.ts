// Runs an action on processes (kill, restart, pause, resume, start, stop, cut, heal) and reports the result for each.
// `cut` injects a network partition, and `heal` ends it. A "silent" process is running but does not respond.
import { setTimeout as wait } from "node:timers/promises";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { listAt, stringAt, textsAt } from "@azimuth/operator/json-fields.ts";
import { isInstanceName } from "@azimuth/zonal-service/instances/placement.ts";
import { CommandError } from "../command-error.ts";
import { jsonText, type CommandContext } from "../context.ts";
import { healAdvice, isUnchanged, outcomesOf } from "./action-outcome.ts";
import { connect, errorOf, type ClusterClient, type ProcessCommand, type Response } from "./cluster-client.ts";

const pollMs = 200;
/** The number of polls for which a started process may stay unresponsive. */
const pollsMax = 100;

export async function runProcessCommand(context: CommandContext, command: ProcessCommand): Promise<void> {
  const cluster = connect(context, command.where);
  const affected: unknown[] = [];
  for (const target of command.targets) {
    const { processes, text } = await actionOutcome(cluster, command, target, await cluster.act(command, target));
    affected.push(...processes);
    if (!command.json) context.print(`${text}\n`);
  }
  if (command.json) context.print(jsonText({ processes: affected }));
}

/** Returns the processes in the response to an action, and the text that reports them. Throws if it has failed. */
export async function actionOutcome(
  cluster: ClusterClient,
  command: ProcessCommand,
  target: string,
  response: Response,
) {
  const processes = listAt(response.body, "processes");
  const problems = textsAt(response.body, "problems", "").join(" ");
  if (response.status === 404) {
    throw new CommandError((await unknownTarget(cluster, command, target)) ?? errorOf(response));
  }
  if (processes.length === 0) throw new CommandError(problems || errorOf(response));
  const isStart = command.action === "start" || command.action === "restart";
  const unresponsive = isStart ? await untilResponding(cluster, processes) : [];
  const lines = outcomesOf(command.action, target, processes);
  for (const name of unresponsive) lines.push(`${name} is not responding yet`);
  const hasExited = processes.some((process) => stringAt(process, "state") === "exited");
  const isIdleHeal = command.action === "heal" && processes.every(isUnchanged);
  const advice = isIdleHeal ? healAdvice(target, await cluster.status()) : undefined;
  const text = [...lines, problems, advice ?? ""].filter((line) => line !== "").join("\n");
  if (hasExited && isStart) throw new CommandError(text);
  return { processes, text };
}

/** Waits for started processes, so that a script can use them next. Returns those that still do not respond. */
async function untilResponding(cluster: ClusterClient, processes: readonly unknown[]): Promise<readonly string[]> {
  const started = processes.map((process) => stringAt(process, "name"));
  for (let polls = 0; ; polls++) {
    const status = await cluster.status();
    const silent = (status.regions ?? [status])
      .flatMap(({ nodes, routers }) => [...nodes, ...routers])
      .filter(({ name, state }) => state === "silent" && started.includes(name));
    if (silent.length === 0 || polls === pollsMax) return silent.map(({ name }) => name);
    await wait(pollMs);
  }
}

/** Throws unless the cluster has the target. */
export async function requireKnown(cluster: ClusterClient, target: string): Promise<void> {
  const known = await cluster.statusWithService();
  if (!targetsIn(known).includes(target)) throw new CommandError(noSuchTarget(known, target));
}

/** Returns undefined if both sides exist, so that the cluster's own message is the better one. */
async function unknownTarget(cluster: ClusterClient, { from }: ProcessCommand, target: string) {
  const known = await cluster.statusWithService();
  const names = targetsIn(known);
  if (known.regions !== undefined && names.includes(target) && names.includes(from ?? "")) return undefined;
  if (!names.includes(target)) return noSuchTarget(known, target);
  if (from === undefined) return `${target} cannot be cut off: it has no connections to nodes or routers.`;
  return `There is no process or zone ${from} outside ${target}; there are ${names.join(", ")}.`;
}

function targetsIn(known: ClusterStatus): readonly string[] {
  const instances = known.service?.members.filter(({ name }) => isInstanceName(name)) ?? [];
  const inRegions = (known.regions ?? [known]).flatMap(({ zones, nodes, routers }) => [...zones, ...nodes, ...routers]);
  return [...(known.regions ?? []), ...inRegions, ...known.others, ...instances].map(({ name }) => name);
}

function noSuchTarget(known: ClusterStatus, target: string): string {
  const kinds = known.regions === undefined ? "node or zone" : "node, zone or region";
  return `There is no ${kinds} ${target}; there are ${targetsIn(known).join(", ")}.`;
}

// Runs `azimuth restart --rolling`: restarts every node and router, or those of some zones, one at a time. Each needs
// the control plane's permission, and must catch up before the next. Ctrl-C ends it after the current process.
import { randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { listText } from "@azimuth/foundation/text/words.ts";
import { describeProgress } from "@azimuth/operator/operations/operation.ts";
import { operationAccess } from "@azimuth/runs/cluster/operation-access.ts";
import { describeOmission, isIn, performOperation, isOnlyRouter } from "@azimuth/runs/cluster/perform-operation.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { onInterrupt } from "../terminal/on-interrupt.ts";
import { connect, type ClusterClient } from "./cluster-client.ts";
import { stopWhenSafe, type PlannedStop } from "./planned-stop.ts";

export interface RollingRestart extends Pick<PlannedStop, "targets" | "force" | "dryRun" | "where"> {
  readonly kind: "rolling-restart";
  /** The limit on each wait, or undefined for the default. */
  readonly waitMs: number | undefined;
}

export async function runRollingRestart(context: CommandContext, command: RollingRestart): Promise<void> {
  const { print, now } = context;
  const { targets, force, dryRun, waitMs: withinMs, where } = command;
  // A client knows only the nodes that existed when it was created.
  const cluster = (): ClusterClient => connect(context, where);
  const access = operationAccess({
    status: () => cluster().status(),
    listNodes: () => cluster().nodes.listReplicas(),
    requestNodeAction: (name, action) => cluster().nodes.request(name, action),
    stop: (request) => cluster().plannedStop(request),
  });
  const all = (await access.listProcesses()) ?? [];
  const unknown = targets.find((target) => !all.some((process) => isIn([target], process)));
  if (unknown !== undefined) throw new CommandError(`The cluster has no node, router or zone ${unknown}.`);
  const names = all.filter((process) => isIn(targets, process)).map(({ name }) => name);
  const id = randomUUID();
  if (dryRun) {
    const omitted: string[] = [];
    for (const target of names) {
      await stopWhenSafe(context, cluster(), { action: "restart", target, holder: id, dryRun }).catch(
        (error: unknown) => {
          if (!(error instanceof CommandError) || targets.includes(target) || !isOnlyRouter(target, all)) throw error;
          omitted.push(target);
        },
      );
    }
    const answer = `It is safe to restart ${listText(names.filter((name) => !omitted.includes(name)))} in turn now.`;
    return print(`${[answer, describeOmission(omitted) ?? [], "Nothing was changed."].flat().join(" ")}\n`);
  }
  const operation = { id, change: "rolling-restart", target: listText(targets) || undefined } as const;
  let reporting = cluster().reportOperation({ ...operation, state: "running" });
  let isInterrupted = false;
  const removeHandlers = onInterrupt(() => (isInterrupted = true));
  const restarted: string[] = [];
  print(`Restarting ${listText(names)} in turn.\n`);
  const end = await performOperation(
    {
      cluster: access,
      now,
      wait,
      findCancellation: () => (isInterrupted ? "It was interrupted." : undefined),
      onProgress(progress) {
        if (progress.reason !== undefined) print(`  Waiting. ${progress.reason}\n`);
        reporting = reporting.then(() => cluster().reportOperation({ ...operation, ...progress }));
      },
      onProcess(name) {
        restarted.push(name);
        print(`${name} is restarted, and has caught up.\n`);
      },
    },
    { ...operation, targets, force, withinMs },
  ).finally(removeHandlers);
  await reporting;
  await cluster().reportOperation({ ...operation, ...end });
  const omission = end.reason === undefined ? "" : ` ${end.reason} --force includes it.`;
  if (end.state === "finished") return print(`The rolling restart has finished.${omission}\n`);
  const left = names.filter((name) => !restarted.includes(name));
  throw new CommandError(`${describeProgress(operation, end)}. Still to do: ${listText(left)}.`);
}

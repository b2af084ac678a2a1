// Sends table operations to the control plane, which applies each one once, however often it is retried. An operation
// waits briefly for a table that is about to be ready (packages/control-plane, wait-queue.ts).
import { markedSource } from "@azimuth/cluster/client/mark-archive.ts";
import { newIdentity } from "@azimuth/cluster/client/request-identity.ts";
import type { ControlResult } from "@azimuth/cluster/control/control-client.ts";
import type { DispatchContext } from "@azimuth/cluster/delivery/dispatch.ts";
import type { BackupRecord, RestoreTableCommand } from "@azimuth/model/backup.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { TableCommand } from "@azimuth/model/table-commands.ts";
import { chosenKeyIn } from "@azimuth/operations/tables/encryption-settings.ts";
import type { ControlPlan } from "@azimuth/operations/plan.ts";
import { failureOf, pause, promised } from "@azimuth/cluster/client/outcomes.ts";
import type { PipelineDeps } from "./pipeline-deps.ts";

/** Operations that change nothing. */
const reads: ReadonlySet<string> = new Set([
  "DescribeBackup",
  "DescribeRecovery",
  "DescribeTable",
  "ListBackups",
  "ListTables",
]);

/**
 * Management operations whose response comes from this router's copy of the cluster map, or from a table found in it.
 */
const readsOfMap = /^(ListStreams|DescribeStream|ListContributorInsights|(Describe|List)(Export|Import)s?)$/;

const followUpsMax = 2;
/** A deletion takes milliseconds, unless a fault holds it up. */
const deletionWaitMs = 3000;
const deletionPollMs = 10;
const backupPollMs = 10;
/** The part of its deadline that CreateBackup keeps for withdrawing a backup that cannot begin. */
const withdrawalMs = 1000;

/** Whether the request could miss a change made through another router, such as a new stream or a new KMS key. */
export function needsCurrentMap(operation: string, input: unknown): boolean {
  return readsOfMap.test(operation) || chosenKeyIn(input) !== undefined;
}

export function executeControl(deps: PipelineDeps, plan: ControlPlan, context: DispatchContext): Promise<string> {
  const { command } = plan;
  if (command.operation !== "RestoreTable") return executeCommand(deps, plan, context);
  return (command.sourceRegion === undefined ? restoreLocally : restoreFromRegion)(deps, { ...plan, command }, context);
}

async function restoreLocally(
  deps: PipelineDeps,
  plan: ControlPlan & { readonly command: RestoreTableCommand },
  context: DispatchContext,
): Promise<string> {
  const source = await markedSource(deps, plan.command.source, context);
  return executeCommand(deps, { ...plan, command: { ...plan.command, source } }, context);
}

/** Has another region find the source of a restore, and then creates the table in this one. */
async function restoreFromRegion(
  deps: PipelineDeps,
  plan: ControlPlan & { readonly command: RestoreTableCommand },
  context: DispatchContext,
): Promise<string> {
  const { source, sourceRegion } = plan.command;
  const remote = await deps.remoteRestores?.find(sourceRegion!, source);
  if (remote === undefined) {
    const type = "backup" in source ? "BackupNotFoundException" : "ResourceNotFoundException";
    return plan.reply({ refused: { type, message: "Requested resource not found" } });
  }
  const { key, ...found } = remote;
  plan.authorizeSource?.(found.table);
  if (key !== undefined) plan.authorizeSourceKey?.(key, found.table);
  const reply: ControlPlan["reply"] = (outcome) => {
    if (outcome.table !== undefined) deps.remoteRestores?.accept(outcome.table);
    return plan.reply(outcome);
  };
  return executeCommand(deps, { ...plan, command: { ...plan.command, found }, reply }, context);
}

async function executeCommand(deps: PipelineDeps, plan: ControlPlan, context: DispatchContext): Promise<string> {
  const { command, followUp, reply } = plan;
  deps.membership?.rejectIfPaused(command);
  const inspected =
    command.operation === "UpdateReplicas"
      ? await deps.membership?.inspect(command, plan.authorizeReplicas)
      : undefined;
  const result = await send(deps, inspected ?? command, context);
  if (result.status !== "ok") {
    const isKnown = reads.has(command.operation) || !result.mayHaveHappened;
    throw failureOf({ kind: isKnown ? "unavailable" : "unknown", reason: result.reason });
  }
  let { outcome } = result;
  const backup = command.operation === "CreateBackup" ? outcome.backup : undefined;
  if (backup !== undefined && (await awaitFixedBackup(deps, backup, context)) === "gone") {
    // A deduplicated retry has got the outcome of an attempt that withdrew its backup.
    return executeCommand(deps, plan, { ...context, requestToken: newIdentity(deps.random).token, firstAttempt: 0 });
  }
  if (command.operation === "SetResourcePolicy" && outcome.table) await deps.gate?.followPolicies(outcome.table);
  for (let count = 0; count < followUpsMax; count++) {
    const next = followUp?.(outcome);
    if (next === undefined) break;
    await pause(deps.clock, next.afterMs);
    const later = await send(deps, next.command, context);
    // The command itself has succeeded, whatever happened since.
    if (later.status !== "ok" || later.outcome.refused !== undefined) break;
    outcome = later.outcome;
  }
  const deleted = command.operation === "DeleteTable" && outcome.refused === undefined ? outcome.table : undefined;
  // Until they have closed, the partitions accept writes, which would enter the table's system backup.
  const isAwaited = deleted?.recovery !== undefined || (deps.deleteWait === true && deps.tableWaitMs > 0);
  if (deleted && isAwaited) await awaitDeletion(deps, deleted, context);
  return reply(outcome);
}

/**
 * Waits until no new write can enter the backup. Clients rely on that after the response, so a wait that times out is
 * a 500, which SDKs retry. The backup is then withdrawn: each retry would otherwise leave one of an unknown later time.
 */
async function awaitFixedBackup(
  deps: PipelineDeps,
  { id }: BackupRecord,
  context: DispatchContext,
): Promise<"fixed" | "gone"> {
  const { clock, controlClient } = deps;
  const deadline = context.deadline - Math.min(withdrawalMs, (context.deadline - clock.now()) / 4);
  while (clock.now() < deadline) {
    const result = await send(deps, { operation: "DescribeBackup", id, untilFixed: true }, { ...context, deadline });
    if (result.status !== "ok") break;
    const { backup } = result.outcome;
    if (backup?.awaitedMark === undefined) return backup === undefined ? "gone" : "fixed";
    await pause(clock, backupPollMs);
  }
  const options = { trace: context.trace, deadlineMs: Math.max(1, context.deadline - clock.now()), isIdempotent: true };
  const withdrawal = { operation: "ArchiveEvent", event: "backup-expired", backup: id, unlessFixed: true } as const;
  let last = await promised<ControlResult>((done) => controlClient.send(withdrawal, options, done));
  if (last.status === "ok") last = await send(deps, { operation: "DescribeBackup", id, untilFixed: true }, context);
  if (last.status === "ok" && last.outcome.backup !== undefined) return "fixed";
  const reason = "not all partitions of the table have begun the backup";
  throw failureOf({ kind: last.status === "ok" ? "unavailable" : "unknown", reason });
}

/** Waits until the table is gone. The deletion has been accepted, so a wait that fails or times out is no error. */
async function awaitDeletion(
  deps: PipelineDeps,
  { name, tableId }: TableDefinition,
  context: DispatchContext,
): Promise<void> {
  const deadline = Math.min(context.deadline, deps.clock.now() + deletionWaitMs);
  while (deps.clock.now() < deadline) {
    const result = await send(deps, { operation: "DescribeTable", name }, { ...context, deadline });
    if (result.status !== "ok" || result.outcome.table?.tableId !== tableId) return;
    await pause(deps.clock, deletionPollMs);
  }
}

function send(
  { clock, controlClient, tableWaitMs, parseContext: { region } }: PipelineDeps,
  command: TableCommand,
  { trace, deadline, requestToken, firstAttempt, span }: DispatchContext,
): Promise<ControlResult> {
  const isRead = reads.has(command.operation);
  const options = {
    trace,
    deadlineMs: Math.max(1, deadline - clock.now()),
    isIdempotent: isRead,
    identity: isRead ? undefined : { requestToken, firstAttempt },
  };
  // `patienceMs` is the wire name of the control plane's wait timeout.
  const sent = { ...command, patienceMs: tableWaitMs, region };
  const step = span?.child("control plane", { operation: command.operation });
  return promised<ControlResult>((done) =>
    controlClient.send(sent, options, (result) => {
      step?.end({ result: result.status });
      done(result);
    }),
  );
}

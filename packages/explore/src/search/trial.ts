// Runs and evaluates one plan (the faults of one run). A hang or a failed check is a violation. A command that
// succeeded is compared with the reference runs (those without faults) here; one that failed is evaluated by
// evaluate-failure.ts.
import { durationText } from "@azimuth/harness/duration.ts";
import { exitText } from "@azimuth/harness/programs/program.ts";
import type { Call } from "../calls/call.ts";
import { callTitle } from "../calls/describe-call.ts";
import { DataModel } from "../compare/data-model.ts";
import { OutputModel, type OutputComparison } from "../compare/output-model.ts";
import type { Change } from "../data/change-tracker.ts";
import { timestampsIn } from "../data/timestamps.ts";
import { expiringItems } from "../faults/expiry.ts";
import { faultCatalog, type RunPlan } from "../faults/fault-catalog.ts";
import type { Execution } from "../sandbox/sandbox.ts";
import type { Baseline } from "./baseline.ts";
import { executePlan, type InjectOptions, type Injection } from "./inject.ts";
import { evaluateFailure, leaseWaitMs } from "./evaluate-failure.ts";
import type { Evaluation, Problem, Trial } from "./evaluation.ts";
import type { Runner } from "./runner.ts";

export interface TrialContext {
  readonly runner: Runner;
  readonly baseline: Baseline;
  /**
   * The shapes (call-shape.ts) of calls at which the command is known to hang. Another run that is stuck there is ended
   * sooner.
   */
  readonly stuckShapes: Set<string>;
  readonly isInteractive?: boolean;
}

const hangMsDefault = 30_000;
const knownHangMs = 4_000;

export async function runTrial(context: TrialContext, plan: RunPlan): Promise<Trial> {
  const { runner, baseline, stuckShapes, isInteractive = false } = context;
  const { profile, cleanMs } = baseline;
  const shapeOf = (call: Call | undefined): string => call?.names[profile.naming].shape ?? "";
  const shortMs = runner.settings.timeoutMs ?? knownHangMs + 3 * cleanMs;
  const hangAfterMs = (last: Call | undefined): number =>
    (stuckShapes.has(shapeOf(last)) ? shortMs : runner.settings.timeoutMs ?? hangMsDefault + 5 * cleanMs);
  const hang = (execution: Execution, subject: string, changes: readonly Change[]): Problem => {
    const last = execution.calls.at(-1);
    stuckShapes.add(shapeOf(last));
    const lastCallText = last === undefined ? "" : ` Its last call was ${callTitle(last)}.`;
    return {
      result: "violation", symptom: "hang", items: baseline.data.differences(changes),
      summary: `${subject} hung: it had not exited after ${durationText(execution.durationMs)}.${lastCallText}`,
    };
  };
  const options: InjectOptions = { profile, hangAfterMs, isInteractive };
  await runner.sandbox.reset(profile.mode.runsSetup);
  const injection = await executePlan(runner, plan, options);
  const evaluate = async (): Promise<Evaluation> => {
    const { execution, untested } = injection;
    if (untested !== undefined) return { result: "untested", reason: untested };
    const changes = baseline.comparable(await runner.sandbox.snapshot());
    if (execution.hasHung) return hang(execution, "The command", changes);
    if (plan.faults[0]?.kind === "early-expiry") return evaluateEarlyExpiry(context, plan, options, execution, changes);
    const check = async (after: Execution, found: readonly Change[], when: string): Promise<Problem | undefined> => {
      const checked = await runner.check(profile.mode, String(after.code ?? "killed"));
      if (checked === undefined || checked.code === 0) return undefined;
      const end = checked.hasHung ? "did not exit" : exitText(checked);
      const items = baseline.data.differences(found);
      return {
        result: "violation", symptom: "check-failed", summary: `The check ${end} ${when}.`, items, check: checked,
      };
    };
    if (execution.code !== 0) {
      return evaluateFailure({ runner, baseline, plan, injection, changes, options, shortMs, check, hang });
    }
    return await check(execution, changes, "after the command had reported success") ??
      runner.sandbox.timed(() => evaluateSuccess(context, injection, changes));
  };
  return { injection, evaluation: await evaluate() };
}

function evaluateSuccess(
  { baseline, runner }: TrialContext, { execution, faults }: Injection, changes: readonly Change[],
): Evaluation {
  const { data, output, profile } = baseline;
  const { anomalies, higherCounters } = data.compare(changes);
  const printed = profile.isTestSuite ? { missing: [], additional: [], repeated: [] }
    : output.compare(execution.stdout);
  const lines = linesOf(printed);
  const hasFailedCall = faults.some(({ kind }) => faultCatalog[kind].visibility === "error");
  if (anomalies.length > 0) {
    const now = runner.clock.wallNow();
    const leases = data.unexpected(changes).filter(({ after }) =>
      timestampsIn(after, now).some((time) => time > now - execution.durationMs && time < now + leaseWaitMs));
    const isOnlyLease = hasFailedCall && faults.every(({ call }) => call.operation === "DeleteItem") &&
      data.compare(changes.filter((change) => !leases.includes(change))).anomalies.length === 0;
    if (isOnlyLease) return { result: "set-aside", reason: "an item with an expiry time was not deleted" };
    const summary = "The command reported success, but its data differs from the clean runs.";
    return { result: "difference", symptom: "data-differs", summary, items: data.differences(changes), lines };
  }
  const kinds = faults.map(({ kind }) => kind);
  // A correct program may well say that a write failed, that it retries, or that a record is a duplicate.
  const hasFailedWrite = hasFailedCall && faults.every(({ call }) => call.access === "write");
  const mentionsExpiry = kinds.includes("expired-item") && printed.additional.some((line) => /expired/i.test(line));
  const hasMissingLines = printed.missing.length > 0 && !hasFailedWrite && !mentionsExpiry;
  const isReadFault =
    faults.every(({ kind, call }) => faultCatalog[kind].visibility === "response" && call.access === "read");
  const isRace = kinds.length === 0 || kinds.includes("hold");
  const hasAddedLines = isRace ? printed.repeated.length > 0
    : isReadFault && !kinds.includes("duplicate-records") && lines.found.some((line) => !/expired/i.test(line));
  if (hasMissingLines || hasAddedLines) {
    const summary = "The command reported success, but its output differs from the clean runs.";
    return { result: "difference", symptom: "output-differs", summary, items: [], lines };
  }
  if (higherCounters.length > 0) return { result: "set-aside", reason: `${higherCounters.join(", ")} is higher` };
  const [line] = [...lines.found, ...lines.expected];
  return line === undefined ? { result: "passed" } : { result: "set-aside", reason: `the output differs: ${line}` };
}

/** The items have been made to expire, so the reference is a run in which the same items are removed. */
async function evaluateEarlyExpiry(
  { runner, baseline }: TrialContext, plan: RunPlan, options: InjectOptions, kept: Execution,
  changes: readonly Change[],
): Promise<Evaluation> {
  const { profile, data } = baseline;
  const references: { readonly execution: Execution; readonly changes: readonly Change[] }[] = [];
  while (references.length < 2) {
    await runner.sandbox.reset(profile.mode.runsSetup);
    const { execution } = await executePlan(runner, plan, {
      ...options, isInteractive: false, inject: (context) => expiringItems(context, true),
    });
    references.push({ execution, changes: baseline.comparable(await runner.sandbox.snapshot()) });
  }
  const removed = new DataModel(references.map((run) => run.changes), data.options);
  const printed = new OutputModel(references.map(({ execution }) => execution.stdout)).compare(kept.stdout);
  // Only a run that goes exactly as if nothing had expired shows that the program ignores the expiry.
  const matchesCleanRun = kept.code === 0 &&
    (profile.isTestSuite || baseline.output.compare(kept.stdout).missing.length === 0);
  const matters = references.every(({ execution }) => execution.code !== 0) ||
    (!profile.isTestSuite && printed.missing.length > 0);
  const items = removed.compare(changes).anomalies.length > 0 ? removed.differences(changes) : [];
  if (!matchesCleanRun || !(matters || items.length > 0)) return { result: "passed" };
  return {
    result: "difference", symptom: items.length > 0 ? "data-differs" : "output-differs", items, lines: linesOf(printed),
    summary: "The command used an expired item as if it were valid. It behaves differently once the item is removed.",
  };
}

function linesOf({ missing, additional, repeated }: OutputComparison): NonNullable<Problem["lines"]> {
  return { expected: missing, found: [...additional, ...repeated] };
}

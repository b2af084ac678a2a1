// Runs and evaluates one plan (the faults of one run). A hang or a failed check is a violation. A command that
// succeeded is evaluated by evaluate-success.ts, and one that failed by evaluate-failure.ts.
import { durationText } from "@azimuth/harness/duration.ts";
import { exitText } from "@azimuth/harness/programs/program.ts";
import type { Call } from "../calls/call.ts";
import { callTitle } from "../calls/describe-call.ts";
import type { Change } from "../data/change-tracker.ts";
import type { RunPlan } from "../faults/fault-catalog.ts";
import type { Execution } from "../sandbox/sandbox.ts";
import type { Baseline } from "./baseline.ts";
import { callNotMade, executePlan, type InjectOptions } from "./inject.ts";
import { evaluateEarlyExpiry, evaluateExpiredOutput } from "./evaluate-expiry.ts";
import { evaluateFailure } from "./evaluate-failure.ts";
import { evaluateSuccess } from "./evaluate-success.ts";
import { isProblem, type Evaluation, type Problem, type Trial } from "./evaluation.ts";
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
    if (untested !== undefined) return { result: "untested", reason: untested, isNeedless: untested !== callNotMade };
    const changes = baseline.comparable(await runner.sandbox.snapshot());
    if (execution.hasHung) return hang(execution, "The command", changes);
    const run = { runner, baseline, plan, options, execution, changes };
    const kind = plan.faults[0]?.kind;
    if (kind === "early-expiry") return evaluateEarlyExpiry(run);
    const check = async (after: Execution, found: readonly Change[], when: string): Promise<Problem | undefined> => {
      const checked = await runner.check(profile.mode, String(after.code ?? "killed"));
      if (checked === undefined || checked.code === 0) return undefined;
      const end = checked.hasHung ? "did not exit" : exitText(checked);
      const items = baseline.data.differences(found);
      return {
        result: "violation", symptom: "check-failed", summary: `The check ${end} ${when}.`, items, check: checked,
      };
    };
    if (execution.code !== 0) return evaluateFailure({ ...run, injection, shortMs, check, hang });
    const evaluation = await check(execution, changes, "after the command had reported success") ??
      await runner.sandbox.timed(() => evaluateSuccess(baseline, injection, changes, runner.clock.wallNow()));
    const hasOtherOutput = isProblem(evaluation) && evaluation.symptom === "output-differs";
    return kind === "expired-item" && hasOtherOutput ? evaluateExpiredOutput(run, evaluation) : evaluation;
  };
  return { injection, evaluation: await evaluate() };
}

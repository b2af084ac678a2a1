// Runs the scenarios of `azimuth drill all` in turn, each as an ordinary drill, on one service that stays running. It
// restarts a service that a scenario has left broken, and ends early only if no scenario can give a verdict.
import { hasInstances } from "@azimuth/zonal-service/spec.ts";
import type { History } from "../../evidence/history.ts";
import { findCallsRepeatReason, hasFailedStart, wasOverloaded } from "../../judge/all/attempts.ts";
import { resultOf, type ResultContext, type ScenarioResult } from "../../judge/all/scenario-result.ts";
import { findMissingCall } from "../../judge/all/situations.ts";
import type { CallsResult } from "../../judge/calls/calls-result.ts";
import type { DrillVerdict } from "../../judge/drill-verdict.ts";
import type { Drill } from "../../spec/drill.ts";
import { callsScenario, type Scenario } from "../../spec/scenarios.ts";
import { KeptService } from "../service/kept-service.ts";
import type { RunningDrill } from "../timed/run-drill.ts";
import { runCallsScenario } from "./calls-scenario.ts";
import { chooseZone, drillOf } from "./scenario-drill.ts";
import { describeDamage, ScenarioRunner, type RunnerDeps } from "./scenario-runner.ts";

export interface ScenarioDeps extends RunnerDeps, Pick<ResultContext, "isAccepted"> {
  /** Returns the drill in a scenario's file. */
  readFile(name: string): Drill;
  /** Runs the scenario `calls`, and shows its progress. */
  runCalls(kept: KeptService, drill: Drill, position: number): Promise<CallsResult>;
  /** Is told of each result, with the drill that gave it. */
  onResult(result: ScenarioResult, running: RunningDrill | undefined, kept: KeptService): void;
}

/** A machine that is overloaded in every attempt of so many scenarios in a row will not become quiet. */
const overloadedMax = 3;
const notWorking = "the service does not work without a fault";

/** `base` has the service, its traffic and its setup. */
export async function runScenarios(
  deps: ScenarioDeps,
  base: Drill & { readonly seed: number },
  chosen: readonly Scenario[],
): Promise<readonly ScenarioResult[]> {
  const kept = new KeptService(deps.drillDeps);
  const results: ScenarioResult[] = [];
  const isKnown = (key: string): boolean =>
    deps.isKnown?.(key) === true || results.some(({ calls }) => calls?.problems.some((problem) => problem.key === key));
  const runner = new ScenarioRunner({ ...deps, isKnown }, kept, base.seed);
  const losses: { readonly zone: string; readonly verdict: DrillVerdict }[] = [];
  let history: History | undefined;
  let stopReason: string | undefined;
  try {
    for (const [position, scenario] of chosen.entries()) {
      if (scenario === callsScenario) {
        const result = await runCallsScenario(base, {
          isAccepted: deps.isAccepted,
          skipped: deps.isInterrupted() ? "the run was stopped" : stopReason,
          run: () => deps.runCalls(kept, runner.prepare(base), position),
          stopService: () => kept.stop(),
          isInterrupted: deps.isInterrupted,
        });
        results.push(result);
        deps.onResult(result, undefined, kept);
        if (result.calls === undefined || !hasFailedStart(result.calls)) continue;
        // After a slow start, the next scenario shows whether the service or the machine is at fault.
        if (findCallsRepeatReason(result.calls) === undefined) stopReason = notWorking;
        await kept.stop();
        continue;
      }
      const choice = scenario.zones === "worst" && !scenario.zone ? chooseZone(losses, history) : undefined;
      const drill = drillOf(deps.readFile(scenario.file), { ...scenario, zone: scenario.zone ?? choice?.zone }, base);
      const named = {
        only: choice?.isByHarm === true ? drill.name : scenario.name,
        title: drill.description,
        ...(scenario.showsNeeds && { silenced: scenario.dependency }),
      };
      const skipped = deps.isInterrupted()
        ? "the run was stopped"
        : (stopReason ?? findNoTarget(scenario, base, results) ?? findMissingCall(scenario, base, results));
      const { attempts = [], verdict, running } = skipped === undefined ? await runner.run(drill, position) : {};
      const result =
        verdict === undefined
          ? { ...named, untested: skipped }
          : resultOf({ ...named, attempts }, verdict, { earlier: results, isAccepted: deps.isAccepted });
      results.push(result);
      deps.onResult(result, running, kept);
      if (verdict === undefined) continue;
      history = running?.history?.();
      if (scenario.zones === "each") losses.push({ zone: scenario.zone as string, verdict });
      stopReason = findStopReason(results, kept);
      const damage = position === chosen.length - 1 ? undefined : describeDamage(verdict);
      if (damage === undefined) continue;
      deps.report(`The service ${damage}, so it is restarted.`);
      await kept.stop();
    }
    return results;
  } finally {
    await kept.stop();
  }
}

/** Returns a clause if the fault has nothing to act on. A scenario that needs no instance impairs DynamoDB. */
function findNoTarget(
  { needsInstances }: Scenario,
  { service }: Drill,
  earlier: readonly ScenarioResult[],
): string | undefined {
  if (needsInstances) return hasInstances(service) ? undefined : "no fault reaches a service with `url`";
  const verdicts = earlier.flatMap(({ verdict }) => verdict ?? []);
  const wasJudged = verdicts.some(({ outcome, lacksOnlyFault }) => outcome !== "none" || lacksOnlyFault);
  return wasJudged && verdicts.every(({ stats }) => stats.calls === 0) ? "no program calls DynamoDB" : undefined;
}

/** Returns a clause if the remaining scenarios would end as the last one did. */
function findStopReason(results: readonly ScenarioResult[], kept: KeptService): string | undefined {
  const verdicts = results.flatMap(({ verdict, attempts }) => (attempts && verdict) ?? []);
  const last = verdicts.at(-1) as DrillVerdict;
  if (!wasOverloaded(last)) return last.faults.length === 0 ? notWorking : undefined;
  const staysOverloaded = verdicts.slice(-overloadedMax).filter(wasOverloaded).length === overloadedMax;
  return staysOverloaded || !kept.isRunning ? "the machine stays overloaded" : undefined;
}

// Runs the scenarios of `azimuth drill all` in turn, each as an ordinary drill, on one service that stays running. It
// restarts a service that a scenario has left broken, and ends early only if the service cannot be made to work.
import { seedMax } from "@azimuth/faults/catalog.ts";
import { hasInstances } from "@azimuth/zonal-service/spec.ts";
import type { Drill } from "../drill.ts";
import type { DrillDeps } from "../drill-deps.ts";
import type { DrillVerdict } from "../drill-verdict.ts";
import type { RunningDrill } from "../run-drill.ts";
import { KeptService } from "../service/kept-service.ts";
import type { History } from "../verdict/history.ts";
import { gapOf, resultOf, type ResultContext, type ScenarioResult } from "./scenario-result.ts";
import { chooseZone, drillOf, scenarios, type Scenario } from "./scenarios.ts";

export interface ScenarioDeps extends Pick<ResultContext, "isAccepted"> {
  readonly drillDeps: DrillDeps;
  /** Returns the drill in a scenario's file. */
  readFile(name: string): Drill;
  /** Starts a drill, and shows its progress. */
  start(deps: DrillDeps, drill: Drill, position: number): RunningDrill;
  /** Is told of each result, with the drill that gave it. */
  onResult(result: ScenarioResult, running: RunningDrill | undefined, kept: KeptService): void;
  /** Reports progress. */
  report(message: string): void;
  isInterrupted(): boolean;
}

/** A machine that is overloaded more often will not become quiet. */
const repeatsMax = 3;
/** The runs of one scenario. A service that has worked may fail a start by chance, as when its instances race. */
const attemptsMax = 3;
export const overloadAdvice = "Lower the rate, stop other programs, put fewer services in the zones, " +
  "or leave out a request that lists all items.";

/** `base` has the service, its traffic and its setup. */
export async function runScenarios(
  deps: ScenarioDeps, base: Drill & { readonly seed: number }, chosen: readonly Scenario[],
): Promise<readonly ScenarioResult[]> {
  const kept = new KeptService(deps.drillDeps);
  const results: ScenarioResult[] = [];
  const losses: { readonly zone: string; readonly verdict: DrillVerdict }[] = [];
  let history: History | undefined;
  let [runs, repeats] = [0, 0];
  let stopReason: string | undefined;
  const run = async (drill: Drill, position: number): Promise<readonly [RunningDrill, DrillVerdict]> => {
    // No two runs send the same ids.
    const seed = (base.seed + scenarios.length * runs++) % (seedMax + 1);
    const own = { ...drill, seed, setup: runs === 1 ? drill.setup : undefined };
    const running = deps.start({ ...deps.drillDeps, keptService: kept }, own, position);
    return [running, await running.verdict];
  };
  try {
    for (const [position, scenario] of chosen.entries()) {
      const choice = scenario.file.startsWith("az-1") && !scenario.zone ? chooseZone(losses, history) : undefined;
      const drill = drillOf(deps.readFile(scenario.file), { ...scenario, zone: scenario.zone ?? choice?.zone }, base);
      const named = {
        only: choice?.isByHarm === true ? drill.name : scenario.name, title: drill.description,
        ...(scenario.file === "dependency-silent" && { silenced: scenario.dependency }),
      };
      const skipped = deps.isInterrupted() ? "the run was stopped"
        : stopReason ?? findNoTarget(scenario, base, results);
      const hasWorked = results.some(({ verdict }) => verdict?.faults.length);
      let [running, verdict] = skipped === undefined ? await run(drill, position) : [];
      const judge = (own: DrillVerdict) => resultOf(named, own, { earlier: results, isAccepted: deps.isAccepted });
      for (let attempt = 1; verdict !== undefined && attempt < attemptsMax && !deps.isInterrupted(); attempt++) {
        const gap = gapOf(judge(verdict));
        if (gap === undefined) break;
        const reason = hasNotBegun(verdict) && hasWorked ? "The service fails without a fault"
          : gap.limitedBy === "machine" ? (repeats++ < repeatsMax ? "The machine was overloaded" : undefined)
          : attempt === 1 && hasRelapsed(verdict) ? "Users were slow or failed again just as the scenario ended"
          : undefined;
        if (reason === undefined) break;
        const advice = gap.limitedBy === "machine" ? ` ${overloadAdvice}` : "";
        deps.report(`${reason}, so the service is restarted and the scenario runs again.${advice}`);
        await kept.stop();
        [running, verdict] = await run(drill, position);
      }
      const result = verdict === undefined ? { ...named, untested: skipped } : judge(verdict);
      results.push(result);
      deps.onResult(result, running, kept);
      if (verdict === undefined) continue;
      history = running?.history?.();
      if (scenario.file === "az-1-loses-power") losses.push({ zone: scenario.zone as string, verdict });
      if (hasNotBegun(verdict)) stopReason = "the service does not work without a fault";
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
  { needsInstances }: Scenario, { service }: Drill, earlier: readonly ScenarioResult[],
): string | undefined {
  if (needsInstances) return hasInstances(service) ? undefined : "no fault reaches a service with `url`";
  const verdicts = earlier.flatMap(({ verdict }) => verdict ?? []);
  return verdicts.some(({ outcome }) => outcome !== "none") && verdicts.every(({ stats }) => stats.calls === 0)
    ? "no program calls DynamoDB" : undefined;
}

function hasNotBegun({ faults, limitedBy }: DrillVerdict): boolean {
  return faults.length === 0 && limitedBy !== "machine";
}

/** A scenario ends as soon as users seem to have recovered, and the requests then in progress may contradict that. */
function hasRelapsed({ assertions, users }: DrillVerdict): boolean {
  return users?.recoveryMs === null &&
    assertions.some(({ kind, result }) => kind === "userRecovery" && result === "untested");
}

/** A dead worker or a poisoned cache fails no user, but would become the steady state of the next scenario. */
function describeDamage({ users, faults }: DrillVerdict): string | undefined {
  if (faults.length === 0) return undefined;
  if (users?.recoveryMs === null || users?.absent?.length) return "has not recovered";
  if (users?.awaited !== undefined) return "has not replaced a broken connection";
  return users?.findings.some(({ type, level }) => level === "error" && /^(never completed|wrong|stale)$/.test(type))
    ? "may have kept a wrong state" : undefined;
}

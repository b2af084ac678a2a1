// Runs one timed scenario until an attempt settles it (attempts.ts). Between attempts it lowers the rate on an
// overloaded machine, and restarts a service that has been left broken.
import { seedMax } from "@azimuth/faults/catalog.ts";
import {
  concludeAttempts,
  findRepeatReason,
  wasOverloaded,
  type Attempt,
  type RepeatReason,
} from "../../judge/all/attempts.ts";
import { hasChosenRate, rateOf } from "../../judge/all/rates.ts";
import type { DrillVerdict } from "../../judge/drill-verdict.ts";
import { durationOf } from "../../measure/raised-latency.ts";
import { overloadAdvice, textByReason } from "../../report/all/attempts-wording.ts";
import type { Drill } from "../../spec/drill.ts";
import { slowMs, workerSteadyMsMax } from "../../spec/thresholds.ts";
import type { DrillDeps } from "../drill-deps.ts";
import type { KeptService } from "../service/kept-service.ts";
import type { RunningDrill } from "../timed/run-drill.ts";

export interface RunnerDeps {
  readonly drillDeps: DrillDeps;
  /** Starts a drill, and shows its progress. */
  start(deps: DrillDeps, drill: Drill, position: number): RunningDrill;
  /** Is told of each attempt that another follows. `position` counts the attempts from 0. */
  onRepeat?(attempt: Attempt, position: number, running: RunningDrill): void;
  /** Whether a problem needs no confirmation. */
  isKnown?(key: string): boolean;
  /** Whether the attempts of a scenario so far may have missed the problem that is being rechecked. */
  mayHaveMissed?(verdicts: readonly DrillVerdict[]): boolean;
  /** Reports progress. */
  report(message: string): void;
  isInterrupted(): boolean;
}

export interface RunScenario {
  readonly attempts: readonly Attempt[];
  readonly verdict: DrillVerdict;
  /** The drill of the last attempt. */
  readonly running: RunningDrill;
}

/** The repetitions of one scenario for each reason. Those that lower the rate are not counted. */
const repeatsMax: Readonly<Record<RepeatReason, number>> = { overload: 2, start: 2, timing: 2, relapse: 2, rarity: 3 };
/** The distance between the seeds of two attempts. A change would give a printed seed another meaning. */
const seedStep = 15;

export class ScenarioRunner {
  readonly #deps: RunnerDeps;
  readonly #kept: KeptService;
  readonly #seed: number;
  readonly #verdicts: DrillVerdict[] = [];
  #runs = 0;
  #reportedRate: number | undefined;

  constructor(deps: RunnerDeps, kept: KeptService, seed: number) {
    this.#deps = deps;
    this.#kept = kept;
    this.#seed = seed;
  }

  async run(drill: Drill, position: number): Promise<RunScenario> {
    const { drillDeps, isKnown = () => false } = this.#deps;
    const { rateChoice } = this.#kept;
    const context = { all: this.#verdicts, isKnown };
    const [attempts, left] = [[] as Attempt[], { ...repeatsMax }];
    rateChoice.release();
    for (;;) {
      const running = this.#deps.start({ ...drillDeps, keptService: this.#kept }, this.prepare(drill), position);
      const verdict = await running.verdict;
      this.#verdicts.push(verdict);
      this.#reportRate(verdict);
      const mayHaveMissed = this.#deps.mayHaveMissed?.([...attempts.map((each) => each.verdict), verdict]);
      const reason = findRepeatReason(verdict, context) ?? (mayHaveMissed ? "rarity" : undefined);
      attempts.push({ verdict, reason });
      const isSlowStart = reason === "start" && hasSlowRequests(running);
      const isLowered = (reason === "overload" || isSlowStart) && hasChosenRate(drill) && rateChoice.lower();
      // A service that has worked may fail a start by chance, as when its instances race.
      const mayImprove = reason !== "start" || isSlowStart || this.#verdicts.some(({ faults }) => faults.length > 0);
      if (reason === undefined || !mayImprove || this.#deps.isInterrupted() || (!isLowered && left[reason]-- === 0)) {
        return { attempts, running, verdict: concludeAttempts(attempts, context) };
      }
      this.#deps.onRepeat?.({ verdict, reason }, attempts.length - 1, running);
      // A restart would make a slow service cold again, and a busy machine busier.
      const restarts =
        !this.#kept.isRunning || (reason === "start" && !isSlowStart) || describeDamage(verdict) !== undefined;
      this.#deps.report(
        `${textByReason[reason]}, so ${restarts ? "the service is restarted and " : ""}the scenario ` +
          `runs again.${reason === "overload" && !isLowered ? ` ${overloadAdvice(drill)}` : ""}`,
      );
      if (restarts) await this.#kept.stop();
    }
  }

  /** Gives a drill its own seed, so that no two send the same ids. Only the first has the setup. */
  prepare(drill: Drill): Drill {
    const seed = (this.#seed + seedStep * this.#runs++) % (seedMax + 1);
    const steadyMs = Math.max(drill.steadyMs, neededSteadyMsAfter(this.#verdicts));
    return { ...drill, seed, steadyMs, setup: this.#runs === 1 ? drill.setup : undefined };
  }

  #reportRate({ drill, users }: DrillVerdict): void {
    const rate = rateOf(drill);
    if (!hasChosenRate(drill) || !users?.requests || rate === this.#reportedRate) return;
    this.#deps.report(`The rate is ${this.#reportedRate === undefined ? "" : "now "}${rate} requests/s.`);
    this.#reportedRate = rate;
  }
}

/** Returns the time in which the slowest worker completes enough requests for a comparison, or 0 if none was slow. */
export function neededSteadyMsAfter(verdicts: readonly DrillVerdict[]): number {
  const checks = verdicts.filter((each) => !wasOverloaded(each)).flatMap(({ users }) => users?.checks ?? []);
  return Math.min(workerSteadyMsMax, Math.max(0, ...checks.map(({ neededSteadyMs = 0 }) => neededSteadyMs)));
}

function hasSlowRequests(running: RunningDrill): boolean {
  const { service, times, limitedBy } = running.history?.() ?? {};
  return (
    limitedBy === "application" &&
    service?.requests.some((each) => each.began >= (times?.began ?? 0) && durationOf(each) > slowMs) === true
  );
}

/** A dead worker or a poisoned cache fails no user, but would become the steady state of the next scenario. */
export function describeDamage({ users, faults }: DrillVerdict): string | undefined {
  if (faults.length === 0) return undefined;
  if (users?.recoveryMs === null || users?.absent?.length) return "has not recovered";
  if (users?.awaited !== undefined) return "has not replaced a broken connection";
  return users?.findings.some(({ type, level }) => level === "error" && /^(never completed|wrong|stale)$/.test(type))
    ? "may have kept a wrong state"
    : undefined;
}

// The search itself: each job takes the next planned run, and a run with a problem is confirmed before it is reported.
// Confirmation has three steps. The run is repeated. A pair of faults is reduced to one if that is enough. Then a run
// without faults must still agree with the baseline (the earlier runs without faults), because the clock or chance may
// have changed the outcome.
import { sleep } from "@azimuth/harness/sleep.ts";
import { mayComeFrom, nameText, type Call } from "../calls/call.ts";
import { callTitle } from "../calls/describe-call.ts";
import { isInShard } from "../calls/shards.ts";
import { differOnlyInNumbers } from "../compare/output-model.ts";
import type { AppliedTolerance } from "../compare/tolerances.ts";
import type { ExploreAttempt, ExploreFaultKind, ExploreFinding } from "../explore-types.ts";
import { planId, type RunPlan } from "../faults/fault-catalog.ts";
import { serialSchedule } from "../faults/scheduling.ts";
import type { RacePlan, RaceTarget } from "../races/plan-races.ts";
import type { RaceSearch } from "../races/race-search.ts";
import { serialOrder, type Baseline } from "./baseline.ts";
import { describeFinding, effectKey } from "./finding.ts";
import { callNotMade } from "./inject.ts";
import {
  attemptOf, countFaults, isProblem, setAside, type Evaluation, type Problem, type Trial,
} from "./evaluation.ts";
import { planPairs, planPersistent, planRaceRun, planRuns, shapeKey, type PlannedRun } from "./plan-runs.ts";
import { hasPassed, type Runner } from "./runner.ts";
import { planScriptRaces, scriptRaceRunner } from "./script-races.ts";
import { runTrial } from "./trial.ts";

export interface SearchScope {
  /** The faults that screening suggests to try first. */
  readonly suspects?: RunPlan["faults"] | undefined;
  readonly kinds: readonly ExploreFaultKind[];
  /** Runs that are normally omitted are made too, as far as this percentage needs them. */
  readonly minCoverage: number;
  readonly changedFiles: ReadonlySet<string> | undefined;
  readonly shard?: string | undefined;
  readonly races: RaceSearch;
  readonly now: number;
}

export interface SearchListener {
  isAccepted(key: string): boolean;
  onFinding(finding: ExploreFinding): void;
  onRun(activity: string): void;
}

/** Runs without faults have begun to fail, so the baseline no longer describes the command. */
export class BaselineOutdated extends Error {
  override readonly name = "BaselineOutdated";
}

/** A suspect that awaits its confirmation. */
interface Deferred {
  readonly id: string;
  readonly trial: Trial;
  /** The size of the baseline that it was compared with. */
  readonly references: number;
}

const repetitionsMax = 2;
/** After this many extensions of the baseline for one run, its outcome counts as too variable to compare. */
const extensionsMax = 3;
/** A slowed run takes at least this much longer, so that a duration in whole seconds changes. */
const slowdownMsMin = 1_100;

export class Search {
  readonly baseline: Baseline;
  readonly #kinds: readonly ExploreFaultKind[];
  readonly #minCoverage: number;
  readonly #races: RaceSearch;
  readonly #runByTarget: ReadonlyMap<RaceTarget, PlannedRun>;
  readonly #omitted: PlannedRun[];
  readonly #listener: SearchListener;
  readonly #waiting: PlannedRun[];
  readonly #deferred = new Map<PlannedRun, Deferred>();
  readonly #stuckShapes = new Set<string>();
  readonly #plannedPairs = new Set<string>();
  /** The `shapeKey`s of runs that found a violation. Later occurrences are not tried. */
  readonly #violated = new Set<string>();
  readonly #findingByKey = new Map<string, ExploreFinding>();
  readonly planned: PlannedRun[];
  readonly attempts = new Map<PlannedRun, ExploreAttempt>();
  readonly tolerances: AppliedTolerance[] = [];
  /** The ids of the runs that are being confirmed. Those that remain when the search stops forbid a pass. */
  readonly unconfirmed = new Set<string>();
  #hasRace = false;

  constructor(baseline: Baseline, scope: SearchScope, listener: SearchListener) {
    const { kinds, minCoverage, changedFiles, suspects } = scope;
    this.baseline = baseline;
    this.#kinds = kinds;
    this.#minCoverage = minCoverage;
    this.#listener = listener;
    this.#races = scope.races;
    const isSelected = (call: Call): boolean =>
      mayComeFrom(call, changedFiles) && isInShard(baseline.profile.sites.siteOf(call), scope.shard);
    const races = planScriptRaces(baseline, { kinds, isSelected, now: scope.now });
    this.#runByTarget =
      new Map(races.flatMap((race) => race.targets.map((target) => [target, planRaceRun(baseline, race, target)])));
    const runs = planRuns(baseline, kinds, suspects).filter(({ call }) => isSelected(call));
    this.planned = [...runs, ...this.#runByTarget.values()];
    this.#waiting = [
      ...runs.filter(({ omitted }) => omitted === undefined),
      ...races.flatMap(({ targets }) => this.#runByTarget.get(targets[0] as RaceTarget) ?? []),
    ];
    this.#omitted = this.planned.filter(({ omitted }) => omitted !== undefined);
  }

  get findings(): readonly ExploreFinding[] {
    return [...this.#findingByKey.values()];
  }

  /** The number of runs, with the omitted ones that the minimum coverage needs. */
  get total(): number {
    const { length } = this.planned;
    return Math.max(length - this.#omitted.length, Math.ceil((this.#minCoverage * length) / 100));
  }

  /** Resolves when no run is waiting. Several jobs may work at the same time, each with its own runner. */
  async work(runner: Runner): Promise<void> {
    for (let run = this.#next(); run !== undefined; run = this.#next()) {
      const kinds = run.faults.map(({ kind }) => kind);
      const isRace = kinds.length === 0 || kinds.includes("hold");
      const plan: RunPlan = { faults: run.faults, isSerial: this.#hasRace && !isRace };
      this.#listener.onRun(kinds.length === 0 ? "no fault" : `${kinds.join(" + ")} at ${callTitle(run.call)}`);
      if (run.race !== undefined) {
        await this.#tryRaces(runner, run.race);
        continue;
      }
      const known = kinds.length === 0 && this.#hasRace ? "a race is already reported"
        : this.#violated.has(shapeKey(run)) ? "a call of this shape already has a violation" : undefined;
      const deferred = this.#deferred.get(run);
      this.#deferred.delete(run);
      this.unconfirmed.delete(deferred?.id ?? "");
      const evaluation: Evaluation | "deferred" = known === undefined ? await this.#try(runner, run, plan, deferred)
        : { result: "untested", reason: known, isNeedless: true };
      if (evaluation === "deferred") continue;
      if (evaluation.result === "violation") this.#violated.add(shapeKey(run));
      if (isRace && isProblem(evaluation) && this.baseline.profile.isSerial) this.#hasRace = true;
      if ("tolerances" in evaluation) this.tolerances.push(...evaluation.tolerances ?? []);
      this.attempts.set(run, attemptOf(plan, evaluation));
    }
  }

  /** Lets every job end after its current run. */
  abandon(): void {
    this.#waiting.length = 0;
    this.#omitted.length = 0;
    this.#deferred.clear();
  }

  /** Runs the command without faults. Returns false if the baseline did not expect the outcome, and extends it. */
  async control(runner: Runner): Promise<boolean> {
    const { baseline } = this;
    const { profile } = baseline;
    const outcome = await runner.runClean(profile.mode, (session) => {
      const order = serialOrder(profile, baseline.referenceCount);
      if (profile.isSerial) session.interceptors = [serialSchedule(runner.clock, session, order)];
    });
    if (!hasPassed(outcome)) throw new BaselineOutdated();
    const isExpected = baseline.data.compare(baseline.comparable(outcome.changes)).anomalies.length === 0 &&
      baseline.compareOutput(outcome.execution.stdout).missing.length === 0;
    if (!isExpected && profile.concurrency.workers === 1 && runner.settings.hasSetup && !profile.mode.runsSetup) {
      throw new BaselineOutdated();
    }
    baseline.addReference(outcome);
    return isExpected;
  }

  #next(): PlannedRun | undefined {
    const [suspect] = this.#firstRunsLeft() === 0 ? this.#deferred.keys() : [];
    if (suspect !== undefined) return suspect;
    if (this.#waiting.length > 0) return this.#waiting.sort((one, other) => one.priority - other.priority).shift();
    const { tried, planned } = countFaults([...this.attempts.values()]);
    return 100 * tried < this.#minCoverage * (planned + this.#omitted.length) ? this.#omitted.shift() : undefined;
  }

  #firstRunsLeft(): number {
    return this.#waiting.filter(({ isFirstOfSite }) => isFirstOfSite).length;
  }

  async #tryRaces(runner: Runner, race: RacePlan): Promise<void> {
    const planOf = (target: RaceTarget): RunPlan =>
      ({ faults: this.#runByTarget.get(target)?.faults ?? [], isSerial: false });
    const runs = scriptRaceRunner(runner, this.baseline, (target, isOpen) =>
      void this.unconfirmed[isOpen ? "add" : "delete"](planId(planOf(target))));
    for await (const [target, { evaluation, finding }] of this.#races.outcomes(race, runs)) {
      if ("tolerances" in evaluation) this.tolerances.push(...evaluation.tolerances ?? []);
      this.attempts.set(this.#runByTarget.get(target) as PlannedRun, attemptOf(planOf(target), evaluation));
      if (finding === undefined || this.#findingByKey.has(finding.key)) continue;
      this.#findingByKey.set(finding.key, finding);
      this.#listener.onFinding(finding);
    }
  }

  /** A suspect waits until every call site has had a fault, because its confirmation takes runs. */
  async #try(runner: Runner, run: PlannedRun, plan: RunPlan, deferred?: Deferred): Promise<Evaluation | "deferred"> {
    // A race is confirmed at once, because it would blur the results of other faults.
    const mayDefer = deferred === undefined && plan.faults.some(({ kind }) => kind !== "hold");
    for (let extensions = 0; extensions < extensionsMax; extensions++) {
      const isCurrent = extensions === 0 && deferred?.id === planId(plan) &&
        deferred.references === this.baseline.referenceCount;
      let trial = isCurrent ? deferred.trial : await this.#trial(runner, plan);
      // Under concurrency or polling, the same occurrence may come in one run and not in the next.
      if (trial.injection.untested === callNotMade) trial = await this.#trial(runner, plan);
      if (!isProblem(trial.evaluation)) {
        if (trial.evaluation.result !== "untested") this.#addPairs(run, trial);
        return trial.evaluation;
      }
      this.unconfirmed.add(planId(plan));
      // Suspects are confirmed in the order in which they were found.
      if (mayDefer && (this.#firstRunsLeft() > 0 || this.#deferred.size > 0)) {
        this.#deferred.set(run, { id: planId(plan), trial, references: this.baseline.referenceCount });
        return "deferred";
      }
      const evaluation = await this.#confirm(runner, plan, trial, trial.evaluation);
      this.unconfirmed.delete(planId(plan));
      if (evaluation !== undefined) return evaluation;
    }
    return { result: "untested", reason: "the outcome varies too much without faults" };
  }

  /** Returns undefined if the baseline was extended, so that the run must be evaluated again. */
  async #confirm(runner: Runner, plan: RunPlan, trial: Trial, problem: Problem): Promise<Evaluation | undefined> {
    const { profile } = this.baseline;
    const { naming } = profile;
    let finding = describeFinding(plan, trial.injection, problem, profile);
    const known = this.#findingByKey.get(finding.key);
    if (known !== undefined) {
      this.#findingByKey.set(known.key, { ...known, sameEffect: [...new Set([...known.sameEffect, finding.id])] });
      return problem;
    }
    if (!await this.control(runner) || await this.#learnDurations(runner, trial, problem)) return undefined;
    const repeat = async (other: RunPlan): Promise<ExploreFinding | undefined> => {
      const { injection, evaluation } = await this.#trial(runner, other);
      const isSame = isProblem(evaluation) && evaluation.symptom === problem.symptom;
      return isSame ? describeFinding(other, injection, evaluation, profile) : undefined;
    };
    let repeated: ExploreFinding | undefined;
    for (let count = 0; count < repetitionsMax && repeated === undefined; count++) repeated = await repeat(plan);
    if (repeated === undefined) return setAside([{ name: "not-repeated", subject: problem.summary }]);
    // The first fault of a pair is known to be harmless alone.
    if (plan.faults.length > 1) finding = await repeat({ ...plan, faults: plan.faults.slice(1) }) ?? finding;
    if (!this.#findingByKey.has(finding.key)) {
      const keys = [finding.key, ...(problem.also ? [effectKey(trial.injection.faults, problem.also, naming)] : [])];
      finding = { ...finding, isAccepted: finding.level === "difference" && keys.some(this.#listener.isAccepted) };
      this.#findingByKey.set(finding.key, finding);
      this.#listener.onFinding(finding);
    }
    return problem;
  }

  /**
   * A number in the output may be a duration, which the fault has lengthened. This makes a run in which the call is
   * only slow. If it changes numbers too, the baseline masks them, and the result is true.
   */
  async #learnDurations(runner: Runner, { injection }: Trial, { symptom, lines }: Problem): Promise<boolean> {
    const { baseline } = this;
    const { mode, naming, concurrency } = baseline.profile;
    const target = injection.faults[0]?.call.names[naming];
    // Among concurrent workers a delay is a fault itself.
    if (symptom !== "output-differs" || target === undefined || concurrency.workers > 1) return false;
    if (!differOnlyInNumbers(lines?.expected ?? [], lines?.found ?? [])) return false;
    const delayMs = slowdownMsMin + Math.max(0, injection.execution.durationMs - baseline.cleanMs);
    const outcome = await runner.runClean(mode, (session) => {
      session.interceptors = [async ({ names }, next, attempt) => {
        if (attempt === 1 && nameText(names[naming]) === nameText(target)) await sleep(runner.clock, delayMs);
        return next();
      }];
    });
    const { missing, additional } = baseline.compareOutput(outcome.execution.stdout);
    const isOnlySlow = hasPassed(outcome) && differOnlyInNumbers(missing, additional) &&
      baseline.data.compare(baseline.comparable(outcome.changes)).anomalies.length === 0;
    if (isOnlySlow) baseline.addSlowOutput(outcome.execution.stdout);
    return isOnlySlow;
  }

  #trial(runner: Runner, plan: RunPlan): Promise<Trial> {
    return runTrial({ runner, baseline: this.baseline, stuckShapes: this.#stuckShapes }, plan);
  }

  #addPairs(run: PlannedRun, { injection }: Trial): void {
    const { baseline } = this;
    const pairs = planPairs(baseline, this.#kinds, run, injection);
    for (const pair of [...planPersistent(baseline, run, injection), ...pairs]) {
      if (this.#plannedPairs.has(shapeKey(pair))) continue;
      this.#plannedPairs.add(shapeKey(pair));
      this.planned.push(pair);
      this.#waiting.push(pair);
    }
  }
}

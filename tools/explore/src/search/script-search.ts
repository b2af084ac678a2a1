// The search of a script or a single test, with one fault or a pair in each run: it measures the baseline, and then
// searches or replays. It starts again with the setup before every run if the baseline becomes outdated.
import { sleep } from "@azimuth/harness/sleep.ts";
import { CallSites } from "../calls/call-sites.ts";
import { nameText, type Call } from "@azimuth/problems/calls/call.ts";
import { describeCall } from "../calls/describe-call.ts";
import type { AppliedTolerance } from "../compare/tolerances.ts";
import { ExploreError } from "../explore-error.ts";
import type { ExploreCall, ExploreFinding, ExploreReport } from "../explore-types.ts";
import { planId, type PlannedFault, type RunPlan } from "../faults/fault-catalog.ts";
import { noRaceText, raceKinds } from "../races/plan-races.ts";
import { baselineTolerances, coverageOf, maskedOf, notesOf } from "../report/build-report.ts";
import { suiteLimits } from "../report/suite-limits.ts";
import { allSettled } from "../suite/scheduler.ts";
import type { Baseline } from "./baseline.ts";
import { attemptOf, type Evaluation } from "./evaluation.ts";
import { describeFinding } from "./finding.ts";
import { runFirst, spreadMs, type FirstRun } from "./first-run.ts";
import { measureBaseline } from "./measure-baseline.ts";
import { isUseful } from "./plan-runs.ts";
import { replay, replayOnce, type Replayed } from "./replay.ts";
import { hasPassed, type Mode, type Outcome, type Runner } from "./runner.ts";
import { screen } from "./screen.ts";
import { planScriptRaces, scriptRaceRunner, scriptRaceSearch } from "./script-races.ts";
import type { SearchContext, SearchSummary } from "./search-context.ts";
import { BaselineOutdated, Search } from "./search.ts";

export class ScriptSearch {
  readonly #context: SearchContext;
  readonly #runner: Runner;
  #tolerances: readonly AppliedTolerance[] = [];
  #coverage: ExploreReport["coverage"] = [];
  #baseline: Baseline | undefined;
  #search: Search | undefined;

  constructor(context: SearchContext, runner: Runner) {
    this.#context = context;
    this.#runner = runner;
  }

  async search(first: FirstRun): Promise<void> {
    try {
      await this.#searchFrom(first);
    } catch (error) {
      if (!(error instanceof BaselineOutdated)) throw error;
      // The setup may have written timestamps, such as a lease, that have grown old during the search.
      if (!this.#runner.settings.hasSetup || this.#baseline?.profile.mode.runsSetup === true) throw flakyError();
      const anew = await runFirst(this.#runner, { ...first.mode, runsSetup: true });
      await this.#searchFrom(anew).catch((again: unknown) => {
        throw again instanceof BaselineOutdated ? flakyError() : again;
      });
    }
  }

  async replay(first: FirstRun, plan: RunPlan, isInteractive: boolean): Promise<void> {
    const baseline = await this.#measure(first);
    const [fault] = plan.faults;
    if (baseline === undefined) return;
    if (fault !== undefined && raceKinds.includes(fault.kind)) await this.#replayRace(baseline, fault, isInteractive);
    else await this.#replay(plan, () => replay(this.#runner, baseline, plan, isInteractive));
  }

  /** Starts the command only once, as a debugger needs it. */
  replayOnce(mode: Mode, plan: RunPlan, isInteractive: boolean): Promise<void> {
    return this.#replay(plan, () => replayOnce(this.#runner, mode, plan, isInteractive));
  }

  summary(pending: string): SearchSummary {
    const [search, baseline] = [this.#search, this.#baseline];
    const limits = baseline?.profile.isTestSuite
      ? suiteLimits(this.#context.options, { injects: (kind) => isUseful(baseline, kind), triesErrorHandling: true })
      : [];
    return {
      coverage: search === undefined ? this.#coverage : coverageOf(search, pending),
      tolerances: [...(baseline ? baselineTolerances(baseline) : []), ...(search?.tolerances ?? this.#tolerances)],
      callsBySite:
        search &&
        Map.groupBy(
          search.planned.map(({ call }) => call),
          (call) => search.baseline.profile.sites.siteOf(call).id,
        ),
      masked: baseline ? maskedOf(baseline) : [],
      notes: baseline ? [...notesOf(baseline, this.#runner.settings.check !== undefined), ...limits] : [],
    };
  }

  async #measure(first: FirstRun, second?: Outcome): Promise<Baseline | undefined> {
    const measured = await measureBaseline(this.#runner, first, (activity) => this.#prepare(activity), second);
    if (measured.kind === "baseline") return (this.#baseline = measured.baseline);
    const { execution, check } = measured.outcome;
    const finding = describeFinding(
      { faults: [], isSerial: false },
      { execution, faults: [] },
      {
        result: "violation",
        symptom: "check-failed",
        items: [],
        ...(check === undefined ? {} : { check }),
        summary: "The check passes before the command and fails after it, without any fault.",
      },
      { naming: "name", sites: new CallSites(execution.calls, [], "name") },
    );
    const fix = "Fix the command or the check first. Faults are tried once a clean run passes.";
    this.#context.findings.add({ ...finding, fix });
    return undefined;
  }

  async #searchFrom(first: FirstRun): Promise<void> {
    const {
      clock,
      options: { jobs = 1 },
    } = this.#context;
    this.#prepare("clean run 2");
    await sleep(clock, first.began + spreadMs - clock.now());
    const second = hasPassed(first.outcome) ? await this.#runner.runClean(first.mode) : undefined;
    this.#prepare("many faults in one run");
    const suspects = second && (await screen(this.#context, this.#runner, first, second));
    const baseline = await this.#measure(first, second);
    if (baseline === undefined) return;
    const search = (this.#search = new Search(this.#context, baseline, suspects));
    const otherJobs = Array.from({ length: Math.min(jobs, search.total) - 1 }, () => this.#addJob(search));
    await allSettled(
      [search.work(this.#runner), ...otherJobs].map((job) =>
        job.catch((error: unknown) => {
          search.abandon();
          throw error;
        }),
      ),
    );
  }

  async #addJob(search: Search): Promise<void> {
    const runner = await this.#context.addRunner(this.#runner);
    await search.control(runner).catch((error: unknown) => {
      throw error instanceof BaselineOutdated
        ? new ExploreError(
            "The command fails or changes its outcome when " +
              "copies run concurrently, probably because they share a file or a port. Run it without --jobs.",
          )
        : error;
    });
    await search.work(runner);
  }

  async #replay(plan: RunPlan, run: () => Promise<Replayed>): Promise<void> {
    const activity = `replaying ${planId(plan)}`;
    this.#context.onProgress({ phase: "search", activity, done: 0, total: 1, remainingMs: null });
    const {
      finding,
      sites,
      trial: { injection, evaluation },
    } = await run();
    const [call = injection.execution.calls[0]] = injection.faults.map((fault) => fault.call);
    this.#settleReplay(plan, call && describeCall(call, sites), evaluation, finding);
  }

  async #replayRace(baseline: Baseline, fault: PlannedFault, isInteractive: boolean): Promise<void> {
    const { naming, sites } = baseline.profile;
    const isSelected = ({ names }: Call): boolean => nameText(names[naming]) === nameText(fault.target);
    const [race] = planScriptRaces(baseline, { kinds: [fault.kind], isSelected, now: this.#context.clock.wallNow() });
    if (race === undefined) throw new ExploreError(noRaceText);
    const runs = scriptRaceRunner(this.#runner, baseline, isInteractive);
    const outcomes = scriptRaceSearch(this.#context, baseline).outcomes(race, runs);
    for await (const [{ write }, { evaluation, finding }] of outcomes) {
      this.#settleReplay({ faults: [fault], isSerial: false }, describeCall(write, sites), evaluation, finding);
    }
  }

  #settleReplay(plan: RunPlan, call: ExploreCall | undefined, evaluation: Evaluation, finding?: ExploreFinding): void {
    if ("tolerances" in evaluation) this.#tolerances = evaluation.tolerances ?? [];
    this.#coverage = call ? [{ call, attempts: [attemptOf(plan, evaluation)] }] : [];
    if (finding !== undefined) this.#context.findings.add(finding);
    if (evaluation.result === "untested") throw new ExploreError(`The replay has no result: ${evaluation.reason}.`);
  }

  #prepare(activity: string): void {
    this.#context.onProgress({ phase: "baseline", activity, done: 0, total: 0, remainingMs: null });
  }
}

function flakyError(): ExploreError {
  return new ExploreError(
    "The command or the check began to fail without any fault. It is flaky, or it keeps state " +
      "outside DynamoDB that --setup must reset.",
  );
}

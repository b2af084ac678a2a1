// The search of a test suite. It puts many faults into each run, and reduces each failure afterwards:
//
//   record.ts   the tests and their calls, without faults      compare.ts   each test against its clean runs
//   plan.ts     the faults for each call site                  confirm.ts   a failure with one or two faults
//   run.ts      selected tests with those faults               describe.ts  the finding
//
// file-search.ts takes one file through the stages, suite-races.ts tries races, and scheduler.ts lets them share runs.
import { countText } from "@azimuth/foundation/text/words.ts";
import { CallSites } from "../calls/call-sites.ts";
import { isItemCall, nameText, type Call } from "@azimuth/problems/calls/call.ts";
import { describeCall } from "../calls/describe-call.ts";
import { ExploreError } from "../explore-error.ts";
import type { ExploreAttempt } from "../explore-types.ts";
import type { RunPlan } from "../faults/fault-catalog.ts";
import { noRaceText, planRaces, raceKinds, type RacePlan } from "../races/plan-races.ts";
import { runNotes } from "../report/build-report.ts";
import { suiteLimits } from "../report/suite-limits.ts";
import { entriesText, unconfirmedReasons } from "../report/wording.ts";
import { callWithoutTests } from "@azimuth/problems/calls/call-log.ts";
import type { Execution } from "../sandbox/sandbox.ts";
import { countFaults } from "../search/evaluation.ts";
import { RunOrder } from "../search/run-order.ts";
import type { Runner } from "../search/runner.ts";
import type { SearchContext, SearchSummary } from "../search/search-context.ts";
import { accountsOf, callReasons, type Accounts } from "./accounts.ts";
import { writesWithCallerOptions } from "./caller-options.ts";
import { mostLikely } from "./confirm.ts";
import { describeTestFinding } from "./describe.ts";
import { estimateSearch, runsPerConfirmation, type Estimate } from "./estimate.ts";
import { FileSearch } from "./file-search.ts";
import { isInScope, planSuite, suiteFault, suiteKinds, type PlanScope, type SuiteFault } from "./plan.ts";
import type { RecordedTest, Recording } from "./record.ts";
import { SuiteResults } from "./results.ts";
import { runTests } from "./run.ts";
import { allSettled, Scheduler, type ScheduledRequest } from "./scheduler.ts";
import { sitesPagedByCaller } from "./single-pages.ts";
import { raceFaults, SuiteRaces } from "./suite-races.ts";
import { wholeSuite } from "./test-runs.ts";

const filesShown = 20;

export class SuiteSearch {
  readonly #context: SearchContext;
  readonly #recording: Recording;
  readonly #sites: CallSites;
  readonly #results: SuiteResults;
  readonly #searchByFile: ReadonlyMap<string, FileSearch>;
  /** The faults that are tried only if a budget or a minimum coverage asks for more. */
  #reserve: readonly SuiteFault[] = [];
  readonly #scheduler: Scheduler;
  #races: SuiteRaces | undefined;
  #ignoresSelection = false;

  constructor(context: SearchContext, recording: Recording, runners: readonly Runner[]) {
    const { clock, options } = context;
    const { tests, sample } = recording;
    const names = new Set(sample.calls.flatMap(({ tableNames }) => tableNames));
    const hasFixedNames = tests.every(({ references }) =>
      references.every(({ calls }) => calls.every(({ tableNames }) => tableNames.every((name) => names.has(name)))),
    );
    const sites = new CallSites(sample.calls, sample.tests.files, hasFixedNames ? "name" : "schema", options.testCode);
    const results = new SuiteResults({
      findings: context.findings,
      describe: (comparison, symptom) => describeTestFinding({ ...context, sites }, comparison, symptom),
    });
    const shared = {
      sites,
      results,
      roles: options,
      now: () => clock.wallNow(),
      scheduler: new Scheduler(clock, new RunOrder(context.leftMs), runners, (...run) => this.#run(...run)),
      optionalWrites: writesWithCallerOptions(sample.calls, sites),
      pagingSites: sitesPagedByCaller(sample.calls, sites),
    };
    this.#context = context;
    this.#scheduler = shared.scheduler;
    this.#recording = recording;
    this.#sites = sites;
    this.#results = results;
    this.#searchByFile = new Map(
      [...Map.groupBy(tests, ({ file }) => file)].map(([file, own]) => [file, new FileSearch(shared, own)]),
    );
  }

  /** The estimated number of runs that a stopped search lacks to try every kind of fault at every call site. */
  get runsLeft(): number {
    const results = this.#results;
    const suspected = new Set(this.#suspects().map(({ target }) => target));
    const open = results.planned.filter((fault) => results.isOpen(fault) && !suspected.has(fault.target));
    const [all = 0, left = 0] = [results.planned, open].map((own) => new Set(own.map(({ target }) => target)).size);
    const { runs } = estimateSearch(open, this.#recording.tests, this.#recording.second, 1);
    const failures = this.#context.findings.byKey.size + suspected.size;
    // The targets that are left will probably fail as often as the others have.
    const likely = Math.ceil((failures * left) / Math.max(1, all - left));
    return runs + runsPerConfirmation * (suspected.size + Math.min(left, likely));
  }

  async search(): Promise<void> {
    const { budgetMs, minCoverage = 0 } = this.#context.options;
    const { chosen, reserve } = planSuite(this.#recording.tests, this.#sites, scopeOf(this.#context));
    this.#results.planned.push(...chosen);
    this.#reserve = reserve;
    const races = this.#openRaces(racesOf(this.#context, this.#recording.tests, this.#sites));
    await allSettled([this.#searchFiles(chosen), races.search()]);
    // A call that turned out not to be affected, or whose test was left out, is replaced by another.
    await this.#searchFiles(this.#substitutes());
    await this.#searchFiles(reserve, () => {
      if (budgetMs !== undefined) return false;
      const { tried, planned } = countFaults([...this.#attempts("").values()]);
      return 100 * tried >= minCoverage * planned;
    });
  }

  async replay(plan: RunPlan, isInteractive: boolean): Promise<void> {
    const faults = plan.faults.map(({ kind, target }) => {
      const earlier = callWithoutTests(this.#recording.sample.calls, target);
      const isTarget = (call: Call): boolean => call === earlier || nameText(call.nameInTest) === nameText(target);
      const test = this.#recording.tests.find(({ calls }) => calls.some(isTarget));
      if (test === undefined || suiteKinds({ ...this.#context.options, faults: [kind] }).length === 0) {
        throw new ExploreError(
          "The fault was not injected: no passing test makes this call. If you have changed the " +
            "call or renamed its test, its id has changed too; run explore without --replay.",
        );
      }
      return suiteFault(kind, test.calls.find(isTarget) as Call, test, this.#sites);
    });
    const [first] = faults;
    if (first !== undefined && raceKinds.includes(first.kind)) return this.#replayRace(first, isInteractive);
    this.#results.planned.push(...faults);
    await this.#searchByFile.get(faults[0]?.test.file ?? "")?.replay(faults, isInteractive);
  }

  summary(pending: string): SearchSummary {
    const { tolerances, leftOut } = this.#results;
    const { sample, tests, mode } = this.#recording;
    const attemptsByCall = Map.groupBy(this.#attempts(pending), ([{ call }]) => call);
    const searched = new Set(tests.flatMap(({ calls }) => calls));
    const { options } = this.#context;
    const { replay } = options;
    const reached = sample.calls.filter((call) => isItemCall(call) && !call.origin.isFixture);
    // The calls of tests that were left out show which call sites were not tried.
    const missed = new Set(
      replay !== undefined
        ? []
        : reached.filter(
            (call) =>
              !searched.has(call) &&
              !this.#sites.isByTest(call) &&
              isInScope(call, this.#sites, scopeOf(this.#context)),
          ),
    );
    const byTests = reached.filter((call) => this.#sites.isByTest(call));
    const files = [...new Set(byTests.flatMap(({ origin }) => origin.frames[0]?.file ?? []))].sort(
      (one, other) => Number(sample.tests.files.includes(one)) - Number(sample.tests.files.includes(other)),
    );
    const accounts = this.accounts(pending);
    const listed =
      replay !== undefined
        ? []
        : accounts.calls.omitted.filter(
            ({ reason }) =>
              reason === callReasons.fixture || reason === callReasons.leftOut || reason === callReasons.unknownTest,
          );
    const kinds = suiteKinds(options);
    const limits = suiteLimits(options, { injects: (kind) => kinds.includes(kind), triesErrorHandling: false });
    const notes: readonly (readonly [boolean, string])[] = [
      [
        tests[0]?.id === wholeSuite,
        "The runner does not say which test makes a call, so every run has all tests, " +
          "and fixtures receive faults too.",
      ],
      [
        byTests.length > 0,
        `${countText(byTests.length, "call")} received no faults, because the tests' own code makes ` +
          `them, in ${entriesText(files, filesShown)}. If one of these files is the application, ` +
          "use --test-code '!GLOB'.",
      ],
      ...listed.map(
        ({ count, reason, subjects }) =>
          [
            true,
            `${countText(count, "call")} received no faults, because ${reason}: ${entriesText(subjects)}.`,
          ] as const,
      ),
      [
        this.#ignoresSelection,
        "The runner also ran tests that were not selected, which slows the search. JUnit 5 " +
          "needs its launcher in version 1.7 or later, and so Surefire 3.",
      ],
    ];
    return {
      tolerances: [{ name: "test-suite" }, ...tolerances],
      callsBySite: Map.groupBy(searched, (call) => this.#sites.siteOf(call).id),
      masked: [...new Set(tolerances.flatMap(({ name, subject }) => (name === "random-values" && subject) || []))],
      notes: [...notes.filter(([applies]) => applies).map(([, note]) => note), ...runNotes(mode, sample), ...limits],
      coverage: sample.calls
        .filter((call) => attemptsByCall.has(call) || missed.has(call))
        .map((call) => ({
          call: describeCall(call, this.#sites),
          attempts: (attemptsByCall.get(call) ?? []).map(([, attempt]) => attempt),
        })),
      suite: {
        runners: [...sample.tests.runners],
        tests: sample.tests.results.size,
        durationMs: Math.round(sample.durationMs),
        leftOut: [...this.#recording.leftOut, ...[...leftOut].map(([{ id }, reason]) => ({ test: id, reason }))],
        ...(replay === undefined && { accounts: { tests: accounts.tests, calls: accounts.calls } }),
      },
    };
  }

  accounts(pending: string): Accounts {
    const recording = this.#recording;
    const ids = [
      ...recording.leftOut.map(({ test }) => test),
      ...[...this.#results.leftOut.keys()].map(({ id }) => id),
    ];
    const [scope, attempts] = [scopeOf(this.#context), this.#attempts(pending)];
    return accountsOf({ recording, sites: this.#sites, scope, attempts, leftOut: new Set(ids) });
  }

  #openRaces(plans: readonly RacePlan[]): SuiteRaces {
    const [context, recording, sites, results] = [this.#context, this.#recording, this.#sites, this.#results];
    this.#races = new SuiteRaces({ context, recording, sites, results, scheduler: this.#scheduler }, plans);
    results.planned.push(...this.#races.faults);
    return this.#races;
  }

  #replayRace(fault: SuiteFault, isInteractive: boolean): Promise<void> {
    const plans = racesOf(this.#context, this.#recording.tests, this.#sites, fault);
    if (plans.length === 0) throw new ExploreError(noRaceText);
    return this.#openRaces(plans).search(isInteractive);
  }

  /** Returns the probable cause of each unconfirmed failure. */
  #suspects(): readonly SuiteFault[] {
    const causes = [...this.#results.unconfirmed].map(({ faults }) => mostLikely(faults).planned);
    return [...causes, ...(this.#races?.unconfirmed ?? [])];
  }

  #attempts(pending: string): ReadonlyMap<SuiteFault, ExploreAttempt> {
    const injected = [...this.#results.unconfirmed].flatMap(({ faults }) => faults.map(({ planned }) => planned));
    const reasonByFault = new Map<SuiteFault, string>([
      ...injected.map((fault) => [fault, unconfirmedReasons.other] as const),
      ...this.#suspects().map((fault) => [fault, unconfirmedReasons.cause] as const),
    ]);
    const entries = (faults: readonly SuiteFault[], reason: string) =>
      faults.map((fault) => [fault, this.#results.attemptOf(fault, reasonByFault.get(fault) ?? reason)] as const);
    const postponed =
      this.#context.options.budgetMs !== undefined
        ? pending
        : "other calls of this call site come first; --budget gives time for more";
    return new Map([...entries(this.#results.planned, pending), ...entries(this.#reserve, postponed)]);
  }

  #substitutes(): readonly SuiteFault[] {
    const keyOf = ({ kind, target }: SuiteFault): string => `${kind} ${target}`;
    const tried = new Set(
      [...this.#attempts("")].filter(([, { result }]) => result !== "untested").map(([fault]) => keyOf(fault)),
    );
    const open = this.#reserve.filter((fault) => !tried.has(keyOf(fault)) && this.#results.isOpen(fault));
    return [...Map.groupBy(open, keyOf).values()].map((own) => own.at(-1) as SuiteFault);
  }

  #searchFiles(faults: readonly SuiteFault[], isEnough?: () => boolean): Promise<void> {
    return allSettled(
      [...Map.groupBy(faults, ({ test }) => test.file)].map(([file, own]) =>
        (this.#searchByFile.get(file) as FileSearch).search(own, isEnough),
      ),
    );
  }

  async #run(runner: Runner, requests: readonly ScheduledRequest[]) {
    const results = this.#results;
    const faults = requests.flatMap((request) => request.faults);
    const kinds = [...new Set(faults.map(({ kind }) => kind))].join(", ");
    const activity =
      faults.length === 0
        ? "a run without faults"
        : requests[0]?.isConfirmation === true
          ? `confirming ${kinds}`
          : `${countText(faults.length, "fault")} in one run: ${kinds}`;
    this.#context.onProgress({ phase: "search", activity, ...this.#progress(faults), remainingMs: null });
    const run = await runTests(runner, this.#recording, requests);
    results.tolerances.push(...run.tolerances);
    const files = new Set(requests.flatMap(({ tests }) => tests.map(({ file }) => file)));
    this.#ignoresSelection ||=
      requests.every(({ scope }) => scope !== "suite") &&
      [...run.tests.values()].some(({ file, status }) => status === "passed" && !files.has(file));
    return run;
  }

  /** The total includes the further calls that a budget or a minimum coverage asks for, and those of `running`. */
  #progress(running: readonly SuiteFault[]): { done: number; total: number } {
    const [results, { budgetMs, minCoverage = 0 }] = [this.#results, this.#context.options];
    const all = [...results.planned, ...this.#reserve];
    const open = all.filter((fault) => results.isOpen(fault));
    const done = all.length - open.length;
    if (budgetMs !== undefined) return { done, total: all.length };
    const due = new Set([...results.planned, ...running]);
    const { tried, planned } = countFaults(minCoverage === 0 ? [] : [...this.#attempts("").values()]);
    const lacking = Math.min(open.length, Math.ceil((minCoverage * planned) / 100) - tried);
    return { done, total: done + Math.max(lacking, open.filter((fault) => due.has(fault)).length) };
  }
}

/** Estimates the search of the tests of the run `sample`, with the durations of the run `timed`. */
export function estimateSuite(
  context: SearchContext,
  tests: readonly RecordedTest[],
  sample: Execution,
  timed: Execution,
): Estimate {
  const { testCode, jobs = 1 } = context.options;
  const sites = new CallSites(sample.calls, sample.tests.files, "schema", testCode);
  const races = raceFaults(racesOf(context, tests, sites), tests, sites).values();
  return estimateSearch([...planSuite(tests, sites, scopeOf(context)).chosen, ...races], tests, timed, jobs);
}

function racesOf(
  context: SearchContext,
  tests: readonly RecordedTest[],
  sites: CallSites,
  only?: SuiteFault,
): readonly RacePlan[] {
  const scope = scopeOf(context);
  return planRaces(
    tests.flatMap(({ calls }) => calls),
    {
      sites,
      kinds: only ? [only.kind] : scope.kinds,
      now: context.clock.wallNow(),
      isSelected: (write) => (only ? write === only.call : isInScope(write, sites, scope)),
    },
  );
}

function scopeOf({ options, changedFiles }: SearchContext): PlanScope {
  return { kinds: suiteKinds(options), changedFiles, shard: options.shard };
}

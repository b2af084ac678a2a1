// Searches a test suite for races. Each invocation asks the scheduler for its runs, so that one start of the runner
// tries a schedule in many tests.
import type { CallSites } from "../calls/call-sites.ts";
import { invocationsOfScript, invocationsOfTest } from "../races/invocations.ts";
import { planRaces, type RacePlan, type RaceScope, type RaceTarget } from "../races/plan-races.ts";
import { raceRecording, RaceSearch, type RaceRunner } from "../races/race-search.ts";
import type { Call } from "../calls/call.ts";
import type { SearchContext } from "../search/search-context.ts";
import { suiteFault, type SuiteFault } from "./plan.ts";
import type { RecordedTest, Recording } from "./record.ts";
import type { SuiteResults } from "./results.ts";
import { allSettled, type Scheduler } from "./scheduler.ts";
import { wholeSuite } from "./test-runs.ts";

export interface SuiteRaceContext {
  readonly context: SearchContext;
  readonly recording: Recording;
  readonly sites: CallSites;
  readonly results: SuiteResults;
  readonly scheduler: Scheduler;
}

/** Races come after the first runs of the faults that need no failure, and never share a run with other faults. */
const priority = 2.5;

export class SuiteRaces {
  readonly #shared: SuiteRaceContext;
  readonly #plans: readonly RacePlan[];
  readonly #faultByTarget: ReadonlyMap<RaceTarget, SuiteFault>;
  /** The suspects that await their confirmation. */
  readonly unconfirmed = new Set<SuiteFault>();

  constructor(shared: SuiteRaceContext, plans: readonly RacePlan[]) {
    this.#shared = shared;
    this.#plans = plans;
    this.#faultByTarget = raceFaults(plans, shared.recording.tests, shared.sites);
  }

  get faults(): readonly SuiteFault[] {
    return [...this.#faultByTarget.values()];
  }

  /** `isInteractive` shows the first run on the terminal. */
  async search(isInteractive = false): Promise<void> {
    const { context, recording: { sample, second }, sites, results } = this.#shared;
    if (this.#plans.length === 0) return;
    const search = new RaceSearch({
      ...context, roles: context.options, now: () => context.clock.wallNow(), nameOf: ({ nameInTest }) => nameInTest,
    }, raceRecording(sites, sample.calls, second.calls));
    await allSettled(this.#plans.map(async (plan) => {
      for await (const [target, { evaluation, finding }] of search.outcomes(plan, this.#runner(plan, isInteractive))) {
        results.settle(this.#faultOf(target), evaluation);
        if (finding !== undefined) results.addFinding({ tests: [], ...finding });
      }
    }));
  }

  #runner({ targets }: RacePlan, isInteractive: boolean): RaceRunner {
    const { test } = this.#faultOf(targets[0] as RaceTarget);
    const tables = new Set(test.calls.flatMap(({ tableNames }) => tableNames));
    let runs = 0;
    return {
      isolations: test.scope === "test" ? ["shared", "alone", "file"] : ["shared", "alone"],
      onSuspect: (target, isOpen) => void this.unconfirmed[isOpen ? "add" : "delete"](this.#faultOf(target)),
      run: async (target, inject, isolation) => {
        const { tests, effects } = await this.#shared.scheduler.run({
          tests: [test], scope: isolation === "file" ? "file" : test.scope, faults: [this.#faultOf(target)], inject,
          priority, tables, isConfirmation: isolation !== "shared", isInteractive: isInteractive && runs++ === 0,
          // Two schedules cannot share a test. Alone, a schedule does not share its file either.
          exclusive: isolation === "shared" ? test.id : test.file,
        });
        const { status, message = "", operands, calls = [] } = tests.get(test.id) ?? {};
        const isShared = isolation === "shared" && effects.size > 1;
        return { isUsual: status === "passed", text: message, operands, isOfTest: true, calls, isShared };
      },
    };
  }

  #faultOf(target: RaceTarget): SuiteFault {
    return this.#faultByTarget.get(target) as SuiteFault;
  }
}

export function planSuiteRaces(
  tests: readonly RecordedTest[], sites: CallSites, scope: Omit<RaceScope, "sites">,
): readonly RacePlan[] {
  const invocationsOf = (id: string, calls: readonly Call[]) =>
    (id === wholeSuite ? invocationsOfScript(calls) : invocationsOfTest(calls, sites));
  return planRaces(tests.flatMap(({ id, calls }) => invocationsOf(id, calls)), { ...scope, sites });
}

export function raceFaults(
  plans: readonly RacePlan[], tests: readonly RecordedTest[], sites: CallSites,
): ReadonlyMap<RaceTarget, SuiteFault> {
  const testByCall = new Map(tests.flatMap((test) => test.calls.map((call) => [call, test] as const)));
  return new Map(plans.flatMap(({ targets }) => targets).map((target) =>
    [target, suiteFault(target.kind, target.write, testByCall.get(target.write) as RecordedTest, sites)]));
}

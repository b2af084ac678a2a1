// Searches the tests of one file: it screens many faults in a run, has each failure confirmed, exempts its cause and
// goes on. A fault behind a failure has shown nothing, so it waits for another run. Every run settles a fault, widens
// the file's scope or uses up one of a fault's tries, so the search ends.
import type { CallSites } from "../calls/call-sites.ts";
import { requestIdentity } from "@azimuth/problems/calls/call.ts";
import { faultCatalog, persistentForms } from "../faults/fault-catalog.ts";
import { setAside } from "../search/evaluation.ts";
import { callNotMade } from "../search/inject.ts";
import type { Stage } from "../search/run-order.ts";
import { compareTest, type CompareContext, type TestComparison } from "./compare.ts";
import { confirmTest, control, mostLikely, type Confirmation, type ConfirmContext } from "./confirm.ts";
import { compatibleFaults, faultGroups, groupOf, type FaultGroup, type SuiteFault } from "./plan.ts";
import type { RecordedTest, Scope } from "./record.ts";
import type { SuiteResults } from "./results.ts";
import { injectedFaults, type Injected, type SuiteRun } from "./run.ts";
import type { Scheduler } from "./scheduler.ts";
import { isPagedByCaller, leavesPageUnread } from "./single-pages.ts";
import { hasUncheckedRejection } from "./swallowed-errors.ts";
import { hasFailedSubtest, type TestRun } from "./test-runs.ts";

export interface FileContext extends CompareContext {
  readonly scheduler: Scheduler;
  readonly results: SuiteResults;
}

const triesMax = 2;
const unnoticed = { result: "passed", reason: "its test does not depend on the result of the read" } as const;

export class FileSearch {
  readonly #context: FileContext;
  readonly #tests: readonly RecordedTest[];
  readonly #tables: ReadonlySet<string>;
  readonly #runsByGroup = new Map<FaultGroup, number>();
  readonly #triesByFault = new Map<SuiteFault, number>();
  #waiting: SuiteFault[] = [];
  /** The confirmations that wait for their turn, one for each run that has suspects. */
  readonly #deferred: (() => Promise<void>)[] = [];
  #scope: Scope;

  constructor(context: FileContext, tests: readonly RecordedTest[]) {
    this.#context = context;
    this.#tests = tests;
    this.#tables = new Set(tests.flatMap(({ calls }) => calls.flatMap(({ tableNames }) => tableNames)));
    this.#scope = tests[0]?.scope ?? "suite";
  }

  /** `isEnough` ends the search before all faults are settled. */
  async search(faults: readonly SuiteFault[], isEnough: () => boolean = () => false): Promise<void> {
    const { results, scheduler } = this.#context;
    this.#waiting = [...new Set([...faults, ...this.#waiting])];
    this.#runsByGroup.clear();
    for (;;) {
      this.#waiting = this.#waiting.filter((fault) => results.isOpen(fault));
      const { site, kind, repeat } = Object.fromEntries(Map.groupBy(this.#waiting, (fault) => results.stageOf(fault)));
      const due = site ?? kind ?? repeat;
      const confirmation = site === undefined || scheduler.order.isLate ? this.#deferred.shift() : undefined;
      if (confirmation !== undefined) await confirmation();
      else if (due === undefined || (this.#deferred.length === 0 && isEnough())) return;
      else await this.#screen(site ? "site" : kind ? "kind" : "repeat", due);
    }
  }

  /** Repeats the run of a finding with the runner's output on the terminal, in a scope in which its tests pass. */
  async replay(faults: readonly SuiteFault[], isInteractive: boolean): Promise<void> {
    const tests = faults.map(({ test }) => test);
    const last = { test: tests.at(-1) as RecordedTest };
    this.#apply(await control(this.#confirming(), { tests, scope: this.#scope, faults: [] }, last), last.test, []);
    await this.#evaluate(faults, await this.#confirming().run({ tests, scope: this.#scope, faults, isInteractive }));
    await this.#deferred.shift()?.();
  }

  /** Makes one run with the most urgent group of `due`. Files share a run if they ask for the same priority. */
  async #screen(stage: Stage, due: readonly SuiteFault[]): Promise<void> {
    const priorityOf = (group: FaultGroup): number =>
      faultGroups.indexOf(group) +
      faultGroups.length * (stage === "site" ? -1 : (this.#runsByGroup.get(group) ?? 0) * group.period);
    const group = due.map(groupOf).reduce((best, each) => (priorityOf(each) < priorityOf(best) ? each : best));
    const [runs, priority] = [this.#runsByGroup.get(group), priorityOf(group)];
    this.#runsByGroup.set(group, (runs ?? 0) + Number(stage !== "site"));
    // The run also takes faults of later stages, which saves runs. In the stage "site", only a group's first run does.
    const others = stage === "site" && runs !== undefined ? [] : this.#waiting;
    const faults = compatibleFaults([...new Set([...due, ...others])], group);
    await this.#evaluate(
      faults,
      await this.#context.scheduler.run({
        tests: faults.map(({ test }) => test),
        scope: this.#scope,
        faults,
        stage,
        priority,
        tables: this.#tables,
        isConfirmation: group.isAlone === true,
      }),
    );
  }

  async #evaluate(faults: readonly SuiteFault[], run: SuiteRun): Promise<void> {
    const { results } = this.#context;
    const injected = injectedFaults(faults, run);
    const earlier: Injected[] = [];
    const suspects: TestComparison[] = [];
    let unexplained: RecordedTest | undefined;
    let hasFailure = false;
    for (const test of this.#tests.filter((each) => !results.isLeftOut(each))) {
      const planned = faults.filter((fault) => fault.test === test);
      const own = injected.filter((fault) => fault.planned.test === test);
      const status = run.tests.get(test.id)?.status ?? "skipped";
      // A parent fails with its subtest, and must not count as the earlier failure that explains it.
      if (own.length === 0 && hasFailedSubtest(test, run.tests)) continue;
      // Where tests depend on each other, a fault may break a later test, and a failure explains those after it.
      const isDependent = this.#scope !== "test";
      const isExplained = hasFailure && (isDependent || status === "skipped");
      const inherited = isDependent && !hasFailure ? earlier : [];
      const causes = own.length > 0 || status !== "passed" ? [...inherited, ...own] : [];
      const comparison = compareTest(this.#context, test, run, causes);
      const result = comparison?.decision.result;
      if (comparison !== undefined && result === "suspect") results.noteSuspect(comparison);
      const hasOwnError = result === "clean-failure" || comparison?.decision.rule === "handled-error";
      if (isExplained && status !== "passed" && !hasOwnError) continue;
      if (comparison === undefined && planned.length > 0 && status !== "passed") unexplained ??= test;
      if (comparison !== undefined && result === "suspect" && !isExplained) suspects.push(comparison);
      else if (comparison !== undefined && result !== "suspect") this.#settle(comparison, own);
      if (status === "passed" || own.length === 0) this.#settleMissed(planned, run);
      // A test that has only ignored a cursor leaves the usual data, and so explains no later failure.
      const isHarmful = result === "suspect" && comparison?.decision.rule !== "ignored-cursor";
      hasFailure ||= isHarmful || status === "failed" || status === "unfinished";
      earlier.push(...own.filter(isSurvivable));
    }
    const scope = this.#scope;
    for (const suspect of suspects) results.addSuspect(suspect);
    if (unexplained !== undefined) {
      const request = { tests: [unexplained], scope, faults: [] };
      this.#apply(await control(this.#confirming(), request, { test: unexplained }), unexplained, []);
    }
    // An ignored cursor comes after proven damage, because a call site gets only one finding for each cause.
    suspects.sort((one, other) => rankOf(one) - rankOf(other));
    const resolve = async (): Promise<void> => {
      for (const suspect of suspects) {
        // A suspect from a narrower scope is dropped, and its faults get another run.
        if (scope === this.#scope && !results.isLeftOut(suspect.test)) await this.#confirm(suspect);
        results.unconfirmed.delete(suspect);
      }
      if (scope === this.#scope && faults.every((fault) => results.isOpen(fault))) this.#countTry(faults);
    };
    if (suspects.length > 0) this.#deferred.push(resolve);
    else await resolve();
  }

  #settle({ decision, tolerances, run }: TestComparison, own: readonly Injected[]): void {
    const { results } = this.#context;
    results.tolerances.push(...tolerances);
    const last = own.at(-1);
    if (last === undefined) return;
    if (decision.result === "set-aside") return results.setAside(last.planned, decision.tolerance, run.message);
    if (decision.result !== "passed") return results.settle(last.planned, { result: "clean-failure" });
    const applied = tolerances.filter(({ name }) => name === "higher-version" || name === "worker-order");
    for (const fault of own) {
      if (leavesPageUnread(fault, run) && !isPagedByCaller(this.#context, fault.call))
        results.setAside(fault.planned, "unread-page");
      else if (hasUncheckedRejection(fault, run, this.#context.sites))
        results.setAside(fault.planned, "rejected-retry");
      else results.settle(fault.planned, isUnnoticed(fault, run, this.#context.sites) ? unnoticed : setAside(applied));
    }
    const kind = persistentForms[last.kind];
    const later = run.calls.filter(({ index }) => index > last.call.index);
    if (kind === undefined || !later.map(requestIdentity).includes(requestIdentity(last.call))) return;
    const persistent = { ...last.planned, kind };
    results.planned.push(persistent);
    this.#waiting.push(persistent);
  }

  /** Settles the faults that turned out not to apply. A call that was not made may come in another run. */
  #settleMissed(faults: readonly SuiteFault[], { effects }: SuiteRun): void {
    for (const fault of faults) {
      const { call, reason = callNotMade } = effects.get(fault) ?? {};
      if (call !== undefined || reason === callNotMade) continue;
      this.#context.results.settle(fault, { result: "untested", reason, isNeedless: true });
    }
  }

  #countTry(faults: readonly SuiteFault[]): void {
    for (const fault of faults) {
      const tries = (this.#triesByFault.get(fault) ?? 0) + 1;
      this.#triesByFault.set(fault, tries);
      if (tries >= triesMax) this.#context.results.settle(fault, { result: "untested", reason: callNotMade });
    }
  }

  #confirm(suspect: TestComparison): Promise<void> {
    const { results } = this.#context;
    return results.inTurn(mostLikely(suspect.faults).planned.target, async () => {
      // The cause may have been confirmed in another test meanwhile.
      const own = suspect.faults.filter(({ planned }) => planned.test === suspect.test);
      if ([mostLikely(suspect.faults), ...own].some(({ planned }) => results.isExempt(planned))) return;
      this.#apply(await confirmTest(this.#confirming(suspect.faults), suspect), suspect.test, own);
    });
  }

  #apply(confirmation: Confirmation | undefined, test: RecordedTest, faults: readonly Injected[]): void {
    const { results } = this.#context;
    switch (confirmation?.outcome) {
      case "reduced": {
        const { comparison } = confirmation;
        if (comparison.decision.result === "suspect") results.report(comparison, comparison.decision.symptom);
        else this.#settle(comparison, comparison.faults);
        return;
      }
      case "cleared": {
        const { tolerance: name } = confirmation;
        const evaluation = name ? setAside([{ name, subject: test.id }]) : unnoticed;
        for (const { planned } of faults) results.settle(planned, evaluation);
        return;
      }
      case "widened":
        this.#scope = confirmation.scope;
        return;
      case "unreliable":
        results.leaveOut(test, "it failed in a later run without faults, or when a call was only slow");
        return;
      case undefined:
    }
  }

  #confirming(faults: readonly Injected[] = []): ConfirmContext {
    // A fault that affects all tests of its run must not share one with the confirmation of another kind.
    const priority = Number(faults.some((fault) => groupOf(fault).isAlone));
    const shared = { stage: "confirmation", priority, tables: this.#tables, isConfirmation: true } as const;
    const { scheduler } = this.#context;
    return { ...this.#context, scope: this.#scope, run: (request) => scheduler.run({ ...request, ...shared }) };
  }
}

function rankOf({ decision }: TestComparison): number {
  return Number(decision.rule === "ignored-cursor");
}

/** Whether the application returned to a passing test after a stale read, without a call that could correct it. */
function isUnnoticed({ kind, call }: Injected, { calls }: TestRun, sites: CallSites): boolean {
  return (
    kind === "stale-read" &&
    !calls.some(
      (other) => other.index > call.index && !sites.isByTest(other) && sites.testLines(other) === sites.testLines(call),
    )
  );
}

/** A correct application leaves no trace of such a fault, so a later test must not notice it. */
function isSurvivable({ kind, planned }: Injected): boolean {
  return groupOf(planned).faultsPerTest > 1 && faultCatalog[kind].visibility !== "error";
}

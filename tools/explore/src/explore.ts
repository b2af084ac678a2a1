// Fault search: runs a user's command again and again on a temporary cluster, with faults at its calls, and compares
// the outcomes with those of clean runs (runs without a fault).
//
//   sandbox/  a cluster, a proxy that names each call, and the reset between runs
//   runners/  what test runners and SDKs report: tests, results and stacks
//   faults/   what the proxy can do to a call
//   compare/  whether data and output differ from the clean runs that serve as references
//   judge/    the rules that decide what such a difference means
//   races/    a second request beside the application's own, for both searches
//   search/   the search of a script, with one fault in each run
//   suite/    the search of a test suite, with many faults in each run
//   report/   the result as text, HTML, JUnit XML and SARIF
import { resolve } from "node:path";
import { TemporaryFolderError } from "@azimuth/foundation/disk/real-temporary-folder.ts";
import { refusalText } from "@azimuth/harness/guard/diagnosis.ts";
import { GuardError } from "@azimuth/harness/guard/guard.ts";
import { directText, OutsideHosts, outsideText, refusalDoubtText } from "@azimuth/harness/guard/outside-hosts.ts";
import type { TableSetup } from "@azimuth/harness/tables/table-setup.ts";
import { TemplateError } from "@azimuth/harness/templates/template-error.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { commandText, type Environment } from "@azimuth/harness/programs/program.ts";
import {
  acceptedFileDefault,
  acceptedText,
  parseAccepted,
  type AcceptedChange,
  type AcceptedEntry,
} from "@azimuth/problems/accepted-file.ts";
import type { Call } from "@azimuth/problems/calls/call.ts";
import { checkOptions } from "./check-options.ts";
import type { ExploreDeps } from "./explore-deps.ts";
import { ExploreError, SearchStopped } from "./explore-error.ts";
import type { ExploreOptions, ExploreProgress, ExploreReport } from "./explore-types.ts";
import { parsePlanId, type RunPlan } from "./faults/fault-catalog.ts";
import { bySeverity, outcomeOf, scriptGaps, tolerancesOf } from "./report/build-report.ts";
import { sitesOf } from "./report/sites.ts";
import { coverageText, entriesText, stopReasons, suspectsOf } from "./report/wording.ts";
import { Budget } from "./sandbox/budget.ts";
import { testShapeLength } from "@azimuth/problems/calls/call-log.ts";
import { Sandbox, sdkAttempts } from "./sandbox/sandbox.ts";
import { addBuiltFiles, changesSince, findUnreachedFiles, type Changes } from "./search/changed-files.ts";
import { countFaults } from "./search/evaluation.ts";
import { Findings } from "./search/findings.ts";
import { runFirst } from "./search/first-run.ts";
import { usesDebugger } from "./search/replay.ts";
import { Runner, type Mode } from "./search/runner.ts";
import { ScriptSearch } from "./search/script-search.ts";
import { emptySummary, type SearchContext, type SearchSummary } from "./search/search-context.ts";
import {
  advisedMs,
  budgetFlag,
  estimateText,
  runsPerConfirmation,
  withoutBudgetText,
  type Estimate,
} from "./suite/estimate.ts";
import { suiteKinds } from "./suite/plan.ts";
import { record, testsOfFirstRun } from "./suite/record.ts";
import { estimateSuite, SuiteSearch } from "./suite/suite-search.ts";

export interface ExploreRequest extends ExploreOptions {
  readonly cwd: string;
  readonly env: Environment;
  /** A replay shows the command's output and gives it the terminal's input. */
  readonly isInteractive?: boolean;
  /** A replay starts the command only once and without a time limit, as for a debugger. */
  readonly debug?: boolean;
  /** Removes the secrets from what the file of accepted problems gets. */
  readonly maskAccepted?: (change: AcceptedChange) => AcceptedChange;
}

/** Resolves when the clusters and all processes of the command have ended. A search that cannot run has an `error`. */
export function explore(deps: ExploreDeps, request: ExploreRequest): Promise<ExploreReport> {
  return new Exploration(deps, request).run();
}

class Exploration {
  readonly #deps: ExploreDeps;
  readonly #request: ExploreRequest;
  readonly #stopping = new Ending();
  readonly #budget: Budget;
  readonly #findings: Findings;
  readonly #sandboxes: Promise<Sandbox>[] = [];
  readonly #times = { commandMs: 0, overheadMs: 0 };
  readonly #counts = { runs: 0 };
  #accepted: readonly AcceptedEntry[] = [];
  readonly #guarded = { warnings: new Set<string>(), refusedHosts: new Set<string>() };
  readonly #repetition = { outside: new OutsideHosts(), isRepeating: false };
  /** The reason for which the search has stopped repeating the program's calls. */
  #directConnection: string | undefined;
  #changes: Changes | undefined;
  #unreachedFiles: readonly string[] = [];
  #tables: readonly TableSetup[] = [];
  #search: ScriptSearch | SuiteSearch | undefined;
  /** The budget that the latest estimate has advised. The summary never advises less. */
  #advisedMs = 0;
  #hasWarned = false;
  #stopped: ExploreReport["stopped"] = null;

  constructor(deps: ExploreDeps, request: ExploreRequest) {
    this.#deps = deps;
    this.#request = request;
    this.#budget = new Budget(deps.clock, () => this.#stop("budget"));
    this.#findings = new Findings(request.onFinding, () => this.#repetition.outside.suspects.length > 0);
  }

  async run(): Promise<ExploreReport> {
    const { clock } = this.#deps;
    const { budgetMs, signal } = this.#request;
    const began = clock.now();
    let error: string | null = null;
    signal?.addEventListener("abort", () => this.#stop("interrupt"));
    if (signal?.aborted === true) this.#stop("interrupt");
    try {
      checkOptions(this.#request);
      this.#budget.set(budgetMs ?? Infinity);
      await this.#explore();
    } catch (thrown) {
      const expected = [ExploreError, GuardError, TemplateError, TemporaryFolderError];
      if (expected.some((kind) => thrown instanceof kind)) error = (thrown as Error).message;
      else if (!(thrown instanceof SearchStopped)) error = `The search failed: ${(thrown as Error).stack ?? thrown}`;
    } finally {
      this.#budget.set(Infinity);
      this.#stopping.end();
      await Promise.allSettled(this.#sandboxes.map(async (sandbox) => (await sandbox).close()));
    }
    return this.#report(this.#directConnection ?? error, clock.now() - began);
  }

  async #explore(): Promise<void> {
    const { replay: id, setupEachRun = false, debug = false, isInteractive = false, jobs = 1, env } = this.#request;
    const plan = id === undefined ? undefined : parsePlanId(id);
    await this.#readInputs();
    const context = await this.#searchContext();
    this.#progress("starting", "starting a temporary cluster");
    const runner = await this.#openRunner();
    const mode: Mode = { runsSetup: setupEachRun, removesExpired: true };
    const script = (this.#search = new ScriptSearch(context, runner));
    if (plan !== undefined && (debug || usesDebugger(runner, env))) return script.replayOnce(mode, plan, isInteractive);
    this.#progress("baseline", "clean run");
    const keepsGoing = mayBeSuiteSearch(this.#request, plan);
    const first = await runFirst(runner, { ...mode, keepsGoing });
    this.#repetition.isRepeating = true;
    this.#followChanges(first.outcome.execution.calls);
    if (!keepsGoing || (plan === undefined && !first.isTestSuite)) {
      return plan === undefined ? script.search(first) : script.replay(first, plan, isInteractive);
    }
    this.#progress("baseline", "clean run 2");
    const { execution } = first.outcome;
    const foreseen = estimateSuite(context, testsOfFirstRun(first), execution, execution);
    if (plan === undefined) this.#announce(foreseen, execution.durationMs);
    const recording = await record(runner, first);
    // The first run may have compiled the project, or spent its time on files that do not use DynamoDB.
    const estimate = estimateSuite(context, recording.tests, recording.sample, recording.second);
    if (plan === undefined && foreseen.totalMs > 2 * estimate.totalMs) this.#announce(estimate, 0);
    const others = await Promise.all(Array.from({ length: jobs - 1 }, () => context.addRunner(runner)));
    const suite = (this.#search = new SuiteSearch(context, recording, [runner, ...others]));
    return plan === undefined ? suite.search() : suite.replay(plan, isInteractive);
  }

  #followChanges(calls: readonly Call[]): void {
    if (this.#changes === undefined) return;
    const built = addBuiltFiles(this.#changes, calls);
    this.#unreachedFiles = findUnreachedFiles(this.#changes, calls);
    if (built.length === 0) return;
    this.#guarded.warnings.add(
      `--since counts these files as changed, because git does not know them: ${entriesText(
        built,
      )}. A source map would lead to their sources.`,
    );
  }

  #announce(figures: Estimate, aheadMs: number): void {
    if (figures.sites === 0) return;
    const estimate = estimateText(figures, this.#request, { aheadMs, leftMs: this.#budget.leftMs });
    const remainingMs = Math.round(aheadMs + figures.totalMs);
    this.#advisedMs = advisedMs((this.#request.budgetMs ?? 0) - this.#budget.leftMs, remainingMs);
    this.#request.onProgress?.({ phase: "baseline", activity: "planning", done: 0, total: 0, remainingMs, estimate });
  }

  /** Says once that the budget is too short for a script, whose progress has the remaining time. */
  #warnOfBudget({ remainingMs }: ExploreProgress): void {
    const [{ budgetMs = 0, onProgress }, { leftMs }] = [this.#request, this.#budget];
    if (this.#hasWarned || remainingMs === null || remainingMs <= leftMs) return;
    this.#hasWarned = true;
    this.#advisedMs = budgetMs - leftMs + remainingMs;
    const estimate =
      `The budget is too short: the search needs about ${budgetFlag(this.#advisedMs)}, and more if ` +
      `it has failures to confirm. ${withoutBudgetText}`;
    onProgress?.({ phase: "baseline", activity: "planning", done: 0, total: 0, remainingMs, estimate });
  }

  /** Reads the input, and rejects what is invalid before a cluster starts. */
  async #readInputs(): Promise<void> {
    const { command, setup, check, cwd: folder, env: environment, allowAws, tables = [], parameters } = this.#request;
    const { acceptedFile = acceptedFileDefault } = this.#request;
    const accepted = parseAccepted(this.#deps.readFile(this.#acceptedPath), acceptedFile);
    if (typeof accepted === "string") throw new ExploreError(accepted);
    this.#accepted = accepted;
    for (const each of [setup, this.#request.service, command, check]) {
      if (each === undefined) continue;
      const warnings = this.#deps.checkCommand({ command: each, folder, environment, allowAws });
      for (const warning of warnings) this.#guarded.warnings.add(warning);
    }
    this.#tables = await this.#deps.readTables(
      [tables].flat().map((path) => resolve(folder, path)),
      parameters,
      (warning) => this.#guarded.warnings.add(warning),
    );
  }

  async #searchContext(): Promise<SearchContext> {
    const { clock, startProgram } = this.#deps;
    const { since, cwd: folder, env: environment, onProgress } = this.#request;
    if (since !== undefined) this.#changes = await changesSince(startProgram, { folder, environment }, since);
    return {
      clock,
      options: this.#request,
      changedFiles: this.#changes?.changed,
      findings: this.#findings,
      addRunner: async (first) => {
        const runner = await this.#openRunner();
        runner.sandbox.adopt(first.sandbox);
        return runner;
      },
      sourceLines: (file) => this.#sourceLines(file),
      isAccepted: (key) => this.#accepted.some((entry) => entry.key === key),
      leftMs: () => this.#budget.leftMs,
      onProgress: (progress) => {
        this.#warnOfBudget(progress);
        const [{ budgetMs: totalMs }, { leftMs }] = [this.#request, this.#budget];
        onProgress?.({ ...progress, ...(totalMs !== undefined && { budget: { totalMs, leftMs } }) });
      },
    };
  }

  #sourceLines(file: string): readonly string[] {
    try {
      return this.#deps.readFile(resolve(this.#request.cwd, file))?.split(/\r?\n/) ?? [];
    } catch {
      return [];
    }
  }

  async #openRunner(): Promise<Runner> {
    const { command, setup, check, cwd: folder, env: environment, timeoutMs } = this.#request;
    const { allowAws, port, variables, otherServices, service, ready, copies = 1, results = [] } = this.#request;
    const opening = Sandbox.open(this.#deps, {
      command,
      service,
      ready,
      results: results.map((path) => resolve(folder, path)),
      folder,
      environment,
      setup,
      allowAws,
      port,
      env: variables,
      otherServices,
      lenientTables: this.#request.lenientTables,
      rejectGet: this.#request.rejectGet,
      redirect: this.#request.redirect,
      check,
      tables: this.#tables,
      guarded: this.#guarded,
      repetition: this.#repetition,
      onDirect: (connection) => {
        this.#directConnection ??= `${directText("The program", connection)}.`;
        this.#stopping.end();
      },
      stopping: this.#stopping,
      times: this.#times,
      budget: this.#budget,
    });
    this.#sandboxes.push(opening);
    const { suite, versionAttributes, exactAttributes, ignoreOutput } = this.#request;
    const isSuite = copies > 1 ? false : (suite ?? (results.length > 0 || undefined));
    const compare = { suite: isSuite, versionAttributes, exactAttributes, ignoreOutput };
    const settings = {
      command,
      check,
      compare,
      copies,
      timeoutMs,
      counts: this.#counts,
      hasSetup: (setup ?? service) !== undefined,
      hasService: service !== undefined,
    };
    return new Runner(this.#deps.clock, await opening, settings);
  }

  #report(failure: string | null, durationMs: number): ExploreReport {
    const { command, accept = false, faults, replay: id, since, shard, copies } = this.#request;
    const stopped = this.#stopped;
    const pending = stopped === "budget" ? stopReasons.budget : stopReasons.other;
    const summary = this.#search?.summary(pending) ?? emptySummary;
    const faultCounts = countFaults(summary.coverage.flatMap(({ attempts }) => attempts));
    let findings = [...this.#findings.byKey.values()].sort(bySeverity);
    const sites = sitesOf(summary, this.#request, (file) => this.#sourceLines(file));
    const [gaps, advice] = [this.#gaps(sites, pending), this.#budgetAdvice(faultCounts, suspectsOf(summary).length)];
    // A suite's coverage also has the changed calls of tests that were left out.
    const hasNoCall = summary.suite === undefined ? faultCounts.planned === 0 : summary.coverage.length === 0;
    const isUnchanged = (since ?? shard) !== undefined && stopped === null && hasNoCall;
    let error = failure ?? (isUnchanged ? null : this.#shortfall(faultCounts, summary));
    const refusal = this.#describeRefusal(failure);
    error = refusal.error ?? error;
    const isRecorded = accept && error === null;
    if (isRecorded) {
      const isComplete = stopped === null && [faults, id, since, shard, copies].every((each) => each === undefined);
      this.#deps.writeFile(
        this.#acceptedPath,
        acceptedText(
          this.#accepted,
          commandText(command),
          acceptableEntries(findings),
          isComplete,
          this.#request.maskAccepted,
        ),
      );
      findings = findings.map((finding) => ({ ...finding, isAccepted: finding.level === "difference" }));
    }
    const refusedHosts = [...this.#guarded.refusedHosts];
    const notes = [...[...this.#guarded.warnings].filter((each) => !failure?.includes(each)), ...summary.notes];
    notes.unshift(...refusal.notes);
    // A finding is a verdict by itself.
    if (gaps.length > 0 && this.#request.minCoverage !== 0 && outcomeOf(findings, error).exitCode === 0) {
      error = [
        ...(isRecorded ? ["The differences are recorded."] : []),
        ...gaps,
        ...advice,
        "--min-coverage 0 accepts an incomplete search.",
      ].join(" ");
    } else if (failure === null) notes.unshift(...gaps, ...advice);
    if (refusedHosts.length > 0) notes.unshift(refusalText(refusedHosts));
    notes.push(...this.#scopeNotes(faultCounts.tried > 0));
    const { coverage, masked, suite } = summary;
    return {
      version: 1,
      command: commandText(command),
      ...outcomeOf(findings, error),
      error,
      stopped,
      findings,
      coverage,
      sites,
      ...(suite && { suite }),
      masked,
      ...(this.#unreachedFiles.length > 0 && { unreachedFiles: this.#unreachedFiles }),
      refusedHosts,
      faultCounts,
      tolerances: tolerancesOf(summary.tolerances),
      notes,
      runs: this.#counts.runs,
      durationMs: Math.round(durationMs),
      commandMs: Math.round(this.#times.commandMs),
      overheadMs: Math.round(this.#times.overheadMs),
      ...(advice[0] !== undefined && { advice: advice[0] }),
    };
  }

  #scopeNotes(hasTriedFault: boolean): readonly string[] {
    const [{ since, shard, env }, notes] = [this.#request, [] as string[]];
    if (shard !== undefined) notes.push(`Only the call sites of shard ${shard} were searched.`);
    if (since !== undefined) notes.push(`Only calls from files that changed since ${since} were searched.`);
    if (this.#unreachedFiles.length > 0) {
      notes.push(
        `These changed files are on no call's stack: ${entriesText(this.#unreachedFiles)}. ` +
          "If they can affect a call, search without --since.",
      );
    }
    if (hasTriedFault && env["AWS_MAX_ATTEMPTS"] === undefined) {
      notes.push(`AWS_MAX_ATTEMPTS was set to ${sdkAttempts}, so that the SDKs that read it give up quickly.`);
    }
    return notes;
  }

  /** Names the refused outside hosts in a note, or in an error if they may have caused a failure or a finding. */
  #describeRefusal(failure: string | null): { error?: string; notes: readonly string[] } {
    const { all, suspects } = this.#repetition.outside;
    const isDoubtful = this.#findings.hasWithheld || (failure !== null && suspects.length > 0);
    if (!isDoubtful) return { notes: all.length > 0 ? [outsideText(all)] : [] };
    return { error: [`${refusalDoubtText} ${outsideText(all)}`, failure ?? []].flat().join("\n"), notes: [] };
  }

  /** Returns what the search should have covered, and has not. A replay covers only its own fault. */
  #gaps(sites: ExploreReport["sites"], pending: string): readonly string[] {
    if (this.#request.replay !== undefined) return [];
    return this.#search instanceof SuiteSearch ? this.#search.accounts(pending).gaps : scriptGaps(sites);
  }

  #budgetAdvice({ tried, planned }: ExploreReport["faultCounts"], suspects: number): readonly string[] {
    const [{ budgetMs = 0 }, search] = [this.#request, this.#search];
    if (this.#stopped !== "budget" || search === undefined) return [];
    const runMs = budgetMs / Math.max(1, this.#counts.runs);
    const isSuite = search instanceof SuiteSearch;
    const advice = (goal: string, neededMs: number, end: string): readonly string[] =>
      neededMs <= budgetMs || neededMs === Infinity
        ? []
        : [
            `To try ${goal}, allow about ${budgetFlag(neededMs)}, ` +
              `or divide the search among machines with --shard. Further failures would need more time.${end}`,
          ];
    if (isSuite && search.runsLeft > 0) {
      // The run that the budget has cut short is added.
      const neededMs = Math.max(this.#advisedMs, budgetMs + (search.runsLeft + 1) * runMs);
      return advice("every kind of fault at every call site", neededMs, ` ${withoutBudgetText}`);
    }
    if (tried === 0) return [];
    // For the further calls of a suite and for a script, the pace so far is the measure.
    const pacedMs = (budgetMs * planned) / tried + suspects * runsPerConfirmation * runMs;
    return isSuite
      ? advice("all faults", pacedMs, "")
      : advice("all faults", Math.max(this.#advisedMs, pacedMs), ` ${withoutBudgetText}`);
  }

  /** Returns why the search has tested too little for a result, or null. */
  #shortfall(counts: ExploreReport["faultCounts"], summary: SearchSummary): string | null {
    const { minCoverage = 0 } = this.#request;
    if (this.#stopped === "interrupt") return "The search was interrupted.";
    const isOutOfTime = this.#stopped === "budget";
    const suspect = suspectsOf(summary)[0]?.text;
    if (suspect !== undefined) return `The budget ran out before a failure was confirmed: ${suspect}.`;
    if (counts.tried === 0 && this.#findings.byKey.size === 0) {
      const isForRaces = counts.planned === 0 && this.#request.faults?.includes("race") === true;
      const hint = isForRaces ? " A race needs an operation that reads an item or a table, and then writes to it." : "";
      const advice =
        this.#counts.runs === 0
          ? ""
          : " The runs without faults took all of it: raise --budget, or " + "give a command with fewer tests.";
      return isOutOfTime
        ? `The budget ran out before any fault was tried.${advice} ${withoutBudgetText}`
        : `No fault applied to any call.${hint}`;
    }
    if (100 * counts.tried >= minCoverage * counts.planned) return null;
    return (
      `The search tried ${coverageText(counts)}, and --min-coverage is ${minCoverage}%.` +
      (isOutOfTime ? " Raise --budget or --jobs." : "")
    );
  }

  get #acceptedPath(): string {
    return resolve(this.#request.cwd, this.#request.acceptedFile ?? acceptedFileDefault);
  }

  #stop(reason: NonNullable<ExploreReport["stopped"]>): void {
    if (!this.#stopping.isOver) this.#stopped = reason;
    this.#stopping.end();
  }

  #progress(phase: ExploreProgress["phase"], activity: string): void {
    this.#request.onProgress?.({ phase, activity, done: 0, total: 0, remainingMs: null });
  }
}

/** Whether a test suite would be searched test by test. A check judges a whole run, so it prevents that. */
function mayBeSuiteSearch(options: ExploreOptions, replayed: RunPlan | undefined): boolean {
  if (replayed !== undefined) return replayed.faults.some(({ target }) => target.shape.length === testShapeLength);
  const { oneAtATime = false, suite = true, copies = 1, check } = options;
  return suite && copies === 1 && !oneAtATime && check === undefined && suiteKinds(options).length > 0;
}

/** A violation (a failed check or a hang) can never be accepted. */
function acceptableEntries(findings: ExploreReport["findings"]): readonly Omit<AcceptedEntry, "command">[] {
  return findings
    .filter(({ level }) => level === "difference")
    .map(({ key, faults, summary }) => ({
      key,
      summary,
      call: faults.map(({ kind, call }) => `${kind} at ${call.title}`).join(", then ") || "no fault",
    }));
}

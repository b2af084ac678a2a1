// Fault search: runs a user's command again and again on a temporary cluster, each time with one fault at one call, and
// compares the outcomes with those of clean runs (runs without a fault).
//
//   sandbox/  a cluster, a proxy that names each call, and the reset between runs
//   faults/   what the proxy can do to a call
//   compare/  whether data and output differ from the clean runs that serve as references
//   search/   the baseline, the plan of runs, their evaluation and confirmation
//   report/   the result as text, HTML and JUnit XML
import { resolve } from "node:path";
import { refusalText } from "@azimuth/harness/guard/diagnosis.ts";
import { GuardError } from "@azimuth/harness/guard/guard.ts";
import type { TableSetup } from "@azimuth/harness/tables/table-setup.ts";
import { TemplateError } from "@azimuth/harness/templates/template-error.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { commandText, type Environment } from "@azimuth/harness/programs/program.ts";
import { describeCall } from "./calls/describe-call.ts";
import { checkOptions } from "./check-options.ts";
import type { AppliedTolerance } from "./compare/tolerances.ts";
import type { ExploreDeps } from "./explore-deps.ts";
import { ExploreError, SearchStopped } from "./explore-error.ts";
import type { ExploreFinding, ExploreOptions, ExploreProgress, ExploreReport } from "./explore-types.ts";
import { faultKinds, parsePlanId, type RunPlan } from "./faults/fault-catalog.ts";
import { baselineTolerances, coverageOf, maskedOf, notesOf, outcomeOf, tolerancesOf } from "./report/build-report.ts";
import { coverageText } from "./report/wording.ts";
import { Sandbox, sdkAttempts } from "./sandbox/sandbox.ts";
import { acceptedFileDefault, acceptedText, parseAccepted, type AcceptedEntry } from "./search/accepted-file.ts";
import type { Baseline } from "./search/baseline.ts";
import { attemptOf, countFaults } from "./search/evaluation.ts";
import { describeFinding } from "./search/finding.ts";
import { measureBaseline } from "./search/measure-baseline.ts";
import { replay, replayOnce, usesDebugger } from "./search/replay.ts";
import { Runner, type Mode } from "./search/runner.ts";
import { BaselineOutdated, Search } from "./search/search.ts";

export interface ExploreRequest extends ExploreOptions {
  readonly cwd: string;
  readonly env: Environment;
  /** A replay shows the command's output and gives it the terminal's input. */
  readonly isInteractive?: boolean;
  /** A replay starts the command only once and without a time limit, as for a debugger. */
  readonly debug?: boolean;
}

/** Resolves when the clusters and all processes of the command have ended. A search that cannot run has an `error`. */
export function explore(deps: ExploreDeps, request: ExploreRequest): Promise<ExploreReport> {
  return new Exploration(deps, request).run();
}

class Exploration {
  readonly #deps: ExploreDeps;
  readonly #request: ExploreRequest;
  readonly #stopping = new Ending();
  readonly #sandboxes: Promise<Sandbox>[] = [];
  readonly #times = { commandMs: 0, overheadMs: 0 };
  readonly #counts = { runs: 0 };
  readonly #tolerances: AppliedTolerance[] = [];
  readonly #notes: string[] = [];
  /** Findings that do not belong to the current search. */
  readonly #findings: ExploreFinding[] = [];
  #coverage: ExploreReport["coverage"] = [];
  #accepted: readonly AcceptedEntry[] = [];
  readonly #guarded = { warnings: new Set<string>(), refusedHosts: new Set<string>() };
  #tables: readonly TableSetup[] = [];
  #baseline: Baseline | undefined;
  #search: Search | undefined;
  #stopped: ExploreReport["stopped"] = null;

  constructor(deps: ExploreDeps, request: ExploreRequest) {
    this.#deps = deps;
    this.#request = request;
  }

  async run(): Promise<ExploreReport> {
    const { clock } = this.#deps;
    const { budgetMs, signal } = this.#request;
    const began = clock.now();
    let [error, budget]: [string | null, { cancel(): void } | undefined] = [null, undefined];
    signal?.addEventListener("abort", () => this.#stop("interrupt"));
    if (signal?.aborted === true) this.#stop("interrupt");
    try {
      checkOptions(this.#request);
      if (budgetMs !== undefined) budget = clock.after(budgetMs, () => this.#stop("budget"));
      await this.#explore();
    } catch (thrown) {
      const isExpected =
        thrown instanceof ExploreError || thrown instanceof GuardError || thrown instanceof TemplateError;
      if (isExpected) error = thrown.message;
      else if (!(thrown instanceof SearchStopped)) error = `The search failed: ${(thrown as Error).stack ?? thrown}`;
    } finally {
      budget?.cancel();
      this.#stopping.end();
      await Promise.allSettled(this.#sandboxes.map(async (sandbox) => (await sandbox).close()));
    }
    return this.#report(error, clock.now() - began);
  }

  async #explore(): Promise<void> {
    const { replay: id, setupEachRun = false, acceptedFile = acceptedFileDefault } = this.#request;
    this.#accepted = parseAccepted(this.#deps.readFile(this.#acceptedPath), acceptedFile);
    await this.#readInputs();
    this.#progress("starting", "starting a temporary cluster");
    const runner = await this.#openRunner();
    const mode: Mode = { runsSetup: setupEachRun, removesExpired: true };
    if (id !== undefined) return this.#replay(runner, mode, parsePlanId(id) as RunPlan);
    try {
      await this.#searchWith(runner, mode);
    } catch (error) {
      if (!(error instanceof BaselineOutdated)) throw error;
      // The setup may have written timestamps, such as a lease, that have grown old during the search.
      if (this.#request.setup === undefined || this.#baseline?.profile.mode.runsSetup === true) throw flakyError();
      await this.#searchWith(runner, { ...mode, runsSetup: true }).catch((again: unknown) => {
        throw again instanceof BaselineOutdated ? flakyError() : again;
      });
    }
  }

  /** Finds the mistakes that need no cluster. */
  async #readInputs(): Promise<void> {
    const { command, setup, check, cwd: folder, env: environment, allowAws, tables = [], parameters } = this.#request;
    for (const each of [setup, command, check]) {
      if (each === undefined) continue;
      const warnings = this.#deps.checkCommand({ command: each, folder, environment, allowAws });
      for (const warning of warnings) this.#guarded.warnings.add(warning);
    }
    this.#tables = await this.#deps.readTables([tables].flat().map((path) => resolve(folder, path)), parameters);
  }

  async #measure(runner: Runner, mode: Mode): Promise<Baseline | undefined> {
    const measured = await measureBaseline(runner, mode, (activity) => this.#progress("baseline", activity));
    if (measured.kind === "baseline") return (this.#baseline = measured.baseline);
    const { execution, check } = measured.outcome;
    const finding = describeFinding({ faults: [], isSerial: false }, { execution, faults: [] }, {
      result: "violation", symptom: "check-failed", items: [], ...(check === undefined ? {} : { check }),
      summary: "The check passes before the command and fails after it, without any fault.",
    }, "name");
    this.#add({ ...finding, fix: "Fix the command or the check first. Faults are tried once a clean run passes." });
    return undefined;
  }

  async #searchWith(runner: Runner, mode: Mode): Promise<void> {
    const { clock } = this.#deps;
    const { faults = faultKinds, jobs = 1, minCoverage = 0, onFinding } = this.#request;
    const baseline = await this.#measure(runner, mode);
    if (baseline === undefined) return;
    const earlier = this.#search?.findings ?? [];
    this.#findings.push(...earlier);
    const began = clock.now();
    const search: Search = new Search(baseline, { kinds: faults, minCoverage }, {
      isAccepted: (key) => this.#accepted.some((entry) => entry.key === key),
      onFinding: (finding) => (earlier.some(({ key }) => key === finding.key) ? undefined : onFinding?.(finding)),
      onRun: (activity) => {
        const [done, { total }] = [search.attempts.size, search];
        const runMs = done < 2 * jobs ? (1.5 * baseline.cleanMs) / jobs : (clock.now() - began) / done;
        this.#progress("search", activity, { done, total, remainingMs: Math.round((total - done) * runMs) });
      },
    });
    this.#search = search;
    const otherJobs = Array.from({ length: Math.min(jobs, search.total) - 1 }, () => this.#addJob(search, runner));
    const results = await Promise.allSettled([search.work(runner), ...otherJobs].map((job) =>
      job.catch((error: unknown) => {
        search.abandon();
        throw error;
      })));
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  async #addJob(search: Search, first: Runner): Promise<void> {
    const runner = await this.#openRunner();
    runner.sandbox.adopt(first.sandbox);
    await search.control(runner).catch((error: unknown) => {
      throw error instanceof BaselineOutdated ? new ExploreError("The command fails or changes its outcome when " +
        "copies run concurrently, probably because they share a file or a port. Run it without --jobs.") : error;
    });
    await search.work(runner);
  }

  async #replay(runner: Runner, mode: Mode, plan: RunPlan): Promise<void> {
    const { env, debug = false, isInteractive = false, replay: id = "" } = this.#request;
    const isDebugging = debug || usesDebugger(runner, env);
    const baseline = isDebugging ? undefined : await this.#measure(runner, mode);
    if (baseline === undefined && !isDebugging) return;
    this.#progress("search", `replaying ${id}`, { done: 0, total: 1, remainingMs: null });
    const { finding, trial: { injection, evaluation } } = await (baseline === undefined
      ? replayOnce(runner, mode, plan, isInteractive) : replay(runner, baseline, plan, isInteractive));
    const attempts = [attemptOf(plan, evaluation)];
    if ("tolerances" in evaluation) this.#tolerances.push(...evaluation.tolerances ?? []);
    const [call = injection.execution.calls[0]] = injection.faults.map((fault) => fault.call);
    this.#coverage = call === undefined ? [] : [{ call: describeCall(call), attempts }];
    if (finding !== undefined) this.#add(finding);
    if (evaluation.result === "untested") throw new ExploreError(`The replay has no result: ${evaluation.reason}.`);
  }

  async #openRunner(): Promise<Runner> {
    const { command, setup, check, cwd: folder, env: environment, timeoutMs } = this.#request;
    const { allowAws, port, variables, otherServices, results = [] } = this.#request;
    const opening = Sandbox.open(this.#deps, {
      command, results: results.map((path) => resolve(folder, path)),
      folder, environment, setup, allowAws, port, env: variables, otherServices,
      tables: this.#tables, guarded: this.#guarded, stopping: this.#stopping, times: this.#times,
    });
    this.#sandboxes.push(opening);
    const { suite, versionAttributes, exactAttributes, ignoreOutput } = this.#request;
    const compare = { suite, versionAttributes, exactAttributes, ignoreOutput };
    const settings = { command, check, compare, hasSetup: setup !== undefined, timeoutMs, counts: this.#counts };
    return new Runner(this.#deps.clock, await opening, settings);
  }

  #report(failure: string | null, durationMs: number): ExploreReport {
    const { command, accept = false, faults, replay: id, check, env } = this.#request;
    const [search, baseline, stopped] = [this.#search, this.#baseline, this.#stopped];
    const pending = stopped === "budget" ? "the budget ran out" : "the search ended early";
    const coverage = search === undefined ? this.#coverage : coverageOf(search, pending);
    const faultCounts = countFaults(coverage.flatMap(({ attempts }) => attempts));
    let findings = [...new Map([...this.#findings, ...search?.findings ?? []].map((each) => [each.key, each])).values()]
      .sort((one, other) => Number(other.level === "violation") - Number(one.level === "violation"));
    const error = failure ?? this.#shortfall(faultCounts, findings.length > 0);
    if (accept && error === null) {
      const isComplete = stopped === null && faults === undefined && id === undefined;
      this.#deps.writeFile(this.#acceptedPath,
        acceptedText(this.#accepted, commandText(command), findings, isComplete));
      findings = findings.map((finding) => ({ ...finding, isAccepted: finding.level === "difference" }));
    }
    const refusedHosts = [...this.#guarded.refusedHosts];
    this.#notes.push(...this.#guarded.warnings, ...(refusedHosts.length > 0 ? [refusalText(refusedHosts)] : []));
    if (baseline !== undefined) this.#notes.push(...notesOf(baseline, check !== undefined));
    if (baseline !== undefined && env["AWS_MAX_ATTEMPTS"] === undefined) {
      this.#notes.push(`AWS_MAX_ATTEMPTS was set to ${sdkAttempts}, so that the SDKs that read it give up quickly.`);
    }
    return {
      version: 1, command: commandText(command), ...outcomeOf(findings, error), error, stopped, findings, coverage,
      refusedHosts, faultCounts, tolerances: tolerancesOf([
        ...(baseline === undefined ? [] : baselineTolerances(baseline)), ...search?.tolerances ?? this.#tolerances,
      ]),
      masked: baseline === undefined ? [] : maskedOf(baseline), notes: this.#notes, runs: this.#counts.runs,
      durationMs: Math.round(durationMs), commandMs: Math.round(this.#times.commandMs),
      overheadMs: Math.round(this.#times.overheadMs),
    };
  }

  /** Returns why the search has tested too little for a result, or null. */
  #shortfall(counts: ExploreReport["faultCounts"], hasFindings: boolean): string | null {
    const { minCoverage = 0 } = this.#request;
    if (this.#stopped === "interrupt") return "The search was interrupted.";
    const isOutOfTime = this.#stopped === "budget";
    if (counts.tried === 0 && !hasFindings) {
      return isOutOfTime ? "The budget ran out before any fault was tried." : "No fault applied to any call.";
    }
    if (100 * counts.tried >= minCoverage * counts.planned) return null;
    return `The search tried ${coverageText(counts)}, and --min-coverage is ${minCoverage}%.` +
      (isOutOfTime ? " Raise --budget or --jobs." : "");
  }

  get #acceptedPath(): string {
    return resolve(this.#request.cwd, this.#request.acceptedFile ?? acceptedFileDefault);
  }

  #add(finding: ExploreFinding): void {
    this.#findings.push(finding);
    this.#request.onFinding?.(finding);
  }

  #stop(reason: NonNullable<ExploreReport["stopped"]>): void {
    if (!this.#stopping.isOver) this.#stopped = reason;
    this.#stopping.end();
  }

  #progress(phase: ExploreProgress["phase"], activity: string, counts?: Omit<ExploreProgress, "phase" | "activity">) {
    this.#request.onProgress?.({ phase, activity, done: 0, total: 0, remainingMs: null, ...counts });
  }
}

function flakyError(): ExploreError {
  return new ExploreError("The command or the check began to fail without any fault. It is flaky, or it keeps state " +
    "outside DynamoDB that --setup must reset.");
}

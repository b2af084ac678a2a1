// The scenario `calls` on a running service: it learns the calls of all steps, gives them their faults in rounds, and
// says what it has left untried.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import { ServiceError } from "@azimuth/zonal-service/spec.ts";
import type { NoVerdict } from "../../evidence/no-verdict.ts";
import type {
  CallsHistory,
  CallsProgress,
  CheckedRoute,
  LateWriteTrial,
} from "../../evidence/samples/calls-history.ts";
import { callText, isAcknowledged, lastOf, type Sample, type Step } from "../../evidence/samples/sample.ts";
import { CallFindings } from "../../judge/calls/call-findings.ts";
import { namesText } from "../../judge/open-checks.ts";
import { hasKnownChanges } from "../../measure/samples/compare-items.ts";
import { isComparedInPart } from "../../measure/samples/compare-responses.ts";
import type { DrillProblem } from "../../rules/drill-problem.ts";
import { isAccepted } from "../../measure/routes/check-context.ts";
import { remedyOf } from "../../measure/routes/irregular-items.ts";
import { ignoresRoute, type IgnoreRule } from "../../spec/ignore-rules.ts";
import { lateWriteMsMax } from "../../spec/thresholds.ts";
import { rounds } from "./call-faults.ts";
import { FaultOrder, type StepFault } from "./fault-order.ts";
import { LateWrites } from "./late-writes.ts";
import { PairCheck } from "./pair-check.ts";
import { planRaces } from "./plan-pairs.ts";
import { SampleError } from "./sampler.ts";
import { planSecondRequests } from "./second-request.ts";
import { StepCheck, type PlannedFault, type StepDeps } from "./step-check.ts";
import { TrialLog } from "./trial-log.ts";
import type { Target } from "./usual-calls.ts";
import { WaitingUsers } from "./waiting-users.ts";

export interface CallsDeps extends Omit<StepDeps, "findings" | "log" | "waiting"> {
  readonly ignore: readonly IgnoreRule[];
  readonly limitMs: number;
  /** Reports progress. */
  report(message: string): void;
  onProblem(problem: DrillProblem): void;
  /** Is told before the first fault. Only the routes that have worked until then get faults. */
  onPrepared?(): void;
}

export type CheckedCalls = Pick<CallsHistory, "trials" | "omittedTrials" | "lateWrites" | "progress">;

interface Untried {
  readonly check: StepCheck;
  readonly fault: string;
  /** A clause for the report. */
  readonly reason: string;
  /** Whether the run had been stopped, or had reached its time limit. */
  readonly isTooLate?: boolean;
}

/** The time without requests in which the calls of workers are learned. */
const idleMs = 1_200;
/** A problem that takes seconds to show, and that this many routes have, is taken to be the whole service's. */
const slowRoutesMax = 3;
const namesShown = 10;
const anyFault = "any fault";
const secondError = "error in a second request";

export function checkCalls(deps: CallsDeps, steps: readonly Step[]): Promise<CheckedCalls> {
  return new CallsCheck(deps, steps).run();
}

class CallsCheck {
  readonly #deps: CallsDeps;
  readonly #stepDeps: StepDeps;
  readonly #findings: CallFindings;
  readonly #checks: readonly StepCheck[];
  readonly #log = new TrialLog();
  readonly #order: FaultOrder;
  /** The kinds of fault that have met a call. */
  readonly #injectedKinds = new Set<string>();
  #wasThrottled = false;
  readonly #late: LateWrites;
  #lateWrites: readonly LateWriteTrial[] = [];
  readonly #deadline: number;
  /** The steps that get no more faults, with the reason. */
  readonly #reasonByDropped = new Map<StepCheck, string>();
  readonly #judged: { readonly check: StepCheck; readonly target: Target }[] = [];
  readonly #untried: Untried[] = [];
  /** The steps that write an item of a step, and have not overtaken it in a race with a clear result. */
  #unracedByCheck: ReadonlyMap<StepCheck, Set<StepCheck>> = new Map();

  constructor(deps: CallsDeps, steps: readonly Step[]) {
    const { clock, recorder, limitMs } = deps;
    this.#deps = deps;
    this.#findings = new CallFindings(deps, () => ({ ...recorder.origins, trials: this.#log.trials }));
    this.#stepDeps = { ...deps, findings: this.#findings, log: this.#log, waiting: new WaitingUsers() };
    this.#checks = steps.map((step) => new StepCheck(this.#stepDeps, step));
    this.#order = new FaultOrder(this.#findings);
    this.#late = new LateWrites(clock);
    this.#deadline = clock.now() + limitMs;
    recorder.onWrite = this.#late.note;
  }

  async run(): Promise<CheckedCalls> {
    let gap: NoVerdict | undefined;
    try {
      await this.#checkAll();
    } catch (error) {
      // A restart has failed. What was found before it stands.
      if (!(error instanceof ServiceError)) throw error;
      gap = { message: error.message };
    }
    const stopReason = this.#untried.find(({ reason }) => reason === this.#stopReason)?.reason;
    const progress = { ...this.#progress(), ...(stopReason && { stopReason }), ...(gap && { gap }) };
    return { trials: this.#log.trials, omittedTrials: this.#log.omitted, lateWrites: this.#lateWrites, progress };
  }

  async #checkAll(): Promise<void> {
    const { clock, ending } = this.#deps;
    // A request may need what a later one stores.
    const early: StepCheck[] = [];
    await this.#prepare("Sending", (check) =>
      check
        .warmUp()
        .catch(reasonOf)
        .then((reason) => void (reason && early.push(check))),
    );
    await this.#prepare("Sending", async (check) => (early.includes(check) ? check.warmUp() : undefined));
    await this.#prepare("Learning the calls of", (check) => check.learn());
    await sleep(clock, idleMs, ending);
    await this.#prepare("Delaying the calls of", (check) => check.dropUnawaited());
    this.#deps.onPrepared?.();
    await this.#tryAll(this.#working.flatMap((check) => check.planCold().map((fault) => ({ check, fault }))));
    const unwritten = this.#working.filter((check) => !check.step.isRead && !check.writes && !check.writesIrregularly);
    await this.#provokeLateWrites(unwritten);
    await this.#tryAll(
      rounds.flatMap((names) => [
        ...this.#working.flatMap((check) => check.plan(names).map((fault) => ({ check, fault }))),
        ...(names.includes("applied-error") ? this.#planTwoRequests() : []),
      ]),
    );
    await sleep(clock, this.#late.lastAt + lateWriteMsMax - clock.now(), ending);
    this.#lateWrites = unwritten.map(({ step, unawaited }) => this.#late.trialOf(step, unawaited));
  }

  #planTwoRequests(): readonly StepFault[] {
    const deps = this.#stepDeps;
    const { pairs, rivalsByCheck } = planRaces(this.#working);
    this.#unracedByCheck = rivalsByCheck;
    const races = pairs.flatMap((pair) => {
      const own = new PairCheck(deps, pair);
      const race = async (target: Target) => {
        const result = await own.try(target);
        if (result === "judged") this.#unracedByCheck.get(pair.held.check)?.delete(pair.rival.check);
        return result;
      };
      return pair.targets.map((target): StepFault => ({
        check: pair.held.check,
        fault: { name: "race", variant: pair.kind, target, try: () => race(target) },
      }));
    });
    const second = this.#working.flatMap((check) => planSecondRequests(deps, check).map((fault) => ({ check, fault })));
    return [...second, ...races];
  }

  /** A step gets all its samples, and the steps before it those for comparison, only if a write follows its first. */
  async #provokeLateWrites(unwritten: readonly StepCheck[]): Promise<void> {
    const { clock, ending } = this.#deps;
    const send = (steps: readonly Step[], positions: readonly number[]): Promise<void> =>
      this.#prepare("Looking for late writes of", async (check) => {
        for (const at of steps.includes(check.step) ? positions : []) {
          const sample = await check.takeClean({ at, isNewUser: true, isLastStep: true });
          this.#late.expect(check.step, sample, check.learned[0] as Sample);
        }
      });
    const steps = unwritten.map(({ step }) => step);
    await send(steps, [0]);
    await sleep(clock, this.#late.lastAt + lateWriteMsMax - clock.now(), ending);
    const followed = steps.filter((step) => this.#late.hasWrites(step));
    await send(
      followed.flatMap((step) => [...step.earlier, step]),
      [1, 1, 0],
    );
  }

  get #working(): readonly StepCheck[] {
    return this.#checks.filter((check) => !this.#reasonByDropped.has(check));
  }

  get #stopReason(): string | undefined {
    const { clock, ending, limitMs } = this.#deps;
    return ending.isOver
      ? "the run was stopped"
      : clock.now() < this.#deadline
        ? undefined
        : `the time limit of ${durationText(limitMs)} was reached, which --calls-limit raises`;
  }

  async #prepare(activity: string, work: (check: StepCheck) => Promise<void>): Promise<void> {
    for (const check of this.#working) {
      this.#deps.report(`${activity} ${check.step.label}.`);
      const reason = this.#stopReason ?? (await work(check).then(() => undefined, reasonOf));
      if (reason === undefined) continue;
      this.#reasonByDropped.set(check, reason);
      this.#untried.push({ check, fault: anyFault, reason });
    }
  }

  async #tryAll(all: readonly StepFault[]): Promise<void> {
    let [failures, position] = [0, 0];
    let previous: StepCheck | undefined;
    for (const { check, fault } of this.#order.arrange(all)) {
      const { name, target } = fault;
      position++;
      if (check !== previous) {
        check.resume();
        [failures, previous] = [0, check];
      }
      const stopReason = this.#stopReason;
      let reason = this.#findNeedless(check, fault) ?? stopReason ?? this.#reasonByDropped.get(check);
      if (reason === undefined) {
        const place = `${callText(target.example)} of ${check.step.label}`;
        this.#deps.report(`Fault ${position} of ${all.length}: ${name} at ${place}.`);
        try {
          reason = await this.#try(check, fault);
        } catch (error) {
          reason = reasonOf(error);
          check.forgetReferences();
          if (fault.try === undefined && ++failures > 1) this.#reasonByDropped.set(check, reason);
        }
      }
      const text = fault.variant === "second request" ? secondError : name;
      if (reason !== undefined) this.#untried.push({ check, fault: text, reason, isTooLate: reason === stopReason });
    }
  }

  /** Returns the reason if the fault has no clear result. */
  async #try(check: StepCheck, fault: PlannedFault): Promise<string | undefined> {
    // An SDK in adaptive mode delays its calls long after it was throttled.
    if (this.#wasThrottled && fault.name !== "throttling") await check.restart();
    this.#wasThrottled = fault.name === "throttling";
    const [{ count }, { uncompared }] = [this.#findings, this.#log];
    const result = await (fault.try?.() ?? check.try(fault));
    if (result !== "no effect" && result !== "no call" && !fault.isCold) {
      this.#order.noteInjected(fault);
      this.#injectedKinds.add(fault.name);
    }
    for (const problem of this.#findings.takeNewProblems()) this.#deps.onProblem(problem);
    if (this.#findings.isUndecidedSince(count)) return "only `contains` can tell whether the response reports an error";
    // A route whose items are never known does not count as checked anyway.
    if (result === "judged" && this.#log.uncompared > uncompared && check.learned.every(hasKnownChanges)) {
      return "the items of a write could not be read";
    }
    if (result === "judged") this.#judged.push({ check, target: fault.target });
    if (result === "unclear") return "the results differed from one run to the next";
    if (result === "no response") return "the request got no response, perhaps because its SDK was still retrying";
    const mayMiss = fault.isCold || fault.try || fault.name === "stale-read" || fault.name === "short-page";
    const hasMissed = result === "no call" || (result === "no effect" && !mayMiss);
    return hasMissed ? "the request did not make the call again" : undefined;
  }

  #findNeedless(
    { step }: StepCheck,
    {
      name,
      target: {
        example: { instance },
      },
    }: PlannedFault,
  ): string | undefined {
    if (name === "race" && step.instances.length < 2) return "a user reaches only one instance";
    if (name === "silence" && this.#findings.countRoutes("hang", instance) >= slowRoutesMax) {
      return "the service has already waited too long on several routes";
    }
    const isUnhandled = (["crash", "unanswered-error"] as const).some((kind) => this.#findings.has(kind, step));
    return isUnhandled && ["applied-error", "conflict", "silence", "throttling"].includes(name)
      ? "the route already gives no response after an error"
      : undefined;
  }

  #progress(): CallsProgress {
    const { operations, hasEventualReads, untried: unchecked } = this.#deps.recorder;
    const untried = [...Map.groupBy(this.#untried, ({ reason }) => reason)].map(([reason, own]) => ({
      // A verification may need a worker's time, and the timed scenarios give it that.
      isGap: own.some(
        ({ check, fault, isTooLate }) =>
          check.step.label === check.step.route &&
          !ignoresRoute(this.#deps.ignore, check.step.route) &&
          (this.#reasonByDropped.has(check) || (fault === "error" && isTooLate)),
      ),
      text:
        "The scenario `calls` did not check " +
        `${namesText(
          own.map(({ check }) => check.step.label),
          namesShown,
        )} with ` +
        `${namesText(
          own.map(({ fault }) => fault),
          namesShown,
        )}: ${reason}.`,
    }));
    const unraced = [...this.#unracedByCheck]
      .filter(([, rivals]) => rivals.size > 0)
      .map(
        ([{ step }, rivals]) =>
          `The scenario \`calls\` did not check ${step.label} when it is overtaken by ` +
          `${namesText(
            [...rivals].map((rival) => rival.step.label),
            rivals.size,
          )}, which may write the same item.`,
      );
    const gap =
      untried.find(({ isGap }) => isGap)?.text ?? this.#describeMissingKinds() ?? this.#describeMissingWrites();
    return {
      planned: this.#judged.length + this.#untried.filter(({ fault }) => fault !== anyFault).length,
      runs: this.#judged.length,
      untried: [...untried.map(({ text }) => text), ...unraced, ...unchecked],
      routes: [...Map.groupBy(this.#checks, ({ step }) => step.route)].map(([route, own]) => this.#route(route, own)),
      ...(this.#reasonByDropped.size === 0 && { operations: [...operations].sort(), hasEventualReads }),
      ...(gap !== undefined && { gap: { message: gap } }),
    };
  }

  /** Returns a sentence if a route's samples without a fault, which show what is normal, may have lost writes. */
  #describeMissingWrites(): string | undefined {
    const context = { ignore: this.#deps.ignore, tolerate() {} };
    return this.#working.flatMap(({ step: { route }, storing: { irregular } }) =>
      irregular === undefined || isAccepted(context, { type: "lost", route, table: irregular.table })
        ? []
        : `Without any fault, ${irregular.unstored} of ${irregular.of} acknowledged ${route} wrote nothing, and the ` +
          `others wrote to ${irregular.table}; ${remedyOf("lost", route, irregular.table)}.`,
    )[0];
  }

  /** Returns a sentence if the run has ended before some kind of fault has met any call. */
  #describeMissingKinds(): string | undefined {
    const missing = this.#untried.filter(
      ({ check, fault, isTooLate }) =>
        isTooLate &&
        fault !== secondError &&
        !this.#injectedKinds.has(fault) &&
        !ignoresRoute(this.#deps.ignore, check.step.route),
    );
    if (missing[0] === undefined) return undefined;
    const kinds = namesText(
      missing.map(({ fault }) => fault),
      namesShown,
    );
    return `The scenario \`calls\` did not try ${kinds} at any call: ${missing[0].reason}.`;
  }

  #route(route: string, checks: readonly StepCheck[]): CheckedRoute {
    const judged = this.#judged.filter(({ check }) => checks.includes(check));
    const compared = judged
      .map(({ check }) => check)
      .filter(({ step, learned }) => step.label === route && learned.map(lastOf).every(isAcknowledged));
    const first = checks[0] as StepCheck;
    const exception = this.#exceptionOf(first);
    const answers = first.learned.map(lastOf);
    const writes =
      checks.some((each) => each.writes || each.writesIrregularly) ||
      this.#late.hasWrites(first.step) ||
      answers.some(({ status }) => status === 202);
    const getsPage = answers.length > 0 && answers.every(({ status, body }) => status === 200 && /^\s*</.test(body));
    return {
      ...(exception && { exception }),
      ...(first.step.isUncheckedForm && getsPage && !writes && !exception && { mayBeRejected: true }),
      ...(exception !== "ignored" && this.#omissionsOf(route, checks)),
      ...(first.learned.some(isComparedInPart) && { isPartial: true }),
      route,
      calls: new Set(judged.map(({ target }) => target)).size,
      writes,
      hasComparedResponses: compared.some(({ learned }) => learned.every((each) => !lastOf(each).isCut)),
      hasComparedItems: compared.some(({ writes, learned }) => writes && learned.every(hasKnownChanges)),
      isComplete: this.#untried.every(({ check }) => !checks.includes(check)),
    };
  }

  /** Returns what no planned fault tries. */
  #omissionsOf(route: string, checks: readonly StepCheck[]): Pick<CheckedRoute, "omitted" | "lacksRetry"> {
    const { background } = this.#deps.recorder;
    // A write that only some samples have counts as background work, even that of a toggle.
    const omitted = checks.flatMap(({ usual, learned, unawaited, writesIrregularly }) =>
      usual
        .omittedIn(learned)
        .filter(({ signature }) => !unawaited.has(signature) && (writesIrregularly || !background.has(signature)))
        .map(callText),
    );
    const lacksRetry = this.#log.trials.some(
      ({ fault, step, sample }) =>
        step.route === route &&
        fault === "lost-response" &&
        sample.calls.some(({ hasFault, call }) => hasFault && call.attempts.length === 1),
    );
    return { ...(omitted.length > 0 && { omitted: [...new Set(omitted)] }), ...(lacksRetry && { lacksRetry }) };
  }

  #exceptionOf(check: StepCheck): CheckedRoute["exception"] {
    const { step, learned, writes, hasCalls } = check;
    if (ignoresRoute(this.#deps.ignore, step.route)) return "ignored";
    if (this.#reasonByDropped.has(check)) return undefined;
    const isRedirected = learned.map(lastOf).every(({ status }) => status >= 300 && status !== 304);
    if (isRedirected && !writes && !step.hasExpectedStatus) return "redirected";
    return step.isRead && !hasCalls ? "no calls" : undefined;
  }
}

function reasonOf(error: unknown): string {
  if (error instanceof SampleError) return error.message;
  throw error;
}

// Runs a drill (a fault experiment) through its phases: preparation, steady state, fault injection, recovery and
// verdict. The command line and the console call `startDrill` and watch its events.
//
// All faults are healed before the drill ends: after the last fault, when it is stopped, and after an exception. Its
// drains are undone at its end.
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { countText, listText } from "@azimuth/foundation/text/words.ts";
import { commandText, type RunningProgram } from "@azimuth/harness/programs/program.ts";
import { checkerName, type RequestRecord } from "@azimuth/operator/request-record.ts";
import type { LoadSpec, RegionPlan } from "@azimuth/runs/loads/load-spec.ts";
import { claimKvTable } from "@azimuth/runs/loads/kv-table.ts";
import { LoadError, type RunningLoad } from "@azimuth/runs/loads/load.ts";
import { makeGlobal } from "@azimuth/runs/loads/make-global.ts";
import { LoadRunner } from "@azimuth/runs/loads/run-load.ts";
import { ServiceClient, type UnansweredCall } from "@azimuth/runs/loads/service-client.ts";
import { untested } from "@azimuth/runs/measures/checked-assertion.ts";
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import type { Placement } from "@azimuth/zonal-service/instances/placement.ts";
import { MachineWatch } from "@azimuth/zonal-service/machine-load.ts";
import { placePrograms, programsOf } from "@azimuth/zonal-service/programs.ts";
import { hasInstances, ServiceError, type ServiceSpec, type TrafficSpec } from "@azimuth/zonal-service/spec.ts";
import { maskOutput } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { withoutCredentials } from "@azimuth/zonal-service/traffic/traffic-credentials.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import type { AssertionResult } from "../../evidence/assertion-result.ts";
import { secretsOf, withoutSecrets } from "../../evidence/conceal.ts";
import type { DrillEvent, DrillPhase, Second, StepTimes, TimedEvent } from "../../evidence/drill-events.ts";
import type { DrillTimes, Timed } from "../../evidence/drill-times.ts";
import { historyLines } from "../../evidence/history-file.ts";
import type { DrillRecord, History } from "../../evidence/history.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import { stoppedText, type NoVerdict } from "../../evidence/no-verdict.ts";
import { callsOf, isOfApplication, type Call } from "../../evidence/traffic/calls.ts";
import { inferRetries } from "../../evidence/traffic/inferred-retries.ts";
import { buildVerdict } from "../../judge/build-verdict.ts";
import type { DrillVerdict } from "../../judge/drill-verdict.ts";
import { operationBehind } from "../../judge/judge-operations.ts";
import { findUnsteadyCalls } from "../../measure/overload.ts";
import { durationOf } from "../../measure/raised-latency.ts";
import { emptyActionNoteEnd, inOneRegion, isMeasured, lastEndMs, nodeChangesIn, type Drill } from "../../spec/drill.ts";
import { planRegions, RegionsError } from "../../spec/region-plan.ts";
import { scenarioOf } from "../../spec/scenarios.ts";
import { steadyCountMin } from "../../spec/thresholds.ts";
import { Application, setupFailure } from "../application.ts";
import type { DrillDeps } from "../drill-deps.ts";
import { onBusiestTable } from "../load/replaced-load.ts";
import { runAssertionCommands, runToEnd } from "../run-commands.ts";
import { faultsReported, type LiveReport } from "../service/live-report.ts";
import { replaceMsMax } from "../service/replace-instances.ts";
import { ServiceRun } from "../service/service-run.ts";
import { AlarmWatch } from "./alarm-watch.ts";
import { CapacityWatch } from "./capacity-watch.ts";
import { ClusterObserver } from "./cluster-observer.ts";
import { collectHistory, type Sources } from "./collect-history.ts";
import { isDuring } from "./correct-faults.ts";
import { FaultLog } from "./fault-log.ts";
import { OperationSteps } from "./operation-steps.ts";
import { placeLeader } from "./place-leader.ts";
import { randomSeeds, runSteps } from "./run-steps.ts";
import { TrafficReader } from "./traffic-reader.ts";

export interface RunningDrill {
  readonly seed: number;
  /** The events so far. */
  readonly events: readonly TimedEvent[];
  /** The times of each step that has begun, by its index. */
  readonly stepTimes: ReadonlyMap<number, StepTimes>;
  /** Returns the state of the drill's service, while it has traffic. */
  readonly liveReport?: () => LiveReport | undefined;
  /** Adds an ended fault that no host agent lists, such as a surge of load. */
  readonly addFault?: FaultLog["add"];
  /** Lets the drill run on, but leaves it without a verdict for this reason. */
  readonly withholdVerdict?: (reason: string) => void;
  /** Returns the history, once there is a verdict. */
  readonly history?: () => History | undefined;
  /** Returns the lines of the history's file, once there is a verdict. */
  readonly historyLines?: () => Iterable<string>;
  /** Stops the drill early, without a verdict. Resolves when all faults are healed. */
  stop(): Promise<void>;
  /** The verdict. Expected failures are reported in it and do not reject the promise. */
  readonly verdict: Promise<DrillVerdict>;
}

export interface DrillOptions {
  /** `began` is the start from which the report counts. It is undefined during the preparation. */
  readonly watch?: (event: TimedEvent, began: number | undefined) => void;
  /** A task that injects faults itself. It runs in the fault phase, which lasts until it has ended. */
  readonly meanwhile?: () => Promise<unknown>;
  /** Returns whether a fault comes from that task. By default every fault does. */
  readonly isOfMeanwhile?: (fault: LoggedFault) => boolean;
  /** The progress message for the time of that task. */
  readonly meanwhileMessage?: string;
}

/** The parts of a drill's record that are known only when it has ended. */
type RunResults = Pick<DrillRecord, "service" | "why" | "application" | "isStopped" | "alarms">;

/** The margin added to the time for which routers record bodies. */
const recordingReserveMs = 120_000;
/** The longest time for which a router records bodies. */
export const recordingMsMax = 3_600_000;
/** The delay between the end of the last fault and the final heal. */
const healAfterMs = 250;
/** A heal that takes longer is reported. */
const slowHealMs = 3_000;
/** How long a drill waits for the end of an outside fault, such as the return of a deleted pod. */
const outsideFaultMsMax = 60_000;
const unansweredCallsMax = 100_000;
/** The limit on a load's pending actions, or a long outage would pile them up. */
const pendingMax = 500;
const progressEveryMs = 1_000;
const steadyCheckEveryMs = 500;
/** The calls are checked at the end of the steady state, and in a long one also at this check. */
const earlyCallCheck = 10;
const firstRequestMsMax = 120_000;
const unreadRecordText = "No host agent responded at the end, so the true duration of the faults is unknown.";
const itemOperation = /Items?$|^(Query|Scan|GetRecords|SearchVectors)$|Execute/;

export function startDrill(deps: DrillDeps, drill: Drill, options: DrillOptions = {}): RunningDrill {
  const run = new DrillRun(deps, drill, options);
  const verdict = run.run().finally(() => run.close());
  return {
    seed: run.seed,
    events: run.events,
    stepTimes: run.stepTimes,
    liveReport: () => run.liveReport(),
    addFault: (fault) => run.addFault(fault),
    withholdVerdict: (reason) => void (run.withheldBecause ??= reason),
    history: () => run.history,
    historyLines: () => run.historyLines(),
    async stop() {
      run.ending.end();
      await verdict;
    },
    verdict,
  };
}

class DrillRun {
  readonly #deps: DrillDeps;
  readonly #drill: Drill;
  readonly #options: DrillOptions;
  readonly #secrets: Secrets;
  readonly #traffic: TrafficReader;
  readonly #faults: FaultLog;
  readonly #checker: ServiceClient;
  readonly #alarms: AlarmWatch;
  readonly #capacity: CapacityWatch;
  readonly #observer: ClusterObserver;
  readonly #operations: OperationSteps;
  /** Ends the faults early. Unlike `ending`, it leaves the recovery and the verdict to follow. */
  readonly #faultsEnding = new Ending();
  readonly #notes: string[] = [];
  readonly #unanswered: UnansweredCall[] = [];
  readonly #untestedActions: AssertionResult[] = [];
  readonly events: TimedEvent[] = [];
  readonly stepTimes = new Map<number, StepTimes>();
  readonly ending = new Ending();
  /** The reason why a step could not be injected. A drill without its fault proves nothing. */
  #injectionError: string | undefined;
  #limitedBy: NoVerdict["limitedBy"];
  #setup: RunningProgram | undefined;
  #application: Application | undefined;
  #service: ServiceRun | undefined;
  #placements: readonly Placement[] = [];
  #plan: RegionPlan | undefined;
  #machine: MachineWatch | undefined;
  #hasRegions = false;
  #began: number | undefined;
  script: RunningLoad | undefined;
  withheldBecause: string | undefined;
  history: History | undefined;
  readonly seed: number;

  constructor(deps: DrillDeps, drill: Drill, options: DrillOptions) {
    this.#deps = deps;
    this.#drill = drill;
    this.#options = options;
    this.#secrets = deps.keptService?.secrets ?? deps.secrets ?? secretsOf({ ...deps.givenSecrets?.(), drill });
    this.#secrets.addGiven([deps.service.credentials.secretAccessKey]);
    this.seed = drill.seed ?? deps.random.integer(randomSeeds);
    this.#traffic = new TrafficReader(deps, deps.clock, () => void this.#keepRequests());
    this.#faults = new FaultLog(deps, deps.clock, (message) => this.#emitNote(message));
    this.#checker = new ServiceClient(deps, deps.service, checkerName);
    this.#capacity = new CapacityWatch(deps);
    this.#observer = new ClusterObserver(deps, drill);
    this.#operations = new OperationSteps(deps, (message) => this.#addNote(message));
    this.#alarms = new AlarmWatch(
      {
        clock: deps.clock,
        client: this.#checker,
        addNote: (message) => this.#addNote(message),
        stopFaults: () => this.#faultsEnding.end(),
      },
      drill,
    );
    this.ending.onEnd(() => this.#faultsEnding.end());
  }

  async run(): Promise<DrillVerdict> {
    const { clock } = this.#deps;
    const following = new Ending();
    const times = { began: clock.wallNow(), faultsBegan: Infinity, faultsEnded: Infinity, ended: Infinity };
    let load: RunningLoad | undefined;
    let followed: Promise<void> | undefined;
    let why: string | undefined;
    try {
      load = await this.#prepare();
      followed = this.#follow(following);
      times.began = Math.min(clock.wallNow(), (this.#application && this.#firstItemRequest())?.began ?? Infinity);
      this.#began = times.began;
      void this.#capacity.read();
      this.#enter("steady", `Measuring the steady state for ${durationText(this.#drill.steadyMs)}.`);
      this.#began = times.began = await this.#watchSteadyState(times.began);
      await this.#capacity.read();
      await this.#placeLeader();
      const refusal = this.ending.isOver ? undefined : await this.#alarms.start();
      if (refusal !== undefined) this.#abort(refusal);
      const injects = !this.ending.isOver;
      if (injects) times.faultsBegan = clock.wallNow();
      await this.#injectAll();
      await this.#faults.poll();
      await this.#heal();
      if (injects) times.faultsEnded = clock.wallNow();
      await this.#watchRecovery(this.#alarms.endFaults(), times);
      await this.#watchOutsideRecovery(times.began);
      if (this.#faults.faults.every(({ outside }) => !outside)) await this.#service?.untilInstancesReturn(times);
    } catch (error) {
      why = describeError(error, this.#drill);
      if (why === undefined) {
        await this.#service?.close();
        throw error;
      }
    } finally {
      await this.#heal();
    }
    times.ended = clock.wallNow();
    why ??= this.withheldBecause;
    const hasOwnReason = why !== undefined;
    why ??= this.#stopReason;
    this.#enter("judging", "Waiting for the last responses, and checking the results.");
    const capacity = this.#capacity.finish();
    const replicas = why === undefined ? this.#observer.readReplicas() : undefined;
    const [alarms] = await Promise.all([this.#alarms.finish(), this.#service?.stopTraffic()]);
    await this.#endLoad(load);
    const commandResults = why === undefined ? await this.#checkWhileRunning(times) : undefined;
    // A stop cuts those checks short, and they then prove nothing.
    why ??= this.#stopReason;
    const isStopped = why !== undefined && !hasOwnReason && this.#injectionError === undefined;
    const application = (await this.#application?.stop()) ?? null;
    const service = await this.#service?.close();
    following.end();
    await Promise.all([followed, this.#faults.poll()]);
    if (!(await this.#faults.complete()) && this.#drill.steps.length > 0) why ??= unreadRecordText;
    const now = clock.wallNow();
    const audited = await this.#auditLoad(load, times.began, why);
    await this.#operations.undoDrains();
    const record = {
      ...this.#recordOf({ service, why, application, isStopped, alarms }, times),
      ...audited,
      ...(await capacity),
      replicas: await replicas,
      times: timesUntil(times, now),
    };
    this.history = await collectHistory(this.#deps, record, { traffic: this.#traffic, commandResults });
    return this.#finish(buildVerdict(this.history));
  }

  async close(): Promise<void> {
    this.script?.close?.();
    await this.#operations.undoDrains();
  }

  /** Joins the results of the run's end with what the run has recorded on its way. */
  #recordOf(
    { service, why, application, isStopped, alarms }: RunResults,
    times: DrillTimes,
  ): Omit<DrillRecord, "audit" | "observed" | "times"> {
    const { traffic } = this.#service ?? this.#drill;
    return {
      drill: { ...this.#drill, ...(traffic && { traffic: withoutCredentials(traffic) }) },
      service,
      limitedBy: this.#limitedBy,
      scope: this.#drill.service === undefined ? "calls" : "users",
      faults: this.#markUnplanned(times),
      why,
      application,
      seed: this.seed,
      isStopped,
      unanswered: this.#unanswered,
      overloads: this.#machine?.overloads,
      isOpenEnded: this.#options.meanwhile !== undefined,
      hasLostConsole: this.#faults.hasLostConsole,
      events: this.events,
      notes: this.#notes,
      alarms,
      stalls: this.#machine?.stalls,
      untestedActions: this.#untestedActions,
    };
  }

  /** Returns the faults. A drill without steps expects faults by hand, and the drill's commands may inject some. */
  #markUnplanned(times: DrillTimes): readonly LoggedFault[] {
    const { faults } = this.#faults;
    const { steps, setup } = this.#drill;
    const { meanwhile, isOfMeanwhile = () => meanwhile !== undefined || steps.length === 0 } = this.#options;
    const isOfCommand = ({ began }: LoggedFault): boolean =>
      (setup !== undefined && began < times.began) ||
      faults.some((step) => step.spec.kind === "command" && isDuring(began, step));
    const own = faults.filter(({ isByHand }) => !isByHand);
    const isPlanned = (fault: LoggedFault): boolean =>
      isOfMeanwhile(fault) || isOfCommand(fault) || operationBehind(fault, own) !== undefined;
    return faults.map((fault) => (fault.isByHand && !isPlanned(fault) ? { ...fault, isUnplanned: true } : fault));
  }

  #finish(verdict: DrillVerdict): DrillVerdict {
    // The later scenarios need what the setup has left running. It is killed when this process exits.
    if (this.#deps.keptService === undefined) this.#setup?.signal("SIGKILL");
    this.#enter("done", `Verdict: ${verdict.outcome}.`);
    return withoutSecrets(verdict, this.#secrets);
  }

  addFault(fault: LoggedFault): void {
    this.#faults.add(fault);
  }

  historyLines(): Iterable<string> {
    return this.history === undefined ? [] : historyLines(this.history, this.#secrets);
  }

  liveReport(): LiveReport | undefined {
    const report = this.#service?.liveReport();
    return report && { ...report, faults: this.#faults.ofService.slice(-faultsReported) };
  }

  async #prepare(): Promise<RunningLoad | undefined> {
    const { load, setup, run, globalTables = [] } = this.#drill;
    const { clock, service, startApplication = rejectCommand } = this.#deps;
    const refusal = await this.#operations.findRefusal(this.#drill);
    if (refusal !== undefined) return void this.#abort(refusal);
    const { regions = [] } = (await this.#deps.regions?.layout()) ?? {};
    const [first = service.region, ...further] = regions.map(({ name }) => name);
    this.#hasRegions = further.length > 0;
    const plan = (this.#plan = planRegions(this.#drill, [first, ...further]));
    for (const { name, actionId, reason } of this.#drill.template?.skipped ?? []) {
      this.#addNote(`The action ${name} (${actionId}) is skipped: ${reason}.`);
    }
    for (const { name, reason } of this.#drill.template?.untested ?? []) this.#noteUntested(name, reason);
    for (const difference of this.#drill.template?.differences ?? []) this.#addNote(difference);
    if (setup !== undefined) {
      this.#enter("preparing", `Running the setup ${setup}.`);
      const start = (): RunningProgram => (this.#setup = startApplication(setup));
      const { exit } = await runToEnd({ clock, start, ending: this.ending }, setup);
      if (exit.code !== 0 && !this.ending.isOver) throw setupFailure(setup, exit);
    }
    const usesItems = load?.kv !== undefined && load.kv.table === undefined;
    if (usesItems && !this.#deps.discardsData && !this.ending.isOver) await claimKvTable(this.#checker);
    for (const table of this.ending.isOver ? [] : globalTables) {
      this.#enter("preparing", `Replicating ${table} to ${plan.regions.slice(1).join(" and ")}.`);
      await makeGlobal(clock, this.#checker, table, plan);
    }
    const { service: own, traffic } = this.#drill;
    if (own !== undefined && hasInstances(own)) this.#placements = placePrograms(own, plan.regions, first);
    this.#faults.placements = this.#placements;
    this.#enter("preparing", describeStart(this.#drill, this.#placements));
    for (const problem of await this.#keepRequests()) this.#addNote(problem);
    await this.#traffic.begin();
    if (this.ending.isOver) return undefined;
    if (own !== undefined && traffic !== undefined) return this.#startService(own, traffic);
    if (run === undefined) return load && this.#startLoad(load, plan);
    this.#application = new Application(clock, startApplication, run, (message) => this.#emitNote(message));
    await this.#application.untilFirstRequest(
      async () => {
        await this.#traffic.read();
        return this.#firstItemRequest() !== undefined;
      },
      firstRequestMsMax,
      this.ending,
    );
    await this.#keepRequests();
    return undefined;
  }

  async #startLoad(spec: LoadSpec, plan: RegionPlan): Promise<RunningLoad> {
    const deps = { ...this.#deps, onUnanswered: (call: UnansweredCall) => this.#noteUnanswered(call) };
    // The seed decides what the load does. Ids and idempotency tokens must be new in every drill.
    const random = { ...createSeededRandom(this.seed), bytes: (length: number) => deps.random.bytes(length) };
    const load = spec.script
      ? this.#openScript(spec)
      : new LoadRunner(deps, {
          spec,
          plan,
          random,
          service: deps.service,
          pendingMax,
          recordsRequests: isMeasured(this.#drill),
        });
    await load.setUp();
    load.start();
    return load;
  }

  #openScript(spec: LoadSpec): RunningLoad {
    const { seed, ending } = this;
    if (this.#deps.openScript === undefined) throw new LoadError("scripts run only in `azimuth drill run`");
    return (this.script = this.#deps.openScript({ spec, seed, pendingMax, ending, abort: (why) => this.#abort(why) }));
  }

  /** Waits for the load's last actions, and for the copies of replicas that measures cover. */
  async #endLoad(load: RunningLoad | undefined): Promise<void> {
    await load?.stop();
    if (load?.omitted && isMeasured(this.#drill)) {
      this.#addNote(`The load omitted actions while ${pendingMax} were waiting, and the measures do not count those.`);
    }
    if (this.#observer.watch === undefined) return;
    await this.#observer.untilHealed(this.ending);
    await this.#deps.keepRequests(recordingReserveMs);
  }

  /** The check of a script may record values, so it comes before the evidence is collected. */
  async #auditLoad(load: RunningLoad | undefined, began: number, why: string | undefined) {
    const audit = why === undefined ? await load?.audit() : undefined;
    for (const note of audit?.notes ?? []) this.#addNote(note);
    return { audit, observed: await this.#observer.collect(began, load) };
  }

  #noteUnanswered(call: UnansweredCall): void {
    // The outage of a region is measured by its fault.
    if (!this.#hasRegions && this.#unanswered.length < unansweredCallsMax) this.#unanswered.push(call);
    this.#deps.onUnanswered?.(call);
  }

  async #startService(service: ServiceSpec, traffic: TrafficSpec): Promise<undefined> {
    const { clock, openDeployment = rejectCommand, keptService: kept } = this.#deps;
    const { ending, seed } = this;
    const run = (this.#service = await ServiceRun.open(kept?.open ?? openDeployment, {
      clock,
      service,
      traffic,
      seed,
      ending,
      assertions: this.#drill.assertions,
      placements: this.#placements,
      kept,
      secrets: this.#secrets,
      report: (message) => this.#emitNote(message),
      abort: (reason) => this.#abort(reason),
      holdsUsers: scenarioOf(this.#drill)?.isOutage === true,
    }));
    await run.deployment.start(ending);
    if (ending.isOver) return;
    await this.#keepRequests();
    this.#enter("preparing", `Warming up the service${service.compose ? "" : ` at ${run.deployment.url}`}.`);
    await run.startTraffic();
  }

  /** Ends the drill without a verdict if it is already failing. Returns the start of the measurement that counts. */
  async #watchSteadyState(began: number): Promise<number> {
    let [since, problem] = [began, await this.#measureSteadyState(began)];
    // A manual drill's steady state is so short that the cold start of a new cluster can fill it with slow calls.
    const mayBeCold = this.#options.meanwhile !== undefined && this.#service === undefined;
    if (
      problem?.limitedBy === "machine" &&
      mayBeCold &&
      this.#callsSince(began).every(({ outcome }) => outcome !== "failed")
    ) {
      [since, problem] = await this.#measureAgain(began, problem);
    }
    if (this.ending.isOver) return since;
    this.#limitedBy = problem?.limitedBy;
    if (problem !== undefined) this.#abort(problem.message);
    return since;
  }

  /** A fault ends the second measurement, which replaces the first only if it has enough calls from before that. */
  async #measureAgain(began: number, first: NoVerdict): Promise<[since: number, problem: NoVerdict | undefined]> {
    const since = this.#deps.clock.wallNow();
    await this.#capacity.read();
    await sleep(this.#deps.clock, this.#drill.steadyMs, this.ending);
    await this.#faults.poll();
    const faultBegan = Math.min(...this.#faults.faults.map((fault) => fault.began));
    // A fault that was not yet known explains the first measurement.
    if (faultBegan < since) return [began, undefined];
    const calls = this.#callsSince(since).filter(({ ended }) => ended < faultBegan);
    if (faultBegan < Infinity && calls.length < steadyCountMin) {
      return [began, { ...first, message: `${first.message} A fault began before it could be measured again.` }];
    }
    this.#capacity.restart();
    return [since, findUnsteadyCalls(calls, false)];
  }

  #callsSince(since: number): readonly Call[] {
    return callsOf(inferRetries(this.#traffic.requests.filter((each) => each.began >= since && isOfApplication(each))));
  }

  /** Returns the reason if the steady state is unhealthy. */
  async #measureSteadyState(began: number): Promise<NoVerdict | undefined> {
    const { clock } = this.#deps;
    const { steadyMs } = this.#drill;
    if (steadyMs === 0 && this.#service === undefined) return sleep(clock, 0, this.ending).then(() => undefined);
    let until = clock.now() + steadyMs;
    const hasFaults = this.#drill.steps.length > 0 || this.#options.meanwhile !== undefined;
    this.#service?.beginSteadyState();
    let problem: NoVerdict | undefined;
    for (let check = 1, isComplete = false; problem === undefined && !isComplete; check++) {
      isComplete = until - clock.now() <= steadyCheckEveryMs;
      await sleep(clock, isComplete ? until - clock.now() : steadyCheckEveryMs, this.ending);
      if (this.ending.isOver) return undefined;
      if (isComplete && hasFaults && this.#service?.needsLongerSteadyState(steadyMs) === true) {
        [isComplete, until] = [false, clock.now() + steadyCheckEveryMs];
      }
      if (this.#service !== undefined) problem = await this.#service.findProblem(isComplete);
      if (!isComplete && check !== earlyCallCheck) continue;
      problem ??= findUnsteadyCalls(this.#callsSince(began), this.#faults.faults.length > 0);
    }
    return problem;
  }

  /** The scenarios of `drill all` are about a service's instances, and take each zone in turn. */
  async #placeLeader(): Promise<void> {
    const { steps, isScenario } = this.#drill;
    if (steps[0] === undefined || isScenario || this.#hasRegions) return;
    const note = await placeLeader(this.#deps, steps[0].fault, {
      requests: this.#traffic.requests,
      ending: this.ending,
    });
    if (note !== undefined) this.#addNote(note);
  }

  /** Checks what became of the acknowledged requests, and runs the commands that may need the application. */
  async #checkWhileRunning(times: DrillTimes): Promise<Sources["commandResults"]> {
    const { faults } = this.#faults;
    await this.#service?.check(
      { checker: this.#checker, traffic: this.#traffic },
      { drill: this.#drill, faults, times },
    );
    const start = this.#startCommand;
    if (start === undefined || (this.#service ?? this.#application) === undefined) return undefined;
    return runAssertionCommands({ clock: this.#deps.clock, start, ending: this.ending }, this.#drill);
  }

  get #stopReason(): string | undefined {
    return this.ending.isOver ? (this.#injectionError ?? stoppedText) : this.#deps.claim?.loss;
  }

  get #startCommand(): DrillDeps["startApplication"] {
    return this.#service?.deployment.startProgram ?? this.#deps.startApplication;
  }

  #firstItemRequest(): RequestRecord | undefined {
    return this.#traffic.requests.find(({ operation }) => itemOperation.test(operation));
  }

  /** Makes the routers record request and response bodies, which the checks need. */
  #keepRequests(): Promise<readonly string[]> {
    const { steadyMs, steps, recoveryMs, service } = this.#drill;
    const isScheduled = this.#options.meanwhile === undefined && nodeChangesIn(this.#drill).length === 0;
    const lastMs = isScheduled ? lastEndMs(steps) : recordingMsMax;
    const startsMs = service ? steps.filter(({ replaces }) => replaces).length * replaceMsMax(service) : 0;
    const neededMs = steadyMs + lastMs + startsMs + recoveryMs + recordingReserveMs;
    return this.#deps.keepRequests(Math.min(recordingMsMax, neededMs));
  }

  /** Resolves when the last fault has ended. */
  async #injectAll(): Promise<void> {
    if (this.#injectionError !== undefined) return;
    const steps = this.#drill.steps
      .map((step) => onBusiestTable(step, this.#traffic.requests))
      .map((step) => (this.#hasRegions ? step : inOneRegion(step)));
    const { length: count } = steps.filter((step) => step !== undefined);
    if (nodeChangesIn(this.#drill).length > 0) this.#enter("faults", `Running ${countText(count, "step")}.`);
    else if (count > 0) this.#enter("faults", `Injecting ${countText(count, "fault")}.`);
    else if (this.#options.meanwhileMessage !== undefined) this.#enter("faults", this.#options.meanwhileMessage);
    const work = this.#options.meanwhile?.().catch(() => undefined);
    await runSteps(
      {
        deps: this.#deps,
        drill: this.#drill,
        plan: this.#plan as RegionPlan,
        seed: this.seed,
        checker: this.#checker,
        traffic: this.#traffic,
        faults: this.#faults,
        operations: this.#operations,
        stepTimes: this.stepTimes,
        ending: this.#faultsEnding,
        evidence: this.#service?.evidence,
        onInjected: () => this.#service?.releaseUsers(),
        deployment: this.#service?.deployment,
        placements: this.#placements,
        startCommand: this.#startCommand,
        emitNote: (message) => this.#emitNote(message),
        addNote: (message) => this.#addNote(message),
        abort: (reason) => this.#abort(reason),
        observer: this.#observer,
        random: createSeededRandom(this.seed),
        noteEmptyAction: (action) =>
          this.#drill.template?.skipsEmptyTargets === true
            ? this.#addNote(`The action ${action} ${emptyActionNoteEnd}`)
            : this.#noteUntested(action, "the cluster has none of its targets"),
      },
      steps,
    );
    if (work !== undefined) await Promise.race([work, this.ending.over]);
  }

  /** `alarmsMs` is the time that the drill's alarms need until they have been evaluated over the faults. */
  async #watchRecovery(alarmsMs: number, times: DrillTimes): Promise<void> {
    if (this.ending.isOver) return;
    const { recoveryMs } = this.#drill;
    const isExtended = alarmsMs > recoveryMs;
    const watchMs = isExtended ? alarmsMs : recoveryMs;
    this.#enter(
      "recovery",
      `Watching the recovery for ${durationText(watchMs)}` +
        `${isExtended ? ", until the alarms have been evaluated" : ""}.`,
    );
    if (isExtended) await this.#deps.keepRequests(Math.min(recordingMsMax, watchMs + recordingReserveMs));
    if (this.#drill.isScenario) await this.#service?.untilRecovered(times, watchMs);
    else await sleep(this.#deps.clock, watchMs, this.ending);
  }

  /** Extends a scheduled drill once, so that the recovery from an outside fault gets its full time too. */
  async #watchOutsideRecovery(began: number): Promise<void> {
    if (this.#options.meanwhile !== undefined || this.ending.isOver) return;
    const { clock } = this.#deps;
    const { recoveryMs } = this.#drill;
    const lastEnd = (): number =>
      Math.max(
        ...this.#faults.faults
          .filter((fault) => fault.outside && (fault.began > began || fault.outside.hasEnded))
          .map(({ until }) => until),
      );
    if (lastEnd() + recoveryMs <= clock.wallNow()) return;
    this.#emitNote("Waiting for the recovery from a fault that was not injected.");
    await this.#deps.keepRequests(Math.min(recordingMsMax, outsideFaultMsMax + recoveryMs + recordingReserveMs));
    const giveUpAt = clock.now() + outsideFaultMsMax;
    while (lastEnd() === Infinity && clock.now() < giveUpAt && !this.ending.isOver) {
      await sleep(clock, progressEveryMs, this.ending);
    }
    if (lastEnd() < Infinity) await sleep(clock, lastEnd() + recoveryMs - clock.wallNow(), this.ending);
  }

  #noteUntested(action: string, reason: string): void {
    this.#untestedActions.push(untested(`the action ${action} is run`, reason));
    this.#emitNote(`The action ${action} is untested: ${reason}.`);
  }

  /** Ends the drill without a verdict, because a fault cannot be injected. */
  #abort(reason: string): void {
    this.#injectionError ??= reason;
    this.#emitNote(reason);
    this.ending.end();
  }

  async #heal(): Promise<void> {
    await sleep(this.#deps.clock, healAfterMs, this.ending);
    const notice = this.#deps.clock.after(slowHealMs, () =>
      this.#emitNote("Waiting until all processes have started."),
    );
    for (const problem of await this.#deps.heal().finally(() => notice.cancel())) this.#addNote(problem);
  }

  /** Follows the request logs, and emits a progress event every second. */
  async #follow(ending: Ending): Promise<void> {
    const { clock, readCpu } = this.#deps;
    if (readCpu && this.#service === undefined) this.#machine = new MachineWatch(clock, readCpu, () => {});
    let [reported, reportedUsers] = [0, this.#service?.evidence.requests.length];
    const ticking = clock.every(progressEveryMs, () => {
      const loss = this.#deps.claim?.loss;
      if (loss !== undefined && !this.ending.isOver) this.#abort(loss);
      void this.#faults.poll().then(() => this.#service?.followFaults(this.#faults.activeOthers));
      const calls = callsOf(inferRetries(this.#traffic.requests.slice(reported)));
      reported = this.#traffic.requests.length;
      const requests = this.#service?.evidence.requests.slice(reportedUsers);
      reportedUsers = this.#service?.evidence.requests.length;
      const users = requests && { users: secondOf(requests, ({ failure }) => failure !== null) };
      this.#emit({ kind: "second", ...secondOf(calls, ({ outcome }) => outcome === "failed"), ...users });
    });
    await Promise.all([this.#traffic.follow(ending), this.#observer.follow(ending)]);
    ticking.cancel();
    this.#machine?.stop();
  }

  #enter(phase: DrillPhase, message: string): void {
    this.#emit({ kind: "phase", phase, message });
  }

  #emitNote(message: string): void {
    this.#emit({ kind: "note", message });
  }

  #addNote(message: string): void {
    if (this.#notes.includes(message)) return;
    this.#notes.push(message);
    this.#emitNote(message);
  }

  #emit(event: DrillEvent): void {
    const message = event.kind === "second" ? undefined : maskOutput(event.message, this.#secrets);
    const timed: TimedEvent = { at: this.#deps.clock.wallNow(), event: { ...event, ...(message && { message }) } };
    this.events.push(timed);
    this.#options.watch?.(timed, this.#began);
  }
}

function secondOf<Each extends Timed>(all: readonly Each[], hasFailed: (each: Each) => boolean): Second {
  const failed = all.filter(hasFailed).length;
  return { answered: all.length - failed, failed, p99Ms: percentileOf(all.map(durationOf), 99) ?? null };
}

export function describeStart({ service, run, load }: Drill, placements: readonly Placement[]): string {
  if (service?.name !== undefined) {
    return `Starting ${listText(programsOf(service).map(({ name = "" }) => name))}, as ${placements.length} instances.`;
  }
  if (service?.run !== undefined) return `Starting ${commandText(service.run)} in ${placements.length} zones.`;
  if (service?.compose !== undefined) {
    return `Using the containers of ${service.compose} in ${new Set(placements.map(({ zone }) => zone)).size} zones.`;
  }
  if (service !== undefined) return `Waiting for ${service.url}.`;
  if (run !== undefined) return `Starting ${commandText(run)}, and waiting for its first request.`;
  return load === undefined ? "Watching your application's traffic." : `Starting the load ${load.name}.`;
}

/** Returns undefined for an unexpected error. */
export function describeError(error: unknown, { run, service }: Drill): string | undefined {
  if (error instanceof RegionsError || error instanceof ServiceError) return error.message;
  if (!(error instanceof LoadError)) return undefined;
  const subject = service !== undefined ? "The service" : run === undefined ? "The load" : "The application";
  return `${subject} could not be prepared: ${error.message}${error.message.includes("\n") ? "" : "."}`;
}

export function rejectCommand(): never {
  throw new LoadError("commands run only in `azimuth drill run`");
}

/** Returns the times with the end, or else `now`, for each phase that the drill has not reached. */
function timesUntil(times: DrillTimes, now: number): DrillTimes {
  const ended = Math.min(times.ended, now);
  return {
    began: times.began,
    faultsBegan: Math.min(times.faultsBegan, ended),
    faultsEnded: Math.min(times.faultsEnded, ended),
    ended,
  };
}

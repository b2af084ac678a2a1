// Starts the service for the scenario `calls`, with its DynamoDB calls intercepted, and leaves it running for the timed
// scenarios. Azimuth itself only reads the tables, apart from the part of a batch that it passes on.
import { refusalDoubtText } from "@azimuth/harness/guard/outside-hosts.ts";
import type { Json } from "@azimuth/harness/data/item.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import { checkerName } from "@azimuth/operator/request-record.ts";
import { jsonResponse } from "@azimuth/problems/calls/responses.ts";
import { makeGlobal } from "@azimuth/runs/loads/make-global.ts";
import { ServiceClient } from "@azimuth/runs/loads/service-client.ts";
import type { Deployment } from "@azimuth/zonal-service/deployment.ts";
import type { Placement } from "@azimuth/zonal-service/instances/placement.ts";
import { MachineWatch } from "@azimuth/zonal-service/machine-load.ts";
import { placePrograms, programOf } from "@azimuth/zonal-service/programs.ts";
import { restartMsOf, type GeneratedTraffic, type ServiceSpec } from "@azimuth/zonal-service/spec.ts";
import type { SendRequest } from "@azimuth/zonal-service/traffic/exchange.ts";
import { maskOutput } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { Player } from "@azimuth/zonal-service/traffic/player.ts";
import { concealed } from "../../evidence/conceal.ts";
import { callsHistoryLines } from "../../evidence/samples/calls-file.ts";
import type { CallsHistory, LostInstance } from "../../evidence/samples/calls-history.ts";
import type { CallsResult } from "../../judge/calls/calls-result.ts";
import { judgeCalls } from "../../judge/calls/judge-calls.ts";
import { serviceTitleOf } from "../../report/problems/shown-problem.ts";
import { countsUnderOverload } from "../../rules/apply-rules.ts";
import type { DrillProblem } from "../../rules/drill-problem.ts";
import type { Drill } from "../../spec/drill.ts";
import { planRegions } from "../../spec/region-plan.ts";
import { setupFailure } from "../application.ts";
import type { DrillDeps } from "../drill-deps.ts";
import { databaseOf } from "../load/client-database.ts";
import { runToEnd } from "../run-commands.ts";
import type { KeptService } from "../service/kept-service.ts";
import { liveReportOf, type LiveReport } from "../service/live-report.ts";
import { describeError, describeStart, rejectCommand } from "../timed/run-drill.ts";
import { CallRecorder } from "./call-recorder.ts";
import { checkCalls, type CheckedCalls } from "./check-calls.ts";
import { TrafficSteps } from "./traffic-steps.ts";
import { watchInterference, type EndWatch } from "./watch-interference.ts";

export interface CallsOptions {
  /** The time after the service's start from which no further fault is tried. */
  readonly limitMs?: number | undefined;
  /** The routes that get faults; all by default. */
  readonly routes?: readonly string[] | undefined;
  /** Is told each new `message`. */
  watch?(message: string): void;
  /** Is told of a problem as soon as a fault has shown it, unless an overload of the machine could still excuse it. */
  onProblem?(problem: DrillProblem): void;
}

/** The default time limit has this much for each step, but at least `limitMsMin`. */
const stepLimitMs = 60_000;
const limitMsMin = 300_000;
const pollMs = 100;

export class CallsRun {
  readonly #deps: DrillDeps;
  readonly #kept: KeptService;
  readonly #drill: Drill;
  readonly #service: ServiceSpec;
  readonly #options: CallsOptions;
  readonly #client: ServiceClient;
  readonly #ending = new Ending();
  #placements: readonly Placement[] = [];
  #deployment: Deployment | undefined;
  #recorder: CallRecorder | undefined;
  #history: CallsHistory | undefined;
  #lostInstance: LostInstance | undefined;
  /** The reason why the service's calls may no longer be repeated. */
  #refusal: string | undefined;
  /** What it is doing, as a sentence. */
  message = "";
  /** Expected failures are reported in it, and do not reject the promise. */
  readonly result: Promise<CallsResult>;

  /** The drill must have a service with instances, and generated traffic. */
  constructor(deps: DrillDeps, kept: KeptService, drill: Drill, options: CallsOptions = {}) {
    [this.#deps, this.#kept, this.#drill, this.#options] = [deps, kept, drill, options];
    this.#service = drill.service as ServiceSpec;
    this.#client = new ServiceClient(deps, deps.service, checkerName);
    this.result = this.#run();
  }

  async stop(): Promise<void> {
    this.#ending.end();
    await this.result;
  }

  /** Returns the lines of the masked history, once there is a result. */
  historyLines(): Iterable<string> {
    return this.#history === undefined ? [] : callsHistoryLines(this.#history, this.#kept.secrets);
  }

  liveReport(): LiveReport | undefined {
    const { evidence } = this.#kept;
    if (this.#deployment === undefined) return undefined;
    const relayed = this.#recorder?.replaced.recent() ?? [];
    return { ...liveReportOf(evidence, this.#placements, evidence.requests.length === 0), relayed };
  }

  readonly #report = (message: string): void => {
    this.message = maskOutput(message, this.#kept.secrets);
    this.#options.watch?.(this.message);
  };

  async #run(): Promise<CallsResult> {
    const { clock } = this.#deps;
    const [began, startedAt] = [clock.wallNow(), clock.now()];
    const machine = new MachineWatch(
      clock,
      () => ({ busyMs: 0, totalMs: 0 }),
      () => {},
    );
    let checked: CheckedCalls;
    let endWatch: EndWatch | undefined;
    let interference: string | undefined;
    try {
      await this.#prepare();
      endWatch = await watchInterference(this.#deps);
      checked = await this.#check();
    } catch (error) {
      const message = describeError(error, this.#drill);
      if (message === undefined) throw error;
      // The setup runs only once, so no later attempt may go on after its failure.
      const gap = { message, ...(this.#placements.length === 0 && { limitedBy: "application" as const }) };
      checked = { trials: [], omittedTrials: 0, lateWrites: [], progress: { runs: 0, routes: [], untried: [], gap } };
    } finally {
      machine.stop();
      interference = await endWatch?.();
      await this.#deployment?.close();
      if (this.#deployment?.outside?.takeSuspects().length) interference ??= refusalDoubtText;
      this.#deployment = undefined;
    }
    const { seed = 0, ignore = [], traffic } = this.#drill;
    const { timeouts = 0, origins = { origins: [], background: [] } } = this.#recorder ?? {};
    this.#history = {
      kind: "calls",
      version: 1,
      seed,
      began,
      durationMs: clock.now() - startedAt,
      ...checked,
      ...(this.#refusal !== undefined && { progress: { ...checked.progress, gap: { message: this.#refusal } } }),
      ...origins,
      service: serviceTitleOf(this.#drill),
      isInCompose: this.#service.compose !== undefined,
      ignore,
      timeoutMs: (traffic as GeneratedTraffic).timeoutMs,
      isStopped: this.#ending.isOver && this.#refusal === undefined,
      machine: { stalledPercent: machine.read().stalledPercent, timeouts },
      lostInstance: this.#lostInstance,
      interference,
    };
    // The trials without a finding have just been judged by the same rules.
    const trials = checked.trials.filter(({ followUp }) => followUp !== undefined);
    return concealed(judgeCalls(this.#history, trials), this.#kept.secrets);
  }

  async #prepare(): Promise<void> {
    const { clock, service, regions, startApplication: start = rejectCommand } = this.#deps;
    const { setup, globalTables = [] } = this.#drill;
    const [first = service.region, ...further] = (await regions?.layout())?.regions.map(({ name }) => name) ?? [];
    const plan = planRegions(this.#drill, [first, ...further]);
    if (setup !== undefined) {
      this.#report(`Running the setup ${setup}.`);
      const { exit } = await runToEnd({ clock, start, ending: this.#ending }, setup);
      if (exit.code !== 0) throw setupFailure(setup, exit);
    }
    for (const table of globalTables) await makeGlobal(clock, this.#client, table, plan);
    this.#placements = placePrograms(this.#service, plan.regions, first);
  }

  async #check(): Promise<CheckedCalls> {
    const [{ clock }, kept, service] = [this.#deps, this.#kept, this.#service];
    const { routes } = this.#options;
    const traffic = this.#drill.traffic as GeneratedTraffic;
    const recorder = (this.#recorder = this.#openRecorder());
    const { environment } = await this.#start(recorder);
    const isSticky = service.balancer.sticky;
    let firstUsed: string | null = null;
    const send: SendRequest = async (message, timeoutMs) => {
      const outcome = await (this.#deployment as Deployment).send(message, timeoutMs);
      firstUsed ??= outcome.instance;
      return outcome;
    };
    const { evidence, secrets } = kept;
    const player = new Player({ evidence, secrets, send, environment, isSticky }, traffic, this.#drill.seed ?? 0);
    kept.logins = await player.prepare(kept.logins);
    // The calls of the start and of the logins are no background work.
    recorder.forgetBackground();
    const instancesOf = (name = service.name): readonly string[] => {
      const all = this.#instances((program) => program.name === name);
      // A standby fails its health check, and a user with a sticky session stays with the instance of the login.
      const serving = all.filter((each) => this.#isServing(each));
      const own = serving.length > 0 ? serving : all;
      return isSticky ? [own.find((each) => each === firstUsed) ?? (own[0] as string)] : own;
    };
    const steps = new TrafficSteps({ clock, player, instancesOf }).steps.filter(
      ({ route }) => routes?.includes(route) ?? true,
    );
    const used = new Set(steps.flatMap(({ instances }) => instances));
    const { limitMs = Math.max(limitMsMin, stepLimitMs * steps.length) } = this.#options;
    const checked = await checkCalls(
      {
        clock,
        recorder,
        limitMs,
        ending: this.#ending,
        timeoutMs: traffic.timeoutMs,
        ignore: this.#drill.ignore ?? [],
        report: this.#report,
        instances: () => this.#deployment?.instances() ?? [],
        onProblem: (problem) => {
          if (this.#deployment?.outside?.suspects.length) return;
          if (countsUnderOverload(problem)) this.#options.onProblem?.(concealed(problem, secrets));
        },
        onPrepared: () => this.#deployment?.outside?.tolerate(),
        untilServing: () => this.#untilServing(used),
        restart: () => kept.stop().then(() => this.#start(recorder)),
      },
      steps,
    );
    await this.#untilServing(used);
    // The next scenario needs SDKs that retry.
    if (recorder.retries.mayLackQuota) await kept.stop();
    return checked;
  }

  #openRecorder(): CallRecorder {
    const client = this.#client.inRegion(this.#placements[0]?.region);
    return new CallRecorder({
      clock: this.#deps.clock,
      backends: this.#instances((program) => program !== this.#service && program.protocol === undefined),
      database: databaseOf(client),
      async send(operation, request) {
        const answer = await client.call(operation, request);
        return answer.kind === "failed" ? "reset" : jsonResponse(answer.body as Json, answer.kind === "ok" ? 200 : 400);
      },
    });
  }

  async #start({ intercept }: CallRecorder): Promise<Deployment> {
    const [kept, service, placements] = [this.#kept, this.#service, this.#placements];
    let isReady = false;
    this.#report(describeStart(this.#drill, placements));
    const deployment = (this.#deployment = await kept.open({
      service,
      placements,
      evidence: kept.evidence,
      report: this.#report,
      onRequest: () => () => {},
      currentInterception: () => (isReady ? intercept : undefined),
      onLost: (refusal) => {
        this.#refusal = refusal;
        if (refusal !== undefined) this.#ending.end();
      },
    }));
    await deployment.start(this.#ending);
    isReady = true;
    return deployment;
  }

  #instances(isChosen: (program: ServiceSpec) => boolean): readonly string[] {
    return this.#placements
      .filter(({ name, region }) => region === this.#placements[0]?.region && isChosen(programOf(this.#service, name)))
      .map(({ name }) => name);
  }

  #isServing(name: string): boolean {
    return !this.#kept.evidence.periods.some(
      ({ instance, state, ended }) =>
        instance === name && ended === Infinity && (state === "unhealthy" || state === "crashed"),
    );
  }

  /** An instance that has not returned in its time is removed from the set, and not awaited again. */
  async #untilServing(instances: Set<string>): Promise<void> {
    const { clock } = this.#deps;
    const giveUpAt = clock.now() + restartMsOf(this.#service);
    while (![...instances].every((name) => this.#isServing(name)) && clock.now() < giveUpAt && !this.#ending.isOver) {
      await sleep(clock, pollMs, this.#ending);
    }
    for (const { name, output, unresponsive } of this.#deployment?.instances() ?? []) {
      if (!instances.has(name) || this.#isServing(name)) continue;
      instances.delete(name);
      if (unresponsive === undefined || this.#ending.isOver) continue;
      this.#lostInstance ??= { ...unresponsive, name, output: maskOutput(output, this.#kept.secrets) };
    }
  }
}

// The service of a running drill and its traffic, from their start to the reads that show what became of the
// acknowledged requests. run-drill.ts calls it in each phase, and its record becomes part of the history.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import type { Deployment, OpenDeployment } from "@azimuth/zonal-service/deployment.ts";
import { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import type { Placement } from "@azimuth/zonal-service/instances/placement.ts";
import { MachineWatch } from "@azimuth/zonal-service/machine-load.ts";
import { programOf, programsOf } from "@azimuth/zonal-service/programs.ts";
import {
  isGenerated,
  restartMsOf,
  ServiceError,
  settleMsDefault,
  stickyCookie,
  systemSettleMsDefault,
  userRequestsMax,
  type ServiceSpec,
  type TrafficSpec,
} from "@azimuth/zonal-service/spec.ts";
import { maskOutput } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { Generator, type Acknowledged } from "@azimuth/zonal-service/traffic/generator.ts";
import type { Journey } from "@azimuth/zonal-service/traffic/journey.ts";
import { LatestReads } from "@azimuth/zonal-service/traffic/latest-reads.ts";
import { followStep, overwritesOf } from "@azimuth/zonal-service/traffic/overwrites.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { retryMs, Verifier } from "@azimuth/zonal-service/traffic/verifier.ts";
import type { DrillTimes } from "../../evidence/drill-times.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import type { NoVerdict } from "../../evidence/no-verdict.ts";
import type { ItemsRecord, ServiceRecord } from "../../evidence/service-record.ts";
import type { RoutesInput } from "../../judge/check-routes.ts";
import { findAbsentInstances } from "../../measure/users/absent-instances.ts";
import { countedRequests } from "../../measure/users/measure-users.ts";
import { findFailingRoutes, measureRecovery } from "../../measure/users/user-recovery.ts";
import { isCatalogFault, type Assertion } from "../../spec/drill.ts";
import { hasVerification } from "../../spec/service-drill.ts";
import { routeWatchFactor, steadySlowCountMin } from "../../spec/thresholds.ts";
import { FollowedFaults } from "./followed-faults.ts";
import type { KeptService } from "./kept-service.ts";
import { liveReportOf, type LiveReport } from "./live-report.ts";
import { withRoutes } from "./program-routes.ts";
import { TrafficProgram } from "./program-traffic.ts";
import type { RateChoice } from "./rate-choice.ts";
import { callsInGaps, readItems, type ItemReaderDeps } from "./read-items.ts";
import { mayRedeliver } from "./redelivery.ts";
import { extensionMsMax, findSteadyProblem, isWarm, lacksSamples } from "./steady-users.ts";
import { warmUp } from "./warm-up.ts";

export interface ServiceRunSpec {
  readonly clock: Clock;
  readonly service: ServiceSpec;
  readonly traffic: TrafficSpec;
  readonly assertions: readonly Assertion[];
  readonly placements: readonly Placement[];
  readonly seed: number;
  readonly ending: Ending;
  readonly secrets: Secrets;
  readonly kept?: KeptService | undefined;
  /** Whether users of long journeys wait for the first fault. */
  readonly holdsUsers: boolean;
  /** Reports progress. */
  report(message: string): void;
  /** Ends the drill without a verdict. */
  abort(reason: string): void;
}

/** What is known when the traffic has ended. */
type TrafficResult = Pick<ServiceRecord, "machine" | "overloads" | "gaps" | "trafficOutput" | "periods" | "requests">;

const pollMs = 100;
const warmUpMsMin = 1_000;
const warmUpMsMax = 6_000;
const firstJourneysMsMax = 15_000;
const placingMsMax = 35_000;
/** The verification gets the drill's own length, but at least this. */
const verifyMsMin = 60_000;
/** An instance that has exited this often since the last fault is not waited for. */
const crashesMax = 3;
/** An instance that returns late gets requests for this long, so that its failures show. */
const afterReturnMs = 1_500;
/** A scenario ends when users have been served for this long, which exceeds their usual timeout. */
const recoveredMs = 2_500;

export class ServiceRun {
  readonly deployment: Deployment;
  readonly evidence: ServiceEvidence;
  readonly secrets: Secrets;
  readonly #spec: ServiceRunSpec;
  readonly #program: TrafficProgram | undefined;
  readonly #generator: Generator | undefined;
  readonly #verifier: Verifier | undefined;
  readonly #latest: LatestReads | undefined;
  readonly #followed: FollowedFaults;
  #machine: MachineWatch;
  #steadyAt = Infinity;
  #placingAt: number | undefined;
  /** The result of the verification of the first acknowledged requests, which runs during the steady state. */
  #control: Promise<string | undefined> | undefined;
  #stopped: Promise<TrafficResult> | undefined;
  readonly #acknowledged: Acknowledged[] = [];
  #isVerified = false;
  #isClosed = false;
  #stored: ItemsRecord | null = null;
  #logGaps: ItemsRecord["blindSpans"] = [];

  /** Throws a ServiceError. After it has returned, `close` must be called. */
  static async open(open: OpenDeployment, spec: ServiceRunSpec): Promise<ServiceRun> {
    const { clock, service, traffic, placements, report, kept } = spec;
    const deps = { clock, evidence: kept?.evidence ?? new ServiceEvidence(clock), secrets: spec.secrets };
    const program = isGenerated(traffic) ? undefined : new TrafficProgram(deps, traffic);
    const onRequest = (headers: Readonly<Record<string, string>>) => {
      const cookie = headers["cookie"]?.replaceAll(new RegExp(`${stickyCookie}=[^;]*;? *`, "g"), "") ?? "";
      deps.secrets.addHeaders({ ...headers, cookie });
      return program?.begin() ?? (() => {});
    };
    const onLost = (refusal: string | undefined) => void (refusal && spec.abort(refusal));
    const deployment = await open({ service, placements, evidence: deps.evidence, report, onRequest, onLost });
    return new ServiceRun(spec, { ...deps, deployment, program });
  }

  private constructor(
    spec: ServiceRunSpec,
    parts: {
      evidence: ServiceEvidence;
      secrets: Secrets;
      deployment: Deployment;
      program: TrafficProgram | undefined;
    },
  ) {
    const { clock, traffic, seed, ending } = spec;
    const {
      evidence,
      secrets,
      deployment: { send, environment },
    } = parts;
    ({ evidence: this.evidence, secrets: this.secrets, deployment: this.deployment, program: this.#program } = parts);
    this.#spec = spec;
    this.#followed = new FollowedFaults(this.deployment, spec.placements);
    this.#machine = this.#watchMachine();
    if (!isGenerated(traffic)) return;
    const isSticky = spec.service.balancer.sticky;
    const onAcknowledged = (request: Acknowledged) => this.#noteAcknowledged(request, traffic.readAfterWritePercent);
    const overwrites = overwritesOf(traffic);
    const onStep = (journey: Journey) => followStep(overwrites, journey, evidence.now());
    this.#generator = new Generator(
      { clock, evidence, send, secrets, environment, isSticky, onAcknowledged, onStep },
      traffic,
      seed,
    );
    // A user with a sticky session never meets the other instances.
    const instancesOf = (to = spec.service.name): readonly string[] =>
      (to === spec.service.name ? this.#serving : spec.placements)
        .map(({ name }) => name)
        .filter(
          (name) => programOf(spec.service, name).name === to && programOf(spec.service, name).balancer.sticky !== true,
        );
    const deps = { clock, evidence, secrets, instancesOf, overwrites, timeoutMs: traffic.timeoutMs, ending };
    this.#latest = new LatestReads(deps, this.#settleMs);
    if (hasVerification({ traffic })) this.#verifier = new Verifier(deps);
  }

  get #settleMs(): number {
    const { service, traffic } = this.#spec;
    return traffic.settleMs ?? (service.backends === undefined ? settleMsDefault : systemSettleMsDefault);
  }

  /** The traffic, with the rate that was chosen for it. */
  get traffic(): TrafficSpec {
    return { ...this.#spec.traffic, ...(this.#choice && { rate: this.#choice.rate }) };
  }

  get #choice(): RateChoice | undefined {
    const { traffic, kept } = this.#spec;
    return isGenerated(traffic) && traffic.isRateDefault ? kept?.rateChoice : undefined;
  }

  /** The instances that get requests while there is no fault. */
  get #serving(): readonly Placement[] {
    const { service, placements } = this.#spec;
    return placements.filter(
      ({ name, region }) =>
        programOf(service, name) === service &&
        (service.balancer.regions === "spread" || region === placements[0]?.region),
    );
  }

  /** The number of those, without the standbys. */
  get #activeCount(): number {
    const inactive = new Set(
      this.evidence.periods
        .filter(
          ({ state, began, ended, lastDetail }) =>
            state === "unhealthy" &&
            began < this.#steadyAt &&
            ended > Math.min(this.#steadyAt, this.evidence.now()) &&
            lastDetail !== null,
        )
        .map(({ instance }) => instance),
    );
    return this.#serving.filter(({ name }) => !inactive.has(name)).length;
  }

  /** Starts the traffic, and resolves when the service is warm. Throws a ServiceError. */
  async startTraffic(): Promise<void> {
    const { clock, traffic, ending, kept } = this.#spec;
    if (this.#generator !== undefined) {
      const logins = await this.#generator.prepare(kept?.logins);
      if (kept !== undefined) kept.logins = logins;
      await this.#verifier?.requireFailure(this.#generator.firstArrivals());
      this.#generator.isWarmingUp = true;
      if (this.#choice !== undefined) this.#generator.setRate(this.#choice.rate);
      this.#generator.start();
    } else if (!isGenerated(traffic)) {
      this.#program?.start(this.deployment.startProgram(traffic.run));
      await this.#untilFirstArrival();
    }
    const began = clock.now();
    if (kept === undefined) await sleep(clock, warmUpMsMin, ending);
    else {
      kept.usualLatencyMs = await warmUp(
        {
          clock,
          ending,
          evidence: this.evidence,
          choice: this.#choice,
          readCpu: this.deployment.readCpu,
          setRate: (rate) => this.#generator?.setRate(rate),
        },
        kept.usualLatencyMs,
      );
    }
    while (this.#generator?.isStarting === true && clock.now() - began < firstJourneysMsMax && !ending.isOver) {
      await sleep(clock, pollMs, ending);
    }
    while (!isWarm(this.evidence.requests, this.#activeCount) && clock.now() - began < warmUpMsMax && !ending.isOver) {
      await sleep(clock, pollMs, ending);
    }
  }

  beginSteadyState(): void {
    this.#steadyAt = this.evidence.now();
    if (this.#generator !== undefined) this.#generator.isWarmingUp = false;
    this.#restartMachineWatch();
    this.#control = this.#verifySamples();
  }

  /** Whether a route still lacks the responses that show what is constant, or a user who waits for the fault. */
  needsLongerSteadyState(steadyMs: number): boolean {
    const elapsedMs = this.evidence.now() - this.#steadyAt;
    const requests = this.#withRoutes(this.evidence.requests.filter(({ began }) => began >= this.#steadyAt));
    const remainingMs = steadyMs + extensionMsMax - elapsedMs;
    // A scenario's steady state may be over before the first request to a service that hangs has timed out.
    const isUnknown = this.#spec.kept !== undefined && requests.length < steadySlowCountMin;
    return (remainingMs > 0 && (isUnknown || lacksSamples(requests, elapsedMs, remainingMs))) || this.#placeUsers();
  }

  /** Returns whether users are still on their way to the steps at which they wait. */
  #placeUsers(): boolean {
    const { clock, holdsUsers } = this.#spec;
    if (this.#generator === undefined || !holdsUsers) return false;
    if (this.#placingAt === undefined) this.#generator.holdUsers();
    this.#placingAt ??= clock.now();
    return this.#generator.isPlacingUsers && clock.now() - this.#placingAt < placingMsMax;
  }

  /** Lets the users who have waited for the fault send their steps. */
  releaseUsers(): void {
    this.#generator?.releaseUsers();
  }

  /** Resolves when all instances serve again and users have been well for a while, or after `msMax`. */
  async untilRecovered(given: DrillTimes, msMax: number): Promise<void> {
    const { clock, ending, service } = this.#spec;
    const hasRecovered = (): boolean => {
      const times = { ...given, ended: clock.wallNow() };
      const requests = countedRequests(this.evidence, times);
      const { recoveryMs } = measureRecovery(requests, times);
      const earlier = requests.filter(({ began }) => began >= times.faultsEnded && began < times.ended - afterReturnMs);
      // A client that has not reconnected may fail no user, and only a longer wait shows that it will not.
      const isDisconnected = this.evidence.periods.some(
        ({ state, began, ended }) => state === "disconnected" && began >= times.began && ended === Infinity,
      );
      // A preset takes so long to return an instance that the next scenario would begin without it.
      if (
        this.evidence.periods.some(
          ({ instance, state, began, ended }) =>
            state === "unhealthy" &&
            began >= times.began &&
            ended === Infinity &&
            programOf(service, instance).balancer.preset,
        )
      )
        return false;
      return (
        recoveryMs !== null &&
        times.ended - times.faultsEnded - recoveryMs >= recoveredMs &&
        !isDisconnected &&
        isWarm(earlier, service.balancer.sticky ? 1 : this.#activeCount)
      );
    };
    const isOpen = (): boolean => {
      const [times, limit] = [{ ...given, ended: clock.wallNow() }, given.faultsEnded + msMax];
      const failing = () => findFailingRoutes(this.#withRoutes(countedRequests(this.evidence, times)), times);
      if (times.ended < limit) return !hasRecovered() || failing().length > 0;
      // Only the next request of a route that has failed after the faults shows whether it has missed the limit.
      return (
        times.ended < given.faultsEnded + routeWatchFactor * msMax &&
        failing().some(({ failedAt }) => failedAt >= given.faultsEnded && failedAt < limit)
      );
    };
    while (!ending.isOver && isOpen()) await sleep(clock, 2 * pollMs, ending);
  }

  /** Extends the recovery for an instance that starts slowly, up to the service's `startup`. */
  async untilInstancesReturn({ faultsBegan, faultsEnded }: DrillTimes): Promise<void> {
    const { clock, service, ending, report } = this.#spec;
    const absent = () => findAbsentInstances(this.evidence.periods, faultsBegan).map(({ instance }) => instance);
    const crashes = (): number => this.deployment.statuses().reduce((sum, each) => sum + each.crashes, 0);
    const [crashesBefore, startupMs] = [crashes(), Math.max(...programsOf(service).map(restartMsOf))];
    if (absent().length === 0 || ending.isOver) return;
    report(`Waiting until ${absent().join(" and ")} can serve again.`);
    while (
      absent().length > 0 &&
      clock.wallNow() < faultsEnded + startupMs &&
      !ending.isOver &&
      crashes() - crashesBefore < crashesMax * absent().length
    )
      await sleep(clock, pollMs, ending);
    if (absent().length === 0) await sleep(clock, afterReturnMs, ending);
  }

  /** Returns the reason if no fault can prove anything. `isComplete` says whether the steady state is over. */
  async findProblem(isComplete: boolean): Promise<NoVerdict | undefined> {
    const exit = this.#program?.exitText;
    if (exit !== undefined) return { message: `The traffic ended: ${exit}${exit.includes("\n") ? "" : "."}` };
    const requests = this.evidence.requests.filter(({ began }) => began >= this.#steadyAt);
    const { assertions } = this.#spec;
    const problem = findSteadyProblem({ requests, assertions, machine: this.#machine.read(), isComplete });
    if (problem !== undefined || !isComplete) return problem;
    const pending = this.#program?.pending ?? 0;
    if (requests.length === 0 && pending > 0) {
      return {
        message:
          `No response ended during the steady state, and ${pending} are in progress: a drill cannot measure ` +
          "a response that streams without end.",
      };
    }
    const unusable = await this.#control;
    this.#restartMachineWatch();
    const hasCrashed = this.evidence.periods.some(({ state }) => state === "crashed");
    if (unusable === undefined && !hasCrashed && requests.every(({ failure }) => failure === null)) {
      this.deployment.outside?.tolerate();
    }
    return unusable === undefined ? undefined : { message: unusable };
  }

  /** Applies to the instances the faults that someone else has injected, as from the console, and ends the others. */
  followFaults(faults: readonly LoggedFault[]): void {
    this.#followed.follow(faults.map(({ spec }) => spec).filter(isCatalogFault));
  }

  /** Returns undefined after `close`. */
  liveReport(): LiveReport | undefined {
    return this.#isClosed
      ? undefined
      : liveReportOf(this.evidence, this.#spec.placements, this.evidence.requests.length === 0);
  }

  /** Resolves when the last request has ended. */
  stopTraffic(): Promise<TrafficResult> {
    return (this.#stopped ??= this.#stopTraffic());
  }

  /** Reads the items of the requests, and then verifies them. A verification may change what it reads. */
  async check(
    deps: Pick<ItemReaderDeps, "checker" | "traffic">,
    input: Pick<RoutesInput, "drill" | "faults" | "times">,
  ): Promise<void> {
    const { clock, ending, report } = this.#spec;
    const settleMs = this.#settleMs;
    const { requests, periods } = await this.stopTraffic();
    const began = clock.now();
    if (input.faults.length > 0) {
      const record = {
        requests,
        periods,
        reads: this.evidence.reads,
        calls: this.evidence.calls,
        serviceCalls: this.evidence.serviceCalls,
      };
      const stored = await readItems({ ...deps, clock, ending, settleMs, report }, { ...input, record });
      const isOpen = mayRedeliver({ ...input, drill: this.#spec }, this.evidence.periods, this.evidence.now());
      this.#stored = { ...stored, ...(isOpen && { mayRedeliver: true }) };
      this.#logGaps = [...deps.traffic.gaps, ...deps.traffic.openGaps];
    }
    await this.#latest?.awaitUsersWrites();
    await this.#verify(Math.max(retryMs, this.#spec.traffic.settleMs ?? 0) - (clock.now() - began));
    await this.#latest?.rewrite();
  }

  async #verify(forMs: number): Promise<void> {
    if (this.#verifier === undefined) return;
    this.#spec.report(`Verifying ${this.#acknowledged.length} acknowledged requests.`);
    const msMax = Math.max(verifyMsMin, 2 * forMs, this.evidence.now() - this.#steadyAt);
    await this.#verifier.verify(this.#acknowledged, { forMs, msMax });
    this.#isVerified = true;
  }

  /** Stops the service, and returns all that was recorded. */
  async close(): Promise<ServiceRecord> {
    const result = await this.stopTraffic();
    this.#isClosed = true;
    this.#machine.stop();
    const instances = (await this.deployment.close()).map((instance) => ({
      ...instance,
      output: maskOutput(instance.output, this.secrets),
    }));
    return {
      ...result,
      instances,
      reads: this.evidence.reads,
      calls: callsInGaps(this.evidence.calls, this.#logGaps),
      isVerified: this.#isVerified,
      stored: this.#stored,
      skipped: this.#generator?.skipped ?? 0,
      ...((this.deployment.outside?.takeSuspects().length ?? 0) > 0 && { hasSuspectRefusal: true as const }),
      deploymentNotes: this.deployment.notes?.(),
      serviceCalls: this.evidence.serviceCalls,
      delays: [...this.evidence.delays],
    };
  }

  async #stopTraffic(): Promise<TrafficResult> {
    const { service, ending } = this.#spec;
    const exit = this.#program?.exitText;
    const [machine, periods] = [this.#machine.read(), this.evidence.periods.map((period) => ({ ...period }))];
    await this.#generator?.stop();
    const trafficOutput = (await this.#program?.stop(service.balancer.idleTimeoutMs + 1_000, ending)) ?? null;
    const { missed } = this.evidence;
    const gaps = [
      ...(exit === undefined ? [] : [`the traffic ended, because ${exit}`]),
      ...(missed === 0 ? [] : [`${missed} requests and calls of the service exceeded the recording limit`]),
      ...[this.deployment.findGap?.() ?? []].flat(),
    ];
    const requests = this.#withRoutes(this.evidence.requests);
    return { machine, overloads: [...this.#machine.overloads], gaps, trafficOutput, periods, requests };
  }

  #withRoutes(requests: ServiceRecord["requests"]): ServiceRecord["requests"] {
    return this.#program === undefined ? requests : withRoutes(requests);
  }

  /** The requests that are read at once are spread evenly. */
  #noteAcknowledged(request: Acknowledged, percent = 0): Promise<void> | undefined {
    if (this.#acknowledged.length >= userRequestsMax) return undefined;
    const count = this.#acknowledged.push(request);
    const isRead = Math.floor((count * percent) / 100) > Math.floor(((count - 1) * percent) / 100);
    return isRead ? this.#verifier?.readAtOnce(request) : undefined;
  }

  async #untilFirstArrival(): Promise<void> {
    const {
      clock,
      service: { startupMs },
      ending,
    } = this.#spec;
    const giveUpAt = clock.now() + startupMs;
    while (this.#program?.arrivals === 0 && !ending.isOver) {
      const exit = this.#program.exitText;
      if (exit !== undefined) throw new ServiceError(`The traffic sent no request: ${exit}`);
      if (clock.now() >= giveUpAt) {
        throw new ServiceError(
          `The traffic sent no request within ${durationText(startupMs)}. Its program must ` +
            "send them to the URL in AZIMUTH_SERVICE_URL.",
        );
      }
      await sleep(clock, pollMs, ending);
    }
  }

  /** Verifies the first acknowledged request of each kind. */
  async #verifySamples(): Promise<string | undefined> {
    const byRequest = Map.groupBy(this.#acknowledged, ({ request }) => request);
    return this.#verifier?.findUnusable([...byRequest.values()].flatMap((own) => own.slice(0, 1)));
  }

  #restartMachineWatch(): void {
    this.#machine.stop();
    this.#machine = this.#watchMachine();
  }

  #watchMachine(): MachineWatch {
    const { evidence, deployment } = this;
    return new MachineWatch(this.#spec.clock, deployment.readCpu, (ms) =>
      evidence.addDelay({ began: evidence.now() - ms, ended: evidence.now() }),
    );
  }
}

// An observation records an application's traffic and the injected faults between two points in time, and then gives
// the same verdict as a drill (a scripted fault experiment). A test opens one, runs its application, injects faults
// itself, and asks for the verdict.
//
// It has no steady state and no recovery phase. At its end it waits for the requests that are still in progress,
// because a write that is missing from the log would make later reads look wrong. It waits for a fixed time only if the
// application has yet to send a request, such as the retry of unprocessed items (run/timed/grace-period.ts).
import type { Fault, FaultSpec } from "@azimuth/faults/fault.ts";
import { describeFault } from "@azimuth/faults/fault-names.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { Service } from "@azimuth/operator/signed-client.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import type { TimedEvent } from "../evidence/drill-events.ts";
import { isOfApplication } from "../evidence/traffic/calls.ts";
import { inferRetries } from "../evidence/traffic/inferred-retries.ts";
import { buildVerdict } from "../judge/build-verdict.ts";
import type { DrillVerdict } from "../judge/drill-verdict.ts";
import type { Drill } from "../spec/drill.ts";
import type { AdminDeps } from "./drill-deps.ts";
import { CapacityWatch } from "./timed/capacity-watch.ts";
import { collectHistory } from "./timed/collect-history.ts";
import { FaultLog } from "./timed/fault-log.ts";
import { gracePeriodMs, needsGracePeriod } from "./timed/grace-period.ts";
import { recordingMsMax } from "./timed/run-drill.ts";
import { randomSeeds, withSeed } from "./timed/run-steps.ts";
import { TrafficReader } from "./timed/traffic-reader.ts";

export interface ObservationOptions {
  readonly name: string;
  /** The seed for faults that select a percentage of the requests; random by default. */
  readonly seed: number | undefined;
}

export type Expectations = Pick<Drill, "assertions" | "ignore">;

const followEveryMs = 500;
const pendingPollMs = 10;
const pendingMsMax = 30_000;

export class Observation {
  readonly #deps: AdminDeps;
  readonly #name: string;
  readonly #seed: number;
  readonly #began: number;
  readonly #traffic: TrafficReader;
  readonly #faults: FaultLog;
  readonly #capacity: CapacityWatch;
  readonly #events: TimedEvent[] = [];
  readonly #ending = new Ending();
  /** The IDs of the requests that were in progress at the start. They belong to whatever ran before. */
  #earlier: ReadonlySet<string> = new Set();
  #notes: readonly string[] = [];
  #seededFaults = 0;
  /** The last poll of the faults. Concurrent polls would record them twice or out of order. */
  #faultsPoll = Promise.resolve();

  constructor(deps: AdminDeps, { name, seed }: ObservationOptions) {
    const { clock, random } = deps;
    this.#deps = deps;
    this.#name = name;
    this.#seed = seed ?? random.integer(randomSeeds);
    this.#began = clock.wallNow();
    this.#traffic = new TrafficReader(deps, clock, () => void deps.keepRequests(recordingMsMax));
    this.#capacity = new CapacityWatch(deps);
    this.#faults = new FaultLog(deps, clock, (message) =>
      this.#events.push({ at: clock.wallNow(), event: { kind: "note", message } }),
    );
  }

  /**
   * Starts recording. Returns a message for each router that cannot record; then the observation has not begun. Without
   * `needsAllRouters` it always begins, and those messages become notes of the verdict.
   */
  async begin({ needsAllRouters = true } = {}): Promise<readonly string[]> {
    const [problems] = await Promise.all([
      this.#deps.keepRequests(recordingMsMax),
      this.#capacity.read(),
      this.pollFaults(),
    ]);
    if (problems.length > 0 && needsAllRouters) return problems;
    this.#notes = problems;
    await this.#traffic.beginAtNewest();
    this.#earlier = new Set(this.#traffic.pending.map(({ requestId }) => requestId));
    void this.#follow();
    return [];
  }

  /** Whether the routers have stopped recording for this observation, after an hour. */
  get isExpired(): boolean {
    return this.#deps.clock.wallNow() - this.#began >= recordingMsMax;
  }

  /** Adds the observation's seed to a fault that selects requests randomly. */
  seeded(fault: FaultSpec): FaultSpec {
    return withSeed(fault, this.#seed, this.#seededFaults++);
  }

  /** Notes the active faults. Call it before and after a change of faults, so that even a short one is known. */
  pollFaults(): Promise<void> {
    return (this.#faultsPoll = this.#faultsPoll.then(() => this.#faults.poll()));
  }

  /** Notes a restart, wipe or corruption that has just ended. The host agents do not list it as an active fault. */
  noteRestart(spec: Fault, processes: readonly string[], began: number): void {
    const ended = this.#deps.clock.wallNow();
    // A restart that ends a kill is a repair, and need not affect a request.
    const isOptional =
      spec.kind === "restart" &&
      this.#faults.faults.some(
        (other) => other.until >= began && other.processes.some((name) => processes.includes(name)),
      );
    this.#faults.add({ fault: describeFault(spec), spec, processes, began, ended, until: ended, isOptional });
  }

  /** Returns the requests so far, and the number of those that were dropped before they could be read. */
  async requests(): Promise<{ readonly requests: readonly RequestRecord[]; readonly missed: number }> {
    await this.#traffic.read();
    return { requests: this.#traffic.requests, missed: this.#traffic.missed };
  }

  close(): void {
    this.#ending.end();
  }

  /** Ends the observation and all faults. `open` returns the endpoint of the healed cluster, or an error message. */
  async verdict(expectations: Expectations, open: () => Promise<Service | string>): Promise<DrillVerdict | string> {
    const { clock } = this.#deps;
    this.close();
    await Promise.all([this.pollFaults(), this.#traffic.read()]);
    const faultsEnded = clock.wallNow();
    const notes = [...this.#notes, ...(await this.#deps.heal())];
    const completing = this.pollFaults().then(() => this.#faults.complete());
    const [service, pending] = await Promise.all([open(), this.#awaitPending(), completing]);
    if (typeof service === "string") return service;
    const deps = { ...this.#deps, service };
    const isExtended = await needsGracePeriod(deps, inferRetries(this.#traffic.requests.filter(isOfApplication)));
    if (isExtended) await sleep(clock, gracePeriodMs).then(() => this.#traffic.read());
    const unfinished = isExtended ? await this.#awaitPending() : pending;
    // The routers' clocks may differ slightly from this one, and the observation must contain all its requests.
    const own = this.#traffic.requests.filter(({ requestId }) => !this.#earlier.has(requestId));
    const began = own.reduce((earliest, request) => Math.min(earliest, request.began), this.#began);
    const ended = own.reduce((latest, request) => Math.max(latest, request.ended), clock.wallNow());
    const { faults } = this.#faults;
    const { overCapacity = [] } = await this.#capacity.finish();
    const drill: Drill = {
      name: this.#name,
      description: "A test injected faults while its application ran.",
      load: undefined,
      steadyMs: 0,
      steps: [],
      recoveryMs: 0,
      ...expectations,
    };
    const lastEnd = faults.reduce((latest, { until }) => Math.max(latest, until), began);
    return buildVerdict(
      await collectHistory(
        deps,
        {
          drill,
          faults,
          notes,
          overCapacity,
          seed: this.#seed,
          events: this.#events,
          application: null,
          audit: undefined,
          isOpenEnded: true,
          hasLostConsole: this.#faults.hasLostConsole,
          why:
            unfinished > 0
              ? `${unfinished} requests were still in progress when the observation ended.`
              : this.#traffic.hasResponded && !own.some(isOfApplication)
                ? "No request arrived during the observation."
                : undefined,
          times: {
            began,
            ended,
            faultsBegan: ended,
            faultsEnded: faults.length === 0 ? ended : Math.min(faultsEnded, lastEnd),
          },
        },
        { traffic: this.#traffic },
      ),
    );
  }

  /**
   * Polls continuously, because routers drop their oldest records and commands inject faults without going through the
   * console.
   */
  async #follow(): Promise<void> {
    for (;;) {
      await sleep(this.#deps.clock, followEveryMs, this.#ending);
      if (this.#ending.isOver || this.isExpired) return;
      await Promise.all([this.#traffic.read(), this.pollFaults()]);
    }
  }

  /** Waits for the requests that were in progress at the last poll. Returns how many are left at the timeout. */
  async #awaitPending(): Promise<number> {
    const { clock } = this.#deps;
    const until = clock.now() + pendingMsMax;
    const awaited = new Set(
      this.#traffic.pending.map(({ requestId }) => requestId).filter((id) => !this.#earlier.has(id)),
    );
    for (;;) {
      const left = this.#traffic.pending.filter(({ requestId }) => awaited.has(requestId)).length;
      if (left === 0 || clock.now() >= until) return left;
      await sleep(clock, pendingPollMs);
      await this.#traffic.read();
    }
  }
}

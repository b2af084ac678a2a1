// Gathers what the page shows of the cluster at one moment: GET /api/now. The status, the faults that last, what
// routers recorded of the application's requests, and the log of events all come from the same round of questions, so
// that they cannot contradict each other. Nothing is asked while nobody looks.
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { describeFault } from "@azimuth/faults/fault-names.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { collectRequests } from "@azimuth/operator/collect-requests.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { listAt, numberAt, stringAt } from "@azimuth/operator/json-fields.ts";
import { listFaults, type FaultSources } from "@azimuth/operator/send-fault.ts";
import type { DrillView } from "./drill-manager.ts";
import { EventLog, type LoggedEvent, type SeenFault } from "./event-log.ts";
import { TrafficLine, type TrafficMoment } from "./traffic-line.ts";

export interface ClusterNow {
  readonly status: ClusterStatus;
  readonly faults: readonly ToldFault[];
  /** Those of the last minutes, over or not, for the time line. */
  readonly seenFaults: readonly SeenFault[];
  readonly events: readonly LoggedEvent[];
  /** Second by second. */
  readonly traffic: readonly TrafficMoment[];
  /** The one that runs, or the last one. */
  readonly drill: DrillView | null;
}

export interface ToldFault extends CurrentFault {
  /** Without its full stop. */
  readonly sentence: string;
}

export interface WatchDeps {
  readonly clock: Clock;
  readonly fetchJson: FetchJson;
  readonly status: () => Promise<ClusterStatus>;
  readonly drill: () => DrillView | null;
}

/** While leaders move, so that the log can tell how long it took. */
const quickLookMs = 150;
/** Somebody looks once a second, or every five seconds at a page in the background. */
const watchedMs = 10_000;
/** Of each router, in one round; what is left comes with the next. */
const roundsMax = 3;

export class ClusterWatch {
  readonly #deps: WatchDeps;
  readonly #sources: FaultSources;
  readonly #traffic = new TrafficLine();
  readonly log = new EventLog();
  #looking: Promise<ClusterNow> | undefined;
  /** Of the last status, so that a round does not wait for a router that is known not to answer. */
  #runningRouters: readonly string[] | undefined;
  /** Of the last status. */
  #tables: readonly string[] | undefined;
  #askedAt = -Infinity;
  #isAgainPlanned = false;

  constructor(deps: WatchDeps, sources: FaultSources) {
    this.#deps = deps;
    this.#sources = sources;
  }

  /** Those who ask at the same time share one round. */
  now(): Promise<ClusterNow> {
    this.#askedAt = this.#deps.clock.now();
    return this.#look();
  }

  #look(): Promise<ClusterNow> {
    this.#looking ??= this.#gather().finally(() => (this.#looking = undefined));
    return this.#looking;
  }

  async #gather(): Promise<ClusterNow> {
    const { clock, status: askStatus } = this.#deps;
    const [status, listed] = await Promise.all([
      askStatus(), listFaults(this.#deps, this.#sources), this.#readTraffic(),
    ]);
    this.#runningRouters = status.routers.filter(({ state }) => state === "running").map(({ name }) => name);
    const faults = listAt(listed.body, "faults") as readonly CurrentFault[];
    const createdAt = await this.#readCreationTimes(status);
    this.log.observe({ status, faults, traffic: (from, to) => this.#traffic.sum(from, to), createdAt });
    if (this.log.isAwaiting) this.#lookAgain();
    const traffic = this.#traffic.moments(clock.wallNow());
    const shownSince = traffic[0]?.from ?? 0;
    const seenFaults = this.log.faults.filter(({ ended }) => ended === null || ended >= shownSince);
    const told = faults.map((fault) => ({ ...fault, sentence: describeFault(fault.fault) }));
    return { status, faults: told, seenFaults, events: this.log.events, traffic, drill: this.#deps.drill() };
  }

  /** Asks a router only when there are tables that the last status had not. */
  async #readCreationTimes({ tables }: ClusterStatus): Promise<ReadonlyMap<string, number>> {
    const before = this.#tables;
    this.#tables = tables;
    const router = this.#sources.routers.find(({ name }) => this.#runningRouters?.includes(name));
    if (before === undefined || router === undefined || tables.every((name) => before.includes(name))) return new Map();
    const reply = await this.#deps.fetchJson(`http://${router.http}/status`, { timeoutMs: this.#sources.timeoutMs });
    const known = reply.kind === "reply" ? listAt(reply.body, "tables") : [];
    return new Map(known.flatMap((table) => {
      const [name, at] = [stringAt(table, "name"), numberAt(table, "createdAt")];
      return name === null || at === null ? [] : [[name, at] as const];
    }));
  }

  async #readTraffic(): Promise<void> {
    const { clock, fetchJson } = this.#deps;
    const routers = this.#sources.routers.filter(({ name }) => this.#runningRouters?.includes(name) ?? true);
    for (let round = 0; round < roundsMax; round++) {
      const asked = clock.wallNow();
      const replies = await collectRequests(fetchJson, { ...this.#sources, routers }, this.#traffic.after);
      const heard = clock.wallNow();
      for (const reply of replies) this.#traffic.take(reply, heard, asked);
      if (replies.every(({ requests }) => requests.length === 0)) return;
    }
  }

  #lookAgain(): void {
    const { clock } = this.#deps;
    if (this.#isAgainPlanned || clock.now() - this.#askedAt > watchedMs) return;
    this.#isAgainPlanned = true;
    clock.after(quickLookMs, () => {
      this.#isAgainPlanned = false;
      void this.#look();
    });
  }
}

// Collects the snapshot of the cluster that the page shows: GET /api/now. The status, the active faults, the routers'
// request records and the event log all come from one polling round, so they cannot contradict each other. The cluster
// is polled only while a page is open.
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
import { TrafficLine, type TrafficSecond } from "./traffic-line.ts";

export interface ClusterNow {
  readonly status: ClusterStatus;
  readonly faults: readonly DescribedFault[];
  /** The faults of the last minutes, active or ended, for the timeline. */
  readonly seenFaults: readonly SeenFault[];
  readonly events: readonly LoggedEvent[];
  /** The traffic statistics for each second. */
  readonly traffic: readonly TrafficSecond[];
  /** The running drill, or the last one. */
  readonly drill: DrillView | null;
}

export interface DescribedFault extends CurrentFault {
  /** The fault's description, without a full stop. */
  readonly sentence: string;
}

export interface WatchDeps {
  readonly clock: Clock;
  readonly fetchJson: FetchJson;
  readonly status: () => Promise<ClusterStatus>;
  readonly drill: () => DrillView | null;
}

/** The polling interval during a failover, so that the log can report how long it took. */
const failoverPollMs = 150;
/** How long a page counts as open after its last request. A background page polls every five seconds. */
const watchedMs = 10_000;
/** The number of record requests to each router in one poll. The next poll fetches the rest. */
const roundsMax = 3;

export class ClusterWatch {
  readonly #deps: WatchDeps;
  readonly #sources: FaultSources;
  readonly #traffic = new TrafficLine();
  readonly log = new EventLog();
  #polling: Promise<ClusterNow> | undefined;
  /** The routers that ran in the last status, so that a poll does not wait for one that is down. */
  #runningRouters: readonly string[] | undefined;
  /** The table names in the last status. */
  #tables: readonly string[] | undefined;
  #askedAt = -Infinity;
  #isAgainPlanned = false;

  constructor(deps: WatchDeps, sources: FaultSources) {
    this.#deps = deps;
    this.#sources = sources;
  }

  /** Returns a snapshot. Concurrent callers share one poll. */
  now(): Promise<ClusterNow> {
    this.#askedAt = this.#deps.clock.now();
    return this.#poll();
  }

  #poll(): Promise<ClusterNow> {
    this.#polling ??= this.#collect().finally(() => (this.#polling = undefined));
    return this.#polling;
  }

  async #collect(): Promise<ClusterNow> {
    const { clock, status: askStatus } = this.#deps;
    const [status, listed] = await Promise.all([
      askStatus(), listFaults(this.#deps, this.#sources), this.#readTraffic(),
    ]);
    this.#runningRouters = status.routers.filter(({ state }) => state === "running").map(({ name }) => name);
    const faults = listAt(listed.body, "faults") as readonly CurrentFault[];
    const createdAt = await this.#readCreationTimes(status);
    this.log.observe({ status, faults, traffic: (from, to) => this.#traffic.sum(from, to), createdAt });
    if (this.log.isAwaiting) this.#pollAgain();
    const traffic = this.#traffic.seconds(clock.wallNow());
    const shownSince = traffic[0]?.from ?? 0;
    const seenFaults = this.log.faults.filter(({ ended }) => ended === null || ended >= shownSince);
    const described = faults.map((fault) => ({ ...fault, sentence: describeFault(fault.fault) }));
    return { status, faults: described, seenFaults, events: this.log.events, traffic, drill: this.#deps.drill() };
  }

  /** Returns the tables' creation times. It asks a router only if there are new tables. */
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
      const sentAt = clock.wallNow();
      const replies = await collectRequests(fetchJson, { ...this.#sources, routers }, this.#traffic.after);
      const receivedAt = clock.wallNow();
      for (const reply of replies) this.#traffic.take(reply, receivedAt, sentAt);
      if (replies.every(({ requests }) => requests.length === 0)) return;
    }
  }

  #pollAgain(): void {
    const { clock } = this.#deps;
    if (this.#isAgainPlanned || clock.now() - this.#askedAt > watchedMs) return;
    this.#isAgainPlanned = true;
    clock.after(failoverPollMs, () => {
      this.#isAgainPlanned = false;
      void this.#poll();
    });
  }
}

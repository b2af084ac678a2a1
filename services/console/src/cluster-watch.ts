// Collects the snapshot of the cluster that the page shows (GET /api/now) and the last hour (GET /api/history). The
// status, the active faults, the routers' request records and the event log all come from one polling round, so they
// cannot contradict each other.
//
// While no page is open, a background poll reads the faults, the events and the request records, which is cheap. It
// collects the status of all processes only during a fault, and otherwise rarely, unless a real network connects them.
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import type { SeenOperations } from "@azimuth/operator/operations/operation.ts";
import { describeFault } from "@azimuth/faults/fault-names.ts";
import { serializeRecord, type SerializedRecord } from "@azimuth/faults/legacy-names.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { assessAvailability } from "@azimuth/operator/availability/assess-availability.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { collectBriefRequests, requestsMax } from "@azimuth/operator/collect-requests.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import type { OutsideFault } from "@azimuth/faults/outside-fault.ts";
import type { FaultSources } from "@azimuth/operator/send-fault.ts";
import type { LiveFault, UserSecond } from "@azimuth/drills/run/service/live-report.ts";
import { ClusterLogger } from "./health/cluster-logger.ts";
import type { Runner } from "./drill-orders.ts";
import type { DrillView } from "./drill-view.ts";
import { EventLog, type EventList, type LoggedEvent, type SeenFault } from "./event-log.ts";
import { EventReader } from "./event-reader.ts";
import { FaultHistoryReader, type FaultChanges } from "./fault-history.ts";
import type { HostWatch } from "./host-watch.ts";
import type { IncidentView } from "./incident/incident-view.ts";
import type { EndpointWatch } from "./outside/endpoint-watch.ts";
import { PartitionWatch } from "./outside/partition-watch.ts";
import { ServiceFaults, ServiceWatch, type ServiceNow } from "./service-watch.ts";
import { StalledPartitions } from "./health/stalled-partitions.ts";
import { secondsKept, TrafficLine, type AttemptCounts, type TrafficSecond } from "./traffic-line.ts";

export interface ClusterNow {
  readonly status: ClusterStatus;
  readonly faults: readonly DescribedFault[];
  /** The faults of the last minutes, active or ended, for the timeline. */
  readonly seenFaults: readonly SeenFault[];
  /** The faults of that time that were not injected. */
  readonly outsideFaults: readonly OutsideFault[];
  /** The faults of that time that a drill injected only into its service. */
  readonly serviceFaults?: readonly LiveFault[];
  /** The newest events, newest first. */
  readonly events: readonly LoggedEvent[];
  /** The traffic statistics for each second. */
  readonly traffic: readonly TrafficSecond[];
  /** The time up to which the records of all running routers have been read. Later seconds are incomplete. */
  readonly trafficReadAt?: number;
  /** The running drill (a chaos experiment), or the last one. */
  readonly drill: DrillView | null;
  /** The user's service, if a drill or Compose runs one in the zones. */
  readonly service?: ServiceNow | undefined;
  /** The name and the setting of that service, if the console can order drills on it. */
  readonly runner?: Runner | undefined;
  /** The running mystery incident, or the last one. */
  readonly incident?: IncidentView;
}

/** What the console remembers. Times are in milliseconds since 1970. */
export interface ClusterHistory {
  /** The period that `traffic` covers. */
  readonly from: number;
  readonly to: number;
  /** The faults in the order in which they began, and the events, newest first. Both may begin before `from`. */
  readonly faults: readonly SeenFault[];
  readonly events: readonly LoggedEvent[];
  /** The faults that were not injected. */
  readonly outsideFaults: readonly OutsideFault[];
  /** The faults that a drill injected only into its service. */
  readonly serviceFaults: readonly LiveFault[];
  /** The statistics of each second that had requests, oldest first. */
  readonly traffic: readonly TrafficSecond[];
  /** The same for the requests of a service's users. */
  readonly users: readonly UserSecond[];
}

export interface DescribedFault extends SerializedRecord<CurrentFault> {
  /** The fault's description, without a full stop. */
  readonly sentence: string;
}

export interface WatchDeps {
  readonly clock: Clock;
  /** A clock without the console's own pauses, for the silence of others; `clock` by default. */
  readonly awakeClock?: Clock | undefined;
  readonly fetchJson: FetchJson;
  readonly status: () => Promise<ClusterStatus>;
  readonly drill: () => DrillView | null;
  readonly runner: () => Runner | undefined;
  /** Returns the active faults that a mystery incident hides. They must not be taken for outside faults. */
  readonly hiddenFaults?: () => readonly CurrentFault[];
  /** Returns the recent attempts of a running incident's clients, which its page shows beside the header. */
  readonly incidentAttempts?: () => AttemptCounts | undefined;
  readonly hosts: Pick<HostWatch, "faults" | "log" | "hasSeparateHosts">;
  /** Absent if the routers have no load balancer. */
  readonly endpoint: Pick<EndpointWatch, "health"> | undefined;
}

/** The intervals of the background poll. Under high load a router's log holds only about a second of requests. */
const backgroundPollMs = { idle: 2_000, active: 1_000, loaded: 250 } as const;
/** The number of requests in one poll from which the cluster counts as loaded. */
const loadedRequestsMin = 1_000;
/** The greatest age of the status without a fault. */
const statusAgeMsMax = { idle: 30_000, active: 5_000 } as const;
/** The cost of a status grows with the partitions. Above this number, that age grows in proportion. */
const statusAgePartitions = 250;
/** Only the status shows a real network partition. Its cost grows with the partitions, and so does its interval. */
const networkStatusAgeMs = { min: 1_500, perPartition: 10 } as const;
/** The number of record requests to each router in one poll. The next poll fetches the rest. */
const roundsMax = 3;
const eventsShown = 200;

export class ClusterWatch {
  readonly #deps: WatchDeps;
  readonly #sources: FaultSources;
  readonly traffic = new TrafficLine();
  readonly #faults: FaultHistoryReader;
  readonly eventReader: EventReader;
  readonly #startedAt: number;
  readonly #network: PartitionWatch;
  readonly #stalled = new StalledPartitions();
  #logger: ClusterLogger | undefined;
  #partitionCount = 0;
  readonly log = new EventLog();
  readonly service: ServiceWatch;
  readonly serviceFaults: ServiceFaults;
  #polling: Promise<ClusterNow> | undefined;
  #readingTraffic: Promise<void> | undefined;
  /** The routers that ran in the last status, so that a poll does not wait for one that is down. */
  #runningRouters: readonly string[] | undefined;
  readonly #readAtByRouter = new Map<string, number>();
  /** The nodes that did not run in the last status, for the same reason. */
  #downNodes: readonly string[] = [];
  #readingEvents: Promise<void> | undefined;
  #polledAt = -Infinity;
  #hasActiveFaults = false;
  /** The number of requests since the last background poll. */
  #requestCount = 0;
  #isStopped = false;

  constructor(deps: WatchDeps, sources: FaultSources) {
    const { fetchJson } = deps;
    this.#deps = deps;
    this.#sources = sources;
    this.service = new ServiceWatch(deps.awakeClock ?? deps.clock);
    this.serviceFaults = new ServiceFaults(deps.awakeClock ?? deps.clock, this.log);
    this.eventReader = new EventReader(fetchJson, sources);
    this.#network = new PartitionWatch(deps.hosts.log);
    this.#startedAt = deps.clock.wallNow();
    this.#faults = new FaultHistoryReader(fetchJson, sources);
  }

  get endpointHealth(): EndpointWatch["health"] | undefined {
    return this.#deps.endpoint?.health;
  }

  /** Returns a snapshot. Concurrent callers share one poll. */
  now(): Promise<ClusterNow> {
    this.#polling ??= this.#collect().finally(() => (this.#polling = undefined));
    return this.#polling;
  }

  /** Returns the status with the availability, without waiting for the events. */
  async status(): Promise<ClusterStatus> {
    const [status, faults] = await Promise.all([this.#deps.status(), this.#faults.active(), this.#readTraffic()]);
    return this.#withAvailability(status, faults);
  }

  async history(): Promise<ClusterHistory> {
    await this.now();
    const to = this.#deps.clock.wallNow();
    const from = to - secondsKept * 1_000;
    const { faults, events } = this.log;
    return {
      from,
      to,
      faults,
      events,
      outsideFaults: this.#deps.hosts.faults,
      traffic: this.traffic.history(from, to),
      users: this.service.history(from),
      serviceFaults: this.serviceFaults.poll(),
    };
  }

  /** Returns the events whose id is above `after`. */
  async events(after: number): Promise<EventList> {
    await this.now();
    return { run: this.#startedAt, ...this.log.since(after) };
  }

  /** Returns the operations. Unless `isFresh`, the nodes' events may be a few seconds old. */
  async operations(isFresh: boolean): Promise<SeenOperations> {
    // A read that is in progress may have begun before the last event.
    if (isFresh) await Promise.resolve(this.#readingEvents).then(() => this.#readEvents());
    return { now: this.#deps.clock.wallNow(), operations: this.log.operations.operations };
  }

  /** Starts the background poll. It runs until the signal aborts. */
  start(log: Pick<Logger, "unexpected" | "warn">, signal: AbortSignal): void {
    this.#logger = new ClusterLogger(log);
    let next: Timer;
    const plan = (delayMs: number): void => {
      if (this.#isStopped) return;
      next = this.#deps.clock.after(
        delayMs,
        () =>
          void this.#pollInBackground()
            .catch((error: unknown) => {
              log.unexpected("cluster watch", error);
              return backgroundPollMs.idle;
            })
            .then(plan),
      );
    };
    plan(backgroundPollMs.active);
    // The events have their own timer, so that a silent node does not delay the request records.
    const events = this.#deps.clock.every(backgroundPollMs.idle, () => {
      if (this.#readingEvents !== undefined) return;
      this.#readEvents().catch((error: unknown) => log.unexpected("cluster watch", error));
    });
    signal.addEventListener("abort", () => {
      this.#isStopped = true;
      next.cancel();
      events.cancel();
    });
  }

  /** Returns the delay until the next background poll. */
  async #pollInBackground(): Promise<number> {
    const [hasFaults] = await Promise.all([this.#faults.hasNews(), this.#readTraffic()]);
    const requestCount = this.#requestCount;
    this.#requestCount = 0;
    const isEventful =
      hasFaults ||
      this.#hasActiveFaults ||
      !this.log.isSettled ||
      this.#deps.hosts.faults.some((fault) => !this.log.hasLoggedEnd(fault));
    const mode = isEventful || requestCount > 0 ? "active" : "idle";
    const { min, perPartition } = networkStatusAgeMs;
    const networkMs = this.#deps.hosts.hasSeparateHosts ? Math.max(min, perPartition * this.#partitionCount) : Infinity;
    const uneventfulMs = statusAgeMsMax[mode] * Math.max(1, this.#partitionCount / statusAgePartitions);
    const ageMsMax = isEventful ? backgroundPollMs.active : Math.min(networkMs, uneventfulMs);
    if (this.#deps.clock.now() - this.#polledAt >= ageMsMax) await this.now();
    return backgroundPollMs[requestCount >= loadedRequestsMin ? "loaded" : mode];
  }

  async #collect(): Promise<ClusterNow> {
    const { clock, status: askStatus } = this.#deps;
    this.#polledAt = clock.now();
    const [status, changes] = await Promise.all([askStatus(), this.#faults.poll(), this.#readTraffic()]);
    await this.#observe(status, changes);
    const traffic = this.traffic.seconds(clock.wallNow());
    const runner = this.#deps.runner();
    const shownSince = traffic[0]?.from ?? 0;
    const isShown = ({ ended }: Pick<SeenFault, "ended">): boolean => ended === null || ended >= shownSince;
    return {
      status: this.#withAvailability(status, changes.active),
      trafficReadAt: this.#trafficReadAt(status),
      traffic,
      drill: this.#deps.drill(),
      service: this.service.now(runner !== undefined),
      runner,
      faults: changes.active.map((fault) => ({ ...serializeRecord(fault), sentence: describeFault(fault.fault) })),
      seenFaults: this.log.faults.filter(isShown),
      outsideFaults: this.#deps.hosts.faults.filter(isShown),
      serviceFaults: this.serviceFaults.poll().filter(isShown),
      events: this.#newestEvents(),
    };
  }

  #trafficReadAt({ routers }: ClusterStatus): number {
    const serving = routers.filter(({ state, isReachedByNodes }) => state === "running" || isReachedByNodes);
    return Math.min(this.#deps.clock.wallNow(), ...serving.map(({ name }) => this.#readAtByRouter.get(name) ?? 0));
  }

  #withAvailability(status: ClusterStatus, faults: readonly CurrentFault[]): ClusterStatus {
    const { clock, endpoint, incidentAttempts } = this.#deps;
    const traffic = this.traffic.recent(clock.wallNow(), incidentAttempts?.());
    const stalled = this.#stalled.observe(status);
    const availability = assessAvailability({ status, faults, traffic, stalled, endpoint: endpoint?.health });
    return { ...status, availability };
  }

  async #observe(status: ClusterStatus, { active, ended }: FaultChanges): Promise<void> {
    this.#runningRouters = status.routers.filter(({ state }) => state === "running").map(({ name }) => name);
    this.#hasActiveFaults = active.length > 0;
    this.#downNodes = (status.regions ?? [status])
      .flatMap(({ nodes }) => nodes)
      .filter(({ state }) => state !== "running")
      .map(({ name }) => name);
    this.#partitionCount = status.partitions.length;
    if (this.#deps.hosts.hasSeparateHosts) {
      this.#network.observe(status, [...active, ...(this.#deps.hiddenFaults?.() ?? [])]);
      this.#logger?.observe(status, this.#deps.hosts.faults);
    }
    await this.#readEvents();
    this.log.observe({
      status,
      faults: active,
      ended,
      traffic: (from, to) => this.traffic.sum(from, to),
      outsideFaults: this.#deps.hosts.faults,
    });
  }

  #readEvents(): Promise<void> {
    const { clock } = this.#deps;
    // A node that was only starting at the last status must not go unread until the next one.
    const down = clock.now() - this.#polledAt < statusAgeMsMax.active ? this.#downNodes : [];
    return (this.#readingEvents ??= this.eventReader
      .read(clock.wallNow(), down)
      .then((events) => {
        this.log.take(events);
        if (this.#deps.hosts.hasSeparateHosts) this.#logger?.takeEvents(events, clock.wallNow());
      })
      .finally(() => (this.#readingEvents = undefined)));
  }

  /** Limits the nodes' events separately, so that the elections after a fault do not displace the fault. */
  #newestEvents(): readonly LoggedEvent[] {
    const counts = { console: 0, nodes: 0 };
    const isOfOperator = (kind: string): boolean => kind === "fault" || kind === "operation" || kind === "node";
    return this.log.events.filter(({ kind }) => ++counts[isOfOperator(kind) ? "console" : "nodes"] <= eventsShown);
  }

  /** Concurrent callers share one read, so that no request is counted twice. */
  #readTraffic(): Promise<void> {
    return (this.#readingTraffic ??= this.#readRecords().finally(() => (this.#readingTraffic = undefined)));
  }

  async #readRecords(): Promise<void> {
    const { clock, fetchJson } = this.#deps;
    // A router that was only starting at the last status must not go unread until the next one.
    const running = clock.now() - this.#polledAt < statusAgeMsMax.idle ? this.#runningRouters : undefined;
    const routers = this.#sources.routers.filter(({ name }) => running?.includes(name) ?? true);
    for (let round = 0; round < roundsMax; round++) {
      const sentAt = clock.wallNow();
      const replies = await collectBriefRequests(fetchJson, { ...this.#sources, routers }, this.traffic.after);
      const receivedAt = clock.wallNow();
      for (const reply of replies) {
        this.traffic.take(reply, receivedAt, sentAt);
        this.#readAtByRouter.set(reply.router, sentAt);
      }
      const counts = replies.map(({ requests, successes = [] }) =>
        successes.reduce((sum, { agesMs }) => sum + agesMs.length, requests.length),
      );
      for (const count of counts) this.#requestCount += count;
      if (counts.every((count) => count < requestsMax)) return;
    }
  }
}

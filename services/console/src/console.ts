// The console: the web page for operators, and its JSON API. A drill is a chaos experiment: a load, a schedule of
// faults, and assertions that give a verdict.
//   GET  /, /health, /metrics
//   GET  /metrics/all  the metrics of all nodes and routers, in every region
//   GET  /lab/         the lab, a simulated cluster in the browser that has nothing to do with this one
//   GET  /api/now      a ClusterNow: status, faults, traffic and events from one poll, as the page shows them
//   GET  /api/history  a ClusterHistory: the faults, the events and the last hour of traffic
//   GET  /api/outside-faults  OutsideFaults: the faults of hosts, network and endpoint that were not injected
//   GET  /api/signals  a SignalsView: the alerts, their runbook, and the charts of the last ten minutes
//   GET  /api/status   a ClusterStatus;  GET /api/service  only its `service`
//   GET  /api/capacity  a CapacityReport: what tables have used; with `sentences` on exceeded limits
//   GET  /api/capacity/processes  a CapacityReading: the counters of each process of all regions, for a drill
//   POST /api/events { after? } → an EventList: the events with a greater id
//   POST /api/heat { table?, minutes? } → a HeatMap: what partitions served over time, and their splits
//   POST /api/locate   { table, key?, sortKey?, join? } → a KeyLocation: the key's partition and replicas, the ring
//   POST /api/split    { partition, at? };  POST /api/scrub  a ScrubRequest → { results }
//   GET  /api/nodes    the replicas of each node;  POST /api/nodes { name, action: "drain", "use" or "remove" }
//   POST /api/move-leader  a LeaderMove, with which a drill prepares the loss of a zone
//   POST /api/node-check { name, action } → { reasons } for which a drain or a removal is not safe now
//   GET  /api/operations  SeenOperations;  GET /api/operations/latest  the same after a read of the nodes' events
//   POST /api/operations  an OperationReport of a client
//   GET  /api/drills   the built-in drills and the built-in loads;  GET /api/drills/report  the last verdict as a page
//   POST /api/drills   { name } or { load, perSecond? } → a DrillView;  POST /api/drills/check, /api/drills/stop
//   GET  /api/drills/runs  the latest drills, { runs: ListedDrill[] };  GET /api/drills/report/ID  the report of one
//   POST /api/drills/progress, /api/drills/upload  what `azimuth drill run` reports about its drill
//   POST /api/drills/runner  a RunnerPoll → a RunnerReply: the drill that a service's load balancer is to run
//   GET  /api/experiments  the built-in experiments;  POST /api/experiments/form { text } → an ExperimentForm
//   POST /api/experiments { name, text }, /api/experiments/stop;  GET /api/experiments/state → an ExperimentsView
//   GET  /api/experiments/report/ID.html, .csv, .series.csv, .json
//   POST /api/service  a LiveReport of the user's service; with `wantsFaults` → { faults }, the active ones
//   POST /api/record   { after: { router: number } } → { records: RecordedRequests[] }, the routers' newer records;
//                      { forMs } makes them record full requests for that long → { problems };
//                      { arrivalsAfter } → { arrivals } and { backlogs: true } → { reports }, on global tables
//   POST /api/requests { operation, input } → DynamoDB's response to a request on a table or its items, signed here
//   GET  /api/tour     a TourView;  POST /api/tour/step { step, isConfirmed? }, /api/tour/end
// incident/incident-routes.ts has the routes of mystery incidents.
// control/control-api.ts has the routes for test suites, and docs/reference/control-api.yaml describes the public ones.
// A new route needs an entry in sharing/guest-routes.ts. Concurrent status requests share one poll of the processes.
import { readCapacity } from "@azimuth/drills/evidence/consumed-capacity.ts";
import { collectArrivals, collectBacklogs } from "@azimuth/drills/run/regions/collect-replication.ts";
import { createAwakeClock } from "@azimuth/foundation/awake-clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { collectCapacity } from "@azimuth/operator/capacity-report.ts";
import { capacityMessages } from "@azimuth/operator/capacity-messages.ts";
import { collectHeat } from "@azimuth/operator/heat/collect-heat.ts";
import { collectRequests, keepRequests, type RecordSources } from "@azimuth/operator/collect-requests.ts";
import { failure, type FetchJson, type HttpReply, type HttpRequest } from "@azimuth/operator/http.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { heatMap, heatMinutes } from "@azimuth/operator/heat/heat-map.ts";
import { locateKey } from "@azimuth/operator/locate/locate-key.ts";
import { moveLeader } from "@azimuth/operator/operations/move-leader.ts";
import { Absences } from "@azimuth/operator/status/absences.ts";
import { collectStatus, type Sources } from "@azimuth/operator/collect-status.ts";
import { listFaults, type FaultSources } from "@azimuth/operator/send-fault.ts";
import {
  checkNodeAction,
  listCopies,
  requestNodeAction,
  type NodeSources,
  type NodeActionBody,
} from "@azimuth/operator/node-actions.ts";
import { limitPage } from "@azimuth/operator/request-record.ts";
import { requestScrub } from "@azimuth/operator/scrub/request-scrub.ts";
import { splitPartition } from "@azimuth/operator/split-partition.ts";
import { collectMetrics } from "./cluster-metrics.ts";
import { ClusterWatch, type WatchDeps } from "./cluster-watch.ts";
import { createControlApi } from "./control/control-api.ts";
import type { DeclaredTablesDeps } from "./control/data-manager.ts";
import { DrillManager, type DrillManagerDeps, type DrillText } from "./drill-manager.ts";
import { ExperimentManager, type ExperimentDeps } from "./experiments/experiment-manager.ts";
import { keepTimeline } from "./history/keep-timeline.ts";
import { HostWatch } from "./host-watch.ts";
import { FaultMask } from "./incident/fault-mask.ts";
import { IncidentManager } from "./incident/incident-manager.ts";
import { incidentReads, withIncidentActions } from "./incident/incident-routes.ts";
import { recentAttempts } from "./incident/incident-view.ts";
import { withOperationReports } from "./operations/operation-routes.ts";
import { EndpointWatch } from "./outside/endpoint-watch.ts";
import { pageRoutes, type PageDeps } from "./page-routes.ts";
import { sendRequest, ServiceAccess } from "./service-access.ts";
import { withReachableEndpoints } from "./sharing/reachable-endpoints.ts";
import { serveRoutes, type ConsoleHandler, type Route } from "./sharing/route-table.ts";
import { SignalWatch } from "./signals/signal-watch.ts";
import { Tour } from "./tour/tour.ts";

export interface ConsoleDeps extends DrillManagerDeps, DeclaredTablesDeps, PageDeps {
  /** Returns the files of the built-in mystery incidents. */
  readonly builtInIncidents?: () => readonly DrillText[];
  /** The means to run experiments. Without them, none is offered. */
  readonly experiments?: ExperimentDeps;
  /** Makes the console poll the cluster while no page is open, until the signal aborts. */
  readonly background?: { readonly log: Pick<Logger, "unexpected" | "warn">; readonly signal: AbortSignal };
  /** The Prometheus text of this process's metrics. */
  readonly metrics: () => Promise<string>;
}

/** The console's configuration. `nodes` can change between reads, as nodes are added and removed. */
export interface ConsoleConfig extends Sources {
  readonly actionTimeoutMs: number;
  /** The routers' client port, if it differs from the port that they advertise. */
  readonly endpointPort?: number | undefined;
  /** The URL of the load balancer through which clients reach the routers, if there is one. */
  readonly balancer?: string | undefined;
  /** Whether the routers listen on every address of the console's machine, for other machines. */
  readonly isShared?: boolean;
}

/** The row limit of the heat map. More rows cannot be told apart on a screen. */
const heatRowsMax = 64;
const awakeTickMs = 1_000;

/** The security headers: the page may load only resources of its own origin. */
export const pageHeaders = {
  "content-security-policy": "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "referrer-policy": "no-referrer",
};

export function createConsole(given: ConsoleDeps, config: ConsoleConfig): ConsoleHandler {
  const hosts = new HostWatch(given, config);
  const listOutsideFaults = async () => ({ now: given.clock.wallNow(), faults: hosts.faults });
  const mask = new FaultMask(hosts.fetchJson, config);
  const awakeClock = given.background && createAwakeClock(given.clock, awakeTickMs);
  given.background?.signal.addEventListener("abort", () => awakeClock?.stop());
  return serveCluster({ ...given, awakeClock, fetchJson: mask.fetchJson, listOutsideFaults }, config, hosts, mask);
}

type Actions = Readonly<Record<string, (body: unknown) => HttpReply | Promise<HttpReply>>>;

/** The stateful parts of the console, which the routes read and command. */
interface ConsoleParts {
  readonly status: () => Promise<ClusterStatus>;
  readonly access: ServiceAccess;
  readonly drills: DrillManager;
  readonly watch: ClusterWatch;
  readonly signals: SignalWatch;
  readonly control: ReturnType<typeof createControlApi>;
  readonly tour: Tour;
  readonly experiments: ExperimentManager;
  readonly incidents: IncidentManager;
}

function serveCluster(deps: ConsoleDeps, config: ConsoleConfig, hosts: HostWatch, mask: FaultMask): ConsoleHandler {
  const parts = createParts(deps, config, hosts, mask);
  const actions = withOperationReports(deps, parts.watch.log.operations, allActions(deps, config, parts));
  const reads = allReads(deps, config, parts);
  return serveRoutes({ ...namedRoutes(reads, actions), ...pageRoutes(deps) });
}

function createParts(deps: ConsoleDeps, config: ConsoleConfig, hosts: HostWatch, mask: FaultMask): ConsoleParts {
  const status = shareStatusPolls(deps, config);
  const access = new ServiceAccess({ ...deps, status }, config);
  const instances = () => watch.service.instances(config.regions?.[0]?.name ?? "");
  const drills = new DrillManager(
    {
      ...deps,
      onUnanswered: (call) => watch.traffic.takeUnanswered(call),
      timeline: {
        list: (isFinal) => watch.operations(isFinal),
        report: async (report) => watch.log.operations.takeReport(report, deps.clock.wallNow()),
      },
    },
    { cluster: config, access, hasService: () => instances().length > 0 },
  );

  const watch: ClusterWatch = watchCluster(
    {
      ...deps,
      drill: () => drills.view,
      runner: () => drills.orders.runner,
      hiddenFaults: () => mask.active,
      incidentAttempts: () => incidents.running && recentAttempts(incidents.running.record, incidents.now),
      status: () => status().then((current) => (tour.sweep(current), current)),
    },
    config,
    hosts,
  );
  const signals = new SignalWatch({ ...deps, status, hosts, endpoint: () => watch.endpointHealth }, config);
  const faultSources = faultSourcesOf(config);
  const stopActivities = () => Promise.all([drills.stop(), tour.endAndWait("A reset of the cluster ended the tour.")]);
  const control = createControlApi({ ...deps, access, drills, instances, stopActivities }, config, faultSources);
  const tour: Tour = new Tour(
    {
      ...deps,
      status,
      access,
      sources: config,
      events: (after) => watch.events(after),
      inject: control.post["/api/claim/faults"]!,
      heal: control.post["/api/heal"]!,
    },
    deps.background?.log,
  );
  const experiments = new ExperimentManager(deps.experiments, deps.history);
  const incidents: IncidentManager = new IncidentManager(
    {
      ...deps,
      status,
      access,
      drills,
      mask,
      log: deps.background?.log,
      signals,
      onUnanswered: (call) => watch.traffic.takeUnanswered(call),
    },
    config,
  );
  return { status, access, drills, watch, signals, control, tour, experiments, incidents };
}

/** Returns a function that polls the processes for their status. Concurrent calls share one poll. */
function shareStatusPolls(deps: ConsoleDeps, config: ConsoleConfig): () => Promise<ClusterStatus> {
  const absences = new Absences();
  let collecting: Promise<ClusterStatus> | undefined;
  return () => {
    collecting ??= collectStatus(deps.fetchJson, config, deps.clock.wallNow(), absences).finally(
      () => (collecting = undefined),
    );
    return collecting;
  };
}

function faultSourcesOf(config: ConsoleConfig): FaultSources {
  const { agents, routers, regions, furtherNodes, actionTimeoutMs } = config;
  return {
    agents,
    routers,
    regions,
    furtherNodes,
    timeoutMs: actionTimeoutMs,
    get nodes() {
      return config.nodes;
    },
  };
}

/** Returns the handlers of POST requests by path. */
function allActions(deps: ConsoleDeps, config: ConsoleConfig, parts: ConsoleParts): Actions {
  const { status, access, drills, watch, control, tour, experiments, incidents } = parts;
  const { routers, actionTimeoutMs } = config;
  return withIncidentActions(incidents, {
    ...control.post,
    "/api/split": (body) => {
      const { partition, at } = (body ?? {}) as { readonly partition?: unknown; readonly at?: unknown };
      const { timeoutMs: healthTimeoutMs, actionTimeoutMs: timeoutMs } = config;
      return splitPartition(deps.fetchJson, { nodes: config.nodes, partition, at, healthTimeoutMs, timeoutMs });
    },
    "/api/nodes": (body) => requestNodeAction(deps.fetchJson, nodeSourcesOf(config), (body ?? {}) as NodeActionBody),
    "/api/node-check": (body) => checkNodeAction(deps.fetchJson, nodeSourcesOf(config), (body ?? {}) as NodeActionBody),
    "/api/move-leader": (body) => moveLeader(deps.fetchJson, config, body),
    "/api/scrub": (body) => requestScrub(deps.fetchJson, config, body),
    "/api/requests": (body) => sendRequest(access, body),
    "/api/access/explain": (body) => access.call("ExplainAccess", body ?? {}),
    "/api/events": (body) => serveEvents(watch, body),
    "/api/heat": (body) => serveHeat(deps, config, body),
    "/api/locate": (body) => locateKey({ ...deps, status }, config, body),
    "/api/record": (body) => serveRecords(deps.fetchJson, { routers, timeoutMs: actionTimeoutMs }, body),
    "/api/service": (body) => {
      watch.service.take(body);
      watch.serviceFaults.take(body);
      return (body as { readonly wantsFaults?: unknown } | null)?.wantsFaults === true
        ? listFaults(deps, config)
        : { status: 200, body: {} };
    },
    "/api/tour/step": (body) => tour.step(body),
    "/api/tour/end": () => tour.end(),
    ...drillActions(drills),
    ...experimentActions(experiments),
  });
}

/** Returns the handlers of GET requests by path, except those of the page's files. */
function allReads(deps: ConsoleDeps, config: ConsoleConfig, parts: ConsoleParts): Readonly<Record<string, Route>> {
  const { drills, watch, signals, control, tour, experiments, incidents } = parts;
  const statusFor = ({ headers }: HttpRequest, found: ClusterStatus): ClusterStatus =>
    config.isShared === true ? withReachableEndpoints(found, headers["host"]) : found;
  return {
    ...control.get,
    ...incidentReads(incidents),
    "/api/now": async (request) => {
      signals.wake();
      const now = await watch.now();
      return { status: 200, body: { ...now, status: statusFor(request, now.status), incident: incidents.view } };
    },
    "/api/signals": () => ({ status: 200, body: signals.view() }),
    "/api/history": async () => ({ status: 200, body: await watch.history() }),
    "/api/outside-faults": async () => ({ status: 200, body: await deps.listOutsideFaults?.() }),
    "/api/status": async (request) => ({
      status: 200,
      body: { ...statusFor(request, await watch.status()), ...watch.service.status() },
    }),
    "/api/service": () => ({ status: 200, body: watch.service.status() }),
    "/api/access": () => access.call("DescribeAccess", {}),
    "/api/capacity": async () => {
      const report = await collectCapacity(deps.fetchJson, config);
      return { status: 200, body: { ...report, sentences: capacityMessages(report) } };
    },
    "/api/capacity/processes": async () => ({ status: 200, body: await readCapacity(deps.fetchJson, config) }),
    "/api/nodes": () => listCopies(deps.fetchJson, nodeSourcesOf(config)),
    "/api/operations": async () => ({ status: 200, body: await watch.operations(false) }),
    "/api/operations/latest": async () => ({ status: 200, body: await watch.operations(true) }),
    "/api/tour": () => tour.view(),
    ...runReads(drills, experiments),
    "/health": () => ({ status: 200, body: { status: "ok" } }),
    "/metrics": async () => metricsReply((await deps.metrics()) + signals.expose()),
    "/metrics/all": async () => metricsReply((await collectMetrics(deps.fetchJson, config)) + signals.expose()),
  };
}

function nodeSourcesOf({ nodes, timeoutMs, actionTimeoutMs }: ConsoleConfig): NodeSources {
  return { nodes, healthTimeoutMs: timeoutMs, timeoutMs: actionTimeoutMs };
}

function namedRoutes(reads: Readonly<Record<string, Route>>, actions: Actions): Readonly<Record<string, Route>> {
  return Object.fromEntries([
    ...Object.entries(reads).map(([path, serve]): [string, Route] => [`GET ${path}`, serve]),
    ...Object.entries(actions).map(([path, serve]): [string, Route] => [`POST ${path}`, ({ body }) => serve(body)]),
  ]);
}

/** Creates the watches, and starts them if the console polls in the background. */
function watchCluster(
  deps: ConsoleDeps & Omit<WatchDeps, "endpoint" | "hosts">,
  config: ConsoleConfig,
  hosts: HostWatch,
): ClusterWatch {
  const { clock, fetchJson, background, history } = deps;
  const { balancer: url, routers, timeoutMs } = config;
  const endpoint =
    url === undefined
      ? undefined
      : new EndpointWatch({ clock, fetchJson, faults: hosts.log }, { url, routers, timeoutMs });
  const watch = new ClusterWatch({ ...deps, hosts, endpoint }, config);
  if (background === undefined) return watch;
  const { log, signal } = background;
  if (history !== undefined) keepTimeline({ clock, log, history, watch, outside: hosts.log }, signal);
  for (const each of [hosts, endpoint, watch]) each?.start(log, signal);
  return watch;
}

function runReads(drills: DrillManager, experiments: ExperimentManager): Readonly<Record<string, Route>> {
  return {
    "/api/drills": () => drills.list(),
    "/api/drills/report": () => drills.report(),
    "/api/drills/report/*": (_, id) => drills.report(id),
    "/api/drills/runs": () => ({
      status: 200,
      body: { runs: drills.archive.drills, retention: drills.archive.retention },
    }),
    "/api/experiments": () => experiments.list(),
    "/api/experiments/state": () => experiments.view(),
    "/api/experiments/report/*": (_, file) => experiments.report(file),
  };
}

function drillActions(drills: DrillManager): Actions {
  return {
    "/api/drills": (body) => drills.start(body),
    "/api/drills/check": () => drills.check(),
    // The former name of /api/drills/check.
    "/api/drills/judge": () => drills.check(),
    "/api/drills/stop": () => drills.stop(),
    "/api/drills/progress": (body) => drills.orders.takeProgress(body) ?? drills.archive.takeProgress(body),
    "/api/drills/runner": (body) => drills.orders.takePoll(body),
    "/api/drills/upload": (body) => drills.archive.takeReportPart(body),
  };
}

function experimentActions(experiments: ExperimentManager): Actions {
  return {
    "/api/experiments": (body) => experiments.start(body),
    "/api/experiments/form": (body) => experiments.form(body),
    "/api/experiments/stop": () => experiments.stop(),
  };
}

async function serveEvents(watch: ClusterWatch, body: unknown): Promise<HttpReply> {
  const { after = 0 } = (body ?? {}) as { readonly after?: number };
  if (!Number.isSafeInteger(after) || after < 0) return failure(400, '"after" must be the id of an event, or 0.');
  return { status: 200, body: await watch.events(after) };
}

async function serveHeat({ fetchJson, clock }: ConsoleDeps, config: ConsoleConfig, body: unknown): Promise<HttpReply> {
  const { table, minutes } = (body ?? {}) as { readonly table?: unknown; readonly minutes?: unknown };
  if (minutes !== undefined && !heatMinutes.includes(minutes as number)) {
    return failure(400, `"minutes" must be one of ${heatMinutes.join(", ")}.`);
  }
  const report = await collectHeat(fetchJson, config, typeof table === "string" ? table : undefined);
  const view = { now: clock.wallNow(), rowsMax: heatRowsMax, minutes: minutes as number | undefined };
  return { status: 200, body: heatMap(report, view) };
}

/** Serves request records to a drill that runs on another host and can reach only this console. */
async function serveRecords(fetchJson: FetchJson, sources: RecordSources, body: unknown): Promise<HttpReply> {
  const { after, forMs, arrivalsAfter, backlogs, pages } = (body ?? {}) as Readonly<Record<string, unknown>>;
  if (backlogs === true) return { status: 200, body: { reports: await collectBacklogs(fetchJson, sources) } };
  if (typeof arrivalsAfter === "object" && arrivalsAfter !== null) {
    const arrivals = await collectArrivals(fetchJson, sources, arrivalsAfter as Readonly<Record<string, number>>);
    return { status: 200, body: { arrivals } };
  }
  if (typeof forMs === "number") {
    return { status: 200, body: { problems: await keepRequests(fetchJson, sources, "full", forMs) } };
  }
  if (typeof after !== "object" || after === null) return failure(400, 'Expected { "after": { "router-1": 17 } }.');
  const chosen = { ...sources, omitsLongPages: pages === "short" };
  const records = await collectRequests(fetchJson, chosen, after as Readonly<Record<string, number>>);
  return { status: 200, body: { records: records.map((page) => limitPage(page, records.length)) } };
}

function metricsReply(body: string): HttpReply {
  return { status: 200, body, contentType: "text/plain; version=0.0.4; charset=utf-8" };
}

// Serves the routes with which a test suite in any language controls a cluster (api/control-routes.ts).
import { collectEndedFaults } from "@azimuth/drills/run/ended-faults.ts";
import { collectArrivals, collectBacklogs } from "@azimuth/drills/run/regions/collect-replication.ts";
import { entriesWithLegacyNames, serializeRecord } from "@azimuth/faults/legacy-names.ts";
import { collectRequests, keepRequests, type RecordSources } from "@azimuth/operator/collect-requests.ts";
import { collectStatus, type Sources } from "@azimuth/operator/collect-status.ts";
import { failure, ok, type FetchJson } from "@azimuth/operator/http.ts";
import { limitPage } from "@azimuth/operator/request-record.ts";
import { listFaults, type FaultSources } from "@azimuth/operator/send-fault.ts";
import { collectTrace } from "@azimuth/tracing/collect-trace.ts";
import { collectRequestLog } from "@azimuth/tracing/request-log.ts";
import type { Handlers } from "../api/routes.ts";
import type { DrillManagerDeps } from "../drill-manager.ts";
import type { ServiceAccess } from "../service-access.ts";
import { DataManager, type DataManagerDeps, type DeclaredTablesDeps } from "./data-manager.ts";
import { faultHandlers } from "./fault-handlers.ts";
import type { InstanceFaultDeps } from "./instance-faults.ts";
import { Observations } from "./observations.ts";
import { listRequests } from "./request-log.ts";
import { verdictResponse } from "./verdict-response.ts";

export interface ControlApiDeps extends DrillManagerDeps, DeclaredTablesDeps {
  readonly access: ServiceAccess;
  readonly stopActivities: DataManagerDeps["stopActivities"];
  readonly instances: InstanceFaultDeps["instances"];
}

/** `cluster` has the timeout for a status, and `actions` the longer one for a change. */
export function createControlApi(deps: ControlApiDeps, cluster: Sources, actions: FaultSources) {
  const { clock, fetchJson } = deps;
  // A poll that the page has already begun could show the state before a change, so these polls are not shared.
  const status = () => collectStatus(fetchJson, cluster, clock.wallNow());
  const observations = new Observations({ ...deps, status }, cluster);
  const data = new DataManager({ ...deps, status, observations }, actions);
  return {
    ...faultHandlers({ ...deps, status, observations }, actions),
    "GET /api/fault-kinds": () => ok({ kinds: entriesWithLegacyNames }),
    "GET /api/faults": () => listFaults(deps, cluster),
    "GET /api/faults/ended": async () => {
      const faults = await collectEndedFaults(deps, cluster.agents);
      return faults === undefined
        ? failure(502, "No host agent responds.")
        : ok({ faults: faults.map(serializeRecord), now: clock.wallNow() });
    },
    "POST /api/reset": ({ tables }) => data.reset(tables).then(ok),
    "GET /api/snapshots": () => ok({ snapshots: data.listSnapshots() }),
    "POST /api/snapshots": ({ name }) => data.takeSnapshot(name).then(ok),
    "POST /api/snapshots/restore": ({ name }) => data.restoreSnapshot(name).then(ok),
    "POST /api/snapshots/delete": ({ name }) => ok(data.deleteSnapshot(name)),
    "POST /api/observations": async (request) => ok({ id: await observations.open(request) }),
    "POST /api/observations/verdict": (request) => observations.verdict(request).then(verdictResponse).then(ok),
    "POST /api/observations/delete": ({ id }) => {
      observations.delete(id);
      return ok({ id });
    },
    "POST /api/request-log": (request) =>
      "search" in request
        ? collectRequestLog(fetchJson, cluster, request.search)
        : listRequests({ ...deps, observations }, actions, request).then(ok),
    "POST /api/trace": (body) => collectTrace(fetchJson, cluster, body),
    "POST /api/record": recordHandler(fetchJson, actions),
  } satisfies Partial<Handlers>;
}

function recordHandler(fetchJson: FetchJson, { routers, timeoutMs }: RecordSources): Handlers["POST /api/record"] {
  const sources = { routers, timeoutMs };
  return async ({ after, pages, forMs, arrivalsAfter, backlogs }) => {
    if (backlogs === true) return ok({ reports: await collectBacklogs(fetchJson, sources) });
    if (arrivalsAfter !== undefined) return ok({ arrivals: await collectArrivals(fetchJson, sources, arrivalsAfter) });
    if (forMs !== undefined) return ok({ problems: await keepRequests(fetchJson, sources, "full", forMs) });
    if (after === undefined) return failure(400, 'Expected { "after": { "router-1": 17 } }.');
    const records = await collectRequests(fetchJson, { ...sources, omitsLongPages: pages === "short" }, after);
    return ok({ records: records.map((page) => limitPage(page, records.length)) });
  };
}

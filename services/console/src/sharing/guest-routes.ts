// Decides what the guest login gets from each route of the console. A guest can watch the cluster, use the lab and
// answer an incident. It gets no keys or items, and changes nothing else. A route that is not listed here is refused,
// and fails services/console/test/guest.test.ts.
import { failure, type HttpReply, type HttpRequest } from "@azimuth/operator/http.ts";
import { listAt, stringAt } from "@azimuth/operator/json-fields.ts";
import { withoutKeys } from "./without-keys.ts";

export const routesByGuestAccess = {
  /** These responses cannot contain keys or items. */
  open: [
    "GET /",
    "GET /*",
    "GET /lab",
    "GET /lab/*",
    "GET /health",
    "GET /metrics",
    "GET /metrics/all",
    "GET /api/fault-kinds",
    "GET /api/drills",
    "GET /api/signals",
    "GET /api/nodes",
    "GET /api/service",
  ],
  /** The keys are removed from the JSON of these responses. */
  filtered: [
    "GET /api/now",
    "GET /api/status",
    "GET /api/history",
    "POST /api/events",
    "GET /api/faults",
    "GET /api/outside-faults",
    "GET /api/operations",
    "GET /api/operations/latest",
    "GET /api/capacity",
    "GET /api/capacity/processes",
    "POST /api/heat",
    "POST /api/locate",
    "GET /api/incident",
    "GET /api/incident/debriefs",
    "GET /api/incident/debriefs/*",
    "POST /api/incident/declare",
    "POST /api/incident/hint",
    "POST /api/incident/answer",
    "POST /api/incident/withdraw",
  ],
  /** These are refused because they can show keys or items. The file of an experiment may have a sample of them. */
  confidential: [
    "POST /api/requests",
    "GET /api/access",
    "POST /api/access/explain",
    "POST /api/request-log",
    "POST /api/trace",
    "POST /api/record",
    "GET /api/faults/ended",
    "GET /api/snapshots",
    "POST /api/observations/verdict",
    "GET /api/incident/debrief",
    "GET /api/tour",
    "GET /api/drills/runs",
    "GET /api/drills/report",
    "GET /api/drills/report/*",
    "POST /api/drills/verdict",
    "GET /api/experiments",
    "GET /api/experiments/state",
    "GET /api/experiments/report/*",
    "POST /api/experiments/form",
  ],
  /** These are refused because they change the cluster, or what all visitors see. */
  changing: [
    "POST /api/faults",
    "POST /api/kill",
    "POST /api/stop",
    "POST /api/start",
    "POST /api/restart",
    "POST /api/planned-stop",
    "POST /api/operations",
    "POST /api/node-check",
    "POST /api/pause",
    "POST /api/resume",
    "POST /api/cut",
    "POST /api/heal",
    "POST /api/claim",
    "POST /api/claim/faults",
    "POST /api/split",
    "POST /api/move-leader",
    "POST /api/scrub",
    "POST /api/nodes",
    "POST /api/reset",
    "POST /api/service",
    "POST /api/snapshots",
    "POST /api/snapshots/restore",
    "POST /api/snapshots/delete",
    "POST /api/observations",
    "POST /api/observations/delete",
    "POST /api/drills",
    "POST /api/drills/check",
    "POST /api/drills/judge",
    "POST /api/drills/stop",
    "POST /api/drills/progress",
    "POST /api/drills/runner",
    "POST /api/drills/upload",
    "POST /api/incident",
    "POST /api/incident/mitigate",
    "POST /api/incident/end",
    "POST /api/experiments",
    "POST /api/experiments/stop",
    "POST /api/tour/step",
    "POST /api/tour/end",
  ],
};

/** Responds to a guest's request for the route with this name. It calls `serve` only if the guest may use it. */
export async function serveGuest(
  route: string,
  { body }: HttpRequest,
  serve: () => HttpReply | Promise<HttpReply>,
): Promise<HttpReply> {
  const { open, filtered, confidential, changing } = routesByGuestAccess;
  if (open.includes(route)) return serve();
  if (!filtered.includes(route)) {
    const reason = confidential.includes(route)
      ? ", because it can show keys or items"
      : changing.includes(route)
        ? ", because it changes the cluster or what others see"
        : "";
    return failure(403, `The guest login cannot use ${route}${reason}.`);
  }
  // A binary search over sort keys would find the key at a partition's boundary.
  if (route === "POST /api/locate" && (stringAt(body, "sortKey") !== null || listAt(body, "sortKey").length > 0)) {
    return failure(403, "The guest login can locate only a partition key, without a sort key.");
  }
  const reply = await serve();
  // The only text among these responses is a debrief, which `debriefReply` builds from a filtered view.
  return typeof reply.body === "string" ? reply : { ...reply, body: withoutKeys(reply.body) };
}

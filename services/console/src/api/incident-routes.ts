// The routes of mystery incidents, in which the console injects a hidden fault, and the participants diagnose it.
import * as v from "valibot";
import type { ListedDebrief } from "../incident/debrief-archive.ts";
import { incidentSeedMax } from "../incident/draw.ts";
import type { EndedView, IncidentView } from "../incident/incident-view.ts";
import { guestDebrief, guestIncident } from "../sharing/guest-incident.ts";
import { only } from "../sharing/projection.ts";
import { action, file, json, query } from "./route.ts";
import { anyText, checkedLater, integer, members, nothing, onlyMembers, restOfPath } from "./schemas.ts";

const view = json<IncidentView>();
/** The name and the places of one of the running incident's `causes` or `mitigations`. */
const choice = onlyMembers({ name: checkedLater<string>(), where: v.optional(checkedLater<readonly string[]>()) });

export const incidentRoutes = {
  "GET /api/incident": query({ request: nothing, response: view, guest: guestIncident }),
  /** Starts a built-in incident, the one of a file, or one that is drawn. */
  "POST /api/incident": action({
    request: onlyMembers({
      name: v.optional(anyText),
      document: v.optional(v.string("YAML text")),
      seed: v.optional(integer(0, incidentSeedMax)),
    }),
    response: view,
  }),
  /** Responds when the incident is healed. */
  "POST /api/incident/end": action({ request: members({}), response: view }),
  "POST /api/incident/declare": action({ request: members({}), response: view, guest: guestIncident }),
  "POST /api/incident/hint": action({ request: members({}), response: view, guest: guestIncident }),
  "POST /api/incident/answer": action({ request: choice, response: view, guest: guestIncident }),
  "POST /api/incident/withdraw": action({ request: choice, response: view, guest: guestIncident }),
  "POST /api/incident/mitigate": action({ request: choice, response: view }),
  /** The latest debrief as Markdown. */
  "GET /api/incident/debrief": query({ request: nothing, response: file }),
  "GET /api/incident/debriefs": query({
    request: nothing,
    response: json<{ readonly debriefs: readonly ListedDebrief[] }>(),
    guest: only("", { debriefs: only("id began name seed grade recovery mitigation") }),
  }),
  /** The debrief of the incident with an id. ID.md is the same as Markdown. */
  "GET /api/incident/debriefs/*": query({
    request: restOfPath,
    response: json<EndedView>(),
    otherResponse: json<string>(),
    // The handler writes a guest's Markdown from the same projection.
    guest: (body) => (typeof body === "string" ? body : guestDebrief(body)),
  }),
};

// The routes of the Access page. The console passes them on to a router's explainer, with the root key.
import type { Denial } from "@azimuth/access/authorization/authorizer.ts";
import type { Explanation } from "@azimuth/iam/policy/explain.ts";
import { json, query } from "./route.ts";
import { anyObject, anyText, members, nothing } from "./schemas.ts";

export const accessRoutes = {
  /** The users and roles, and a router's latest denials. */
  "GET /api/access": query({
    request: nothing,
    response: json<{ readonly Principals: readonly string[]; readonly Denials: readonly Denial[] }>(),
  }),
  /** Authorizes a request without executing it. */
  "POST /api/access/explain": query({
    request: members({ Principal: anyText, Operation: anyText, Request: anyObject, Context: anyObject }),
    response: json<{ readonly Explanations: readonly Explanation[] }>(),
  }),
};

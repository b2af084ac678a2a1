// The routes of the Access page. The console passes them on to a router's explainer, with the root key.
import type { Denial } from "@azimuth/access/authorization/authorizer.ts";
import type { Explanation } from "@azimuth/iam/policy/explain.ts";
import { json, query } from "./route.ts";
import { anyText, members, nothing, satisfying } from "./schemas.ts";

const object = satisfying((value): value is object => typeof value === "object" && value !== null, "an object");

export const accessRoutes = {
  /** The users and roles, and a router's latest denials. */
  "GET /api/access": query({
    request: nothing,
    response: json<{ readonly Principals: readonly string[]; readonly Denials: readonly Denial[] }>(),
  }),
  /** Authorizes a request without executing it. */
  "POST /api/access/explain": query({
    request: members({ Principal: anyText, Operation: anyText, Request: object, Context: object }),
    response: json<{ readonly Explanations: readonly Explanation[] }>(),
  }),
};

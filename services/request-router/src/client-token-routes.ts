// The admin routes with which the console makes a router forget the clients' idempotency tokens at a reset.
import type { ClientTokens } from "@azimuth/cluster/client/client-tokens.ts";
import type { AdminRequest } from "@azimuth/foundation/admin-server.ts";

export function clientTokenRoutes(tokens: ClientTokens) {
  return {
    "GET /client-tokens": () => ({ status: 200, json: { mayExist: tokens.mayExist() } }),
    "POST /client-tokens": async ({ query }: AdminRequest) => {
      const generation = query.get("generation") ?? "";
      if (!/^[\da-f]{16}$/.test(generation)) {
        return { status: 400, json: { error: "generation must have 16 hexadecimal digits" } };
      }
      if (await tokens.forget(generation)) return { status: 200, json: {} };
      return { status: 503, json: { error: "the control plane does not respond" } };
    },
  };
}

// Serves the table of routes: finds a request's route, applies the rules for guests, validates the request with the
// route's schema, and calls the handler.
import type * as v from "valibot";
import { failure, type HttpHandler, type HttpReply, type HttpRequest } from "@azimuth/operator/http.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import { catchingErrors } from "../control/control-error.ts";
import { withMissingResultPage } from "../history/missing-result.ts";
import type { Row } from "./route.ts";
import { routes, type Handler, type Handlers, type RouteName } from "./routes.ts";
import { readRequest } from "./schemas.ts";

/** The console's handler, with the names of its routes. */
export type ConsoleHandler = HttpHandler & { readonly routes: readonly RouteName[] };

const names = Object.keys(routes) as readonly RouteName[];
/** The routes that end with an asterisk, the longest first. */
const patterns = names.filter((name) => name.endsWith("*")).toSorted((one, other) => other.length - one.length);

export function serveRoutes(handlers: Handlers): ConsoleHandler {
  const handler: HttpHandler = async (http) => {
    const wanted = `${http.method === "HEAD" ? "GET" : http.method} ${http.path}`;
    const name = Object.hasOwn(routes, wanted)
      ? (wanted as RouteName)
      : patterns.find((each) => wanted.startsWith(each.slice(0, -1)));
    if (name === undefined) return missingRoute(http);
    const rest = name.endsWith("*") ? wanted.slice(name.length - 1) : undefined;
    return serve(name, handlers[name] as Handler<unknown, unknown>, http.method === "POST" ? http.body : rest, http);
  };
  return Object.assign(withMissingResultPage(handler), { routes: names });
}

async function serve(
  name: RouteName,
  handler: Handler<unknown, unknown>,
  given: unknown,
  http: HttpRequest,
): Promise<HttpReply> {
  const { request: schema, guest, refusalOfGuest } = routes[name] as Row<v.GenericSchema, unknown, unknown>;
  const isGuest = http.isGuest === true;
  if (isGuest && guest === undefined) {
    const reason = routes[name].isQuery ? "can show keys or items" : "changes the cluster or what others see";
    return failure(403, `The guest login cannot use ${name}, because it ${reason}.`);
  }
  const read = readRequest(schema, given);
  if ("error" in read) return failure(400, read.error);
  const refusal = isGuest ? refusalOfGuest?.(read.request) : undefined;
  if (refusal !== undefined) return failure(403, refusal);
  const reply = await catchingErrors(() => handler(read.request, http));
  if (!isGuest) return reply;
  const error = reply.status >= 400 ? stringAt(reply.body, "error") : null;
  return { ...reply, body: error === null ? guest!(reply.body) : { error } };
}

function missingRoute({ method, path }: HttpRequest): HttpReply {
  if (method === "GET" || method === "HEAD") return failure(404, "There is no such page.");
  if (method !== "POST" || !path.startsWith("/api/")) return failure(405, `${method} is not served here.`);
  return failure(404, `There is no action ${path.slice("/api/".length)}.`);
}

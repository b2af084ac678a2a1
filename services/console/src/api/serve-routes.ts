// Serves the table of routes: finds a request's route, applies the rules for guests, validates the request with the
// route's schema, and calls the handler.
import { failure, type HttpHandler, type HttpReply, type HttpRequest } from "@azimuth/operator/http.ts";
import { catchingErrors } from "../control/control-error.ts";
import { serveGuest } from "../sharing/guest-routes.ts";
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
    const serve = () => {
      const read = readRequest<unknown>(routes[name].request, http.method === "POST" ? http.body : rest);
      if ("error" in read) return failure(400, read.error);
      return catchingErrors(() => (handlers[name] as Handler<unknown, unknown>)(read.request, http));
    };
    return http.isGuest === true ? serveGuest(name, http, serve) : serve();
  };
  return Object.assign(handler, { routes: names });
}

function missingRoute({ method, path }: HttpRequest): HttpReply {
  if (method === "GET" || method === "HEAD") return failure(404, "There is no such page.");
  if (method !== "POST" || !path.startsWith("/api/")) return failure(405, `${method} is not served here.`);
  return failure(404, `There is no action ${path.slice("/api/".length)}.`);
}

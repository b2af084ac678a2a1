// Lets the host agent (the supervisor) and the console of a single-process cluster call admin routes without a
// connection. Over HTTP, each call would cost both ends of a TLS handshake on the thread that also serves the
// application. The callers have the cluster's certificate anyway, so no check is bypassed. Bodies pass through JSON, a
// paused service does not respond, and one that ends breaks its calls. Any other address is called over HTTP.
import type { AdminOptions } from "@azimuth/foundation/admin-server.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { settleWithin, whenRunning, type ProcessScope } from "@azimuth/foundation/scope/process-scope.ts";
import {
  failure,
  timeoutReason,
  type FetchJson,
  type FetchResult,
  type HttpReply,
  type HttpRequest,
} from "@azimuth/operator/http.ts";

/** A service as its callers see it. */
interface Callee {
  /** Stands in for the service's process: it can be paused or ended. */
  readonly scope: ProcessScope;
  readonly log: Logger;
  handle(method: string, url: URL, body: unknown, headers: HttpRequest["headers"]): HttpReply | Promise<HttpReply>;
}

export class DirectCalls {
  readonly #clock: Clock;
  readonly #overHttp: FetchJson;
  readonly #calleeByAddress = new Map<string, Callee>();

  constructor(clock: Clock, overHttp: FetchJson) {
    this.#clock = clock;
    this.#overHttp = overHttp;
  }

  /** Serves `address`, a host:port, until the callee's scope ends. */
  add(address: string, callee: Callee): void {
    this.#calleeByAddress.set(address, callee);
    callee.scope.onEnd(() => void this.#calleeByAddress.delete(address));
  }

  addRoutes(address: string, { routes, log, scope }: AdminOptions & Pick<Callee, "scope">): void {
    this.add(address, {
      scope,
      log,
      async handle(method, { pathname, searchParams: query }, body) {
        const route = routes[`${method} ${pathname}`];
        if (route === undefined) return failure(404, `no such page: ${method} ${pathname}`);
        const answer = await route({ query, mayKnowSecrets: async () => true, readJson: async () => body });
        return { status: answer.status, body: "text" in answer ? answer.text : answer.json };
      },
    });
  }

  readonly fetchJson: FetchJson = (text, options) => {
    const callee = this.#calleeByAddress.get(/^http:\/\/([^/]+)\//.exec(text)?.[1] ?? "");
    if (callee === undefined) return this.#overHttp(text, options);
    const url = new URL(text);
    const { method = "GET", headers = {}, timeoutMs } = options;
    return new Promise((resolve) => {
      let unsubscribe = (): void => undefined;
      const finish = (result: FetchResult): void => {
        timer.cancel();
        unsubscribe();
        resolve(result);
      };
      const timer = this.#clock.after(timeoutMs, () =>
        finish({ kind: "unreachable", reason: timeoutReason(timeoutMs) }),
      );
      unsubscribe = callee.scope.onEnd(() => finish({ kind: "unreachable", reason: "ECONNRESET" }));
      void whenRunning(callee.scope)
        .then(() => callee.handle(method, url, copyOf(options.body), headers))
        .then(({ status, body }) => ({ status, body: copyOf(body) }))
        .catch((error: unknown) => {
          callee.log.unexpected("admin request", error, { path: url.pathname });
          return failure(500, "internal error");
        })
        .then(({ status, body }) => finish({ kind: "reply", status, body }));
    });
  };

  /** Returns the client of a service, which gets no results while it is paused or after it has ended. */
  clientWithin(scope: ProcessScope): FetchJson {
    return (url, options) => settleWithin(scope, this.fetchJson(url, options));
  }
}

function copyOf(body: unknown): unknown {
  return body === undefined ? undefined : JSON.parse(JSON.stringify(body));
}

// The HTTP server of the load balancer. Like an Application Load Balancer it responds with 502 if a target refuses or
// breaks the connection, with 504 if a target stays silent, and with 503 if no target is in rotation. It never retries.
import type { Agent, IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "@azimuth/foundation/real-http.ts";
import { serveOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";
import { listen, type Listener } from "@azimuth/harness/guard/real-listeners.ts";
import type { ServiceEvidence, UserFailure } from "../evidence.ts";
import { headerBytesMax, requestHeadBytesMax, requestLineBytesMax } from "../network/header-limits.ts";
import { ConnectionQueue } from "../network/real-connection-queue.ts";
import { watchAcceptQueue } from "../network/real-accept-queue.ts";
import { forward, type Forwarded } from "../network/real-proxy.ts";
import { ServiceError, stickyCookie, type BalancerSpec } from "../spec.ts";
import type { Exchange } from "../traffic/exchange.ts";
import type { Route } from "./balancer.ts";
import { rewriteOwnUrls } from "./own-urls.ts";
import { isWebSocket, passWebSockets } from "./real-websockets.ts";

export interface Upstream {
  readonly target: URL;
  readonly agent: Agent;
  readonly changeOrigin?: boolean;
}

export interface BalancerServerDeps {
  readonly evidence: Pick<ServiceEvidence, "now" | "addDelay">;
  /** The address on which the server listens; 127.0.0.1 by default. */
  readonly listenHost?: string;
  /** Whether `onRequest` gets whole bodies, and that of the request also as bytes. WebSockets then pass too. */
  readonly isRecording?: boolean | undefined;
  route(preferred?: string): Route | undefined;
  upstreamOf(target: string): Upstream;
  /** Returns the port on which the target itself listens. */
  readonly ownPortOf?: (target: string) => number | undefined;
  /** Is told the target of a request that has the header `tagHeader`. Its sender records such a request itself. */
  onTagged(tag: string, target: string): void;
  /** Is told that any other request has arrived. Returns a function that receives it when it has ended. */
  onRequest(headers: Readonly<Record<string, string>>): (exchange: Exchange) => void;
}

/** The header by which the generator learns where a request went, even if no response comes. */
export const tagHeader = "x-azimuth-request";
/** The header by which a request with `tagHeader` asks for a target. */
export const targetHeader = "x-azimuth-target";
/** The header of the load balancer's own responses. Its value is a UserFailure. */
export const failureHeader = "x-azimuth-balancer";

const statusByFailure = {
  "bad gateway": 502,
  "no instance": 503,
  "gateway timeout": 504,
  "large headers": 502,
} as const;
/** A timer may fire this much before the monotonic clock shows its time. */
const timerSlackMs = 50;
/** The part of a program's request, and of its response, that is examined. */
const requestBytesMax = 16 << 10;
const responseBytesMax = 256 << 10;
const recordedBytesMax = 16 << 20;
const stickyPattern = new RegExp(`^.*(?:^|;) *${stickyCookie}=([^;]*)`);

/** Throws a ServiceError if the port is taken. */
export async function openBalancerServer(deps: BalancerServerDeps, spec: BalancerSpec): Promise<Listener> {
  const options = { keepAliveTimeout: 0, requestTimeout: 0, noDelay: true, maxHeaderSize: requestHeadBytesMax };
  const own = { ...spec, queue: new ConnectionQueue() };
  const shouldUpgradeCallback = (request: IncomingMessage): boolean =>
    deps.isRecording === true && isWebSocket(request);
  const server = createServer({ ...options, shouldUpgradeCallback }, (request, response) =>
    serve(deps, own, request, response),
  );
  watchAcceptQueue(serveOnlyOwner(server), deps.evidence);
  if (deps.isRecording) {
    passWebSockets(server, ({ headers }) => {
      const route = deps.route(stickyPattern.exec(headers.cookie ?? "")?.[1]);
      route?.release();
      return route && deps.upstreamOf(route.target).target;
    });
  }
  return listen(server, deps.listenHost ?? "127.0.0.1", spec.port).catch(({ code }: NodeJS.ErrnoException) => {
    throw new ServiceError(`The load balancer cannot listen on port ${spec.port} (${code}).`);
  });
}

function serve(
  deps: BalancerServerDeps,
  { idleTimeoutMs, sticky, queue }: BalancerSpec & { readonly queue: ConnectionQueue },
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const { method = "", url: path = "", rawHeaders } = request;
  const { [tagHeader]: tag, [targetHeader]: asked, ...headers } = request.headers as Record<string, string>;
  const began = deps.evidence.now();
  const record = tag === undefined ? deps.onRequest(headers) : undefined;
  const refusal =
    path.length > requestLineBytesMax
      ? 414
      : rawHeaders.some(({ length }) => length > headerBytesMax)
        ? 400
        : undefined;
  const preferred = asked ?? (sticky === true ? stickyPattern.exec(headers["cookie"] ?? "")?.[1] : undefined);
  const route = refusal === undefined ? deps.route(preferred) : undefined;
  let own: keyof typeof statusByFailure | undefined;
  const fail = (failure: keyof typeof statusByFailure): void => {
    own = failure;
    response.writeHead(statusByFailure[failure], { [failureHeader]: failure, "content-length": 0 }).end();
  };
  const onEnd = (result: Forwarded): void => {
    route?.release();
    record?.({
      began,
      ended: deps.evidence.now(),
      message: { method, path, headers, body: result.request.body, ...(deps.isRecording && result.request) },
      outcome: {
        ...result.response,
        instance: route?.target ?? null,
        headers: result.headers,
        status: own === undefined ? result.status : statusByFailure[own],
        failure: own ?? failureOf(result),
      },
    });
  };
  if (route === undefined) {
    if (refusal === undefined) fail("no instance");
    else response.writeHead(refusal).end("The request's line or one of its headers exceeds the limit of 16 KB.");
    const none = { body: "" };
    return onEnd({ status: refusal ?? 0, end: "complete", headers: {}, request: none, response: none });
  }
  if (tag !== undefined) deps.onTagged(tag, route.target);
  request.headers = headers;
  const hasTimedOut = (): boolean => deps.evidence.now() - began >= idleTimeoutMs - timerSlackMs;
  const [port, host] = [deps.isRecording ? deps.ownPortOf?.(route.target) : undefined, headers["host"]];
  forward(request, response, {
    ...deps.upstreamOf(route.target),
    xfwd: true,
    proxyTimeout: idleTimeoutMs,
    queue,
    onEnd,
    // A target that is a proxy passes on the responses of another load balancer, which are not this one's own.
    removedHeader: failureHeader,
    rewrite: port && host ? (given) => rewriteOwnUrls(given, { port, host }) : undefined,
    cookie: sticky === true ? `${stickyCookie}=${route.target}; Path=/` : undefined,
    requestBytes: record === undefined ? 0 : deps.isRecording ? recordedBytesMax : requestBytesMax,
    responseBytes: () => (record === undefined ? 0 : deps.isRecording ? recordedBytesMax : responseBytesMax),
    onError: (hasLargeHeaders) =>
      fail(hasLargeHeaders ? "large headers" : hasTimedOut() ? "gateway timeout" : "bad gateway"),
  });
}

/** Whether a status is a failure is for the caller to say. */
function failureOf({ status, end }: Forwarded): UserFailure | null {
  if (end === "abandoned") return status === 0 ? "timeout" : "unfinished";
  return end === "broken" ? "broken" : null;
}

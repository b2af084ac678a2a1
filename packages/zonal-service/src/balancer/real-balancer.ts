// The HTTP server of the load balancer. Like an Application Load Balancer it responds with 502 if a target refuses or
// breaks the connection, with 504 if a target stays silent, and with 503 if no target is in rotation. It never retries.
import type { Agent, IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "@azimuth/foundation/real-http.ts";
import { listen, type Listener } from "@azimuth/harness/guard/real-listeners.ts";
import type { ServiceEvidence, UserFailure, UserRequest } from "../evidence.ts";
import { forward, type Forwarded } from "../network/real-proxy.ts";
import { requestName, ServiceError, type BalancerSpec } from "../spec.ts";
import type { Route } from "./balancer.ts";

export interface Upstream {
  readonly target: URL;
  readonly agent: Agent;
  readonly changeOrigin?: boolean;
}

export interface BalancerServerDeps {
  readonly evidence: Pick<ServiceEvidence, "now">;
  /** The address on which the server listens; 127.0.0.1 by default. */
  readonly listenHost?: string;
  route(): Route | undefined;
  upstreamOf(target: string): Upstream;
  /** Is told the target of a request that has the header `tagHeader`. Its sender records such a request itself. */
  onTagged(tag: string, target: string): void;
  /** Is told that any other request has arrived. Returns a function that receives it when it has ended. */
  onRequest(headers: Readonly<Record<string, string>>): (request: UserRequest) => void;
}

/** The header by which the generator learns where a request went, even if no response comes. */
export const tagHeader = "x-azimuth-request";
/** The header of the load balancer's own responses. Its value is a UserFailure. */
export const failureHeader = "x-azimuth-balancer";

const statusByFailure = { "bad gateway": 502, "no instance": 503, "gateway timeout": 504 } as const;
/** A timer may fire this much before the monotonic clock shows its time. */
const timerSlackMs = 50;
const nameLengthMax = 100;

/** Throws a ServiceError if the port is taken. */
export async function openBalancerServer(deps: BalancerServerDeps, spec: BalancerSpec): Promise<Listener> {
  const options = { keepAliveTimeout: 0, requestTimeout: 0, noDelay: true };
  const server = createServer(options, (request, response) => serve(deps, spec, request, response));
  return listen(server, deps.listenHost ?? "127.0.0.1", spec.port).catch(({ code }: NodeJS.ErrnoException) => {
    throw new ServiceError(`The load balancer cannot listen on port ${spec.port} (${code}).`);
  });
}

function serve(
  deps: BalancerServerDeps, { idleTimeoutMs }: BalancerSpec, request: IncomingMessage, response: ServerResponse,
): void {
  const { method = "", url: path = "", headers: { [tagHeader]: tag } } = request;
  const began = deps.evidence.now();
  const route = deps.route();
  const record = tag === undefined ? deps.onRequest(request.headers as Record<string, string>) : undefined;
  let own: keyof typeof statusByFailure | undefined;
  const fail = (failure: keyof typeof statusByFailure): void => {
    own = failure;
    response.writeHead(statusByFailure[failure], { [failureHeader]: failure, "content-length": 0 }).end();
  };
  const onEnd = (result: Forwarded): void => {
    route?.release();
    record?.({
      name: requestName({ method, path }).slice(0, nameLengthMax), began, ended: deps.evidence.now(),
      instance: route?.target ?? null, status: own === undefined ? result.status : statusByFailure[own],
      failure: own ?? failureOf(result), body: result.body,
    });
  };
  if (route === undefined) {
    fail("no instance");
    return onEnd({ status: 0, end: "complete", body: "" });
  }
  if (typeof tag === "string") deps.onTagged(tag, route.target);
  delete request.headers[tagHeader];
  const hasTimedOut = (): boolean => deps.evidence.now() - began >= idleTimeoutMs - timerSlackMs;
  forward(request, response, {
    ...deps.upstreamOf(route.target), xfwd: true, proxyTimeout: idleTimeoutMs, onEnd,
    onError: () => fail(hasTimedOut() ? "gateway timeout" : "bad gateway"),
  });
}

/** Whether a status is a failure is for the caller to say. */
function failureOf({ status, end }: Forwarded): UserFailure | null {
  if (end === "abandoned") return status === 0 ? "timeout" : "unfinished";
  return end === "broken" ? "broken" : null;
}

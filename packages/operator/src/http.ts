// The types that the admin APIs of the host agent and the console share, and the responses that reject cross-site
// requests from a web page in the operator's browser. foundation's operators-port.ts recognises such requests. In
// addition, a request that changes something must be JSON, which another site cannot send without a CORS preflight.
import { findForeign, operatorsPorts } from "@azimuth/foundation/operators-port.ts";

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: unknown;
  /** Set if the request has the console's guest login. */
  readonly isGuest?: boolean;
}

export interface HttpReply<Body = unknown> {
  readonly status: number;
  /** The body. It is sent as JSON unless it is text or bytes, which need a content type. */
  readonly body: Body;
  readonly contentType?: string;
  /** Headers that override the server's defaults. */
  readonly headers?: Readonly<Record<string, string>>;
}

export interface ErrorBody {
  readonly error: string;
}

/** A response that has this body or an error message. */
export type Reply<Body> = HttpReply<Body | ErrorBody>;

export type HttpHandler = (request: HttpRequest) => Promise<HttpReply>;

export type FetchResult =
  | { readonly kind: "reply"; readonly status: number; readonly body: unknown }
  | { readonly kind: "unreachable"; readonly reason: string };

/** Returns the reason of a request that has timed out. */
export function timeoutReason(timeoutMs: number): string {
  return `no response within ${timeoutMs} ms`;
}

export interface FetchOptions {
  /** Marks the URL as that of a console or an endpoint, which require no client certificate, whatever its path. */
  readonly isPublic?: boolean;
  /** Reuses connections. The caller must retry a POST, because the other side may have closed one. */
  readonly keepAlive?: boolean | undefined;
  readonly method?: "GET" | "POST";
  readonly body?: unknown;
  /** Headers that add to or override those of a JSON request. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** Abandons the request before its timeout. */
  readonly signal?: AbortSignal;
}

/** Calls another process's HTTP API. It never rejects. */
export type FetchJson = (url: string, options: FetchOptions) => Promise<FetchResult>;

/** Returns the header for a console's or a host agent's login, NAME:PASSWORD, if there is one. */
export function loginHeaders(login: string | undefined): Readonly<Record<string, string>> {
  return login === undefined ? {} : { authorization: `Basic ${Buffer.from(login).toString("base64")}` };
}

/** Returns whether a request's Accept-Encoding header lists gzip with a weight above zero. */
export function acceptsGzip(headers: HttpRequest["headers"]): boolean {
  return (headers["accept-encoding"] ?? "").split(",").some((coding) => {
    const [name, weight = "q=1"] = coding
      .toLowerCase()
      .split(";")
      .map((part) => part.trim());
    return name === "gzip" && Number(weight.slice("q=".length)) > 0;
  });
}

export function ok<Body>(body: Body): HttpReply<Body> {
  return { status: 200, body };
}

export function failure(status: number, error: string): HttpReply<ErrorBody> {
  return { status, body: { error } };
}

/** Passes on the response of another process of the cluster, whose body is not validated. */
export function relayed<Body>({ status, body }: HttpReply): Reply<Body> {
  return { status, body: body as Body };
}

/**
 * Returns the error response for a cross-site request, or undefined if the request is allowed. `servesHost` says that
 * the request's host name is served even if it has dots.
 */
export function rejectCrossSite(
  port: "agent" | "console",
  { method, headers }: Pick<HttpRequest, "method" | "headers">,
  { servesHost = false } = {},
): HttpReply | undefined {
  const { host, origin } = headers;
  const foreign = findForeign({ ...operatorsPorts[port], servesAnyHost: servesHost }, { method, host, origin });
  if (foreign === "host") {
    const advice = port === "console" ? ": add it to the console's --http-names" : "";
    return failure(403, `The host name "${host ?? ""}" is not served here${advice}.`);
  }
  if (foreign === "origin") return failure(403, "Requests from other sites are rejected.");
  if (method === "GET" || method === "HEAD") return undefined;
  const type = (headers["content-type"] ?? "").split(";")[0]?.trim();
  if (type !== "application/json") return failure(415, "The content type must be application/json.");
  return undefined;
}

/** Returns a client for a caller that polls. Its GETs reuse connections, because they are safe to repeat. */
export function withKeptConnections(fetchJson: FetchJson): FetchJson {
  return (url, options) => fetchJson(url, { keepAlive: (options.method ?? "GET") === "GET", ...options });
}

/** Returns a client that connects to `address`, but keeps the Host header of each URL, which a signature covers. */
export function fetchThrough(fetchJson: FetchJson, address: string): FetchJson {
  return (url, options) => {
    const { host, pathname, search } = new URL(url);
    return fetchJson(`http://${address}${pathname}${search}`, { ...options, headers: { host, ...options.headers } });
  };
}

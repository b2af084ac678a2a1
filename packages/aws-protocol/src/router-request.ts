// The form in which the router takes a request: an HTTP request with its URL split into path and query. The HTTP
// server's requests are turned into it here; the simulator makes such requests itself, because it uses no HTTP.
import type { Target } from "./http-response.ts";

export interface HttpRequest {
  /** Sent back as x-amzn-RequestId. */
  readonly requestId: string;
  readonly target: Target;
  readonly method: string;
  /** Path and query as sent; what a client put before them is left out. */
  readonly url: string;
  /** Names in lower case; of a header that came several times, node:http's joined value. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** If any header came several times: each one's values, in their order. */
  readonly repeated?: Readonly<Record<string, readonly string[] | undefined>> | undefined;
  readonly body: Buffer;
  /** Address of the client. */
  readonly remote: string;
  /** It came over TLS. */
  readonly isEncrypted: boolean;
}

/** What the pipeline needs of an HTTP request (http-server.ts), its URL taken apart. */
export interface RouterRequest extends Pick<HttpRequest, "target" | "method" | "headers" | "repeated" | "body"> {
  readonly id: string;
  /** Address of the client; the simulator has none. */
  readonly remote?: string;
  readonly isEncrypted?: boolean;
  /** The id of the private endpoint at which it arrived; absent: at the public one. */
  readonly vpcEndpoint?: string;
  readonly path: string;
  /** What follows the question mark; empty when there is none. */
  readonly query: string;
}

export function routerRequest(request: HttpRequest, vpcEndpoint?: string): RouterRequest {
  const { requestId: id, target, url, method, headers, repeated, body, remote, isEncrypted } = request;
  const mark = url.indexOf("?");
  const path = mark < 0 ? url : url.slice(0, mark);
  const query = mark < 0 ? "" : url.slice(mark + 1);
  return { id, target, method, path, query, headers, repeated, body, remote, isEncrypted, vpcEndpoint };
}

/** The same for a request that names no operation of DynamoDB. */
export function withoutUrl(
  { requestId: id, url, method, headers, repeated, body, remote, isEncrypted }: Omit<HttpRequest, "target">,
): Omit<RouterRequest, "target"> {
  const mark = url.indexOf("?");
  const [path, query] = mark < 0 ? [url, ""] : [url.slice(0, mark), url.slice(mark + 1)];
  return { id, method, path, query, headers, repeated, body, remote, isEncrypted };
}

/** Returns the id that an SDK gives to all attempts of one call. */
export function invocationOf(headers: HttpRequest["headers"]): string | undefined {
  return headers["amz-sdk-invocation-id"] ?? headers["aws-sdk-invocation-id"];
}

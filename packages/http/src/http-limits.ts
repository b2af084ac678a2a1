// The limits that the HTTP server imposes on clients, so that a broken or hostile one cannot exhaust the router's
// memory or connections: header and body sizes, the number of connections and of requests in flight, and timeouts.

export interface HttpLimits {
  /** The size of DynamoDB's largest request, for any operation. */
  readonly bodyBytesMax: number;
  /** An oversized body is read and discarded up to this size, so that the client receives the error. */
  readonly discardedBytesMax: number;
  readonly headerBytesMax: number;
  readonly connectionsMax: number;
  /** The maximum number of concurrent requests on one connection. */
  readonly pipelinedMax: number;
  /** The time allowed from a request's first byte, or from connecting, to the end of its headers. */
  readonly headersTimeoutMs: number;
  /** The time allowed from a request's first byte to the end of its body. */
  readonly requestTimeoutMs: number;
  /** How often the timeouts are checked. */
  readonly timeoutCheckMs: number;
  /** How long a client may keep sending after its last response. Some clients read only when they have sent all. */
  readonly lingerMs: number;
  /** How long a connection without requests stays open. */
  readonly keepAliveMs: number;
  /** How long a connection with no traffic in either direction stays open, in any state. */
  readonly stalledMs: number;
  /** How long a graceful shutdown waits before it closes the remaining connections. */
  readonly drainMs: number;
}

/** The size of the largest body that is parsed before the request's signature is verified. */
export const unauthenticatedBodyBytesMax = 1 << 20;

export const defaultHttpLimits: HttpLimits = {
  bodyBytesMax: 16 << 20,
  discardedBytesMax: 64 << 20,
  headerBytesMax: 16 << 10,
  connectionsMax: 10_000,
  pipelinedMax: 128,
  headersTimeoutMs: 10_000,
  requestTimeoutMs: 30_000,
  timeoutCheckMs: 1000,
  lingerMs: 2000,
  keepAliveMs: 65_000,
  stalledMs: 60_000,
  drainMs: 10_000,
};

// The injected interface for traffic between regions. Only routers have it, and only in a cluster that has several
// regions. Requests are independent: two of them can overtake each other.

/** Handles a request from the region `from`. A rejection reaches the caller as a `RegionLinkError` with its message. */
export type RegionHandler = (from: string, body: Uint8Array) => Promise<Uint8Array>;

export interface RegionLinks {
  /** This router's region. */
  readonly local: string;
  /** All regions, the first region first. */
  readonly regions: readonly string[];
  /**
   * Sends a request to any live router of another region. Rejects with a `RegionLinkError` on a timeout or a failure;
   * the request may have been handled all the same.
   */
  request(region: string, service: string, body: Uint8Array, timeoutMs: number, route?: Route): Promise<Uint8Array>;
  /** Registers the one handler of a service. */
  serve(service: string, handler: RegionHandler): void;
}

export interface Route {
  /** The only router that may get the request, by its name inside its region. That region may be the sender's. */
  readonly router?: string | undefined;
  /** The name of a separate connection pool, for requests that may wait for one table. It is not transmitted. */
  readonly pool?: string | undefined;
}

/** An expected failure of a request to another region. */
export class RegionLinkError extends Error {
  override readonly name = "RegionLinkError";
}

/** The size limit of a request's or a response's body. */
export const regionBodyBytesMax = 16 * 1024 * 1024;

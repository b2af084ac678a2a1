// The public types that `startCluster()` and the test helpers share. This file is copied into the declarations of the
// npm package.

/** A copy of all tables and items, which the cluster keeps in memory. */
export interface Snapshot {
  readonly name: string;
  readonly tables: readonly string[];
  readonly items: number;
}

export interface DataMethods {
  /** Ends all faults, and empties (the default), drops or keeps all tables. Resolves when the cluster serves again. */
  reset(tables?: "empty" | "drop" | "keep"): Promise<void>;
  /** Saves all tables and items. */
  snapshot(): Promise<Snapshot>;
  /** Ends all faults and returns to the snapshot, which can be restored again later. */
  restore(snapshot: Snapshot): Promise<void>;
  deleteSnapshot(snapshot: Snapshot): Promise<void>;
}

/** Selects the requests that a fault affects; all of them by default. */
export interface RequestSelector {
  /** An operation such as "UpdateItem". */
  readonly operation?: string;
  readonly table?: string;
  /** A partition key value: a string, a number in digits, or binary in base64. */
  readonly key?: string;
  readonly sortKey?: string;
  readonly keyPrefix?: string;
  /** Selects only the nth matching call, counted from 1. An SDK's retries belong to their call. */
  readonly nth?: number;
  /** Selects this many calls, from the first or the nth. */
  readonly times?: number;
  /** Affects this many attempts of each selected call; 1 by default with `nth` or `times`. */
  readonly attempts?: number;
  /** Selects this share of the matching requests. */
  readonly percent?: number;
  readonly seed?: number;
  /** The time after which the fault ends by itself. */
  readonly forMs?: number;
}

/** A fault that has been injected. `await using` ends it with its block. */
export interface ActiveFault {
  /** Ends the fault, unless it has already ended. */
  heal(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** Faults for chosen requests. A string stands for `{ operation }`. */
export interface RequestFaultMethods {
  /** Executes a request and loses its response. It selects the first matching call unless told otherwise. */
  loseResponse(selector?: RequestSelector | string): Promise<ActiveFault>;
  /** Fails requests with ProvisionedThroughputExceededException. */
  throttle(selector?: RequestSelector | string): Promise<ActiveFault>;
  /** Fails requests with InternalServerError. */
  failRequests(selector?: RequestSelector | string): Promise<ActiveFault>;
  /** Executes requests and delays their responses. */
  delayResponses(ms: number, selector?: RequestSelector | string): Promise<ActiveFault>;
}

// The record that a router keeps of each request: the client, the operation, its timing and its result. Drills (fault
// experiments) and the console read these records from the router's admin API, to check or show an application's
// traffic:
//
//   GET  /requests?after=17&limit=1000        → RecordedRequests: the records after number 17, in order. There may be
//                                               more: repeat the call with the last number
//   GET  /requests?after=17&pages=short       → the same without the long responses to queries and scans of tables
//   GET  /requests?after=17&brief=true        → BriefRequests: the same without keys and bodies, for statistics
//   POST /requests?detail=full&forMs=60000    records whole requests and responses for that long (a minute by default,
//                                               an hour at most), then returns to the router's configured detail
import type { SerializedEffect } from "@azimuth/faults/legacy-names.ts";
import type { WriteVersions } from "@azimuth/model/item-version.ts";

/** "off" records nothing, "outline" everything but the request and response bodies, and "full" those as well. */
export const recordDetails = ["off", "outline", "full"] as const;
export type RecordDetail = (typeof recordDetails)[number];

/** The user agent with which the control API resets, saves and restores data. Response faults never select it. */
export const controlAgent = "azimuth-control";
/** The user agent of the requests that the console sends for its pages. */
export const consoleAgent = "azimuth-console";
/** The name with which a verdict's own reads follow "azimuth-drill" in their user agent. */
export const checkerName = "judge";
/** The end of the user agent with which a load prepares its tables and checks its invariants. */
export const auditorSuffix = "-auditor";
/** The user agents of Azimuth's own tools. They are not applications, and endpoint faults never select them. */
export const ownAgents: readonly string[] = [consoleAgent, controlAgent, `azimuth-drill ${checkerName}`];

/** The `error` of a request that an endpoint fault ended without a response. Such a request has changed nothing. */
export const connectionErrors = {
  /** The request needed a new connection. */
  refused: "ConnectionRefused",
  /** The client closed the connection while it waited for the response. */
  gaveUp: "ClientDisconnected",
  /** The client was still waiting when the router closed the connection. */
  stillWaiting: "NoResponse",
} as const;

export interface RequestRecord extends SerializedEffect {
  /** The sequence number since the router's start, in order of completion. */
  readonly number: number;
  readonly requestId: string;
  /** The SDK's invocation ID, which all attempts of a call share; null if the client sends none. */
  readonly invocation: string | null;
  /** The attempt number, starting at 1. */
  readonly attempt: number;
  /** The number of attempts after which the SDK gives up, if its request says so. */
  readonly attemptsMax?: number;
  /** Set if a verdict has inferred `invocation` and `attempt` from identical requests. Routers never set it. */
  readonly inferred?: "clear" | "ambiguous";
  /** Whether the router executes the call only once, however often it is retried (--deduplicate-retries). */
  readonly isRecognised?: true;
  /** Identifies the client as well as its requests allow: by access key, address and user agent. */
  readonly client: string;
  readonly operation: string;
  readonly tables: readonly string[];
  /**
   * The keys of the items in the request, as JSON with sorted attribute names: {"Artist":{"S":"Nina
   * Simone"},"Song":{"S":"Feeling Good"}}. A query of a table has only its partition key. The list is empty for scans,
   * for indexes, and for more than 100 items.
   */
  readonly keys: readonly string[];
  /** The partition of each key when the record was read. Absent if one is unknown, and in earlier versions. */
  readonly partitions?: readonly { readonly table: string; readonly partition: number }[];
  /** The start time on this router's clock, in fractional milliseconds since 1970. */
  readonly began: number;
  readonly ended: number;
  /** The HTTP status; 0 if no response was sent, because the client was gone or a fault broke the connection. */
  readonly status: number;
  /** DynamoDB's name of the error, such as ConditionalCheckFailedException, or one of `connectionErrors`. */
  readonly error: string | null;
  /** The replicas that served the request, as in the header x-azimuth-replica. */
  readonly replicas: string;
  /** The number of internal retries, such as waits for a new leader. The field's name is part of the admin API. */
  readonly hindrances: number;
  /**
   * Set if a stalled or trickling response ended before its body was complete: `gaveUp` or `stillWaiting` of
   * `connectionErrors`. The status is then 0, and `error` is the result of the execution.
   */
  readonly bodyError?: string;
  /** What --lenient-tables has corrected in a table definition, or would correct in one that was rejected. */
  readonly problems?: readonly string[];
  /** The bodies, with the detail "full". Bodies above 2 MB and pages above 400 KB are omitted. */
  readonly input?: string;
  readonly output?: string;
  /** Set if a body other than a page was omitted for its size. */
  readonly isOversized?: true;
  /** The LastEvaluatedKey or NextToken and the Count of a page whose body was omitted, as JSON. */
  readonly pageEnd?: string;
  /** The router's region, in a cluster with several regions. */
  readonly region?: string;
  /** The writes to global tables that are known to have been applied, also if the request failed afterwards. */
  readonly versions?: readonly VersionedWrite[];
}

export interface VersionedWrite extends WriteVersions {
  readonly table: string;
  /** The item's key, in the form of RequestRecord.keys. */
  readonly key: string;
}

export interface RecordedRequests {
  readonly router: string;
  /** Identifies the router's current start. Record numbers begin at 1 again when it changes. */
  readonly run: string;
  readonly detail: RecordDetail;
  /** The time on the router's clock, for comparison with the reader's. */
  readonly now: number;
  /**
   * The time on the router's clock at which its monotonic clock was zero. It changes when the clock is set, and the
   * times of all records change with it. Absent if the router is of an earlier version.
   */
  readonly clockZero?: number;
  /** The number of records after the given number that had already been discarded. */
  readonly missed: number;
  readonly requests: readonly RequestRecord[];
  /** The number of the newest record. This and `pending` are absent if the router is of an earlier version. */
  readonly newest?: number;
  /** The oldest requests in progress, which are recorded when they end. */
  readonly pending?: readonly PendingRequest[];
}

export interface PendingRequest {
  readonly requestId: string;
  /** Whether the request will change nothing more, and a fault holds back its response. */
  readonly isDelayed: boolean;
}

/** The request log in a form that is cheap enough to read continuously under full load. */
export interface BriefRequests extends RecordedRequests {
  /** The number of the last request covered. A router of an older version omits it, and lists all in `requests`. */
  readonly last?: number;
  /** The requests that succeeded at the first attempt, by user agent. `requests` has only the others. */
  readonly successes?: readonly Successes[];
}

export interface Successes {
  readonly userAgent: string;
  /** Whether these are requests for a single item (slow-requests.ts). A router of version 0.8 does not say. */
  readonly isSingleItem?: boolean;
  /** The end time of each request, in whole milliseconds before `now`. */
  readonly agesMs: readonly number[];
  /** The duration of each request, in whole microseconds. */
  readonly durationsUs: readonly number[];
}

/** The size of the records in one response, as JSON. http-client.ts accepts 16 MiB. */
const recordBytesMax = 12 << 20;

/**
 * Shortens a page to its share of a response with `pageCount` pages, but keeps its first record. A reader that cannot
 * receive a page never gets past it, whereas after a shorter page it asks for the rest.
 */
export function limitPage(page: RecordedRequests, pageCount = 1): RecordedRequests {
  let bytes = 0;
  for (const [index, request] of page.requests.entries()) {
    bytes += Buffer.byteLength(JSON.stringify(request));
    if (index > 0 && bytes > recordBytesMax / pageCount) return { ...page, requests: page.requests.slice(0, index) };
  }
  return page;
}

// The record that a router keeps of each request that it answers: who asked for what, when, and how it ended. Drills
// and the console read these records to judge or show an application's traffic, by the router's HTTP port for
// operators:
//
//   GET  /requests?after=17&limit=1000        → RecordedRequests: what came after number 17, in their order. There may
//                                               be more: ask again after the last one's number
//   POST /requests?detail=full&forMs=60000    whole requests and answers are kept so long (a minute when left out, an
//                                               hour at most), then what the router was started with, again

/** "off" notes nothing, "outline" all but the documents, "full" those as well. */
export const recordDetails = ["off", "outline", "full"] as const;
export type RecordDetail = (typeof recordDetails)[number];

export interface RequestRecord {
  /** Counts the requests of this router since its start, in the order in which they ended. */
  readonly number: number;
  readonly requestId: string;
  /** The SDK's name for one call over all its attempts; null when it sends none. */
  readonly invocation: string | null;
  /** 1 for the first one. */
  readonly attempt: number;
  /** True when the router carries out a call once, however often it is sent (--recognise-retries). */
  readonly isRecognised?: true;
  /** Tells one client from another as well as its requests allow: access key, address and user agent. */
  readonly client: string;
  readonly operation: string;
  readonly tables: readonly string[];
  /**
   * Of the items it names, as JSON with sorted attribute names: {"Artist":{"S":"Nina Simone"},"Song":{"S":"Feeling
   * Good"}}. Of a query of a table, its partition key alone. Empty for scans, indexes, and more than 100 items.
   */
  readonly keys: readonly string[];
  /** Milliseconds since 1970, with a fraction, by this router's clock. */
  readonly began: number;
  readonly ended: number;
  /** HTTP status; 0 when no answer was sent, because the client was gone or a fault broke the connection. */
  readonly status: number;
  /** DynamoDB's name of the error, such as ConditionalCheckFailedException. */
  readonly error: string | null;
  /** The replicas that answered, as in the header x-azimuth-replica. */
  readonly replicas: string;
  /** How often it had to wait for something else than an answer, such as a new leader. */
  readonly hindrances: number;
  /** What a fault that somebody asked for did to this answer: one of `disturbances` in packages/faults. */
  readonly disturbance: string | null;
  /** The documents as they were sent, in full detail; those above 400 KB are left out. */
  readonly input?: string;
  readonly output?: string;
  /** For a page whose output is left out: its LastEvaluatedKey or NextToken and its Count, as JSON. */
  readonly pageEnd?: string;
}

export interface RecordedRequests {
  readonly router: string;
  /** Another one after each start of the router, which then counts from 1 again. */
  readonly run: string;
  readonly detail: RecordDetail;
  /** By the router's clock, to compare it with the reader's. */
  readonly now: number;
  /** How many requests after the given number had already been forgotten. */
  readonly missed: number;
  readonly requests: readonly RequestRecord[];
}

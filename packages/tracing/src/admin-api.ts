// The admin routes by which routers and nodes hand out their parts of the request log and of traces:
//
//   router  POST /request-log   RequestLogQuery → RequestLog
//           POST /trace         { requestId } → RouterTrace, or 404. A prefix of the ID is enough.
//   node    POST /trace         NodeTraceQuery → NodeTrace
//           POST /trace/writes  WritesQuery → { writes: TracedWrite[] }
import type { LoggedRequest, RecordedSpan } from "./trace-types.ts";

export interface RouterTrace {
  readonly request: LoggedRequest;
  readonly traceId: string | null;
  readonly requestBody: string | null;
  readonly responseBody: string | null;
  /** Empty if the request was not sampled, or its spans were discarded. */
  readonly spans: readonly RecordedSpan[];
  /** The number of spans beyond the limit for one request. */
  readonly droppedSpans: number;
  readonly notes: readonly string[];
}

export interface NodeTraceQuery {
  readonly requestId: string;
  /** The period and the partitions whose events are wanted. */
  readonly from: number;
  readonly to: number;
  readonly partitions: readonly number[];
}

export interface NodeTrace {
  /** The time at which the node started. It has no earlier spans. */
  readonly startedAt: number;
  readonly spans: readonly RecordedSpan[];
  /** Elections that the node won, and its slow log writes. */
  readonly events: readonly RecordedSpan[];
  /** The keys of each eventually consistent read, by the ID of its span. */
  readonly keysBySpan: Readonly<Record<string, HexKeys>>;
}

/** One storage key, or with `end` a range of them, in hexadecimal. */
export interface HexKeys {
  readonly start: string;
  readonly end?: string;
}

/** Asks for the newest traced write to these keys after log entry `afterIndex` that was complete at `before`. */
export interface WritesQuery {
  readonly partition: number;
  readonly keys: HexKeys;
  readonly afterIndex: number;
  readonly before: number;
}

export interface TracedWrite {
  readonly requestId: string;
  readonly operation: string;
  readonly index: number;
  readonly leader: string;
  readonly end: number;
}

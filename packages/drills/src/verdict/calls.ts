// Combines recorded requests into the calls that an application made. An SDK may send one call several times, and the
// router records each attempt as a request of its own; but the application sees only the end of the last attempt.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";

export interface Call {
  readonly client: string;
  readonly operation: string;
  readonly tables: readonly string[];
  readonly keys: readonly string[];
  /** In their order. */
  readonly attempts: readonly RequestRecord[];
  /** Milliseconds since 1970, with a fraction: from the first attempt to the end of the last. */
  readonly began: number;
  readonly ended: number;
  /**
   * "answered" also when the service refused what the application asked for, as by a failed condition.
   * "failed": the last attempt had no answer, an error of the service, or was throttled.
   */
  readonly outcome: "answered" | "failed";
}

const throttling =
  /^(Throttling|ThrottlingException|ProvisionedThroughputExceededException|RequestLimitExceeded|RequestThrottled.*)$/;

/** In the order in which they began. */
export function callsOf(requests: readonly RequestRecord[]): readonly Call[] {
  // An SDK draws the name of a call by chance. Its next attempt may come from another address: "localhost" has two.
  const byInvocation = Map.groupBy(requests, ({ invocation, operation, requestId }) =>
    `${operation}\n${invocation ?? `alone ${requestId}`}`);
  return [...byInvocation.values()].map(callOf).sort((one, other) => one.began - other.began);
}

function callOf(requests: readonly RequestRecord[]): Call {
  const attempts = requests.toSorted((one, other) => one.attempt - other.attempt || one.began - other.began);
  const last = attempts.at(-1) as RequestRecord;
  const { client, operation, tables, keys } = last;
  return {
    client, operation, tables, keys, attempts,
    began: Math.min(...attempts.map(({ began }) => began)),
    ended: Math.max(...attempts.map(({ ended }) => ended)),
    outcome: isFailure(last) ? "failed" : "answered",
  };
}

/** What an SDK tries again. */
export function isFailure({ status, error }: RequestRecord): boolean {
  return status === 0 || status >= 500 || isThrottled(error);
}

export function isThrottled(error: string | null): boolean {
  return error !== null && throttling.test(error);
}

/**
 * Whether the service did what the request asked for, and its client had not heard so when it sent the next attempt:
 * the answer was lost, or came too late.
 */
export function wasAppliedBeforeRetry(request: RequestRecord, next: RequestRecord | undefined): boolean {
  return next !== undefined && wasApplied(request);
}

/** Whether the request succeeded in the router, also if its response was lost or its client had gone. */
export function wasApplied({ status, error }: RequestRecord): boolean {
  return error === null && (status === 200 || status === 0);
}

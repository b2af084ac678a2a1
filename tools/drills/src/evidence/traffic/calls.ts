// Combines recorded requests into the calls that an application made. An SDK may send one call several times, and the
// router records each attempt as a request of its own; but the application sees only the end of the last attempt.
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import { checkerName, controlAgent, type RequestRecord } from "@azimuth/operator/request-record.ts";
import { replicatedWriteConflict } from "@azimuth/operator/signed-client.ts";

export interface Call {
  readonly client: string;
  readonly operation: string;
  readonly tables: readonly string[];
  readonly keys: readonly string[];
  /** The attempts, in order. */
  readonly attempts: readonly RequestRecord[];
  /** The start of the first attempt and the end of the last, in fractional milliseconds since 1970. */
  readonly began: number;
  readonly ended: number;
  /**
   * "failed" if the last attempt got no response, an error that SDKs retry, or an injected denial. Any other client
   * error, such as a failed condition, counts as "completed".
   */
  readonly outcome: "completed" | "failed";
}

const throttling =
  /^(Throttling|ThrottlingException|ProvisionedThroughputExceededException|RequestLimitExceeded|RequestThrottled.*)$/;

/** Returns the calls, ordered by start time. */
export function callsOf(requests: readonly RequestRecord[]): readonly Call[] {
  // The random invocation id identifies a call. The client's address does not, because "localhost" has two.
  const byInvocation = Map.groupBy(
    requests,
    ({ invocation, operation, requestId }) => `${operation}\n${invocation ?? `alone ${requestId}`}`,
  );
  return [...byInvocation.values()].map(callOf).sort((one, other) => one.began - other.began);
}

function callOf(requests: readonly RequestRecord[]): Call {
  const attempts = requests.toSorted((one, other) => one.attempt - other.attempt || one.began - other.began);
  const last = attempts.at(-1) as RequestRecord;
  const { client, operation, tables, keys } = last;
  return {
    client,
    operation,
    tables,
    keys,
    attempts,
    began: Math.min(...attempts.map(({ began }) => began)),
    // A router that was frozen ends an earlier attempt long after the SDK has given it up.
    ended: isFailure(last) ? Math.max(...attempts.map(({ ended }) => ended)) : last.ended,
    outcome: hasFailed(last) ? "failed" : "completed",
  };
}

/** Whether the call had several attempts, even if a router that vanished has taken the first with it. */
export function wasRetried({ attempts }: Call): boolean {
  return attempts.length > 1 || attempts.some(({ attempt }) => attempt > 1);
}

/** Whether an SDK would retry after this result. */
export function isFailure({ status, error }: RequestRecord): boolean {
  return status === 0 || status >= 500 || isThrottled(error) || error === replicatedWriteConflict;
}

/** Also counts an injected denial, which no SDK retries. */
export function hasFailed(record: RequestRecord): boolean {
  return isFailure(record) || injectedEffect(record) === "AccessDeniedException";
}

/** Whether the request was rejected before it had read or written an item. */
export function wasRejectedEarly({ error }: RequestRecord): boolean {
  return /^(Validation|ResourceNotFound|AccessDenied)Exception$/.test(error ?? "");
}

export function isThrottled(error: string | null): boolean {
  return error !== null && throttling.test(error);
}

/** Whether the request was applied and its client retried anyway, because the response was lost or late. */
export function wasAppliedBeforeRetry(request: RequestRecord, next: RequestRecord | undefined): boolean {
  return next !== undefined && wasApplied(request);
}

/** Whether the request succeeded in the router, even if its response was lost or its client had disconnected. */
export function wasApplied({ status, error }: RequestRecord): boolean {
  return error === null && (status === 200 || status === 0);
}

/** The errors with which a write may fail its condition. */
export const rejections: ReadonlySet<string> = new Set([
  "ConditionalCheckFailedException",
  "DuplicateItemException",
  "TransactionCanceledException",
]);

/** Returns false for the requests of a verdict's checks, and of a reset or a snapshot. */
export function isOfApplication({ client }: RequestRecord): boolean {
  return !client.endsWith(`azimuth-drill ${checkerName}`) && !client.endsWith(controlAgent);
}

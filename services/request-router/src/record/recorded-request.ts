// The in-memory form of a request in the request log (recorder.ts), and its conversion for readers. Every request is
// recorded and few are read, so recording must be nearly free: it stores existing values unchanged, and text is
// formatted only on reading.
import { instanceHeader } from "@azimuth/faults/instance-header.ts";
import { serializeEffect } from "@azimuth/faults/legacy-names.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { decodeBody } from "@azimuth/aws-protocol/encodings.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { type RouterRequest, invocationOf } from "@azimuth/aws-protocol/router-request.ts";
import { keysOf, keyText, type RecordedKey } from "./item-keys.ts";
import { tablesOf, type RequestState } from "./request-state.ts";
import { describeWrites, type RecordedWrite } from "./versioned-writes.ts";

/** A header or other value that may be absent. */
type OptionalText = string | undefined;

export interface RecordedRequest {
  readonly requestId: string;
  readonly operation: string;
  /** The SDK's invocation ID, which is the same for all attempts of a call. */
  readonly invocation: OptionalText;
  /** The header in which the SDK counts its attempts. */
  readonly attempts: OptionalText;
  readonly accessKeyId: string;
  readonly remote: OptionalText;
  readonly userAgent: OptionalText;
  /** The instance of a drill's service that sent the request. */
  readonly instance: OptionalText;
  /** The table names or ARNs, as given in the request. */
  readonly mentioned: readonly string[];
  /** The definitions of the tables for which the request was parsed. */
  readonly planned: readonly TableDefinition[];
  readonly keys: readonly RecordedKey[];
  readonly writes: readonly RecordedWrite[] | undefined;
  /** The start time, by the monotonic clock. */
  readonly began: number;
  readonly ended: number;
  /** The HTTP status; 0 if the client did not receive the response. */
  readonly status: number;
  readonly error: string | null;
  readonly replicas: OptionalText;
  readonly retries: number;
  /** Whether the SDK's retries of this request are deduplicated. */
  readonly isRecognised: boolean;
  readonly faultEffect: string | null;
  readonly bodyError: OptionalText;
  readonly problems: readonly string[] | undefined;
  /** The bodies of the request and the response, if the log is at full detail. */
  readonly documents: Documents | undefined;
  /** The approximate size in memory, which counts towards the log's limit. */
  readonly bytes: number;
}

export interface RequestOutline extends Pick<
  RecordedRequest,
  "operation" | "userAgent" | "attempts" | "began" | "ended" | "status"
> {
  readonly hasInvocation: boolean;
}

interface Documents {
  /** The request body as Latin-1. The Buffer itself would keep the memory of other requests alive. */
  readonly input: string | undefined;
  readonly inputEncoding: OptionalText;
  readonly output: string | Buffer | undefined;
  readonly pageEnd: string | undefined;
  readonly isOversized: boolean;
}

/** Larger bodies are not recorded. The JSON of the largest item usually fits. */
const documentBytesMax = 2 * 1024 * 1024;
/** The same for the response to a query or scan, whose items no finding depends on. */
const pageBytesMax = 400 * 1024;
/** The size from which a reader may do without the page of a table. */
const shortPageBytesMax = 8 * 1024;
/** The approximate size of a recorded request without its keys and bodies. */
const outlineBytes = 700;
/** The same for the versions of one write. */
const writeBytes = 250;

export function toRecordedRequest(
  { id, target, headers, remote, body }: RouterRequest,
  requestState: RequestState,
  response: HttpResponse,
  ended: number,
  isFull: boolean,
): RecordedRequest {
  const keys = keysOf(requestState.plan);
  const kind = requestState.plan?.kind;
  const isPage = kind === "range-read" || kind === "stream-read" || kind === "search";
  const documents = isFull ? documentsOf(body, headers["content-encoding"], response.body, isPage) : undefined;
  let bytes = outlineBytes + (documents?.input?.length ?? 0) + (documents?.output?.length ?? 0);
  for (const key of keys) bytes += key.bytes.length;
  const { writes } = requestState;
  if (writes !== undefined) for (const write of writes) bytes += writeBytes + write.bytes.length;
  return {
    requestId: id,
    operation: target.operation,
    invocation: invocationOf(headers),
    attempts: headers["amz-sdk-request"] ?? headers["amz-sdk-retry"] ?? headers["aws-sdk-retry"],
    accessKeyId: requestState.accessKeyId,
    remote,
    userAgent: headers["user-agent"],
    instance: headers[instanceHeader],
    mentioned: requestState.mentioned,
    planned: requestState.planned,
    keys,
    writes,
    began: requestState.began,
    ended,
    status: response.status,
    error: requestState.error,
    replicas: response.replicas,
    retries: requestState.retries,
    isRecognised: requestState.isRecognised,
    faultEffect: requestState.faultEffect,
    bodyError: requestState.bodyError,
    problems: requestState.problems,
    documents,
    bytes,
  };
}

function documentsOf(input: Buffer, inputEncoding: OptionalText, output: string | Buffer, isPage: boolean): Documents {
  const omitsOutput = output.length > (isPage ? pageBytesMax : documentBytesMax);
  return {
    input: input.length > documentBytesMax ? undefined : input.toString("latin1"),
    inputEncoding,
    output: omitsOutput ? undefined : output,
    isOversized: input.length > documentBytesMax || (omitsOutput && !isPage),
    pageEnd: omitsOutput ? pageEndOf(String(output)) : undefined,
  };
}

/** Omits a long page of a table, because a service may list all items for each user. Drills check those of indexes. */
export function withoutLongPage(record: RequestRecord): RequestRecord {
  if ((record.output?.length ?? 0) <= shortPageBytesMax) return record;
  const { output = "", ...rest } = record;
  if (!/^(Query|Scan)$/.test(rest.operation) || rest.input?.includes('"IndexName"') !== false) return record;
  const pageEnd = pageEndOf(output);
  return pageEnd === undefined ? rest : { ...rest, pageEnd };
}

/**
 * Extracts the pagination members. A 1 MB page is too large to record, but a drill (a fault experiment) checks whether
 * another follows.
 */
function pageEndOf(output: string): string | undefined {
  if (!output.includes('"LastEvaluatedKey"') && !output.includes('"NextToken"')) return undefined;
  const { LastEvaluatedKey, NextToken, Count } = JSON.parse(output) as Readonly<Record<string, unknown>>;
  return JSON.stringify({ LastEvaluatedKey, NextToken, Count });
}

/** Converts a recorded request for readers. `startedAt` is the wall-clock time of the monotonic clock's zero. */
export function describeRequest(recorded: RecordedRequest, number: number, startedAt: number): RequestRecord {
  const { requestId, operation, invocation, status, error, retries, faultEffect, documents, planned } = recorded;
  const attemptsMax = /(?:^|;)\s*max=(\d{1,4})/.exec(recorded.attempts ?? "")?.[1];
  return {
    number,
    requestId,
    invocation: invocation ?? null,
    attempt: attemptIn(recorded.attempts ?? ""),
    ...(attemptsMax === undefined ? {} : { attemptsMax: Number(attemptsMax) }),
    ...(recorded.isRecognised ? { isRecognised: true } : {}),
    client: clientOf(recorded),
    operation,
    tables: tablesOf(recorded),
    keys: recorded.keys.flatMap((key) => keyText(key, planned) ?? []),
    began: startedAt + recorded.began,
    ended: startedAt + recorded.ended,
    status,
    error,
    replicas: recorded.replicas ?? "",
    // This member's name is part of the admin API.
    hindrances: retries,
    ...serializeEffect(faultEffect),
    ...(recorded.bodyError === undefined ? {} : { bodyError: recorded.bodyError }),
    ...(recorded.problems === undefined ? {} : { problems: recorded.problems }),
    ...(recorded.writes === undefined ? {} : { versions: describeWrites(recorded.writes, planned) }),
    ...(documents === undefined ? {} : describeDocuments(documents)),
  };
}

function describeDocuments(documents: Documents): Pick<RequestRecord, "input" | "output" | "pageEnd" | "isOversized"> {
  const { input, inputEncoding, output, pageEnd, isOversized } = documents;
  return {
    ...(isOversized && { isOversized }),
    ...(pageEnd === undefined ? {} : { pageEnd }),
    ...(input === undefined ? {} : { input: readInput(input, inputEncoding) }),
    ...(output === undefined ? {} : { output: String(output) }),
  };
}

/** Decodes a request body. Returns "" if that fails, which may be why the request was rejected. */
function readInput(input: string, encoding: OptionalText): string {
  try {
    return decodeBody(encoding, Buffer.from(input, "latin1"), documentBytesMax).toString("utf8");
  } catch {
    return "";
  }
}

/** Whether the request succeeded and is known not to be a retry. */
export function isFirstSuccess({ status, hasInvocation, attempts }: RequestOutline): boolean {
  return status === 200 && (attempts === undefined ? !hasInvocation : attemptIn(attempts) === 1);
}

/** The SDKs count from 1 in one header ("attempt=2; max=3") and from 0 in the others ("1/28/495"). */
export function attemptIn(text: string): number {
  const attempt = /(?:^|;)\s*attempt=(\d{1,4})/.exec(text)?.[1];
  if (attempt !== undefined) return Math.max(1, Number(attempt));
  return 1 + Number(/^(\d{1,4})\//.exec(text)?.[1] ?? 0);
}

/** Identifies the client. The feature list in a User-Agent ("m/E,b") is removed, because it varies by request. */
export function clientOf({ accessKeyId, remote, instance, userAgent }: RecordedRequest): string {
  const program = (userAgent ?? "").replace(/ m\/\S+/, "");
  return [accessKeyId, hostOf(remote), instance, program].filter(Boolean).join(" ");
}

/** Normalises an address. Both loopback addresses are one host, because a client may use either at any time. */
function hostOf(remote: OptionalText): OptionalText {
  return remote === "::1" ? "127.0.0.1" : remote?.replace(/^::ffff:/, "");
}

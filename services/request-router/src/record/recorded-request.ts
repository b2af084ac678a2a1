// The form in which the router's record (recorder.ts) keeps a request, and its conversion into the form that readers
// get. Every request is kept and few are read, so keeping must cost next to nothing: values that exist anyway are
// kept as they are, and texts are made only when somebody reads them.
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { decodeBody } from "@azimuth/aws-protocol/encodings.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { type RouterRequest, invocationOf } from "@azimuth/aws-protocol/router-request.ts";
import { keysOf, keyText, type KeptKey } from "./item-keys.ts";
import { tablesOf, type RequestState } from "./request-state.ts";

/** What an SDK, or a client without one, says of itself; undefined where it says nothing. */
type Said = string | undefined;

export interface KeptRequest {
  readonly requestId: string;
  readonly operation: string;
  readonly invocation: Said;
  /** The header in which the SDK counts its attempts. */
  readonly attempts: Said;
  readonly accessKeyId: string;
  readonly remote: Said;
  readonly userAgent: Said;
  readonly mentioned: readonly string[];
  readonly planned: readonly TableDefinition[];
  readonly keys: readonly KeptKey[];
  /** By the stopwatch. */
  readonly began: number;
  readonly ended: number;
  /** 0 when the client was gone. */
  readonly status: number;
  readonly error: string | null;
  readonly replicas: Said;
  readonly hindrances: number;
  readonly isRecognised: boolean;
  readonly disturbance: RequestRecord["disturbance"];
  readonly documents: Documents | undefined;
  /** About, for the record's limit. */
  readonly bytes: number;
}

interface Documents {
  /** A character for each byte: the bytes themselves would keep the memory of other requests alive. */
  readonly input: string | undefined;
  readonly inputEncoding: Said;
  readonly output: string | Buffer | undefined;
  readonly pageEnd: string | undefined;
}

/** Longer documents are left out. */
const documentBytesMax = 400 * 1024;
/** Of a kept request without its keys and documents. */
const outlineBytes = 700;

export function keepRequest(
  { id, target, headers, remote, body }: RouterRequest, requestState: RequestState, answer: HttpResponse, ended: number,
  isFull: boolean,
): KeptRequest {
  const keys = keysOf(requestState.plan);
  const documents = isFull ? documentsOf(body, headers["content-encoding"], answer.body) : undefined;
  let bytes = outlineBytes + (documents?.input?.length ?? 0) + (documents?.output?.length ?? 0);
  for (const key of keys) bytes += key.bytes.length;
  return {
    requestId: id,
    operation: target.operation,
    invocation: invocationOf(headers),
    attempts: headers["amz-sdk-request"] ?? headers["amz-sdk-retry"] ?? headers["aws-sdk-retry"],
    accessKeyId: requestState.accessKeyId,
    remote,
    userAgent: headers["user-agent"],
    mentioned: requestState.mentioned,
    planned: requestState.planned,
    keys,
    began: requestState.began,
    ended,
    status: answer.status,
    error: requestState.error,
    replicas: answer.replicas,
    hindrances: requestState.hindrances,
    isRecognised: requestState.isRecognised,
    disturbance: requestState.disturbance,
    documents,
    bytes,
  };
}

function documentsOf(input: Buffer, inputEncoding: Said, output: string | Buffer): Documents {
  return {
    input: input.length > documentBytesMax ? undefined : input.toString("latin1"),
    inputEncoding,
    output: output.length > documentBytesMax ? undefined : output,
    pageEnd: output.length > documentBytesMax ? pageEndOf(String(output)) : undefined,
  };
}

/** A page that ends at 1 MB is too long to keep, but a drill must know whether it announced another. */
function pageEndOf(output: string): string | undefined {
  if (!output.includes('"LastEvaluatedKey"') && !output.includes('"NextToken"')) return undefined;
  const { LastEvaluatedKey, NextToken, Count } = JSON.parse(output) as Readonly<Record<string, unknown>>;
  return JSON.stringify({ LastEvaluatedKey, NextToken, Count });
}

/** `startedAt`: milliseconds since 1970 when the stopwatch was at 0. */
export function describeRequest(kept: KeptRequest, number: number, startedAt: number): RequestRecord {
  const { requestId, operation, invocation, status, error, hindrances, disturbance, documents, planned } = kept;
  return {
    number,
    requestId,
    invocation: invocation ?? null,
    attempt: attemptIn(kept.attempts ?? ""),
    ...(kept.isRecognised ? { isRecognised: true } : {}),
    client: clientOf(kept),
    operation,
    tables: tablesOf(kept),
    keys: kept.keys.flatMap((key) => keyText(key, planned) ?? []),
    began: startedAt + kept.began,
    ended: startedAt + kept.ended,
    status,
    error,
    replicas: kept.replicas ?? "",
    hindrances,
    disturbance,
    ...(documents === undefined ? {} : describeDocuments(documents)),
  };
}

function describeDocuments(documents: Documents): Pick<RequestRecord, "input" | "output" | "pageEnd"> {
  const { input, inputEncoding, output, pageEnd } = documents;
  return {
    ...(pageEnd === undefined ? {} : { pageEnd }),
    ...(input === undefined ? {} : { input: readInput(input, inputEncoding) }),
    ...(output === undefined ? {} : { output: String(output) }),
  };
}

/** The request may have been refused because its body cannot be read. */
function readInput(input: string, encoding: Said): string {
  try {
    return decodeBody(encoding, Buffer.from(input, "latin1"), documentBytesMax).toString("utf8");
  } catch {
    return "";
  }
}

/** The SDKs count from 1 in one header ("attempt=2; max=3") and from 0 in the others ("1/28/495"). */
function attemptIn(text: string): number {
  const attempt = /(?:^|;)\s*attempt=(\d{1,4})/.exec(text)?.[1];
  if (attempt !== undefined) return Math.max(1, Number(attempt));
  return 1 + Number(/^(\d{1,4})\//.exec(text)?.[1] ?? 0);
}

/** An SDK may add which of its features a request uses ("m/E,b"), and they differ among requests of one client. */
function clientOf({ accessKeyId, remote, userAgent }: KeptRequest): string {
  const program = (userAgent ?? "").replace(/ m\/\S+/, "");
  return [accessKeyId, hostOf(remote), program].filter((part) => part !== undefined && part !== "").join(" ");
}

/** Both addresses of "localhost", either of which a program's next connection may take, are one host. */
function hostOf(remote: Said): Said {
  return remote === "::1" ? "127.0.0.1" : remote?.replace(/^::ffff:/, "");
}

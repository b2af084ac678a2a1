// Makes HTTP answers in DynamoDB's form: errors as JSON with `__type`, and the few that are not JSON. Also
// decides which requests belong to DynamoDB's protocol at all. Pure: http-server.ts sends what is made here.
import { isUtf8 } from "node:buffer";
import { remembering } from "@azimuth/foundation/remembering.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { unauthenticatedBodyBytesMax } from "@azimuth/http/http-limits.ts";

export interface HttpResponse {
  /** 0: nothing is sent, and the connection breaks. */
  readonly status: number;
  readonly body: string | Buffer;
  /** Without it, the protocol's own JSON type. */
  readonly contentType?: string;
  /** Sent as x-azimuth-replica. */
  readonly replicas?: string | undefined;
  /** More headers: names, each followed by its value. */
  readonly headers?: readonly string[];
}

/** Exceptions that spell the member `Message`; all others have `message`. */
const capitalMessage = new Set([
  "SerializationException", "AccessDeniedException", "TransactionCanceledException", "TransactionInProgressException",
  "IdempotentParameterMismatchException", "InvalidEndpointException",
]);

export function errorResponse(exception: DynamoDbException): HttpResponse {
  const { qualifiedType, type, message, status, members } = exception;
  const messageMember = message === "" ? {} : { [capitalMessage.has(type) ? "Message" : "message"]: message };
  return { status, body: JSON.stringify({ __type: qualifiedType, ...members, ...messageMember }) };
}

/** The refusal of a request that names no operation of any API here; a body that is not JSON is told first. */
export function refuseWithoutTarget(body: Buffer): HttpResponse {
  const isRead = body.length > 0 && body.length <= unauthenticatedBodyBytesMax;
  const isDocument = !isRead || parseDocument(body) !== undefined;
  return errorResponse(new DynamoDbException(isDocument ? "UnknownOperationException" : "SerializationException", ""));
}

/** What DynamoDB says to a method or content type that is not of its protocol. */
export const notOfTheProtocol: HttpResponse = {
  status: 404,
  body: "<UnknownOperationException/>\n",
  contentType: "text/xml",
};

/** The answer to a GET; the space at the end is DynamoDB's. */
export function healthyResponse(region: string): HttpResponse {
  return { status: 200, body: `healthy: dynamodb.${region}.amazonaws.com `, contentType: "text/plain" };
}

export interface Target {
  readonly api: "DynamoDB" | "DynamoDBStreams";
  /** As the client wrote it; whether it exists is for the registry of operations to say. */
  readonly operation: string;
}

const targetForm = /^(DynamoDB|DynamoDBStreams)_20120810\.([A-Za-z]+)$/;

/** The API and operation named by `X-Amz-Target`; undefined when it is missing or of another service. */
export function parseTarget(header: string | undefined): Target | undefined {
  return targetIn(header ?? "");
}

const targetIn = remembering((header): Target | undefined => {
  const parts = targetForm.exec(header);
  return parts === null ? undefined : { api: parts[1] as Target["api"], operation: parts[2] as string };
});

const jsonTypes: ReadonlySet<string> = new Set(["application/x-amz-json-1.0", "application/json"]);

/** The JSON type in which to answer; undefined when the request is in a type that DynamoDB does not speak. */
export function jsonTypeOf(contentType: string | undefined, bodyBytes: number): string | undefined {
  if (contentType === "application/x-amz-json-1.0") return contentType;
  const [type = ""] = (contentType ?? "").split(";", 1);
  const name = type.trim().toLowerCase();
  if (jsonTypes.has(name)) return name;
  return bodyBytes === 0 ? "application/json" : undefined;
}

export interface ParsedDocument {
  readonly document: unknown;
}

/** A JSON document; undefined when the bytes are not JSON in UTF-8. */
export function parseDocument(body: Buffer): ParsedDocument | undefined {
  // Decoding would put a replacement character wherever the bytes are wrong, and the item would be stored so.
  if (!isUtf8(body)) return undefined;
  try {
    return { document: JSON.parse(body.toString("utf8")) };
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

// Recognises a request for an AWS service that Azimuth lacks, and builds an error in that service's protocol, because
// an SDK shows the message only if it can decode the response.
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { encodeCbor } from "@azimuth/aws-protocol/wire-values.ts";
import type { ReceivedRequest } from "@azimuth/http/exchange.ts";
import { allAwsApis } from "@azimuth/model/aws-apis.ts";

export type Head = ReceivedRequest["head"];

export interface ServiceError {
  readonly status: number;
  readonly code: string;
  readonly message: string;
}

/** The size limit of a forwarded request, and of its response. Each is held in memory. */
export const forwardedBytesMax = 256 << 20;

/** Matches the service in a credential scope, whose slashes are escaped in the query of a presigned request. */
const scopePattern = /(?:\/|%2F)([\w-]{1,64})(?:\/|%2F)aws4_request/i;
/** The REST services that use XML with the errors of the query protocol. */
const xmlServices = ["route53", "cloudfront"];

/** Returns the name of the service that a request is for, unless Azimuth has it or the request does not name one. */
export function missingServiceOf(head: Head): string | undefined {
  const { url, headers } = head;
  const target = headers["x-amz-target"]?.split(".").at(-2);
  if (target !== undefined && allAwsApis.some((api) => api.target === target)) return undefined;
  const signed = signingNameOf(head);
  if (signed !== undefined) return allAwsApis.some((api) => api.signingName === signed) ? undefined : signed;
  // boto3 presigns S3's URLs with Signature Version 2 by default.
  if (/[?&]AWSAccessKeyId=/.test(url) && /[?&]Expires=/.test(url)) return "s3";
  // Some operations, such as Cognito's sign-in, are not signed.
  return headers["content-type"] === "application/x-amz-json-1.1" ? target?.match(/^\w{1,64}$/)?.[0] : undefined;
}

/** Returns whether a request names no service at all, like that for a public object in S3. */
export function isAnonymous(head: Head): boolean {
  const { "x-amz-target": target, "smithy-protocol": protocol } = head.headers;
  return (target ?? protocol ?? signingNameOf(head)) === undefined;
}

function signingNameOf({ url, headers }: Head): string | undefined {
  return scopePattern.exec(headers["authorization"] ?? url)?.[1];
}

export function notServed(service: string): ServiceError {
  // Short signing names are acronyms.
  const name = service.length <= 3 ? service.toUpperCase() : service;
  const message = `Azimuth does not serve ${name}. ` +
    "Start it with --other-services URL to forward such requests to an emulator, such as moto or LocalStack.";
  return { status: 400, code: "UnknownOperationException", message };
}

export const tooLargeToForward: ServiceError = {
  status: 400, code: "EntityTooLarge",
  message: `Azimuth forwards requests of up to ${forwardedBytesMax >> 20} MB over HTTP/1.1. Use a multipart upload.`,
};

export async function serviceErrorResponse(head: Head, error: ServiceError): Promise<HttpResponse> {
  const { status, code, message } = error;
  const { "smithy-protocol": protocol, "x-amz-target": target, "content-type": type } = head.headers;
  const document = { __type: code, message };
  if (protocol === "rpc-v2-cbor") {
    const body = Buffer.from(await encodeCbor(document));
    return { status, body, contentType: "application/cbor", headers: ["smithy-protocol", protocol] };
  }
  const xml = target === undefined ? xmlErrorOf(head, error) : undefined;
  if (xml !== undefined) return { status, body: xml, contentType: "application/xml" };
  const contentType = /^application\/x-amz-json-1\.[01]/.exec(type ?? "")?.[0] ?? "application/json";
  return { status, body: JSON.stringify(document), contentType, headers: ["x-amzn-ErrorType", code] };
}

/** Returns undefined for a service that does not use XML. */
export function xmlErrorOf(head: Head, { code, message }: ServiceError): string | undefined {
  const { url, headers } = head;
  const service = missingServiceOf(head) ?? "s3";
  const text = message.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  const error = `<Error><Code>${code}</Code><Message>${text}</Message></Error>`;
  const isS3Control = service === "s3" && url.startsWith("/v20180820/");
  if (/^s3($|-|express)/.test(service) && !isS3Control) return error;
  if (service === "ec2") return `<Response><Errors>${error}</Errors></Response>`;
  const isQuery = headers["content-type"]?.includes("x-www-form-urlencoded") === true || /[?&]Action=/.test(url);
  const usesXml = isQuery || isS3Control || xmlServices.includes(service);
  return usesXml ? `<ErrorResponse>${error}</ErrorResponse>` : undefined;
}

// Verifies the AWS Signature Version 4 of a request, in the Authorization header or presigned in the query, and returns
// its access key. It rejects with DynamoDB's exceptions, in DynamoDB's order: form, time, headers, algorithm, scope,
// key, signature. It is pure except for the cache of derived keys: time and secrets are arguments. The signing time
// need not be among the signed headers, because it is part of the string to sign anyway.
//
// Unless the caller marks a key as strict, a signature for any region is accepted, because programs are configured for
// all kinds of regions and a cluster has only one. Session tokens are left to the caller, which uses them to find the
// secret.
import { hash, timingSafeEqual } from "node:crypto";
import { remembering } from "@azimuth/foundation/remembering.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { canonicalRequest, parseQuery, type QueryParameter, type RequestHeaders } from "./canonical-request.ts";
import { type Claim, readClaim } from "./credentials.ts";
import { formatBasicTime, parseBasicTime } from "./signature-time.ts";
import type { SigningKeys } from "./signing-keys.ts";

export interface RequestToVerify {
  readonly method: string;
  /** The path as on the request line, without the query. */
  readonly path: string;
  /** The query string without the question mark; empty if there is none. */
  readonly query: string;
  /** The headers, with names in lower case. */
  readonly headers: RequestHeaders;
  readonly body: Uint8Array;
}

export interface VerifyContext {
  /** Wall clock, milliseconds since 1970. */
  readonly now: number;
  findSecret(accessKeyId: string): string | undefined;
  readonly keys: SigningKeys;
  /** The only region accepted; undefined accepts every one. */
  readonly region?: string;
  readonly service?: string;
  /** Called once the key is found. If it returns a region, the signature must be for it and cover the operation. */
  strictRegion?(): string | undefined;
  /** Whether a signature mismatch returns the canonical string and the string to sign, as DynamoDB formerly did. */
  readonly explainMismatch?: boolean;
}

export type VerifyResult =
  | { readonly kind: "ok"; readonly accessKeyId: string; readonly region: string; readonly claim: Claim }
  | { readonly kind: "refused"; readonly exception: DynamoDbException };

const minuteMs = 60_000;
/** How far the time of a signature may be from the present. */
export const clockSkewMs = 5 * minuteMs;
const presignedDefaultMs = 15 * minuteMs;
const presignedSecondsMax = 7 * 24 * 3600;
const terminator = "aws4_request";
const algorithmName = "AWS4-HMAC-SHA256";
const regionForm = /^[a-z0-9][a-z0-9-]*$/;
/** Clients sign for these without regard to the region of their tables. */
const globalServices: ReadonlySet<string> = new Set(["iam", "sts", "azimuth"]);
const signatureDigits = 64;
const partsOf = remembering((credential): readonly string[] => credential.split("/"));
const timeOf = remembering(parseBasicTime);
const lowerNamesIn = remembering((list): ReadonlySet<string> => new Set(list.toLowerCase().split(";")));

export function verifyRequest(request: RequestToVerify, context: VerifyContext): VerifyResult {
  const query = parseQuery(request.query);
  if (query === undefined) return reject("IncompleteSignatureException", "The query string is not well-formed.");
  const claim = readClaim(request.headers, query);
  if (claim instanceof DynamoDbException) return { kind: "refused", exception: claim };
  const timeError = checkTime(claim, context.now);
  if (timeError !== undefined) return timeError;
  if (!isHostSigned(claim, request.headers)) {
    return reject(
      "InvalidSignatureException",
      "'Host' or ':authority' must be a 'SignedHeader' in the AWS Authorization.",
    );
  }
  if (claim.algorithm !== algorithmName) {
    return reject(
      "IncompleteSignatureException",
      `Unsupported AWS 'algorithm': '${claim.algorithm}' (only ${algorithmName} for now). `,
    );
  }
  return checkCredential(request, query, claim, context);
}

/** `name` is in lower case. */
export function isSigned(name: string, { signedHeaders }: Claim): boolean {
  return lowerNamesIn(signedHeaders).has(name);
}

/** Returns DynamoDB's message for an unsigned Host header, which is used for other headers too. */
export function unsignedHeader(name: string): string {
  return `'${name}' must be a 'SignedHeader' in the AWS Authorization.`;
}

/** Over HTTP/2 the host comes as `:authority`, which no client can send over HTTP/1.1. */
function isHostSigned(claim: Claim, headers: RequestToVerify["headers"]): boolean {
  return isSigned("host", claim) || (isSigned(":authority", claim) && headers[":authority"] !== undefined);
}

function checkTime(claim: Claim, now: number): VerifyResult | undefined {
  const signed = timeOf(claim.time);
  if (signed === undefined) {
    return reject(
      "IncompleteSignatureException",
      `Date must be in ISO-8601 'basic format'. Got '${claim.time}'. See http://en.wikipedia.org/wiki/ISO_8601`,
    );
  }
  let validMs = clockSkewMs;
  if (claim.form === "presigned") {
    const seconds = claim.expires === undefined ? presignedDefaultMs / 1000 : Number(claim.expires);
    if (!Number.isInteger(seconds) || seconds < 1 || seconds > presignedSecondsMax) {
      return reject(
        "IncompleteSignatureException",
        `X-Amz-Expires must be a number of seconds between 1 and ${presignedSecondsMax}. Got '${claim.expires}'.`,
      );
    }
    validMs = seconds * 1000;
  }
  if (signed < now - validMs) {
    const limit = formatBasicTime(now - validMs);
    return reject(
      "InvalidSignatureException",
      `Signature expired: ${claim.time} is now earlier than ${limit} ` +
        `(${formatBasicTime(now)} - ${formatDuration(validMs)})`,
    );
  }
  if (signed > now + clockSkewMs) {
    const limit = formatBasicTime(now + clockSkewMs);
    return reject(
      "InvalidSignatureException",
      `Signature not yet current: ${claim.time} is still later than ${limit} ` +
        `(${formatBasicTime(now)} + ${formatDuration(clockSkewMs)})`,
    );
  }
  return undefined;
}

function checkCredential(
  request: RequestToVerify,
  query: readonly QueryParameter[],
  claim: Claim,
  context: VerifyContext,
): VerifyResult {
  const parts = partsOf(claim.credential);
  if (parts.length !== 5) {
    return reject(
      "IncompleteSignatureException",
      "Credential must have exactly 5 slash-delimited elements, e.g. keyid/date/region/service/term, " +
        `got '${claim.credential}'`,
    );
  }
  const [accessKeyId, date, region, service, term] = parts as [string, string, string, string, string];
  const scopeErrors = findScopeErrors({ date, region, service, term }, claim.time, context);
  if (scopeErrors !== "") return reject("InvalidSignatureException", scopeErrors);
  const secret = context.findSecret(accessKeyId);
  if (secret === undefined) {
    return reject("UnrecognizedClientException", "The security token included in the request is invalid.");
  }
  const canonical = canonicalRequest({
    method: request.method,
    path: request.path,
    query,
    headers: request.headers,
    signedHeaders: claim.signedHeaders,
    bodyHash: hash("sha256", request.body, "hex"),
  });
  const scope = `${date}/${region}/${service}/${terminator}`;
  const stringToSign = `${algorithmName}\n${claim.time}\n${scope}\n${hash("sha256", canonical, "hex")}`;
  const key = context.keys.key({ accessKeyId, date, region, service }, secret);
  if (!equalSignature(key.sign(stringToSign), claim.signature)) {
    return reject("InvalidSignatureException", mismatchMessage(canonical, stringToSign, context));
  }
  const strictRegion = context.strictRegion?.();
  if (strictRegion !== undefined) {
    if (region !== strictRegion && !globalServices.has(service)) {
      return reject("InvalidSignatureException", wrongRegion(region));
    }
    if (request.headers["x-amz-target"] !== undefined && !isSigned("x-amz-target", claim)) {
      return reject("InvalidSignatureException", unsignedHeader("X-Amz-Target"));
    }
  }
  return { kind: "ok", accessKeyId, region, claim };
}

function wrongRegion(region: string): string {
  return `Credential should be scoped to a valid region, not '${region}'. `;
}

function findScopeErrors(
  scope: { readonly date: string; readonly region: string; readonly service: string; readonly term: string },
  time: string,
  context: VerifyContext,
): string {
  const { date, region, service, term } = scope;
  const expectedService = context.service ?? "dynamodb";
  const regionAccepted = context.region === undefined ? regionForm.test(region) : region === context.region;
  let errors = "";
  if (!regionAccepted) errors += wrongRegion(region);
  if (service !== expectedService) {
    errors += `Credential should be scoped to correct service: '${expectedService}'. `;
  }
  if (term !== terminator) {
    errors += `Credential should be scoped with a valid terminator: '${terminator}', not '${term}'. `;
  }
  if (date !== time.slice(0, 8)) {
    errors +=
      "Date in Credential scope does not match YYYYMMDD from ISO-8601 version of date from HTTP: " +
      `'${date}' != '${time.slice(0, 8)}', from '${time}'.`;
  }
  return errors;
}

/** Buffers for a constant-time comparison, whose duration must not reveal how much of a guess is right. */
const compared = [Buffer.alloc(signatureDigits), Buffer.alloc(signatureDigits)] as const;

function equalSignature(expected: string, claimed: string): boolean {
  // In UTF-8 no other character has the byte of a digit.
  if (claimed.length !== signatureDigits || compared[1].write(claimed, "utf8") !== signatureDigits) return false;
  compared[0].write(expected, "latin1");
  return timingSafeEqual(compared[0], compared[1]);
}

function mismatchMessage(canonical: string, stringToSign: string, context: VerifyContext): string {
  const message =
    "The request signature we calculated does not match the signature you provided. " +
    "Check your AWS Secret Access Key and signing method. Consult the service documentation for details.";
  if (context.explainMismatch !== true) return message;
  return (
    `${message}\n\nThe Canonical String for this request should have been\n'${canonical}'\n\n` +
    `The String-to-Sign should have been\n'${stringToSign}'\n`
  );
}

function formatDuration(milliseconds: number): string {
  return milliseconds % minuteMs === 0 ? `${milliseconds / minuteMs} min.` : `${milliseconds / 1000} sec.`;
}

function reject(type: string, message: string): VerifyResult {
  return { kind: "refused", exception: new DynamoDbException(type, message) };
}

// Computes the idempotency token of a write. The router generates a random token for each request, so its own retries
// are deduplicated and an SDK's are not: as on DynamoDB, an ADD whose response was lost is applied again when the SDK
// retries it.
//
// In two cases the token is derived from the SDK's invocation ID, which is the same for all attempts of a call:
// transactions with a ClientRequestToken, and all requests if the router runs with --deduplicate-retries. The
// caller and the payload are part of the token, so that no client can get the response to another's write.
//
// SDKs differ in their header names and in how they count attempts (test/sdk-requests.ts has samples). An attempt that
// may or may not be the first counts as a retry. That costs only a lookup of its idempotency record, whereas a retry
// that counted as a first attempt could be applied twice.
import { hash } from "node:crypto";
import { type HttpRequest, invocationOf } from "@azimuth/aws-protocol/router-request.ts";
import { newIdentity, tokenBytes, type RequestIdentity } from "@azimuth/cluster/client/request-identity.ts";
import type { Random } from "@azimuth/foundation/random.ts";

/** The operations to which SDKs add a ClientRequestToken automatically, the same for all attempts of a call. */
const withClientToken: ReadonlySet<string> = new Set(["TransactWriteItems", "ExecuteTransaction"]);

/**
 * The attempt numbers reserved for the router's retries within one client attempt. They suffice even if the request is
 * parsed and executed a second time with a newer cluster map.
 */
export const attemptsPerClientAttempt = 1000;

/** Returns whether the request has its own idempotency token. */
export function hasClientToken(operation: string, input: unknown): boolean {
  const { ClientRequestToken: token } = (input ?? {}) as { readonly ClientRequestToken?: unknown };
  return withClientToken.has(operation) && typeof token === "string";
}

/** Returns an identity whose token is the same for all attempts of an SDK's call. */
export function requestIdentity(
  headers: HttpRequest["headers"],
  accessKeyId: string,
  target: string,
  body: Uint8Array,
  random: Random,
): RequestIdentity {
  const invocation = invocationOf(headers);
  if (typeof invocation !== "string" || invocation === "") return newIdentity(random);
  const payload = headers["x-amz-content-sha256"] ?? hash("sha1", body);
  const token = hash("sha256", `${invocation}\n${accessKeyId}\n${target}\n${payload}`, "buffer").subarray(
    0,
    tokenBytes,
  );
  return { token, attempt: earlierAttempts(headers) * attemptsPerClientAttempt };
}

/** Returns an upper bound on the client's earlier attempts, according to its headers. */
function earlierAttempts(headers: HttpRequest["headers"]): number {
  const attempt = /(?:^|;)\s*attempt=(\d{1,4})/.exec(headers["amz-sdk-request"] ?? "")?.[1];
  if (attempt !== undefined) return Math.max(0, Number(attempt) - (mayCountFromZero(headers) ? 0 : 1));
  const retries = /^(\d{1,4})\//.exec(headers["amz-sdk-retry"] ?? headers["aws-sdk-retry"] ?? "")?.[1];
  return Number(retries ?? 1);
}

/** Most versions of the Ruby SDK number the second attempt 1. */
function mayCountFromZero(headers: HttpRequest["headers"]): boolean {
  return (headers["user-agent"] ?? "").includes("aws-sdk-ruby");
}

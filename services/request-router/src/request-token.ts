// Computes the token that identifies a write over all attempts to carry it out. The router draws a new one for each
// request, so that its own retries are recognised and those of an SDK are not: as on DynamoDB, an ADD whose answer was
// lost counts again when the SDK repeats it.
//
// Two kinds of request have a token that is made from the SDK's invocation id, which is the same for all its attempts:
// transactions with a ClientRequestToken, and all requests when the router was started with --recognise-retries. The
// caller and the payload are part of it, so that no client can get the answer to another's write.
//
// SDKs differ in the headers' names and in how they count (test/sdk-requests.ts has what each sends). If it is
// unclear whether an attempt is the first, it counts as a retry. That costs only a look for its record, while a
// retry that counted as a first attempt could be carried out twice.
import { hash } from "node:crypto";
import { type HttpRequest, invocationOf } from "@azimuth/aws-protocol/router-request.ts";
import { newIdentity, tokenBytes, type RequestIdentity } from "@azimuth/cluster/client/request-identity.ts";
import type { Random } from "@azimuth/foundation/random.ts";

/** The SDKs add a ClientRequestToken to these by themselves, the same to all attempts of a call. */
const withClientToken: ReadonlySet<string> = new Set(["TransactWriteItems", "ExecuteTransaction"]);

/** The router's own attempts within one of the client's have numbers below this: two plans' (pipeline.ts). */
export const attemptsPerClientAttempt = 1000;

/** Whether the client itself says which requests are one and the same. */
export function hasClientToken(operation: string, input: unknown): boolean {
  const { ClientRequestToken: token } = (input ?? {}) as { readonly ClientRequestToken?: unknown };
  return withClientToken.has(operation) && typeof token === "string";
}

/** The same for all attempts of an SDK's call. */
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

/** How many there may have been, as far as the client tells. */
function earlierAttempts(headers: HttpRequest["headers"]): number {
  const attempt = /(?:^|;)\s*attempt=(\d{1,4})/.exec(headers["amz-sdk-request"] ?? "")?.[1];
  if (attempt !== undefined) return Math.max(0, Number(attempt) - (mayCountFromZero(headers) ? 0 : 1));
  const retries = /^(\d{1,4})\//.exec(headers["amz-sdk-retry"] ?? headers["aws-sdk-retry"] ?? "")?.[1];
  return Number(retries ?? 1);
}

/** Most versions of the SDK for Ruby call the second attempt the first. */
function mayCountFromZero(headers: HttpRequest["headers"]): boolean {
  return (headers["user-agent"] ?? "").includes("aws-sdk-ruby");
}

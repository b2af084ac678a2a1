// Tells from the head of a request whether it is for an AWS service that Azimuth lacks. A router forwards or rejects
// such a request, and the relay of a drill sends it to the project's emulator.
import { allAwsApis } from "@azimuth/model/aws-apis.ts";

export interface RequestHead {
  readonly url: string;
  readonly headers: Readonly<Record<string, string | undefined>>;
}

/** Matches the service in a credential scope, whose slashes are escaped in the query of a presigned request. */
const scopePattern = /(?:\/|%2F)([\w-]{1,64})(?:\/|%2F)aws4_request/i;

/** Returns the name of the service that a request is for, unless Azimuth has it or the request does not name one. */
export function missingServiceOf(head: RequestHead): string | undefined {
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
export function isAnonymous(head: RequestHead): boolean {
  const { "x-amz-target": target, "smithy-protocol": protocol } = head.headers;
  return (target ?? protocol ?? signingNameOf(head)) === undefined;
}

function signingNameOf({ url, headers }: RequestHead): string | undefined {
  return scopePattern.exec(headers["authorization"] ?? url)?.[1];
}

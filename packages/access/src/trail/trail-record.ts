// Makes CloudTrail's record of a call: who, what, from where, and the answer.
//
// No secret and no value of an item gets into one. Of a call on items only members that are known to hold no values are
// kept, and of its errors only a denial has its message, because other messages quote values.
import type { NamedCall } from "@azimuth/aws-protocol/service-request.ts";
import { allAwsApis, namespaceOf } from "@azimuth/model/aws-apis.ts";
import { objectIn } from "@azimuth/operations/permissions/need.ts";
import { addressOf, type Sender } from "@azimuth/aws-protocol/sender.ts";

export type Category = "Management" | "Data";
export type TrailRecord = ReturnType<typeof trailRecord>;

export interface AnsweredCall extends NamedCall {
  readonly category: Category;
  /** ARNs. */
  readonly resources: readonly string[];
  readonly readOnly: boolean;
  readonly output?: unknown;
  readonly error?: { readonly type: string; readonly message: string } | undefined;
}

/** Secrets, members of management calls that hold values of items, and the envelope of the query protocol. */
const neverKept =
  /Secret|Password|Private|Plaintext|Blob$|^(Session|WebIdentity)Token$|TokenCode|SAML|ExternalId|^Filter|^(Action|Version)$/;
const depthMax = 10;
/** Of the parameters, and of the response, as JSON. */
const partLengthMax = 24_000;
const textLengthMax = 1024;

export function trailRecord(
  sender: Sender, call: AnsweredCall, { region, eventID }: Record<"region" | "eventID", string>,
) {
  const { request, identity: { accountId }, now } = sender;
  const { service: { api, audit = {} }, operation, category, readOnly, error } = call;
  const input = objectIn(call.input);
  const isData = category === "Data";
  const isDenied = error?.type.startsWith("AccessDenied") === true;
  const mayQuoteValues = isData || Object.keys(input).some((member) => member.startsWith("Filter"));
  return {
    eventVersion: "1.10",
    userIdentity: userIdentity(sender),
    eventTime: wholeSeconds(now),
    eventSource: `${api.signingName}.amazonaws.com`,
    eventName: operation.slice(0, textLengthMax),
    awsRegion: region,
    sourceIPAddress: addressOf(request),
    userAgent: request.headers["user-agent"]?.slice(0, textLengthMax),
    errorCode: isDenied ? "AccessDenied" : error?.type,
    errorMessage: isDenied || !mayQuoteValues ? error?.message.slice(0, textLengthMax) : undefined,
    requestParameters: error?.type === "UnknownOperationException" ? null
      : part(isData ? Object.fromEntries((audit.dataParameters ?? []).map((name) => [name, input[name]])) : input),
    responseElements: isData || (readOnly && audit.recordsReadResponses !== true) ? null : part(call.output),
    requestID: request.id,
    eventID: eventID.slice(0, -3) + Math.floor(now % 1000).toString(16).padStart(3, "0"),
    readOnly,
    resources: call.resources.map((ARN) => ({ accountId, type: resourceType(ARN), ARN })),
    eventType: "AwsApiCall",
    managementEvent: !isData,
    recipientAccountId: accountId,
    vpcEndpointId: request.vpcEndpoint,
    eventCategory: category,
  };
}

/**
 * Returns the time of a record in milliseconds since 1970. CloudTrail's `eventTime` has whole seconds, so the last
 * three hex digits of `eventID` hold the milliseconds, which order the records of several routers. Older records have
 * them in `eventTime`.
 */
export function timeOf({ eventTime, eventID }: TrailRecord): number {
  return Date.parse(eventTime) + (eventTime.includes(".") ? 0 : Number.parseInt(eventID.slice(-3), 16) % 1000);
}

function wholeSeconds(time: number): string {
  return `${new Date(time).toISOString().slice(0, 19)}Z`;
}

function userIdentity({ accessKeyId, identity: { holder, session, userId, arn, roleArn, accountId } }: Sender) {
  return {
    type: holder === undefined ? "Root" : roleArn === undefined ? "IAMUser" : "AssumedRole",
    principalId: userId, arn, accountId, accessKeyId,
    userName: holder?.kind === "user" ? holder.name : undefined,
    sessionContext: session && {
      sessionIssuer:
        roleArn && { type: "Role", principalId: holder?.id, arn: roleArn, accountId, userName: holder?.name },
      attributes: { creationDate: wholeSeconds(session.issuedAt), mfaAuthenticated: "false" },
      sourceIdentity: session.sourceIdentity,
    },
  };
}

function resourceType(arn: string): string {
  const [, , service = "", , , rest = ""] = arn.split(":");
  const [owner = "", , kind = owner] = service === "dynamodb" ? rest.split("/") : rest.split("/", 1);
  const typeName = allAwsApis.find((api) => namespaceOf(api) === service)?.typeName ?? service;
  return `AWS::${typeName}::${kind.charAt(0).toUpperCase()}${kind.slice(1)}`;
}

function part(members: unknown): unknown {
  const kept = withoutSecrets(objectIn(members), 0);
  const { length } = JSON.stringify(kept);
  return length > partLengthMax ? { omitted: true, originalSize: length } : length > 2 ? kept : null;
}

/** Names begin with a small letter in a record. */
function withoutSecrets(value: unknown, depth: number): unknown {
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null || value instanceof Date) return value;
  if (depth > depthMax || value instanceof Uint8Array) return undefined;
  if (Array.isArray(value)) return value.map((each) => withoutSecrets(each, depth + 1));
  return Object.fromEntries(Object.entries(value).filter(([name]) => !neverKept.test(name))
    .map(([name, each]) => [name.charAt(0).toLowerCase() + name.slice(1), withoutSecrets(each, depth + 1)]));
}

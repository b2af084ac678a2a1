// Checks every request before its operation sees it, in DynamoDB's order: the JSON syntax, the operation name, the
// signature, and only then whether there is a body at all.
//
// A large body is parsed only after its signature is verified, because parsing takes far longer than rejecting an
// unauthenticated request, and more memory than the body itself.
import type { AdmittedRequest } from "@azimuth/access/authorization/gate.ts";
import { serializationException } from "@azimuth/model/attribute-json.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { routerOperations, streamOperations } from "@azimuth/operations/registry.ts";
import { repeatsName } from "@azimuth/operations/request/repeated-names.ts";
import type { Authenticate } from "@azimuth/access/authentication/authenticate.ts";
import { decodeBody } from "@azimuth/aws-protocol/encodings.ts";
import { parseDocument, type ParsedDocument } from "@azimuth/aws-protocol/http-response.ts";
import { defaultHttpLimits, unauthenticatedBodyBytesMax } from "@azimuth/http/http-limits.ts";
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";

/** Parses and authenticates a request. Throws a DynamoDbException if it is rejected. */
export async function admitRequest(request: RouterRequest, authenticate: Authenticate): Promise<AdmittedRequest> {
  const { target, headers, body } = request;
  const parsesEarly =
    body.length > 0 && body.length <= unauthenticatedBodyBytesMax && headers["content-encoding"] === undefined;
  const early = parsesEarly ? readDocument(body) : undefined;
  const operation = (target.api === "DynamoDB" ? routerOperations : streamOperations).get(target.operation);
  if (operation === undefined) throw new DynamoDbException("UnknownOperationException", "");
  const identity = authenticate(request);
  const caller = identity instanceof Promise ? await identity : identity;
  const decoded = parsesEarly ? body : decodeBody(headers["content-encoding"], body, defaultHttpLimits.bodyBytesMax);
  const { document: input } = early ?? readDocument(decoded);
  if (repeatsName(decoded, input)) throw serializationException("Duplicate key found in payload");
  return { accessKeyId: caller.accessKeyId, caller, operation, input };
}

function readDocument(body: Buffer): ParsedDocument {
  const parsed = parseDocument(body);
  if (parsed === undefined) throw serializationException("");
  return parsed;
}

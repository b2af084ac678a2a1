// Checks every request before its operation sees it, in DynamoDB's order: the document, the name of the operation,
// the signature, and only then whether there is a document at all.
//
// A long document is parsed only after its signature was verified, because parsing takes far longer than refusing
// a stranger's request, and more memory than the document itself.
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

/** Throws the DynamoDbException that refuses the request. */
export async function admitRequest(request: RouterRequest, authenticate: Authenticate): Promise<AdmittedRequest> {
  const { target, headers, body } = request;
  const isReadFirst =
    body.length > 0 && body.length <= unauthenticatedBodyBytesMax && headers["content-encoding"] === undefined;
  const early = isReadFirst ? readDocument(body) : undefined;
  const operation = (target.api === "DynamoDB" ? routerOperations : streamOperations).get(target.operation);
  if (operation === undefined) throw new DynamoDbException("UnknownOperationException", "");
  const known = authenticate(request);
  const caller = known instanceof Promise ? await known : known;
  const plain = isReadFirst ? body : decodeBody(headers["content-encoding"], body, defaultHttpLimits.bodyBytesMax);
  const { document: input } = early ?? readDocument(plain);
  if (repeatsName(plain, input)) throw serializationException("Duplicate key found in payload");
  return { accessKeyId: caller.accessKeyId, caller, operation, input };
}

function readDocument(body: Buffer): ParsedDocument {
  const parsed = parseDocument(body);
  if (parsed === undefined) throw serializationException("");
  return parsed;
}

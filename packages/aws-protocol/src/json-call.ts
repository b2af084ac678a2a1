// The AWS JSON protocol (awsJson1_0, awsJson1_1): the operation is in X-Amz-Target, and errors name their type without
// a namespace.
import type { ServiceCall, ServiceRequest } from "./aws-service.ts";
import { converted, decodeJson, jsonForm } from "./wire-values.ts";

const defaultContentType = "application/x-amz-json-1.1";

/** Decodes a request. Returns undefined unless its X-Amz-Target is `prefix`, a dot and an operation. */
export function jsonCall({ headers, body }: ServiceRequest, prefix: string): ServiceCall | undefined {
  const target = headers["x-amz-target"];
  if (target?.startsWith(`${prefix}.`) !== true) return undefined;
  const operation = target.slice(prefix.length + 1);
  if (operation.includes(".")) return undefined;
  const contentType = headers["content-type"] ?? defaultContentType;
  return {
    operation,
    input: decodeJson(body),
    reply: (output) => ({ status: 200, contentType, body: JSON.stringify(converted(output, jsonForm)) }),
    reject: ({ type, message, status }) => ({ status, contentType, body: JSON.stringify({ __type: type, message }) }),
  };
}

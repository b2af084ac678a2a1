// Converts an exception that ends a request into an error for the client (STYLE.md, rule 5).
import type { LogFields, Logger } from "@azimuth/foundation/logger.ts";
import { DynamoDbException, internalError } from "@azimuth/model/exceptions.ts";

/** Returns a DynamoDbException unchanged. Anything else is logged as unexpected and becomes a 500. */
export function clientErrorOf(error: unknown, log: Logger, fields: LogFields): DynamoDbException {
  if (error instanceof DynamoDbException) return error;
  log.unexpected("request", error, fields);
  return internalError();
}

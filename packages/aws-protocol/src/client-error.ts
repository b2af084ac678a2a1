// What the router does with an exception that ends a request (STYLE.md, rule 5).
import type { LogFields, Logger } from "@azimuth/foundation/logger.ts";
import { DynamoDbException, internalError } from "@azimuth/model/exceptions.ts";

/** The error for the client. Anything but a DynamoDbException is reported, and becomes a 500. */
export function clientErrorOf(error: unknown, log: Logger, fields: LogFields): DynamoDbException {
  if (error instanceof DynamoDbException) return error;
  log.unexpected("request", error, fields);
  return internalError();
}

// Turns the exception that ends an operation into an outcome (the node's result), which travels to the router and there
// becomes the client's error. Operations evaluate writes and reads without changing the replica, so an unexpected
// exception in one fails only its request. If it ended the process, the router's retries would end the other replicas'
// processes too.
import type { Logger } from "@azimuth/foundation/logger.ts";
import { DynamoDbException, internalError } from "@azimuth/model/exceptions.ts";
import type { Outcome } from "./operation.ts";

export function errorOutcomeOf(error: unknown, log: Logger): Outcome {
  if (!(error instanceof DynamoDbException)) log.unexpected("request", error);
  const { type, message } = error instanceof DynamoDbException ? error : internalError();
  return { refused: { type, message } };
}

// Logs why a step of a background job failed. The job continues, and retries the step later.
import type { LogFields, Logger } from "@azimuth/foundation/logger.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";

export interface FailedJob {
  /** The label under which an unexpected exception is counted. */
  readonly source: string;
  /** The log message for a DynamoDbException, which is expected while the cluster has a fault. */
  readonly warning: string;
  readonly fields?: LogFields;
}

export function logJobFailure(log: Logger, error: unknown, { source, warning, fields }: FailedJob): void {
  if (error instanceof DynamoDbException) log.warn(warning, { ...fields, error: error.message });
  else log.unexpected(source, error, fields);
}

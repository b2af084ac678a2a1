// Maps errors to the failure of an export or import, with DynamoDB's failure code where there is one.
import { StoreProblem, type Buckets, type ObjectStore } from "@azimuth/archive/object-store.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TransferFailure } from "@azimuth/operations/transfers/import-job.ts";
import { isTransient, JobLost } from "./leased-job.ts";

/** Thrown to fail a transfer with this code and message. */
export class TransferEnd extends Error {
  readonly code: string;

  constructor({ code, message }: TransferFailure) {
    super(message);
    this.code = code;
  }
}

export function openBucket(buckets: Buckets, name: string): ObjectStore {
  const bucket = buckets.open(name);
  if (bucket !== undefined) return bucket;
  throw new StoreProblem("NoSuchBucket", `no --bucket ${name}=DIR was given, nor an --s3-endpoint`);
}

/**
 * Returns the failure for an error, or rethrows an error that only interrupts the transfer. An unexpected exception
 * fails the transfer, because a retry would hit it again.
 */
export function transferFailure(error: unknown, log: Logger, id: string): TransferFailure {
  if (error instanceof TransferEnd) return { code: error.code, message: error.message };
  if (error instanceof StoreProblem) {
    const { code, message } = error;
    if (code !== "NoSuchBucket") return { code: code === "AccessDenied" ? "S3AccessDenied" : "S3Error", message };
    return { code: "S3NoSuchBucket", message: `The specified bucket does not exist: ${message}` };
  }
  if (error instanceof JobLost || isTransient(error)) throw error;
  if (error instanceof DynamoDbException) return { code: error.type, message: error.message };
  log.unexpected("transfer", error, { id });
  return { code: "InternalServerError", message: `Internal server error; the router's log has the cause under ${id}` };
}

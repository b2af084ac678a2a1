// CloudWatch's errors. The query protocol identifies them by code. The newer protocols use exception names, and put the
// code in a header for clients that were written for the query protocol.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";

const exceptionByCode: Readonly<Record<string, string>> = {
  InvalidParameterValue: "InvalidParameterValueException",
  InvalidParameterCombination: "InvalidParameterCombinationException",
  MissingParameter: "MissingRequiredParameterException",
  ResourceNotFound: "ResourceNotFound",
  LimitExceeded: "LimitExceededFault",
  InvalidNextToken: "InvalidNextToken",
};

/** An error with both of its names: the query protocol's code and the newer protocols' exception. */
export interface Worded {
  readonly code: string;
  readonly exception: string;
  readonly message: string;
  readonly status: number;
}

export function wordedFor({ type, message, status }: DynamoDbException): Worded {
  return { code: type, exception: exceptionByCode[type] ?? type, message, status };
}

export function cloudWatchError(code: string, message: string, status = 400): DynamoDbException {
  return new DynamoDbException(code, message, status);
}

export function unsupported(what: string): DynamoDbException {
  return cloudWatchError("ValidationError", `${what}: not supported by this version of Azimuth`);
}

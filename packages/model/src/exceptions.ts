// The errors a DynamoDB client can see: type, message, HTTP status and extra members, as on the wire.
// Anything else that goes wrong inside the cluster is a value in a return type, or an assertion.

const dynamoNamespace = "com.amazonaws.dynamodb.v20120810";
const coralNamespace = "com.amazon.coral.service";

/** Exceptions whose `__type` is not in DynamoDB's own namespace. */
const namespaceByType: Readonly<Record<string, string>> = {
  ValidationException: "com.amazon.coral.validate",
  SerializationException: coralNamespace,
  UnknownOperationException: coralNamespace,
  AccessDeniedException: coralNamespace,
  IncompleteSignatureException: coralNamespace,
  InvalidSignatureException: coralNamespace,
  MissingAuthenticationTokenException: coralNamespace,
  UnrecognizedClientException: coralNamespace,
  ExpiredTokenException: coralNamespace,
  ThrottlingException: "com.amazon.coral.availability",
  ServiceUnavailableException: coralNamespace,
  InternalFailure: coralNamespace,
};

export class DynamoDbException extends Error {
  readonly type: string;
  readonly status: number;
  /** Members besides `__type` and the message, JSON-ready (e.g. CancellationReasons, Item). */
  readonly members: Readonly<Record<string, unknown>>;

  constructor(type: string, message: string, status = 400, members: Readonly<Record<string, unknown>> = {}) {
    super(message);
    this.name = type;
    this.type = type;
    this.status = status;
    this.members = members;
  }

  /** The `__type` member: namespace, `#`, type. */
  get qualifiedType(): string {
    return `${namespaceByType[this.type] ?? dynamoNamespace}#${this.type}`;
  }
}

/** What a client receives for an unexpected exception. The cause is only in the log, under the request's id. */
export function internalError(): DynamoDbException {
  return new DynamoDbException("InternalServerError", "Internal server error", 500);
}

export function validationException(message: string): DynamoDbException {
  return new DynamoDbException("ValidationException", message);
}

/** The prefix of DynamoDB's message for an invalid member value. */
export const invalidParameterText = "One or more parameter values were invalid: ";

export function invalidParameter(problem: string): DynamoDbException {
  return validationException(invalidParameterText + problem);
}

/**
 * The error for a value that is not exactly one AttributeValue: empty, of several types, or null. DynamoDB handles such
 * a request in the older of its two validators, which reports the message without the prefix "1 validation error
 * detected".
 */
export class MalformedValueException extends DynamoDbException {
  constructor(message: string) {
    super("ValidationException", message);
  }
}

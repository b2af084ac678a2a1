// The errors about a PartiQL statement. Most are one plain sentence. Syntax errors are wrapped in "Statement wasn't
// well formed", and some name the position, ` at line:column:length`. The sources of all messages are in
// packages/partiql/docs/messages.md.
import { DynamoDbException, validationException } from "@azimuth/model/exceptions.ts";
import { operatorsMax } from "./limits.ts";

/** The position of a token. Lines and columns start at 1; columns and lengths count characters. */
export interface Place {
  readonly line: number;
  readonly column: number;
  readonly length: number;
}

export function notWellFormed(detail: string): DynamoDbException {
  return validationException(`Statement wasn't well formed, can't be processed: ${detail}`);
}

export function errorAt(message: string, { line, column, length }: Place): DynamoDbException {
  return validationException(`${message} at ${line}:${column}:${length}`);
}

export function operandTypeError(operator: string, type: string): DynamoDbException {
  return validationException(
    `Incorrect operand type for operator or function; operator or function: ${operator}, operand type: ${type}`,
  );
}

export function operandCountError(name: string, count: number): DynamoDbException {
  return validationException(
    "Incorrect number of operands for operator or function; " +
      `operator or function: ${name}, number of operands: ${count}`,
  );
}

/** The error for a WHERE that does not give an item's key. In a transaction, it is a cancellation reason. */
export class StatementKeyError extends DynamoDbException {
  constructor(message: string) {
    super("ValidationException", message);
  }
}

export const missingKeyMessage = "Where clause does not contain a mandatory equality on all key attributes";
export const existsMisplaced = "EXISTS can only be used in ExecuteTransaction write requests.";
export const emptyComponent = "Path component cannot be an empty string";
/** The rule for table and index names. */
export const nameRule =
  "Table name should be within the length [3, 255] and only contain 'a-z', 'A-Z', '0-9', '-', '_', '.'.";

export function tooManyOperators(): DynamoDbException {
  return validationException(`The expression contains too many operators; operator count: ${operatorsMax + 1}`);
}

// The interface through which all code writes log lines, one of the system's doors to the outside. Fields are plain
// values. The field `requestId` ties the lines of one request together, from the router to the replicas.

export type LogFields = Readonly<Record<string, string | number | boolean | null | undefined>>;

export interface Logger {
  /** Whether debug lines are kept; a hot path asks before it makes one. */
  readonly isDebugging: boolean;
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /**
   * Reports an exception that a request handler or a background job did not expect, after which the process goes on.
   * The line has the stack, and the process counts it under `source`, a constant such as "request" or "import".
   */
  unexpected(source: string, error: unknown, fields?: LogFields): void;
  /** A logger that adds `fields` to every line. */
  child(fields: LogFields): Logger;
}

/** Drops every line. An unexpected exception becomes an unhandled rejection, so that it fails a test. */
export const silentLogger: Logger = {
  isDebugging: false,
  debug() {},
  info() {},
  warn() {},
  error() {},
  unexpected: (_source, error) => void Promise.reject(error),
  child: () => silentLogger,
};

/** The message of every line that {@link Logger.unexpected} writes. */
export const unexpectedMessage = "unexpected exception";

/** The stack of an Error, or any other thrown value as text. */
export function stackOf(error: unknown): string {
  return error instanceof Error ? error.stack ?? error.message : String(error);
}

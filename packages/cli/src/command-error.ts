// The two errors that `azimuth` prints as a plain message, without a stack trace.

/** A command was understood but failed. */
export class CommandError extends Error {
  override readonly name = "CommandError";
}

/** The command line is invalid; nothing has been run. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

// Turns a storage error that stops a node into one sentence for the operator. The file system and RocksDB describe the
// same failure differently, and RocksDB's message is hidden in the cause of a generic error.
import { UnusableSystemError } from "./rocksdb-binding.ts";

const causes: readonly (readonly [RegExp, (directory: string) => string])[] = [
  [/ENOSPC|EDQUOT|No space left|quota exceeded/i, (directory) => `the disk that ${directory} is on is full`],
  [/EROFS|Read-only file system/i, (directory) => `the disk that ${directory} is on can only be read`],
  [/\bEIO\b|Input\/output error/i, (directory) => `the disk that ${directory} is on does not work`],
  [/EACCES|EPERM|Permission denied/i, (directory) => `this user may not write to ${directory}`],
  [/\block\b/i, (directory) => `another process has ${directory} open`],
];

/** Returns the explanation without a capital or a full stop, with the system's own message in brackets. */
export function explainFailure(error: Error, directory: string): string {
  if (error instanceof UnusableSystemError) return error.message;
  const reason = rootOf(error).message;
  const cause = causes.find(([pattern]) => pattern.test(reason));
  return cause === undefined ? reason : `${cause[1](directory)} (${reason})`;
}

function rootOf(error: Error): Error {
  const cause = error instanceof AggregateError ? error.errors.find((one) => one instanceof Error) : error.cause;
  return cause instanceof Error ? rootOf(cause) : error;
}

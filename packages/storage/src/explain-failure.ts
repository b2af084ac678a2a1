// Turns a storage error that stops a node into one sentence for the operator.
import { classifyFailure, type FailureKind } from "./classify-failure.ts";
import { UnusableSystemError } from "./rocksdb-binding.ts";

const causeByKind: Readonly<Record<Exclude<FailureKind, "unknown">, (directory: string) => string>> = {
  damaged: (directory) => `a file of the database in ${directory} is damaged`,
  full: (directory) => `the disk that ${directory} is on is full`,
  "read-only": (directory) => `the disk that ${directory} is on can only be read`,
  "failing-disk": (directory) => `the disk that ${directory} is on does not work`,
  forbidden: (directory) => `this user may not write to ${directory}`,
  locked: (directory) => `another process has ${directory} open`,
};

/** Returns the explanation without a capital or a full stop, with the system's own message in brackets. */
export function explainFailure(error: Error, directory: string): string {
  if (error instanceof UnusableSystemError) return error.message;
  const { kind, reason } = classifyFailure(error);
  return kind === "unknown" ? reason : `${causeByKind[kind](directory)} (${reason})`;
}

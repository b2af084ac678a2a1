// Classifies the errors of RocksDB and of the file system. No other module reads their messages for that.
//
// The binding wraps the error of a batch in a generic one, and gives both damage and most errors of the system the code
// EIO, so the code alone does not suffice. A message may contain a path or a key, with any words in it. RocksDB puts
// those in the middle, after its own words and before the system's, so every pattern matches only the start or the end.
// An unknown error is never taken for damage, because a damaged database is set aside.

export type FailureKind = "damaged" | "full" | "read-only" | "failing-disk" | "forbidden" | "locked" | "unknown";

export interface StorageFailure {
  readonly kind: FailureKind;
  /** The message of the innermost error. */
  readonly reason: string;
}

interface SystemError {
  readonly kind: FailureKind;
  /** Node's codes. Node has no name for EDQUOT, which is 122 on Linux and 69 on macOS. */
  readonly codes: readonly string[];
  /** The texts of `strerror` in glibc, musl and macOS, with which RocksDB's message ends. */
  readonly texts: readonly string[];
}

const systemErrors: readonly SystemError[] = [
  {
    kind: "full",
    codes: ["ENOSPC", "EDQUOT", "Unknown system error -122", "Unknown system error -69"],
    texts: ["No space left on device", "Disk quota exceeded", "Disc quota exceeded", "Quota exceeded"],
  },
  { kind: "read-only", codes: ["EROFS"], texts: ["Read-only file system"] },
  { kind: "failing-disk", codes: ["EIO"], texts: ["Input/output error", "I/O error"] },
  { kind: "forbidden", codes: ["EACCES", "EPERM"], texts: ["Permission denied", "Operation not permitted"] },
];

const damagePatterns: readonly RegExp[] = [
  // RocksDB appends this to all damage that it finds while it reads the manifest and opens the table files.
  / may be corrupted\.$/,
  /^CURRENT file (corrupted|does not end with newline)$/,
  /[\\/]MANIFEST-\d+: No such file or directory$/,
  /^(block checksum mismatch|truncated block read|bad block (contents|handle)|bad entry in block)/,
  /^(Corrupted (Key|compressed block)|Bad table magic number|Sst file size mismatch|Corruption: )/,
];

/** RocksDB's words for a lock that another process holds, that this one holds, and either on Windows. */
const lockPattern = /^(While lock file|lock hold by current process|Failed to create lock file)/;

export function classifyFailure(error: Error): StorageFailure {
  const root = rootOf(error);
  return { kind: kindOf(root), reason: root.message };
}

function rootOf(error: Error): Error {
  const cause = error instanceof AggregateError ? error.errors.find((one) => one instanceof Error) : error.cause;
  return cause instanceof Error ? rootOf(cause) : error;
}

function kindOf({ message, code }: NodeJS.ErrnoException): FailureKind {
  // Node's message begins with the code, and may end with a path. Injected faults imitate it.
  const ofNode = systemErrors.find(({ codes }) => codes.some((each) => message.startsWith(`${each}: `)));
  if (ofNode !== undefined) return ofNode.kind;
  // The binding's code does not depend on the system's language.
  if (code === "ENOSPC") return "full";
  const ofRocksDb = systemErrors.find(({ texts }) => texts.some((text) => message.endsWith(`: ${text}`)));
  if (ofRocksDb !== undefined) return ofRocksDb.kind;
  if (lockPattern.test(message)) return "locked";
  return damagePatterns.some((pattern) => pattern.test(message)) ? "damaged" : "unknown";
}

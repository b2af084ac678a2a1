// Turns an error that ends a command, or one of several drills, into its message.
import { CommandError } from "./command-error.ts";

/** Expected errors are reported by their message, and bugs with their stack trace. */
export async function describeError(error: unknown): Promise<{ readonly message: string; readonly isUsage: boolean }> {
  if (error instanceof CommandError) return { message: error.message, isUsage: false };
  const { TemporaryFolderError } = await import("@azimuth/foundation/disk/real-temporary-folder.ts");
  const { OutputError } = await import("@azimuth/foundation/disk/real-own-files.ts");
  const { FlagError } = await import("@azimuth/foundation/flags.ts");
  const { UnusableSystemError } = await import("@azimuth/storage/rocksdb-binding.ts");
  const { PortTakenError } = await import("@azimuth/local-cluster/local-ports.ts");
  const { ClusterError, UnusableDirectory } = await import("@azimuth/local-cluster/start-failure.ts");
  const isExpected = [
    ClusterError,
    FlagError,
    OutputError,
    PortTakenError,
    TemporaryFolderError,
    UnusableSystemError,
  ].some((kind) => error instanceof kind);
  const { message, stack } = error as Error;
  return { message: isExpected ? message : String(stack ?? error), isUsage: error instanceof UnusableDirectory };
}

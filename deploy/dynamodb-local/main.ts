// Runs a single-process cluster for a command line that was written for DynamoDB Local (docs/guides/running.md).
// The console takes any free port, because an application on the same network namespace may need 8080.
import { accessSync, constants, existsSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parseCommandLine } from "@azimuth/cli/command-line.ts";
import { root } from "@azimuth/local-cluster/installation.ts";
import { removeOwnEntries } from "@azimuth/foundation/disk/real-own-folders.ts";
import { isClusterDirectory, isVacant } from "@azimuth/local-cluster/directory-claim.ts";
import { isLockFile } from "@azimuth/local-cluster/directory-lock.ts";
import { readLastPlan } from "@azimuth/local-cluster/local-files.ts";
import { resolvePaths } from "@azimuth/local-cluster/resolve-paths.ts";
import { startSingleProcess } from "@azimuth/local-cluster/single-process/start-single-process.ts";
import { parseLocalArguments, startLines, usage, type LocalOptions } from "./arguments.ts";

/** The working directory of DynamoDB Local's image. */
const home = "/home/dynamodblocal";
/** The directory in which the container's `azimuth` command looks for a cluster. */
const defaultDirectory = "/data";
/** The file from which the image's health check reads the port. */
const portFile = "/dev/shm/azimuth-port";

try {
  const { options, flags } = parseLocalArguments(process.argv.slice(2));
  if (options.help || options.version) process.stdout.write(`Azimuth, in place of DynamoDB Local.\n${usage}\n`);
  else await serve(options, flags);
  process.exit(0);
} catch (error) {
  warn((error as Error).message);
  process.exit(1);
}

async function serve(local: LocalOptions, flags: readonly string[]): Promise<void> {
  const command = parseCommandLine(["serve", ...flags]);
  if (command.kind !== "serve") throw new Error(command.kind === "usage-error" ? command.message : usage);
  const { launch } = command;
  const interrupted = new Promise((done) => process.on("SIGTERM", done).on("SIGINT", done));
  const folder = process.cwd() === resolve(root) ? home : process.cwd();
  const directory = launch.data ?? chooseDirectory(local, folder);
  if (directory !== undefined) removeLocks(directory);
  // A login would protect nothing that the endpoint does not give to anyone. AZIMUTH_LOGIN still applies.
  process.env["AZIMUTH_NO_LOGIN"] = "1";
  const cluster = await startSingleProcess({ ...resolvePaths(launch.options, folder), directory, notify: warn });
  const port = cluster.cluster.ports.endpoint;
  if (isWritable(portFile)) writeFileSync(portFile, String(port));
  warn("AUTHENTICATION IS OFF: any credentials work, and all access keys and regions share one database.");
  warn(`Azimuth runs in place of DynamoDB Local, in ${cluster.directory}. Its console is at ${cluster.console}.`);
  process.stdout.write(startLines(local, port));
  await Promise.race([interrupted, cluster.stopped]);
  await cluster.stop();
}

/** Returns the cluster's directory, or undefined for a temporary one. */
function chooseDirectory({ inMemory, dbPath = "." }: LocalOptions, folder: string): string | undefined {
  if (inMemory) {
    if (!isWritable(defaultDirectory)) return undefined;
    // The user may have mounted files of their own there.
    const isFree = isVacant(defaultDirectory) || readLastPlan(defaultDirectory)?.inMemory === true;
    return isFree ? defaultDirectory : undefined;
  }
  const parent = resolve(folder, dbPath);
  const directory = join(parent, "azimuth-data");
  if (!isWritable(directory)) {
    throw new Error(`The user ${process.getuid?.()} cannot write to ${parent}: change its owner, or set "user: root".`);
  }
  if (namesIn(parent).some((name) => name.endsWith(".db"))) {
    warn(`The *.db files of DynamoDB Local in ${parent} are neither read nor changed.`);
  }
  return directory;
}

/** The lock of a start that was killed names a process ID, which the restarted container uses again. */
function removeLocks(directory: string): void {
  if (isClusterDirectory(directory)) removeOwnEntries(directory, [{ name: /^lock-/, isOwn: isLockFile }]);
}

function namesIn(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder) : [];
}

/** Returns whether this user can change or create the path. */
function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT" && isWritable(dirname(path));
  }
}

function warn(message: string): void {
  process.stderr.write(`azimuth: ${message}\n`);
}

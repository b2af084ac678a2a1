// Starts a single-process cluster inside the calling process, so that it ends with the caller however that exits. It
// has the same directory, cluster.json and ports as any local cluster, so the `azimuth` command can operate it. While
// it runs, it logs the process's unhandled rejections instead of letting them end the process.
import { rmSync } from "node:fs";
import { resolve } from "node:path";
import { makeTemporaryFolder } from "@azimuth/foundation/disk/real-temporary-folder.ts";
import { startLocalCluster, type StartedCluster, type StartOptions } from "../local-cluster.ts";
import type { Credentials } from "../local-files.ts";
import { runEmbeddedCluster, type EmbeddedCluster } from "./embedded-cluster.ts";

export interface SingleProcessOptions extends Omit<StartOptions, "directory" | "sources"> {
  /** A data directory that is kept. The default is a temporary one, which is deleted when the cluster stops. */
  readonly directory?: string | undefined;
}

export interface SingleProcessCluster extends StartedCluster {
  /** The URL of the DynamoDB endpoint. */
  readonly endpoint: string;
  /** The URL of the console, which also serves the control API. */
  readonly console: string;
  readonly region: string;
  /** The root access key, or a placeholder when authentication is off. */
  readonly credentials: Credentials;
  readonly directory: string;
  /** Calls the cluster's admin routes without a connection. */
  readonly fetchJson: EmbeddedCluster["fetchJson"];
  /** Resolves when the cluster has stopped, by `stop` or by `azimuth stop`. */
  readonly stopped: Promise<void>;
  /** Stops the cluster and deletes a temporary directory. It is idempotent. */
  stop(): Promise<void>;
}

const anyKey: Credentials = { accessKeyId: "any", secretAccessKey: "any" };
const deletedDirectories: string[] = [];

/**
 * Resolves when the cluster serves requests. A port that is 0 or omitted is any free one. Paths in the options must be
 * absolute (resolve-paths.ts). Throws a ClusterError if a cluster is already running in the directory.
 */
export async function startSingleProcess(options: SingleProcessOptions = {}): Promise<SingleProcessCluster> {
  const isTemporary = options.directory === undefined;
  const directory = resolve(options.directory ?? makeTemporaryFolder("azimuth-"));
  const cleanUp = (): void => {
    if (!isTemporary) return;
    rmSync(directory, { recursive: true, force: true });
    if (deletedDirectories.push(directory) === 1) process.once("exit", deleteAgain);
  };
  let embedded: EmbeddedCluster | undefined;
  try {
    const started = await startLocalCluster({
      freePorts: true,
      ...options,
      directory,
      singleProcess: true,
      deleteWait: options.deleteWait ?? true,
      port: options.port || undefined,
      consolePort: options.consolePort || undefined,
      embed: async (cluster) => (embedded = await runEmbeddedCluster(directory, cluster)),
    });
    const { fetchJson, ended, kill, shutDown } = embedded as EmbeddedCluster;
    const { endpoint, console, region, inMemory } = started.cluster;
    const stopped = ended.then(cleanUp);
    return {
      ...started,
      endpoint,
      console,
      region,
      directory,
      fetchJson,
      stopped,
      credentials: started.credentials ?? anyKey,
      stop: () => (isTemporary || inMemory === true ? kill() : shutDown()).then(() => stopped),
    };
  } catch (error) {
    await embedded?.kill();
    cleanUp();
    throw error;
  }
}

/** A write to the archive that was in flight at the stop may have created its folders again. */
function deleteAgain(): void {
  for (const directory of deletedDirectories) rmSync(directory, { recursive: true, force: true });
}

// Starts the cluster of `azimuth serve` and `azimuth run`. A keeper process (keep-cluster.ts) owns its processes, so
// they end even if this process is killed.
import { resolve } from "node:path";
import { resolvePaths } from "@azimuth/local-cluster/resolve-paths.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { startCluster, type ClusterCredentials, type StartClusterOptions } from "../start-cluster.ts";

export interface LaunchRequest {
  /** The data directory to keep; undefined for a temporary one. */
  readonly data: string | undefined;
  /** The start options. A port that is omitted is any free one. */
  readonly options: ClusterOptions;
}

export interface LaunchedCluster {
  readonly endpoint: string;
  readonly controlUrl: string;
  readonly region: string;
  readonly credentials: ClusterCredentials;
  /** Stops the cluster and deletes a temporary directory. */
  stop(): Promise<void>;
}

export async function launchCluster({ invocation }: CommandContext, request: LaunchRequest): Promise<LaunchedCluster> {
  const directory = request.data === undefined ? undefined : resolve(invocation.folder, request.data);
  const options = { reads: "real", ...resolvePaths(request.options, invocation.folder), directory };
  const { endpoint, console, region, credentials, stop } = await startCluster(options as StartClusterOptions)
    .catch((error: Error) => {
      throw new CommandError(error.message);
    });
  return { endpoint, controlUrl: console, region, credentials, stop };
}

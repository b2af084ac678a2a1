// Starts the cluster of `azimuth serve` and `azimuth run`. A single-process cluster runs in this process. Separate
// processes belong to a keeper, a child process that stops them when its pipe closes (keep-cluster.ts), so that they
// end even if this process is killed.
import { resolve } from "node:path";
import { isSingleProcess } from "@azimuth/local-cluster/local-plan.ts";
import { resolvePaths } from "@azimuth/local-cluster/resolve-paths.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import { CommandError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { startKeptCluster, type ClusterFacts } from "../library/keeper.ts";
import { clusterFacts } from "./cluster-facts.ts";

export interface LaunchRequest {
  /** The data directory to keep; undefined for a temporary one. */
  readonly data: string | undefined;
  /** The start options. A port that is omitted is any free one. */
  readonly options: ClusterOptions;
}

export interface LaunchedCluster extends ClusterFacts {
  /** The client of a cluster in this process, which calls its admin routes without a connection. */
  readonly fetchJson?: FetchJson;
  /** Resolves when the cluster has ended, also if that was not requested here. */
  readonly ended: Promise<void>;
  /** Stops the cluster and deletes a temporary directory. */
  stop(): Promise<void>;
}

export async function launchCluster(context: CommandContext, request: LaunchRequest): Promise<LaunchedCluster> {
  const { folder } = context.invocation;
  const directory = request.data === undefined ? undefined : resolve(folder, request.data);
  const options = { ...resolvePaths(request.options, folder), directory };
  if (isSingleProcess(options)) {
    const { startSingleProcess } = await import("@azimuth/local-cluster/single-process/start-single-process.ts");
    const started = await startSingleProcess({ ...options, notify: context.warn });
    const { fetchJson, stopped: ended, stop } = started;
    return { ...clusterFacts(started, context.environment), fetchJson, ended, stop };
  }
  // The keeper would default to the library's `reads: "latest"`, not to that of the command line.
  const { keeper, facts } = await startKeptCluster({ reads: "real", ...options }).catch((error: Error) => {
    throw new CommandError(error.message);
  });
  return { ...facts, ended: keeper.exited, stop: keeper.end };
}

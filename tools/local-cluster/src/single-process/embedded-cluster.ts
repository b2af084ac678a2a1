// Runs the host agent (the supervisor) of a planned cluster in this process, with all its services embedded
// (embedded-processes.ts). The agent has its usual port and routes, so commands and the console treat the cluster like
// any other.
import { join } from "node:path";
import { createErrorCounter } from "@azimuth/foundation/errors/real-error-counter.ts";
import { createSilentMetrics } from "@azimuth/foundation/metrics.ts";
import { clockWithin, ScopeEnded } from "@azimuth/foundation/scope/process-scope.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createFileOutput } from "@azimuth/foundation/logging/real-log-output.ts";
import { defaultStopLimitMs } from "@azimuth/host-agent/agent-arguments.ts";
import { startAgent } from "@azimuth/host-agent/real-agent.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { createLineLogger } from "@azimuth/operator/line-logger.ts";
import { fetchJsonOf } from "../local-agent.ts";
import { readLocalCluster } from "../local-files.ts";
import { agentName, type LocalCluster, type RegionAgent } from "../local-plan.ts";
import { regionAgentName } from "../region-plan.ts";
import { DirectCalls } from "./direct-calls.ts";
import { createEmbeddedProcesses } from "./embedded-processes.ts";
import { EmbeddedScope } from "./embedded-scope.ts";
import { createServiceRunner } from "./embedded-services.ts";
import { createDirectoryStorage, createMemoryStorage } from "./embedded-storage.ts";

export interface EmbeddedCluster {
  /** Calls the admin routes of this cluster without a connection, and any other address over HTTP. */
  readonly fetchJson: FetchJson;
  /** Resolves when everything has stopped, by a method here or by the agent's POST /shutdown. */
  readonly ended: Promise<void>;
  /** Stops the services in order, each with a graceful shutdown. */
  shutDown(): Promise<void>;
  /** Kills the services, for callers that do not keep the data. */
  kill(): Promise<void>;
}

/**
 * Resolves when the agent listens and has started the services. Rejects if its port is taken. With `further`, it runs
 * only that region of the cluster.
 */
export async function runEmbeddedCluster(
  directory: string,
  cluster: LocalCluster,
  further?: RegionAgent,
): Promise<EmbeddedCluster> {
  const clock = createRealClock();
  const name = further ? regionAgentName(further.region) : `agent-${cluster.cluster}`;
  const output = createFileOutput(join(directory, "logs", `${further ? name : agentName}.log`));
  const manifestOf = (plan: LocalCluster) => (further ? { run: plan.run, processes: further.processes } : plan);
  const onUnexpected = createErrorCounter(createSilentMetrics(), name);
  const log = createLineLogger(clock, output.write, { process: name }, { onUnexpected });
  const scope = new EmbeddedScope((error) => log.unexpected("agent", error));
  const onRejection = (error: unknown): void => {
    if (!(error instanceof ScopeEnded)) log.unexpected("background job", error);
  };
  process.on("unhandledRejection", onRejection);
  const ended = Promise.withResolvers<void>();
  const end = (): Promise<void> => {
    void scope.end().then(() => {
      process.off("unhandledRejection", onRejection);
      output.close();
      ended.resolve();
    });
    return ended.promise;
  };
  const calls = new DirectCalls(clock, fetchJsonOf(directory));
  const storage = cluster.inMemory === true ? createMemoryStorage(clock) : createDirectoryStorage(clock);
  const listen = further?.listen ?? cluster.agents[0] ?? "";
  try {
    const agent = await startAgent(
      {
        log,
        scope,
        clock: clockWithin(scope, clock),
        fetchJson: calls.fetchJson,
        processes: createEmbeddedProcesses(clock, createServiceRunner(storage, calls), storage.damageDisk),
        readManifest() {
          const latest = manifestOf(readLocalCluster(directory) ?? cluster);
          storage.keepOnly(latest.processes.map((process) => process.name));
          return latest;
        },
      },
      {
        name: further?.region ?? cluster.cluster,
        listen,
        manifest: manifestOf(cluster),
        stopLimitMs: defaultStopLimitMs,
        tls: cluster.tls,
      },
      () => void end(),
    );
    calls.add(listen, {
      scope,
      log,
      handle: (method, url, body, headers) => agent.handler({ method, path: url.pathname, headers, body }),
    });
    return {
      fetchJson: calls.fetchJson,
      ended: ended.promise,
      shutDown: () => agent.shutdown().then(end),
      kill: () => agent.killAll().then(end),
    };
  } catch (error) {
    await end();
    throw error;
  }
}

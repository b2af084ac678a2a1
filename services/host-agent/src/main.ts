// The entry point of the host agent. It creates the real dependencies, starts its processes and serves commands. On
// SIGTERM it stops the processes in order and then exits.
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { parseAddress } from "@azimuth/foundation/address.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { isLoopback } from "@azimuth/foundation/operators-port.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createStandardOutput } from "@azimuth/foundation/real-log-output.ts";
import { type Login, makeLogin } from "@azimuth/foundation/tls/real-login.ts";
import { parseAgentArguments, type AgentArguments, type Manifest } from "./agent-arguments.ts";
import { createLazyMetrics } from "@azimuth/operator/agent-metrics.ts";
import { createHostAgent } from "./host-agent.ts";
import type { HttpHandler } from "@azimuth/operator/http.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { startHttpServer } from "@azimuth/operator/http-server.ts";
import { createLineLogger } from "@azimuth/operator/line-logger.ts";
import { createRealProcesses } from "./real-processes.ts";
import { holdTwins } from "./twin-ports.ts";

const shutdownOrder = ["balancer", "request-router", "storage-node"];
const restartDelayMs = 1_000;

const parsed = parseAgentArguments(process.argv.slice(2), process.env);
if (parsed.kind === "invalid") {
  process.stderr.write(`host-agent: ${parsed.message}\n`);
  process.exit(2);
}
await run(parsed.value);

async function run(config: AgentArguments): Promise<void> {
  const clock = createRealClock();
  const log = createLineLogger(clock, createStandardOutput().write, { process: `agent-${config.name}` });
  const { source } = config;
  const read = (path: string): Manifest => JSON.parse(readFileSync(path, "utf8")) as Manifest;
  const manifest: Manifest = "manifest" in source ? read(source.manifest)
    : { run: randomUUID(), processes: source.processes };
  const held = new Set<number>();
  const holdPorts = ({ heldPorts = [] }: Manifest): void => {
    holdTwins(clock, "127.0.0.1", heldPorts.filter((port) => !held.has(port)));
    for (const port of heldPorts) held.add(port);
  };
  const readManifest = "manifest" in source ? () => {
    const latest = read(source.manifest);
    holdPorts(latest);
    return latest;
  } : undefined;
  const deps = {
    clock, log, processes: createRealProcesses(), fetchJson: createFetchJson(config.tls),
    ...(readManifest === undefined ? {} : { readManifest }),
  };
  const agent = createHostAgent(deps, {
    name: config.name,
    run: manifest.run,
    specs: manifest.processes,
    stopLimitMs: config.stopLimitMs,
    restartDelayMs,
    shutdownOrder,
  }, () => process.exit(0));
  const metrics = createLazyMetrics(async () => {
    const { createPrometheusMetrics } = await import("@azimuth/foundation/metrics.ts");
    return createPrometheusMetrics({ labels: { process: `agent-${config.name}` }, processMetrics: true });
  }, () => agent.list());
  const handler: HttpHandler = async (request) => request.path === "/metrics"
    ? { status: 200, body: await metrics.expose(), contentType: "text/plain; version=0.0.4; charset=utf-8" }
    : agent.handler(request);
  // Listen before starting anything: an agent that loses the port to another must not touch that agent's processes.
  const server = await startHttpServer({
    listen: config.listen,
    port: "agent",
    tls: config.tls,
    login: chooseLogin(config, log),
    handler,
    failed: (error) => log.error("a command failed", { error: String(error) }),
  }).catch((error: Error) => {
    process.stderr.write(`host-agent: cannot listen on ${config.listen}: ${error.message}\n`);
    process.exit(1);
  });
  holdPorts(manifest);
  await agent.startAll();
  log.info("agent ready", { listen: server.address, processes: manifest.processes.length });
  let ending = false;
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.on(signal, () => {
      if (ending) return;
      ending = true;
      void agent.shutdown().then(() => process.exit(0));
    });
  }
}

/** Returns the login that remote callers need. With a certificate authority they present a certificate instead. */
function chooseLogin({ listen, tls, login: { given, isWaived } }: AgentArguments, log: Logger): Login | undefined {
  if (tls.folder !== undefined || isLoopback(parseAddress(listen)?.host)) return undefined;
  if (given === undefined && isWaived) return undefined;
  const text = given ?? makeLogin(undefined);
  if (given === undefined) log.warn("callers from other machines need this login; --login sets one", { login: text });
  return { text, isAskedOnLoopback: false };
}

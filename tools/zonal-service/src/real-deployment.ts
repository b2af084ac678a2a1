// Runs a user's service on this machine (deployment.ts). It joins the load balancer's server to its targets: the
// instances in processes or containers, or the URL of a service that is already running.
import { lookup } from "node:dns/promises";
import { Agent as TlsAgent } from "node:https";
import { networkInterfaces } from "node:os";
import { Agent } from "@azimuth/foundation/real-http.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import type { Listener } from "@azimuth/harness/guard/real-listeners.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import type { Environment } from "@azimuth/harness/programs/program.ts";
import { startRealProgram } from "@azimuth/harness/programs/real-program.ts";
import { checkHealth } from "./balancer/real-health-check.ts";
import { openBalancerServer, tagHeader, targetHeader } from "./balancer/real-balancer.ts";
import { openContainers, type ContainerAccess } from "./containers/real-containers.ts";
import { externalTarget, type Deployment, type DeploymentRequest } from "./deployment.ts";
import { idleConnectionMs, openInstances, type NetworkDeps, type Targets } from "./instances/real-instances.ts";
import { hostInProcesses, type ProcessDeps } from "./instances/real-processes.ts";
import { isOwnAddress } from "./network/own-hosts.ts";
import { withHeaderLimit } from "./network/real-proxy.ts";
import { readCpu } from "./real-cpu.ts";
import { ServiceError } from "./spec.ts";
import { sendHttp } from "./traffic/real-client.ts";

export interface CommandDeps {
  readonly folder: string;
  /** The user's environment, and that of the drill's other commands. */
  readonly environment: Environment;
  readonly commandEnvironment: Environment;
}

export interface RealDeploymentDeps extends ProcessDeps, CommandDeps {
  /** The agent of a Compose service's containers, if this process runs beside them. */
  readonly containers?: ContainerAccess | undefined;
  /** Whether `service.url` may name another machine. */
  readonly allowsRemote: boolean;
}

const pollMs = 250;
const checkMs = 5_000;
const albIdleSeconds = 60;

export async function openRealDeployment(deps: RealDeploymentDeps, request: DeploymentRequest): Promise<Deployment> {
  const { service } = request;
  if (service.url !== undefined) return deploy(deps, await openExternal(deps, request), request);
  if (service.compose === undefined) {
    return deploy(deps, await openInstances(deps, hostInProcesses(deps, request), request), request);
  }
  if (deps.containers === undefined) throw new ServiceError("A Compose service is drilled from its own project.");
  return openContainerDeployment(deps, deps.containers, request);
}

export async function openContainerDeployment(
  deps: NetworkDeps & CommandDeps,
  access: ContainerAccess,
  request: DeploymentRequest,
): Promise<Deployment> {
  return deploy(deps, await openContainers(deps, access, request), request);
}

async function deploy(
  deps: NetworkDeps & CommandDeps,
  targets: Targets,
  request: DeploymentRequest,
): Promise<Deployment> {
  const { service, evidence, onRequest } = request;
  const { inject, findGap, instances, statuses } = targets;
  const instanceByTag = new Map<string, string | null>();
  const onTagged = (tag: string, target: string): void =>
    void (instanceByTag.has(tag) && instanceByTag.set(tag, target));
  // The users of a journey reach each other HTTP service through a load balancer of its own, on loopback.
  const serverByName = new Map<string | undefined, Listener>();
  const close = async () => {
    await Promise.all([...serverByName.values()].map((each) => each.close()));
    return targets.close();
  };
  try {
    const common = { ...targets, evidence, onRequest, onTagged, isRecording: request.isRecording };
    serverByName.set(undefined, await openBalancerServer(common, service.balancer));
    for (const backend of service.backends?.filter(({ protocol }) => protocol === undefined) ?? []) {
      const route = (preferred?: string) => targets.route(preferred, backend);
      serverByName.set(
        backend.name,
        await openBalancerServer({ ...common, route, listenHost: "127.0.0.1" }, { ...backend.balancer, port: 0 }),
      );
    }
  } catch (error) {
    await close();
    throw error;
  }
  const server = serverByName.get(undefined) as Listener;
  const baseByName = new Map([...serverByName].map(([name, { port }]) => [name, new URL(`http://127.0.0.1:${port}`)]));
  const url = `http://127.0.0.1:${server.port}`;
  const [base, agent] = [new URL(url), new Agent({ keepAlive: true })];
  let count = 0;
  let keepAliveSeconds = Infinity;
  return {
    url,
    environment: deps.environment,
    inject,
    findGap,
    outside: deps.outside,
    instances,
    statuses,
    readCpu,
    start: (ending) => targets.start(ending, server.port),
    notes: () => [
      ...(targets.notes?.() ?? []),
      ...(service.url !== undefined || keepAliveSeconds >= albIdleSeconds
        ? []
        : [
            `The service closes an idle connection after ${keepAliveSeconds} s. An Application Load Balancer ` +
              `reuses one for ${albIdleSeconds} s, which now and then gives a user a 502; this one does not show that.`,
          ]),
    ],
    async send(message, timeoutMs) {
      const tag = String(++count);
      instanceByTag.set(tag, null);
      const headers = {
        "user-agent": "azimuth-drill",
        accept: "*/*",
        ...message.headers,
        [tagHeader]: tag,
        ...(message.instance && { [targetHeader]: message.instance }),
      };
      const outcome = await sendHttp(
        baseByName.get(message.service) ?? base,
        { ...message, headers },
        { agent, timeoutMs },
      );
      const instance = instanceByTag.get(tag) ?? null;
      instanceByTag.delete(tag);
      const idle = /timeout=(\d+)/.exec(String(outcome.headers["keep-alive"]))?.[1];
      keepAliveSeconds = Math.min(keepAliveSeconds, Number(idle ?? Infinity));
      return { ...outcome, instance };
    },
    startProgram: (command) =>
      startRealProgram({
        command,
        folder: deps.folder,
        environment: { ...deps.commandEnvironment, AZIMUTH_SERVICE_URL: url },
      }),
    async close() {
      agent.destroy();
      return close();
    },
  };
}

/** The load balancer only measures a service that is already running, and never takes it out of rotation. */
async function openExternal(deps: RealDeploymentDeps, { service }: DeploymentRequest): Promise<Targets> {
  const { clock } = deps;
  const target = new URL(service.url as string);
  if (!deps.allowsRemote) await requireOwnHost(target);
  const OwnAgent = target.protocol === "https:" ? TlsAgent : Agent;
  const agent = withHeaderLimit(new OwnAgent({ keepAlive: true, timeout: idleConnectionMs }));
  return {
    route: () => ({ target: externalTarget, release() {} }),
    upstreamOf: () => ({ target, agent, changeOrigin: true }),
    inject: () => ({ instances: [], async end() {} }),
    instances: () => [],
    statuses: () => [],
    async start(ending: Ending) {
      const giveUpAt = clock.now() + service.startupMs;
      while (!ending.isOver) {
        const problem = (await checkHealth(target, service, checkMs)).problem?.text;
        if (problem === undefined) return;
        if (clock.now() >= giveUpAt) {
          throw new ServiceError(`${service.url} was not ready within ${durationText(service.startupMs)}: ${problem}.`);
        }
        await sleep(clock, pollMs, ending);
      }
    },
    async close() {
      agent.destroy();
      return [];
    },
  };
}

async function requireOwnHost({ hostname }: URL): Promise<void> {
  const addresses = await lookup(hostname.replace(/^\[|\]$/g, ""), { all: true }).catch(() => []);
  const networks = Object.entries(networkInterfaces()).flatMap(([name, own = []]) =>
    own.flatMap(({ cidr }) => (cidr === null ? [] : [{ name, cidr }])),
  );
  if (addresses.length > 0 && addresses.every(({ address }) => isOwnAddress(address, networks))) return;
  throw new ServiceError(
    `${hostname} is not this machine or one of its containers, so nothing was sent to it. ` +
      "--allow-remote permits that.",
  );
}

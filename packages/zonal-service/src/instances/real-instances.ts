// Gives each instance of a service its process, its port, its AWS guard, and its two sides of the network:
//
//   load balancer → link → instance → relay → link → DynamoDB
import { connect, createServer, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { Agent } from "@azimuth/foundation/real-http.ts";
import { GuardError, type Guard, type GuardSpec } from "@azimuth/harness/guard/guard.ts";
import { listen, portOf, type Listener } from "@azimuth/harness/guard/real-listeners.ts";
import type { CommandLine, Environment } from "@azimuth/harness/programs/program.ts";
import { startRealProgram } from "@azimuth/harness/programs/real-program.ts";
import type { BalancerServerDeps, Upstream } from "../balancer/real-balancer.ts";
import { checkHealth } from "../balancer/real-health-check.ts";
import type { Deployment, DeploymentRequest } from "../deployment.ts";
import { openLink } from "../network/real-link.ts";
import { openRelay } from "../network/real-relay.ts";
import { ServiceError } from "../spec.ts";
import { Fleet } from "./fleet.ts";
import { localZone, type Placement } from "./placement.ts";

export interface HostDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly folder: string;
  /** The user's environment, and that of the drill's other commands. */
  readonly environment: Environment;
  readonly commandEnvironment: Environment;
  /** The cluster. */
  readonly target: GuardSpec["target"];
  /** Opens the guard of one instance. `env` has the service's own variables. */
  openGuard(spec: Pick<GuardSpec, "target" | "env">): Promise<Guard>;
}

/** The targets of the load balancer. */
export type Targets = Pick<BalancerServerDeps, "route" | "upstreamOf"> & Pick<Deployment, "start" | "inject" | "close">;

interface Wiring extends Upstream {
  readonly environment: Environment;
  /** The port of the current process. */
  readonly address: { port: number };
}

/** Servers close idle connections after two seconds or more. Reusing one at that moment would give a user a 502. */
export const idleConnectionMs = 1_000;
/** These ports lie below those that systems give to outgoing connections, so none is taken while a process starts. */
const ports = { first: 11_000, count: 8_000 };
const portAttemptsMax = 100;
const socketOptions = { allowHalfOpen: true, noDelay: true };

export async function openInstances(deps: HostDeps, request: DeploymentRequest): Promise<Targets> {
  const { service, placements, evidence, report } = request;
  const wiringByName = new Map<string, Wiring>();
  const wiringOf = (name: string): Wiring => wiringByName.get(name) as Wiring;
  const opened: Pick<Listener, "close">[] = [];
  const fleet = new Fleet({
    clock: deps.clock, evidence, report,
    async launch(instance) {
      const { environment, address } = wiringOf(instance.name);
      address.port = await freePort(deps.random, [...wiringByName.values()].map((each) => each.address.port));
      const own = { PORT: String(address.port), AZIMUTH_ZONE: localZone(instance), AZIMUTH_INSTANCE: instance.name };
      const command = service.run as CommandLine;
      return startRealProgram({ command, folder: deps.folder, environment: { ...environment, ...own } });
    },
    async check(name, timeoutMs) {
      const { target, address } = wiringOf(name);
      const problem = await checkHealth(target, service.ready, timeoutMs);
      return problem?.replace(/the connection$/, `the connection to its PORT, ${address.port}`);
    },
  }, service, placements);
  const close = async () => {
    const results = await fleet.close();
    await Promise.all(opened.map((each) => each.close()));
    return results;
  };
  try {
    for (const instance of placements) {
      wiringByName.set(instance.name, await wire(deps, request, { fleet, instance, opened }));
    }
  } catch (error) {
    await close();
    throw error instanceof GuardError ? new ServiceError(error.message) : error;
  }
  return {
    route: () => fleet.balancer.route(), start: (ending) => fleet.start(ending), inject: (fault) => fleet.inject(fault),
    upstreamOf: (name) => ({ target: wiringOf(name).target, agent: wiringOf(name).agent }), close,
  };
}

/** Adds all that must be closed to `opened`. */
async function wire(
  deps: HostDeps, { service, evidence }: DeploymentRequest,
  { fleet, instance, opened }: { fleet: Fleet; instance: Placement; opened: Pick<Listener, "close">[] },
): Promise<Wiring> {
  const { clock, random, target: cluster } = deps;
  const keep = <Closable extends Pick<Listener, "close">>(each: Closable): Closable => (opened.push(each), each);
  const address = { port: 0 };
  const link = fleet.linkOf(instance, { kind: "users" });
  const front = keep(await openLink({ clock, random, link }, () => connectToLoopback(address.port)));
  const linkPortByRegion = new Map<string, number>();
  for (const region of cluster.regions?.map(({ name }) => name) ?? [instance.region]) {
    const back = { clock, random, link: fleet.linkOf(instance, { kind: "database", region }) };
    linkPortByRegion.set(region, keep(await openLink(back, () => connectTo(new URL(cluster.endpoint)))).port);
  }
  const endpoint = `http://127.0.0.1:${keep(await openRelay(evidence, instance, linkPortByRegion)).port}`;
  const regions = cluster.regions?.map(({ name }) => ({ name, endpoint }));
  const guard = keep(await deps.openGuard({
    target: { ...cluster, endpoint, region: instance.region, regions }, env: service.env,
  }));
  const agent = new Agent({ keepAlive: true, timeout: idleConnectionMs });
  keep({ close: async () => agent.destroy() });
  return { target: new URL(`http://127.0.0.1:${front.port}`), agent, address, environment: guard.environment };
}

/** A server that listens on "localhost" may have either loopback address. */
function connectToLoopback(port: number): Socket {
  const addresses = [{ address: "127.0.0.1", family: 4 }, { address: "::1", family: 6 }];
  return connect({
    ...socketOptions, host: "localhost", port, autoSelectFamily: true,
    lookup: (_host, { all }, done) => (all ? done(null, addresses) : done(null, "127.0.0.1", 4)),
  });
}

function connectTo(url: URL): Socket {
  const options = { ...socketOptions, host: url.hostname.replace(/^\[|\]$/g, ""), port: portOf(url) };
  return url.protocol === "https:" ? connectTls(options) : connect(options);
}

/** Each start gets a new port, because the last one may still be in the state TIME_WAIT. */
async function freePort(random: Random, taken: readonly number[]): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const port = ports.first + random.integer(ports.count);
    const listener = taken.includes(port) ? undefined : await listen(createServer(), "127.0.0.1", port).catch(() => {});
    await listener?.close();
    if (listener !== undefined || attempt === portAttemptsMax) return port;
  }
}

// Runs the instances of a service as processes of this machine. Each gets a port and an AWS guard of its own.
import { realpathSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import type { Random } from "@azimuth/foundation/random.ts";
import { GuardError, type Guard, type GuardSpec } from "@azimuth/harness/guard/guard.ts";
import { directText } from "@azimuth/harness/guard/outside-hosts.ts";
import { listen, socketOptions } from "@azimuth/harness/guard/real-listeners.ts";
import type { CommandLine } from "@azimuth/harness/programs/program.ts";
import { startRealProgram } from "@azimuth/harness/programs/real-program.ts";
import type { DeploymentRequest } from "../deployment.ts";
import { CallStacks } from "../network/call-stacks.ts";
import { programOf, withAddresses } from "../programs.ts";
import { ServiceError } from "../spec.ts";
import { localZone } from "./placement.ts";
import type { InstanceHost, NetworkDeps } from "./real-instances.ts";
import { withJavaAgent } from "./real-java-stacks.ts";

export interface ProcessDeps extends NetworkDeps {
  readonly folder: string;
  readonly target: GuardSpec["target"];
  /** Opens the guard of one instance. `env` has the service's own variables. `knownPorts` lead to its backends. */
  openGuard(spec: Pick<GuardSpec, "target" | "env" | "variables">, knownPorts: readonly number[]): Promise<Guard>;
}

/** These ports lie below those that systems give to outgoing connections, so none is taken while a process starts. */
const ports = { first: 11_000, count: 8_000 };
const portAttemptsMax = 100;

export function hostInProcesses(deps: ProcessDeps, request: DeploymentRequest): InstanceHost {
  const { service } = request;
  const portByName = new Map<string, number>();
  // Runtimes report the paths of their files without symbolic links.
  const folder = realpathSync(deps.folder);
  const variables = { AZIMUTH_STACKS: folder };
  return {
    listenHost: "127.0.0.1",
    stacks: new CallStacks(folder),
    async open(instance, relayPort, urlByService) {
      const { name, region } = instance;
      const program = programOf(service, name);
      const endpoint = `http://127.0.0.1:${relayPort}`;
      const regions = deps.target.regions?.map((each) => ({ name: each.name, endpoint }));
      const env = withAddresses(program.env, urlByService);
      const knownPorts = [...urlByService.values()].map(({ port }) => Number(port));
      const target = { ...deps.target, endpoint, region, regions };
      const guard = await deps.openGuard({ target, env, variables }, knownPorts).catch((error: unknown) => {
        throw error instanceof GuardError ? new ServiceError(error.message) : error;
      });
      const command = program.run as CommandLine;
      const environment = await withJavaAgent({ command, folder, environment: guard.environment });
      const unwatch = guard.outside && deps.outside?.watch(guard.outside.takeHosts);
      void guard.outside?.direct.then((connection) => request.onLost?.(`${directText(name, connection)}.`));
      return {
        refuseOutside: (isOn) => guard.outside?.refuse(isOn),
        async launch() {
          const port = await freePort(deps.random, [...portByName.values()]);
          portByName.set(name, port);
          const own = { PORT: String(port), AZIMUTH_ZONE: localZone(instance), AZIMUTH_INSTANCE: name };
          return startRealProgram({ command, folder: deps.folder, environment: { ...environment, ...own } });
        },
        connect: () => connectToLoopback(portByName.get(name) ?? 0),
        port: () => portByName.get(name),
        addressText: () => `its PORT, ${portByName.get(name) ?? 0}`,
        close: () => (unwatch?.(), guard.close()),
      };
    },
  };
}

/** A server that listens on "localhost" may have either loopback address. */
function connectToLoopback(port: number): Socket {
  const addresses = [
    { address: "127.0.0.1", family: 4 },
    { address: "::1", family: 6 },
  ];
  return connect({
    ...socketOptions,
    host: "localhost",
    port,
    autoSelectFamily: true,
    lookup: (_host, { all }, done) => (all ? done(null, addresses) : done(null, "127.0.0.1", 4)),
  });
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

// Gives each instance of a drill's programs its sides of the network, wherever its process runs:
//
//   load balancer → link → instance → relay → link → DynamoDB
//                                   → gateway → the load balancer of another service, or a TCP dependency
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { Agent } from "@azimuth/foundation/real-http.ts";
import type { OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import type { GuardSpec } from "@azimuth/harness/guard/guard.ts";
import { portOf, socketOptions, type Listener } from "@azimuth/harness/guard/real-listeners.ts";
import type { RunningProgram } from "@azimuth/harness/programs/program.ts";
import type { Ending } from "@azimuth/harness/sleep.ts";
import type { BalancerServerDeps, Upstream } from "../balancer/real-balancer.ts";
import { checkConnection, checkHealth } from "../balancer/real-health-check.ts";
import type { Deployment, DeploymentRequest } from "../deployment.ts";
import type { CallStacks } from "../network/call-stacks.ts";
import { openLink } from "../network/real-link.ts";
import { withHeaderLimit } from "../network/real-proxy.ts";
import { servesOtherUsers } from "../network/real-open-endpoint.ts";
import { openRelay } from "../network/real-relay.ts";
import { programOf } from "../programs.ts";
import type { ServiceSpec } from "../spec.ts";
import { Fleet } from "./fleet.ts";
import type { Placement } from "./placement.ts";
import { openEndpointGateway, openGateways, type Gateways, type Wired } from "./real-gateways.ts";
import { explainCheck } from "./real-protocol-probe.ts";

export interface NetworkDeps {
  readonly clock: Clock;
  readonly random: Random;
  /** The cluster. */
  readonly target: Pick<GuardSpec["target"], "endpoint" | "regions">;
  /** It collects the hosts that the instances were refused. Without it, they may reach outside hosts. */
  readonly outside?: OutsideHosts | undefined;
}

/** The place where instances run: real-processes.ts, or containers/real-containers.ts. */
export interface InstanceHost {
  /** The address on which the relays and the load balancer listen. */
  readonly listenHost: string;
  /** It is present if the instances have hooks that send the stacks of their calls. */
  readonly stacks?: CallStacks;
  /** Returns a sentence for a user whose instance does not become ready. */
  readonly startHint?: (program: ServiceSpec, position: number) => string;
  readonly isRunning?: (instance: string) => boolean;
  /** With false, the start waits only for the service that gets the traffic. */
  readonly awaitsBackends?: boolean;
  /** Replaces the gateways on loopback. */
  readonly openGateways?: (wired: Wired) => Promise<Gateways>;
  /** Prepares an instance whose calls must go to these ports and addresses. Throws a ServiceError. */
  open(instance: Placement, relayPort: number, urlByService: ReadonlyMap<string, URL>): Promise<HostedInstance>;
}

export interface HostedInstance extends Closable {
  launch(): Promise<RunningProgram>;
  /** Switches the refusal of hosts outside the private networks. */
  refuseOutside?(isOn: boolean): void;
  /** Opens a connection to the current process. */
  connect(): Socket;
  /** Returns the port on which that process listens. */
  port(): number | undefined;
  /** Names the address of that process, for a message. */
  addressText(): string;
}

/** The targets of the load balancer. */
export interface Targets
  extends
    Pick<BalancerServerDeps, "upstreamOf" | "ownPortOf" | "listenHost">,
    Pick<Deployment, "inject" | "close" | "findGap" | "instances" | "statuses" | "notes"> {
  /** Chooses an instance of `program`, which is by default the service that gets the traffic. */
  route(preferred?: string, program?: ServiceSpec): ReturnType<BalancerServerDeps["route"]>;
  start(ending: Ending, balancerPort: number): Promise<void>;
}

type Closable = Pick<Listener, "close">;

interface Wiring extends Upstream {
  readonly hosted: HostedInstance;
}

/** Servers close idle connections after two seconds or more. Reusing one at that moment would give a user a 502. */
export const idleConnectionMs = 1_000;

export async function openInstances(
  deps: NetworkDeps,
  host: InstanceHost,
  request: DeploymentRequest,
): Promise<Targets & Pick<Fleet, "killWhenReady">> {
  const { service, placements, evidence, report } = request;
  const wiringByName = new Map<string, Wiring>();
  const wiringOf = (name: string): Wiring => wiringByName.get(name) as Wiring;
  const opened: Closable[] = [];
  const provenPrograms = new Set<ServiceSpec>();
  let otherStatus: number | undefined;
  // An instance may download what it needs until it is ready. A worker is never checked, so only its first start may.
  const refuseOutside = (name: string): void =>
    wiringOf(name).hosted.refuseOutside?.(deps.outside !== undefined && request.isRecording !== true);
  const fleet = new Fleet(
    {
      clock: deps.clock,
      evidence,
      report,
      startHint: host.startHint,
      isRunning: host.isRunning,
      launch({ name }) {
        const { hosted } = wiringOf(name);
        if (programOf(service, name).protocol !== "none") hosted.refuseOutside?.(false);
        return hosted.launch();
      },
      async check(name, timeoutMs) {
        const { target, hosted } = wiringOf(name);
        const program = programOf(service, name);
        const result =
          program.protocol === "tcp"
            ? await checkConnection(hosted.connect(), timeoutMs)
            : await checkHealth(target, program, timeoutMs);
        const { status = 200 } = result;
        const problem = provenPrograms.has(program)
          ? result.problem
          : await explainCheck(result, hosted.connect, program.ready);
        if (problem === undefined) provenPrograms.add(program);
        if (problem === undefined) refuseOutside(name);
        if (problem === undefined && status !== 200 && program.ready !== undefined) otherStatus = status;
        const text = problem?.text.replace(/the connection$/, `the connection to ${hosted.addressText()}`) ?? "";
        return problem && { ...problem, text };
      },
    },
    service,
    placements,
  );
  const gateways = await (host.openGateways?.({ fleet, wiringOf }) ?? openGateways(deps, request, { fleet, wiringOf }));
  opened.push(gateways);
  const close = async () => {
    const results = await fleet.close();
    await Promise.all(opened.map((each) => each.close()));
    return results;
  };
  try {
    for (const instance of placements) {
      wiringByName.set(instance.name, await wire(deps, request, { host, fleet, wiringOf, gateways, instance, opened }));
    }
  } catch (error) {
    await close();
    throw error;
  }
  return {
    route: (preferred, program) => fleet.balancerOf(program).route(preferred),
    async start(ending) {
      await fleet.start(ending, host.awaitsBackends);
      // The backends that were not awaited may still be starting.
      if (host.awaitsBackends !== false) for (const { name } of placements) refuseOutside(name);
    },
    killWhenReady: (names, started, ending) => fleet.killWhenReady(names, started, ending),
    inject: (fault) => fleet.inject(fault),
    instances: () => fleet.results,
    statuses: () => fleet.statuses,
    notes: () => [
      ...gateways.notes(),
      ...(otherStatus === undefined
        ? []
        : [
            `The health check got HTTP ${otherStatus}, ` +
              "which an Application Load Balancer by default counts as a failure.",
          ]),
    ],
    upstreamOf: (name) => ({ target: wiringOf(name).target, agent: wiringOf(name).agent }),
    close,
    listenHost: host.listenHost,
    ownPortOf: (name) => wiringOf(name).hosted.port(),
  };
}

/** Adds all that must be closed to `opened`. */
async function wire(
  { clock, random, target: cluster }: NetworkDeps,
  request: DeploymentRequest,
  {
    host,
    fleet,
    wiringOf,
    gateways,
    instance,
    opened,
  }: Wired & {
    host: InstanceHost;
    gateways: Gateways;
    instance: Placement;
    opened: Closable[];
  },
): Promise<Wiring> {
  const { evidence, currentInterception } = request;
  const keep = <Each extends Closable>(each: Each): Each => (opened.push(each), each);
  const linkPortByRegion = new Map<string, number>();
  for (const region of cluster.regions?.map(({ name }) => name) ?? [instance.region]) {
    const back = { clock, random, link: fleet.linkOf(instance, { kind: "database", region }) };
    linkPortByRegion.set(region, keep(await openLink(back, () => connectTo(new URL(cluster.endpoint)))).port);
  }
  const others = await openEndpointGateway({ clock, random }, request, { fleet, wiringOf }, instance);
  const relay = keep(
    await openRelay(evidence, instance, linkPortByRegion, {
      ...host,
      isOpenToAll: await servesOtherUsers(cluster.endpoint),
      currentInterception,
      otherServicesPort: others && keep(others).port,
    }),
  );
  const hosted = keep(await host.open(instance, relay.port, await gateways.openFor(instance)));
  const front = keep(
    await openLink({ clock, random, link: fleet.linkOf(instance, { kind: "users" }) }, hosted.connect),
  );
  const agent = withHeaderLimit(new Agent({ keepAlive: true, timeout: idleConnectionMs }));
  keep({ close: async () => agent.destroy() });
  return { target: new URL(`http://127.0.0.1:${front.port}`), agent, hosted };
}

function connectTo(url: URL): Socket {
  const options = { ...socketOptions, host: url.hostname.replace(/^\[|\]$/g, ""), port: portOf(url) };
  return url.protocol === "https:" ? connectTls(options) : connect(options);
}

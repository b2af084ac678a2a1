// Uses the containers of a Compose project as the instances of a deployment. The load balancers, the links and the
// relays run in this process, as for local instances. The container agent signals the containers, and sends their
// DynamoDB connections to the relays (protocol.ts). The gateways are containers too (real-remote-gateways.ts).
import type { DeploymentRequest } from "../deployment.ts";
import { openInstances, type InstanceHost, type NetworkDeps, type Targets } from "../instances/real-instances.ts";
import { programOf } from "../programs.ts";
import type { ServiceSpec } from "../spec.ts";
import { ContainerClaim, type CallAgent } from "./container-claim.ts";
import { killForRestart } from "./kill-for-restart.ts";
import { containerOf, type Claim } from "./protocol.ts";
import { connectTo } from "./real-messages.ts";
import { RemoteGateways } from "./real-remote-gateways.ts";

const notRestartedNote =
  "The instances were not restarted. If an earlier outage has used up their SDKs' retry quotas, a bug that needs a " +
  "retry was not tested; `drill all` restarts them.";

export interface ContainerAccess {
  readonly call: CallAgent;
  readonly kind: Claim["kind"];
}

export async function openContainers(
  deps: NetworkDeps,
  { call, kind }: ContainerAccess,
  request: DeploymentRequest,
): Promise<Targets> {
  const { clock, random } = deps;
  const { service } = request;
  const claim = new ContainerClaim(clock, call);
  const gateways = new RemoteGateways(deps, request);
  const relayPorts: Record<string, number> = {};
  const isRunning = (name: string): boolean => Boolean(claim.stateOf(containerOf(service, name))?.run);
  const host: InstanceHost = {
    listenHost: "0.0.0.0",
    startHint,
    isRunning,
    openGateways: (wired) => gateways.open(wired),
    async open({ name }, relayPort) {
      const [container, { port = 0 }] = [containerOf(service, name), programOf(service, name)];
      relayPorts[container] = relayPort;
      return {
        launch: () => claim.launch(container),
        refuseOutside: (isOn) => void (isOn ? claim.confined.add(container) : claim.confined.delete(container)),
        connect: () => connectTo(claim.stateOf(container)?.address, port),
        port: () => port,
        addressText: () => (isRunning(name) ? `port ${port}` : "its container, which is not running"),
        async close() {},
      };
    },
  };
  // A backend may itself wait for the load balancer, so only a drill waits for the backends.
  const targets = await openInstances(deps, { ...host, awaitsBackends: kind === "drill" }, request);
  const unwatch = deps.outside?.watch(() => {
    const hosts = [...claim.refusedHosts];
    claim.refusedHosts.clear();
    return hosts;
  });
  // Between drills nothing waits for a worker, which may download what it needs until it begins its work.
  if (kind === "load balancer" && deps.outside !== undefined) {
    const workers = request.placements.filter(({ name }) => programOf(service, name).protocol === "none");
    claim.onChange(() => {
      for (const { name } of workers) if (claim.working.includes(name)) claim.confined.add(name);
    });
  }
  let isDrilling = false;
  // A run that begins during a drill replaces one that had started, and the drill's faults may keep it from starting.
  const listStarted = (): readonly string[] =>
    targets
      .statuses()
      .filter(({ isReady }) => isReady || isDrilling)
      .map(({ name }) => containerOf(service, name));
  return {
    ...targets,
    notes: () => [...(targets.notes?.() ?? []), ...(request.isRestart === true ? [] : [notRestartedNote])],
    findGap: () => (claim.isLost ? "the drill lost control of the service's containers" : (claim.gap ?? gateways.gap)),
    async start(ending, balancerPort) {
      const id = Buffer.from(random.bytes(8)).toString("hex");
      await claim.acquire({ id, kind, balancerPort, relayPorts, gatewayPort: gateways.port }, listStarted);
      claim.ending.onEnd(() => claim.isLost && request.onLost?.(claim.refusal));
      if (request.isRestart === true) await killForRestart({ claim, kind, fleet: targets }, request, ending);
      await targets.start(ending, balancerPort);
      isDrilling = kind === "drill" && !ending.isOver;
      if (kind === "drill") await gateways.requireAll(ending);
    },
    async close() {
      await claim.release();
      unwatch?.();
      return targets.close();
    },
  };
}

/** `position` is that of the instance among those of its program. The first worker has the service's own name. */
function startHint({ compose, protocol, port, isViaEndpoint }: ServiceSpec, position: number): string {
  const name =
    protocol === "none" && position === 0 ? compose : `${compose}-${isViaEndpoint ? "others" : position + 1}`;
  const check = protocol === "tcp" ? "" : ", and respond to its `ready` path";
  const need = protocol === "none" ? "keep running" : `listen on 0.0.0.0:${port}${check}`;
  return `Its container must ${need}. Compose's command \`logs ${name}\` shows its output.`;
}

// Uses the containers of a Compose service as the instances of a deployment. The load balancer, the links and the
// relays run in this process, as for local instances. The container agent signals the containers, and sends their
// DynamoDB connections to the relays (protocol.ts).
import { connect, Socket } from "node:net";
import { socketOptions } from "@azimuth/harness/guard/real-listeners.ts";
import type { DeploymentRequest } from "../deployment.ts";
import { openInstances, type InstanceHost, type NetworkDeps, type Targets } from "../instances/real-instances.ts";
import { ContainerClaim, type CallAgent } from "./container-claim.ts";
import { Dependencies } from "./dependencies.ts";
import type { Claim, ZonedContainer } from "./protocol.ts";

export interface ContainerAccess {
  readonly call: CallAgent;
  readonly kind: Claim["kind"];
  /** Whether the instances start anew. Otherwise they are used as they run. */
  readonly restarts: boolean;
  /** The other services that must run in a zone. The agent knows only those that have started. */
  readonly dependencies: readonly ZonedContainer[];
}

export async function openContainers(
  deps: NetworkDeps, { call, kind, restarts, dependencies: expected }: ContainerAccess, request: DeploymentRequest,
): Promise<Targets> {
  const { clock, random } = deps;
  const { service: { compose, port = 0, startupMs }, placements, evidence, report } = request;
  const claim = new ContainerClaim(clock, call);
  const dependencies = new Dependencies({ clock, evidence, claim }, placements[0]?.region ?? "", expected);
  const relayPorts: Record<string, number> = {};
  const host: InstanceHost = {
    listenHost: "0.0.0.0",
    startHint: () => `An instance must listen on 0.0.0.0:${port}, and respond to its \`ready\` path. ` +
      `\`docker compose logs ${compose}-1\` shows the output of the first.`,
    async open({ name }, relayPort) {
      relayPorts[name] = relayPort;
      return {
        launch: () => claim.launch(name), connect: () => connectTo(claim.stateOf(name)?.address, port),
        addressText: () => (claim.stateOf(name)?.run ? `port ${port}` : "its container, which is not running"),
        async close() {},
      };
    },
  };
  const targets = await openInstances(deps, host, request);
  return {
    ...targets,
    dependencies: () => dependencies.placements,
    findGap: () => (claim.isLost ? "the drill lost control of the service's containers"
      : claim.gap ?? dependencies.gap),
    async start(ending, balancerPort) {
      await claim.acquire({ id: Buffer.from(random.bytes(8)).toString("hex"), kind, balancerPort, relayPorts });
      claim.ending.onEnd(() => claim.isLost && request.onLost?.());
      if (restarts || request.isRestart === true) {
        await Promise.all(placements.map(({ name }) => claim.act(name, "kill")));
      }
      await targets.start(ending, balancerPort);
      // A dependency may itself wait for the load balancer, so only a drill waits for it.
      if (kind === "drill") await dependencies.requireRunning(ending, startupMs, report);
    },
    inject(fault) {
      const parts = [targets.inject(fault), dependencies.inject(fault)];
      return {
        instances: parts.flatMap(({ instances }) => instances),
        end: async (ending) => void await Promise.all(parts.map((part) => part.end(ending))),
      };
    },
    async close() {
      await claim.release();
      await dependencies.close();
      return targets.close();
    },
  };
}

function connectTo(host: string | null | undefined, port: number): Socket {
  return host ? connect({ ...socketOptions, host, port }) : new Socket().destroy(new Error("no container runs"));
}

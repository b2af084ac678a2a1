// Lets the product's own planned stop (`performStop`) act on a simulated cluster. The operator reaches each node as a
// real one reaches its admin port, which no fault of the network affects.
import type { Readiness, StopPermission } from "@azimuth/operator/hosting/readiness.ts";
import type { StoppableCluster, TargetProcess } from "@azimuth/operator/stops/perform-stop.ts";
import type { StorageNode } from "@azimuth/storage-node/storage-node.ts";
import type { World } from "./world.ts";

/** Stops or restarts the processes of a place, and resolves when they are down. */
export type Interrupt = (action: "stop" | "restart", place: string, forMs?: number) => Promise<void>;

const responseMsMax = 8000;

export function stoppableWorld(world: World, interrupt: Interrupt): StoppableCluster {
  return {
    clock: { now: () => world.now(), after: (delayMs, callback) => world.wake(delayMs, callback) },
    resolve: (place) => Promise.resolve({ place, processes: processesIn(world, place) }),
    ask: (command) => askToStop(world, command),
    async act(action, place, { forMs } = {}) {
      // A simulated fault keeps its processes down until it ends. No restart starts any, so none needs `only`.
      if (action !== "start") await interrupt(action, place, forMs);
      return { status: 200, body: {} };
    },
    readinessProblem: (name) => readinessProblemOf(world, name),
  };
}

/** Returns the nodes and routers with this name or in this zone; all of them without a place. */
export function processesIn(world: World, place?: string): readonly (TargetProcess & { readonly zone: string })[] {
  const nodes = [...world.nodes.values()].filter(({ isRemoved }) => !isRemoved);
  return [
    ...nodes.map(({ member: { name, zone } }) => ({ name, zone, kind: "storage-node" as const })),
    ...[...world.routers.values()].map(({ name, zone }) => ({ name, zone, kind: "request-router" as const })),
  ]
    .filter(({ name, zone }) => place === undefined || name === place || zone === place)
    .map((member) => {
      const clock = world.clockOf(member.name);
      return { ...member, state: clock === undefined ? "down" : clock.isPaused ? "paused" : "serving" };
    });
}

/** Asks one node after the other, because one may be cut off from the control plane. */
async function askToStop(world: World, command: Parameters<StoppableCluster["ask"]>[0]): Promise<StopPermission> {
  let permission: StopPermission = { mayStop: false, reason: "No storage node responds." };
  for (const name of world.nodes.keys()) {
    const answer = await askNode<StopPermission>(world, name, ({ probes }, done) => probes.askToStop(command, done));
    permission = answer ?? permission;
    if (answer !== undefined && (answer.mayStop || answer.isUndecided !== true)) break;
  }
  return permission;
}

/** Returns a sentence unless the process is ready. */
export async function readinessProblemOf(world: World, name: string): Promise<string | undefined> {
  const router = world.routers.get(name)?.life;
  const readiness =
    router?.clock.isPaused === false
      ? router.router.readiness()
      : await askNode<Readiness>(world, name, ({ probes }, done) => probes.readiness(done));
  if (readiness === undefined) return `${name} does not respond.`;
  return readiness.ready ? undefined : `${name} is not ready. ${readiness.reason}`;
}

/** Resolves with undefined if the node is down or paused, or does not respond in time. */
export function askNode<Result>(
  world: World,
  name: string,
  ask: (node: StorageNode, done: (result: Result) => void) => void,
  timeoutMs = responseMsMax,
): Promise<Result | undefined> {
  const life = world.nodes.get(name)?.life;
  if (life === undefined || life.clock.isPaused) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    world.wake(timeoutMs, () => resolve(undefined));
    life.clock.run(() => ask(life.node, resolve));
  });
}

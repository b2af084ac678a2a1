// Performs the operators' tasks in the scenario `operations`, with the requests that the command line sends. An
// operator repeats a refused request until it is accepted, and takes no precaution of their own: only the cluster's
// checks stand between a task and the clients.
import type { NodeAction } from "@azimuth/cluster/control/commands.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { performStop, type StopRefusal } from "@azimuth/operator/stops/perform-stop.ts";
import type { NodeResponse } from "@azimuth/storage-node/node-request.ts";
import { groupsOf, mentions } from "../checks/health.ts";
import { numberOf } from "../faults/departures.ts";
import type { DrillFaults, InjectedFault } from "../faults/drill-faults.ts";
import type { Operator } from "../world/operator.ts";
import { askNode, processesIn, readinessProblemOf, stoppableWorld } from "../world/stoppable-world.ts";
import type { World } from "../world/world.ts";
import type { Task } from "./operations-plan.ts";
import type { SteadyLoad } from "./steady-load.ts";

export interface MaintenanceDeps {
  readonly world: World;
  readonly operator: Operator;
  readonly random: Random;
  readonly load: SteadyLoad;
  /** Applies stops and shifts. The faults share it, so that the end of one does not start a stopped process. */
  readonly effects: DrillFaults;
  /** Whether nodes stop without asking, as with --force. */
  readonly forcesStops: boolean;
  hasFaults(): boolean;
}

const pollMs = 200;
const askAgainMs = 1000;
/** The time that a real node has to hand over its leaderships at SIGTERM. */
const handOverMsMax = 5000;
const restartMs = 300;
/** The least and the most time for which a stop or a shift lasts. The latter outlasts all attempts of a request. */
const [holdMsMin, holdMsMax] = [4500, 20_000];
/** The time that the cluster gets to notice a fault before it is asked for a stop. */
const noticeMs = 2000;

/** Returns the name of the probe that counts the tasks of a kind that were completed while a fault was active. */
function completedProbe(kind: Task["kind"]): string {
  return `an operation was completed during a fault: ${kind}`;
}

/** The probes that a batch of seeds must reach. A cluster that refused everything during a fault would miss them. */
export const expectedOfOperations: readonly string[] = (
  ["add-node", "drain", "undo", "remove-node", "stop", "restart", "rolling-restart", "shift"] as const
).map(completedProbe);

export class Maintenance {
  /** What each unfinished task waits for. */
  readonly waitingByTask = new Map<Task, string>();
  readonly #deps: MaintenanceDeps;
  /** The stops that are being decided, or are granted and whose nodes have not caught up since. */
  #openStops = 0;
  #stops = 0;
  #dueFaults = 0;
  #faultBeganAt = -Infinity;

  constructor(deps: MaintenanceDeps) {
    this.#deps = deps;
  }

  /** Calls `begin` as soon as no stop is open, and holds new ones back until then. */
  async betweenStops(begin: () => void): Promise<void> {
    this.#dueFaults++;
    await this.#until(() => this.#openStops === 0);
    this.#dueFaults--;
    this.#faultBeganAt = this.#deps.world.now();
    begin();
  }

  async perform(tasks: readonly Task[]): Promise<void> {
    const { world } = this.#deps;
    for (const task of tasks) {
      world.note("operator", `begins ${JSON.stringify(task)}`);
      this.waitingByTask.set(task, "its completion");
      const isComplete = await this.#perform(task);
      this.waitingByTask.delete(task);
      world.note("operator", `ends ${JSON.stringify(task)}`);
      if (isComplete) this.#count(task);
    }
  }

  #count({ kind }: Task): void {
    if (this.#deps.hasFaults()) probe(completedProbe(kind));
  }

  /** Returns whether the task is to be counted as completed. */
  async #perform(task: Task): Promise<boolean> {
    const { world, operator } = this.#deps;
    switch (task.kind) {
      case "pause":
        await world.sleep(task.ms);
        return false;
      case "add-node":
        world.addNode({ name: task.node, zone: task.zone, endpoint: `${task.node}:1` });
        world.startNode(task.node);
        await this.#until(() => numberOf(operator.map(), task.node) !== undefined);
        return true;
      case "drain": {
        await this.#request(task, "drain");
        const isEmpty = (): boolean => !mentions(operator.map(), numberOf(operator.map(), task.node) ?? NaN);
        const deadline = world.now() + (task.forMs ?? Infinity);
        await this.#until(() => isEmpty() || world.now() >= deadline);
        return isEmpty();
      }
      case "undo":
        await this.#request(task, "use");
        await this.#until(() => groupsOf(operator.map()).every(({ replacing }) => replacing === undefined));
        return true;
      case "remove-node":
        await this.#request(task, "remove");
        world.removeNode(task.node);
        return true;
      case "shift": {
        const shift = this.#deps.effects.inject({ kind: "shift", target: task.target });
        await this.#hold();
        await this.#until(() => !hasLeader(world, task.target));
        shift?.end();
        return true;
      }
      case "stop":
      case "restart":
        return this.#stop(task, task.target);
      case "rolling-restart":
        // Most faults hold up one of its steps until they end, so each restart of a node counts.
        for (const { name, kind } of processesIn(world)) {
          if ((await this.#stop(task, name)) && kind === "storage-node") this.#count(task);
        }
        return false;
    }
  }

  /** Repeats an action on a node until the control plane accepts it. */
  async #request(task: Task & { readonly node: string }, action: NodeAction): Promise<void> {
    const { world, random } = this.#deps;
    for (; ; await world.sleep(askAgainMs)) {
      const asked = random.pick([...world.nodes.keys()].filter((name) => world.isUp(name)));
      const response = await askNode<NodeResponse>(world, asked, (node, done) =>
        node.action({ name: task.node, action }, done),
      );
      // An earlier attempt may have removed the node.
      if (response?.status === 200 || (response?.status === 404 && action === "remove")) break;
      this.#waits(task, JSON.stringify(response?.json ?? `${asked} does not respond`));
    }
    this.waitingByTask.set(task, "its completion");
  }

  /** Stops the running processes of a target once that is permitted, and starts them again. Returns whether any ran. */
  async #stop(task: Task, target: string): Promise<boolean> {
    const { world, forcesStops: force } = this.#deps;
    const action = task.kind === "stop" ? "stop" : "restart";
    const request = { action, target, force, holder: `stop-${this.#stops++}` } as const;
    let stopped: readonly InjectedFault[] = [];
    const start = (): void => stopped.forEach(({ end }) => end());
    const cluster = stoppableWorld(world, async () => {
      stopped = await this.#shutDown(target);
      if (action === "restart") await world.sleep(restartMs).then(start);
    });
    for (; ; await world.sleep(askAgainMs)) {
      await this.#until(() => this.#dueFaults === 0 && world.now() >= this.#faultBeganAt + noticeMs);
      this.#openStops++;
      const { status, body } = await performStop(cluster, request);
      if (status === 200) break;
      this.#openStops--;
      this.#waits(task, (body as StopRefusal).error);
    }
    if (action === "stop") await this.#hold().then(start);
    void this.#awaitReadiness(stopped.flatMap(({ names }) => names)).then(() => this.#openStops--);
    return stopped.length > 0;
  }

  /** Ends the running processes of a target as SIGTERM does. They stay down until their faults are ended. */
  async #shutDown(target: string): Promise<readonly InjectedFault[]> {
    const { world, effects, load } = this.#deps;
    const running = processesIn(world, target).filter(({ state }) => state === "serving");
    const stops = running.map(async ({ name }) => {
      await askNode<void>(world, name, (node, done) => node.drain(done), handOverMsMax);
      const stop = effects.injectInto({ processes: [name] }, { kind: "stop", target: name });
      load.balancer.noteCrashes();
      return stop ?? [];
    });
    return (await Promise.all(stops)).flat();
  }

  async #awaitReadiness(names: readonly string[]): Promise<void> {
    const { world } = this.#deps;
    for (const name of names) {
      while (world.isUp(name) && (await readinessProblemOf(world, name)) !== undefined) await world.sleep(askAgainMs);
    }
  }

  /** Lets a stop or a shift last until it is clear whether requests fail. */
  async #hold(): Promise<void> {
    const { world, load } = this.#deps;
    const deadline = world.now() + holdMsMax;
    await world.sleep(holdMsMin);
    await this.#until(() => !load.isStalled || world.now() >= deadline);
  }

  #waits(task: Task, reason: string): void {
    if (this.waitingByTask.get(task) !== reason) this.#deps.world.note("operator", `waits to ${task.kind}: ${reason}`);
    this.waitingByTask.set(task, reason);
  }

  async #until(isMet: () => boolean): Promise<void> {
    while (!isMet()) await this.#deps.world.sleep(pollMs);
  }
}

function hasLeader(world: World, zone: string): boolean {
  return [...world.nodes.values()].some(
    ({ member, life }) => member.zone === zone && life?.node.status().groups.some(({ role }) => role === "leader"),
  );
}

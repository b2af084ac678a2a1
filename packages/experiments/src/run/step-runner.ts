// Performs the steps of a run at their virtual times: the faults of the catalog, and the changes of nodes. A target
// such as a leader is resolved when its step begins.
import { nodeActionCommand } from "@azimuth/cluster/control/commands.ts";
import type { NodeStep } from "@azimuth/drills/spec/drill.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { describeFault, isNetworkFault } from "@azimuth/faults/fault-names.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { nextNodeName, zoneNames } from "@azimuth/model/topology.ts";
import { DrillFaults } from "@azimuth/simulation/faults/drill-faults.ts";
import type { Point } from "../plan/experiment.ts";
import { parseTarget } from "../plan/targets.ts";
import type { ClusterWatch } from "./cluster-watch.ts";
import { isRequestFault, type FaultEvidence } from "./fault-evidence.ts";
import { greatest, inspectControlPlane } from "./inspect-groups.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

/** A step that has begun, with virtual times. A change of nodes ends at once. */
export interface StepSpan {
  readonly description: string;
  readonly isFault: boolean;
  readonly began: number;
  ended: number;
}

export class StepRunner {
  readonly spans: StepSpan[] = [];
  /** A sentence for each step that could not be performed. */
  readonly problems: string[] = [];
  /** The nodes whose data a step has destroyed or corrupted. */
  readonly damagedNodes = new Set<string>();
  readonly #cluster: SimulatedCluster;
  readonly #watch: ClusterWatch;
  readonly #evidence: FaultEvidence;
  readonly #random: Random;
  readonly #faults: DrillFaults;
  /** The shutdowns whose nodes are still handing over their partitions. */
  readonly #waiting = new Set<StepSpan>();

  constructor(cluster: SimulatedCluster, watch: ClusterWatch, evidence: FaultEvidence, random: Random) {
    this.#cluster = cluster;
    this.#watch = watch;
    this.#evidence = evidence;
    this.#random = random.split("targets");
    this.#faults = new DrillFaults(cluster.world, random.split("faults"));
  }

  /** Schedules the steps from now on. */
  start({ faults, nodeSteps }: Point): void {
    const { world } = this.#cluster;
    // A step that begins as another ends must find the cluster healed, so it comes last in that instant.
    const schedule = (atMs: number, perform: () => void): void => void world.wake(atMs, () => world.wake(0, perform));
    for (const step of nodeSteps) schedule(step.atMs, () => this.#changeNodes(step));
    for (const step of faults) schedule(step.atMs, () => this.#beginFault(step));
  }

  /** Ends the faults that are still active. */
  stop(): void {
    this.#faults.stop();
    for (const { description } of this.#waiting) {
      this.problems.push(`The step "${description}" did not complete its handover of leaders.`);
    }
    this.#waiting.clear();
  }

  #beginFault({ fault, isOptional }: Point["faults"][number]): void {
    const { world, balancer } = this.#cluster;
    const { names, peers } = this.#resolveSides(fault);
    if (names.length === 0) return;
    const span = this.#addSpan(withNames(describeFault(fault), fault.target, names), true);
    const otherSide = (peers ?? this.#processesOf({ kind: "all" })).filter((name) => !names.includes(name));
    if (isNetworkFault(fault.kind) && otherSide.length === 0) {
      this.problems.push(`The step "${span.description}" found no link to affect.`);
    }
    if (fault.kind === "wipe" || fault.kind === "corrupt") for (const name of names) this.damagedNodes.add(name);
    const affectsNodes = !isRequestFault(fault) && fault.kind !== "shift";
    if (affectsNodes) this.#watch.noteAffected(names);
    this.#waiting.add(span);
    const inject = (): void => {
      if (!this.#waiting.delete(span)) return;
      this.#evidence.read();
      const injected = this.#faults.injectInto({ processes: names, peers }, fault, () => {
        span.ended = world.now();
        if (affectsNodes) this.#watch.noteHealed(names);
      });
      if (injected === undefined) this.problems.push(`The step "${span.description}" found no process to affect.`);
      else if (isRequestFault(fault) && isOptional !== true) {
        this.#evidence.watch({ fault, description: span.description, processes: injected.names });
      }
      balancer.noteCrashes();
      this.#watch.sample();
    };
    if (fault.kind === "stop" || fault.kind === "restart") void this.#transferLeaders(names).then(inject);
    else inject();
  }

  /** Resolves `target` and `from`. A follower or a random node is chosen last, and outside the other side. */
  #resolveSides(fault: FaultSpec): { readonly names: readonly string[]; readonly peers?: readonly string[] } {
    const from = "from" in fault ? fault.from : undefined;
    if (from === undefined) return { names: this.#resolve(fault.target) };
    if (["follower", "random"].includes(parseTarget(fault.target).kind)) {
      const peers = this.#resolve(from);
      return { names: this.#resolve(fault.target, peers), peers };
    }
    const names = this.#resolve(fault.target);
    return { names, peers: this.#resolve(from, names) };
  }

  /** Lets the running nodes among the processes hand over their partitions, as they do at SIGTERM. */
  async #transferLeaders(names: readonly string[]): Promise<void> {
    const lives = names.flatMap((name) => this.#cluster.world.nodes.get(name)?.life ?? []);
    await Promise.all(lives.filter(({ clock }) => !clock.isPaused)
      .map(({ clock, node }) => new Promise<void>((resolve) => clock.run(() => node.drain(resolve)))));
  }

  #changeNodes({ change, target, count }: NodeStep): void {
    const { world } = this.#cluster;
    const names = change === "add" ? Array.from({ length: count }, () => this.#addNode(target))
      : this.#resolve(target).filter((name) => world.nodes.has(name));
    if (names.length === 0) return void this.problems.push(`The step "node: ${change}" found no node to affect.`);
    const participle = { add: "added", drain: "drained", lose: "lost" }[change];
    this.#addSpan(`${names.join(", ")} ${names.length === 1 ? "is" : "are"} ${participle}`, false);
    if (change === "drain") for (const name of names) this.#drain(name);
    if (change !== "lose") return;
    this.#watch.noteAffected(names);
    for (const name of names) {
      this.damagedNodes.add(name);
      world.removeNode(name);
    }
    this.#watch.sample();
  }

  /** Adds a node to the given zone, or else to the one with the fewest. Returns its name. */
  #addNode(given: string | undefined): string {
    const { world, settings } = this.#cluster;
    const machines = [...world.nodes.values()];
    const sizeOf = (zone: string): number =>
      machines.filter(({ member, isRemoved }) => member.zone === zone && !isRemoved).length;
    const zone = given ?? greatest(zoneNames(settings.zones), (each) => -sizeOf(each)) as string;
    const name = nextNodeName(machines.map(({ member }) => member));
    world.addNode({ name, zone, endpoint: `${name}:1` });
    world.startNode(name);
    return name;
  }

  #drain(name: string): void {
    this.#cluster.operator.send(nodeActionCommand(name, "drain"), (outcome) => {
      const reason = outcome === undefined ? "The control plane did not respond." : outcome.refused?.message;
      if (reason !== undefined) this.problems.push(`${name} could not be drained. ${reason}`);
    });
  }

  #addSpan(description: string, isFault: boolean): StepSpan {
    const now = this.#cluster.world.now();
    const span = { description, isFault, began: now, ended: now };
    this.spans.push(span);
    return span;
  }

  /** Returns the processes of a target, and notes a problem if there are too few. */
  #resolve(text: string | undefined, taken?: readonly string[]): readonly string[] {
    this.#watch.sample();
    const target = parseTarget(text);
    const names = this.#processesOf(target, taken);
    const wanted = target.kind === "random" ? target.count : 1;
    if (names.length < wanted) this.problems.push(`The target "${text}" did not exist when its step began.`);
    return names;
  }

  #processesOf(target: ReturnType<typeof parseTarget>, taken: readonly string[] = []): readonly string[] {
    const { world } = this.#cluster;
    const { groups } = this.#watch;
    const nodes = [...world.nodes.values()].filter(({ isRemoved }) => !isRemoved).map(({ member }) => member);
    const processes = [...nodes, ...world.routers.values()];
    const isFree = (name: string): boolean => !taken.includes(name);
    const ledBy = (node: string): number => groups.filter(({ leader }) => leader?.node === node).length;
    const best = (names: readonly string[], score: (node: string) => number): readonly string[] =>
      [greatest(this.#random.shuffle([...new Set(names)]), score) ?? []].flat();
    switch (target.kind) {
      case "all":
        return processes.map(({ name }) => name);
      case "named":
        return processes.filter(({ name, zone }) => [name, zone].includes(target.name)).map(({ name }) => name);
      case "random":
        return this.#random.shuffle(nodes.map(({ name }) => name).filter((name) => world.isUp(name) && isFree(name)))
          .slice(0, target.count);
      case "leader":
        return best(groups.flatMap(({ leader }) => leader?.node ?? []), ledBy);
      case "follower": {
        const followers = groups.flatMap(({ connected, leader }) => connected.filter((each) => each !== leader));
        return best(followers.map(({ node }) => node).filter(isFree), (node) => -ledBy(node));
      }
      case "control-leader":
        return [inspectControlPlane(this.#cluster)?.leader?.node ?? []].flat();
    }
  }
}

function withNames(description: string, target: string | undefined, names: readonly string[]): string {
  return ["named", "all"].includes(parseTarget(target).kind) ? description : `${description} (${names.join(", ")})`;
}

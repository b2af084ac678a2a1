// Performs the steps of a run at their virtual times: the faults of the catalog, and the `node` steps. A target
// such as a leader is resolved when its step begins. A step that follows an operation begins when that has finished.
import { withStartTimes } from "@azimuth/drills/spec/drill.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { describeFault, isNetworkFault, isRequestFault } from "@azimuth/faults/fault-names.ts";
import { rampOf } from "@azimuth/faults/ramp.ts";
import { isChosenTarget, otherSideOf, resolveSides, type ResolvedSides } from "@azimuth/faults/targets.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { zoneNames } from "@azimuth/model/topology.ts";
import { describeProgress, type OperationKind } from "@azimuth/operator/operations/operation.ts";
import type { ClusterView } from "@azimuth/runs/cluster/cluster-view.ts";
import type { ClusterWatch } from "@azimuth/runs/cluster/cluster-watch.ts";
import { describeNodeStep, sideOfNewNode, targetsOf, type NodeStep } from "@azimuth/runs/cluster/node-steps.ts";
import { performOperation } from "@azimuth/runs/cluster/perform-operation.ts";
import { keyEffectsOf, type KeyEffects } from "@azimuth/runs/measures/delayed-keys.ts";
import type { StepSpan } from "@azimuth/runs/record/run-record.ts";
import { describeClientStep, type ClientStep } from "@azimuth/runs/script/client-steps.ts";
import { DrillFaults } from "@azimuth/simulation/faults/drill-faults.ts";
import type { Interrupt } from "@azimuth/simulation/world/stoppable-world.ts";
import type { ClusterStep, Point } from "../plan/experiment.ts";
import type { DrawnStep } from "../plan/random-faults.ts";
import type { ClientSpan } from "../script/client-faults.ts";
import type { FaultEvidence } from "./fault-evidence.ts";
import { viewOf } from "./inspect-groups.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { simulatedOperations } from "./simulated-operations.ts";

export class StepRunner {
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
  readonly #spans: StepSpan[] = [];
  readonly #injected: InjectedFault[] = [];
  readonly #begunFaults: ClusterStep[] = [];
  #clientSteps: readonly ClientStep[] = [];
  #began = 0;
  /** The `node` steps that are scheduled or in progress. */
  readonly #operating = new Set<NodeStep>();
  readonly #undoneAtByNode = new Map<string, number>();
  /** The time at which the last of the steps that have been scheduled ends, as far as that is known. */
  lastEnd = 0;

  constructor(cluster: SimulatedCluster, watch: ClusterWatch, evidence: FaultEvidence, random: Random) {
    this.#cluster = cluster;
    this.#watch = watch;
    this.#evidence = evidence;
    this.#random = random.split("targets");
    this.#faults = new DrillFaults(cluster.world, random.split("faults"), { reconnectsOneWay: true });
  }

  /** The steps that have taken effect, in the order of their beginnings. */
  get spans(): readonly (StepSpan | ClientSpan)[] {
    return [...this.#spans, ...this.#clientSpans].toSorted((one, other) => one.began - other.began);
  }

  get isOperating(): boolean {
    return this.#operating.size > 0;
  }

  get #clientSpans(): readonly ClientSpan[] {
    return this.#cluster.script?.faults.spans ?? [];
  }

  /** The faults that have taken effect, each aimed at the call that it has met. */
  get effectiveFaults(): readonly DrawnStep[] {
    const ofClients = this.#clientSpans.map(({ pinned }) => pinned);
    return [...this.#begunFaults, ...ofClients].toSorted((one, other) => one.atMs - other.atMs);
  }

  /** Schedules the steps from now on. Random ones must have been drawn. */
  start(point: Point): void {
    const { simulatedSteps = [] } = point;
    const { world, script } = this.#cluster;
    this.#began = world.now();
    this.#clientSteps = simulatedSteps.filter((step) => step.kind !== "random");
    this.#scheduleFollowers(point, undefined);
    for (const step of this.#clientSteps) this.#schedule(step.atMs, () => script?.faults.begin(step));
  }

  /** Schedules the steps that follow the `node` step that has just ended, or without one those that follow none. */
  #scheduleFollowers(point: Point, position: number | undefined): void {
    const { world } = this.#cluster;
    const { atMs: fromMs = 0, forMs = 0 } = point.nodeSteps[position ?? -1] ?? {};
    const delayOf = ({ atMs }: NodeStep | ClusterStep): number => atMs - fromMs - forMs;
    for (const [own, step] of point.nodeSteps.entries()) {
      if (step.follows !== position) continue;
      this.#operating.add(step);
      this.#schedule(delayOf(step), () =>
        this.#changeNodes(step, (hasFinished) => {
          this.lastEnd = Math.max(this.lastEnd, world.now());
          if (hasFinished) this.#scheduleFollowers(point, own);
          this.#operating.delete(step);
        }),
      );
    }
    for (const { follows, ...step } of point.faults) {
      if (follows !== position) continue;
      const delayMs = delayOf(step);
      this.lastEnd = Math.max(
        this.lastEnd,
        world.now() + (withStartTimes([{ ...step, atMs: delayMs }])[0]?.endMs ?? 0),
      );
      const atMs = position === undefined ? step.atMs : Math.ceil(world.now() - this.#began + delayMs);
      this.#schedule(delayMs, () => {
        this.#beginFault(step.fault, {
          isOptional: step.isOptional,
          onBegun: () => this.#begunFaults.push({ ...step, atMs }),
        });
      });
    }
  }

  /** A step that begins as another ends must find the cluster healed, so it comes last in that instant. */
  #schedule(delayMs: number, perform: () => void): void {
    const { world } = this.#cluster;
    world.wake(delayMs, () => world.wake(0, perform));
  }

  /** Ends the faults that are still active. */
  stop(): void {
    this.#faults.stop();
    this.#cluster.script?.stopFaults();
    const effective = new Set(this.#clientSpans.map(({ step }) => step));
    for (const step of this.#clientSteps.filter((each) => each.isOptional !== true && !effective.has(each))) {
      const previous = step.follows === undefined ? "" : ` that follows a call of the kind ${step.follows}`;
      const missing = (step.after ?? step.before) === undefined ? "request or running client" : `such call${previous}`;
      this.problems.push(`The step "${describeClientStep(step)}" found no ${missing}.`);
    }
    for (const { description } of this.#waiting) {
      this.problems.push(`The step "${description}" did not complete its handover of leaders.`);
    }
    this.#waiting.clear();
  }

  #beginFault(fault: FaultSpec, { isOptional = false, onBegun, onInjected }: FaultOptions): void {
    const { world, balancer } = this.#cluster;
    const view = this.look();
    const sides = this.#resolve(view, fault);
    const { names, peers } = sides;
    if (names.length === 0) return onInjected?.();
    onBegun?.();
    const span = this.#addSpan(withNames(describeFault(fault), fault.target, names), true, keyEffectsOf(fault));
    if (isNetworkFault(fault.kind) && otherSideOf(view, sides).length === 0) {
      this.problems.push(`The step "${span.description}" found no link to affect.`);
    }
    if (fault.kind === "wipe" || fault.kind === "corrupt") for (const name of names) this.damagedNodes.add(name);
    const affectsNodes = !isRequestFault(fault) && fault.kind !== "shift";
    if (affectsNodes) this.#watch.noteAffected(world.now(), names, fault);
    this.#waiting.add(span);
    const inject = (): void => {
      if (!this.#waiting.delete(span)) return;
      this.#evidence.read();
      // A script's failure may end the run before the fault.
      span.ended = world.now() + (fault.forMs ?? 0);
      const injected = this.#faults.injectInto({ processes: names, peers }, fault, () => {
        span.ended = world.now();
        this.look();
        if (affectsNodes) this.#watch.noteHealed(world.now(), names);
      });
      if (injected === undefined) this.problems.push(`The step "${span.description}" found no process to affect.`);
      else this.#evidence.watch({ fault, span, isOptional }, injected.names);
      this.#injected.push({ fault, span, since: world.now(), names: [...names], peers: [...otherSideOf(view, sides)] });
      balancer.noteCrashes();
      this.look();
      onInjected?.();
    };
    if (fault.kind === "stop" || fault.kind === "restart") void this.#transferLeaders(names).then(inject);
    else inject();
  }

  /** Applies the active faults to a new node that is within their target, or on the other side of a network fault. */
  #extendFaults(name: string): void {
    const { world } = this.#cluster;
    const zone = world.nodes.get(name)?.member.zone;
    for (const { fault, span, since, names, peers } of this.#injected) {
      const elapsedMs = world.now() - since;
      const side = sideOfNewNode(fault, zone);
      if (elapsedMs >= (fault.forMs ?? Infinity) || side === undefined) continue;
      const isTarget = side === "target";
      const ramp = rampOf(fault);
      if (elapsedMs < (ramp?.rampUpMs ?? 0)) {
        this.problems.push(
          `The step "${span.description}" cannot affect ${name}; add the node before or after its ramp-up.`,
        );
        continue;
      }
      const rest = {
        ...fault,
        ...(ramp && { rampUpMs: 0 }),
        ...(fault.forMs !== undefined && { forMs: fault.forMs - elapsedMs }),
      };
      this.#faults.injectInto(isTarget ? { processes: [name], peers } : { processes: names, peers: [name] }, rest);
      (isTarget ? names : peers).push(name);
    }
  }

  /** Lets the running nodes among the processes hand over their partitions, as they do at SIGTERM. */
  async #transferLeaders(names: readonly string[]): Promise<void> {
    const lives = names.flatMap((name) => this.#cluster.world.nodes.get(name)?.life ?? []);
    await Promise.all(
      lives
        .filter(({ clock }) => !clock.isPaused)
        .map(({ clock, node }) => new Promise<void>((resolve) => clock.run(() => node.drain(resolve)))),
    );
  }

  #changeNodes(step: NodeStep, done: (hasFinished: boolean) => void): void {
    const { world, settings } = this.#cluster;
    const { change } = step;
    const { names, problems } = targetsOf(step, zoneNames(settings.zones), this.look(), this.#random);
    this.problems.push(...problems);
    if (names.length === 0 && change !== "rolling-restart") return done(true);
    if (change !== "lose") return void this.#operate({ ...step, change }, names).then(done);
    this.#evidence.watch({ span: this.#addSpan(describeNodeStep(step, names), false) });
    this.#watch.noteAffected(world.now(), names, step);
    for (const name of names) {
      this.damagedNodes.add(name);
      world.removeNode(name);
    }
    this.look();
    done(true);
  }

  /** Resolves with whether the operation has finished, or a later step has undone it. */
  async #operate(step: NodeStep & { readonly change: OperationKind }, targets: readonly string[]): Promise<boolean> {
    const { world } = this.#cluster;
    const { change } = step;
    const names = change === "add" ? [] : [...targets];
    const span: StepSpan = this.#addSpan(describeNodeStep(step, names), false);
    this.#evidence.watch({ span });
    for (const name of change === "undo" ? names : []) this.#undoneAtByNode.set(name, world.now());
    const isUndone = (): boolean =>
      change === "drain" && names.some((name) => (this.#undoneAtByNode.get(name) ?? 0) > span.began);
    const interrupt: Interrupt = (kind, target, forMs) =>
      new Promise((onInjected) =>
        this.#beginFault({ kind, target, ...(forMs !== undefined && { forMs }) }, { onInjected, isOptional: true }),
      );
    const end = await performOperation(
      {
        cluster: simulatedOperations(this.#cluster, interrupt),
        now: () => world.now(),
        wait: (ms) => new Promise<void>((resolve) => world.wake(ms, resolve)),
        findCancellation: () => (isUndone() ? "A later step undid it." : undefined),
        onProgress: () => {},
        onProcess: (name) => {
          if (change !== "add") return;
          names.push(name);
          this.#extendFaults(name);
        },
      },
      { ...step, id: `step ${this.#spans.length}`, targets },
    );
    Object.assign(span, { description: describeNodeStep(step, names), ended: world.now() });
    if (end.state === "finished" || isUndone()) return true;
    this.problems.push(`${describeProgress({ change, target: names.join(", ") || undefined }, end)}.`);
    return false;
  }

  #addSpan(description: string, isFault: boolean, effects?: KeyEffects): StepSpan {
    const now = this.#cluster.world.now();
    const span = { description, isFault, ...effects, began: now, ended: now };
    this.#spans.push(span);
    return span;
  }

  /** Resolves the targets of a step, and notes a problem if one has too few processes. */
  #resolve(view: ClusterView, step: FaultSpec): ResolvedSides {
    const sides = resolveSides(view, step, this.#random);
    this.problems.push(...sides.problems);
    return sides;
  }

  /** Samples the cluster, and returns its state. */
  look(): ClusterView {
    const view = viewOf(this.#cluster);
    this.#watch.sample(this.#cluster.world.now(), view, this.#cluster.machines.snapshotBytes);
    return view;
  }
}

interface InjectedFault {
  readonly fault: FaultSpec;
  readonly span: StepSpan;
  readonly since: number;
  /** The processes of the target and of the other side, including the nodes that were added later. */
  readonly names: string[];
  readonly peers: string[];
}

interface FaultOptions {
  readonly isOptional?: boolean | undefined;
  readonly onBegun?: () => void;
  /** Is called when the processes have handed over their partitions, and the fault has taken effect. */
  readonly onInjected?: () => void;
}

function withNames(description: string, target: string | undefined, names: readonly string[]): string {
  return isChosenTarget(target) ? `${description} (${names.join(", ")})` : description;
}

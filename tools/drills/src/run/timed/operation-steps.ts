// Runs the `node` steps of a drill on a real cluster, logs them beside its faults, and undoes its drains at the end. An
// operation that does not finish ends the steps, because the later ones may depend on it. The drill is still judged.
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { describeFault, nameOf } from "@azimuth/faults/fault-names.ts";
import { isChosenTarget } from "@azimuth/faults/targets.ts";
import { listText } from "@azimuth/foundation/text/words.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import {
  advance,
  beginCourse,
  describeProgress,
  type OperationKind,
  type OperationProgress,
} from "@azimuth/operator/operations/operation.ts";
import {
  affectsRouters,
  describeNodeStep,
  sideOfNewNode,
  targetsOf,
  type NodeChange,
} from "@azimuth/runs/cluster/node-steps.ts";
import type { OperationAccess } from "@azimuth/runs/cluster/operation-access.ts";
import { performOperation, type OperatedCluster } from "@azimuth/runs/cluster/perform-operation.ts";
import { nodeChangesIn, type Drill } from "../../spec/drill.ts";
import type { DrillDeps } from "../drill-deps.ts";
import type { ClusterContext } from "./cluster-steps.ts";
import { faultSlackMs } from "./correct-faults.ts";
import { loggedOperation } from "./seen-operations.ts";

interface Context extends ClusterContext {
  /** Cuts the running steps short, and cancels the others. */
  readonly ending: Ending;
}

const undoMsMax = 30_000;
/** A fault ends later than its step, by the time that its injection or a graceful shutdown has taken. */
const lateEndMsMax = 3_000;
const undoneText = "A later step undid it.";

export class OperationSteps {
  readonly #deps: DrillDeps;
  readonly #addNote: (message: string) => void;
  /** The nodes that were in service until a step drained them. */
  readonly #drained = new Set<string>();
  /** The number of steps that have undone the drain of each node. */
  readonly #undosByNode = new Map<string, number>();

  constructor(deps: DrillDeps, addNote: (message: string) => void) {
    this.#deps = deps;
    this.#addNote = addNote;
  }

  /** Returns a sentence if a step cannot work on this cluster. */
  async findRefusal(drill: Drill): Promise<string | undefined> {
    const steps = nodeChangesIn(drill);
    if (steps.length === 0) return undefined;
    const { operations, nodes } = this.#deps;
    if (operations === undefined) return "This cluster cannot run the steps on nodes.";
    const local = nodes === undefined ? steps.find(({ change }) => change === "add" || change === "lose") : undefined;
    if (local !== undefined) {
      return (
        `The step "node: ${local.change}" needs \`azimuth drill run\` on a local cluster, because a drill cannot ` +
        "create or delete the container or the process of a node anywhere else."
      );
    }
    const places = (await operations.listProcesses())?.flatMap(({ name, zone }) => [name, zone]);
    if (places === undefined) return "The status of the cluster cannot be read.";
    // The name of a node that a step adds is not known yet.
    const mayBeNew = (target: string): boolean =>
      /^node-\d+$/.test(target) && steps.some(({ change }) => change === "add");
    const unknown = steps.find(
      ({ target }) => target !== undefined && !isChosenTarget(target) && !places.includes(target) && !mayBeNew(target),
    );
    return (
      unknown && `The cluster has no ${unknown.target}, which is the target of the step "node: ${unknown.change}".`
    );
  }

  /** Resolves when the operation has ended. `beforeStop` runs before each attempt to stop or restart a process. */
  async run(context: Context, step: NodeChange, beforeStop: () => Promise<void>): Promise<void> {
    const view = await context.observer.look();
    if (view === undefined)
      return context.abort(`The step "node: ${step.change}" could not read the cluster's status.`);
    const zones = [...new Set(view.nodes.flatMap(({ zone }) => zone ?? []))].toSorted();
    const { names, problems } = targetsOf(step, zones, view, context.random);
    if (problems.length > 0) return context.abort(`The step "node: ${step.change}" failed. ${problems.join(" ")}`);
    if (step.change === "lose") return this.#lose(context, step, names);
    const sparing = step.change === "add" ? await this.#findSparingFault(names, context.ending) : undefined;
    if (sparing !== undefined) {
      return context.abort(
        `The step "node: add" was refused, because the active fault "${describeFault(sparing.fault)}" would not ` +
          "affect the new node. Add the node before or after the fault.",
      );
    }
    for (const name of step.change === "undo" ? names : []) this.#undosByNode.set(name, this.#undosOf([name]) + 1);
    for (const { name, isDraining } of step.change === "drain" ? view.nodes : []) {
      if (names.includes(name) && !isDraining) this.#markDrained(name, true);
    }
    const { state } = await this.#perform(context, { ...step, change: step.change }, names, beforeStop);
    const hasLeft = step.change === "undo" || step.change === "remove";
    if (hasLeft && state === "finished") for (const name of names) this.#markDrained(name, false);
  }

  /** Puts the nodes that the steps have left drained back into service, unless the cluster is deleted anyway. */
  async undoDrains(): Promise<void> {
    const { clock, operations, discardsData, claim } = this.#deps;
    if (operations === undefined || discardsData === true) return;
    for (const name of this.#drained) {
      const { state } =
        claim?.loss !== undefined
          ? { state: "abandoned" }
          : await performOperation(
              {
                cluster: this.#clusterOf(operations),
                now: () => clock.now(),
                wait: (ms) => sleep(clock, ms),
                findCancellation: () => undefined,
                onProgress: () => {},
              },
              { id: name, change: "undo", targets: [name], withinMs: undoMsMax },
            );
      this.#markDrained(name, false);
      // The drain was refused, or someone else has undone it or removed the node.
      if (state === "refused") continue;
      this.#addNote(
        state === "finished"
          ? `The drill has put ${name} back into service at its end.`
          : `${name} may still be drained: \`azimuth drain --undo ${name}\` puts it back into service.`,
      );
    }
  }

  /** Returns an active fault that should affect a new node in one of the zones, and is not about to end. */
  async #findSparingFault(zones: readonly string[], ending: Ending): Promise<CurrentFault | undefined> {
    const { clock } = this.#deps;
    const list = async () =>
      (await this.#deps.listFaults()).filter(({ fault }) => zones.some((zone) => sideOfNewNode(fault, zone)));
    const active = await list();
    const restMs = Math.max(0, ...active.map(({ until }) => (until ?? Infinity) - clock.wallNow()));
    if (active.length === 0 || restMs > lateEndMsMax) return active[0];
    await sleep(clock, restMs + faultSlackMs, ending);
    return (await list())[0];
  }

  async #perform(
    { ending, faults, emitNote }: Context,
    step: NodeChange & { readonly change: OperationKind },
    targets: readonly string[],
    beforeStop: () => Promise<void>,
  ): Promise<OperationProgress> {
    const { clock, random, operations, timeline } = this.#deps;
    const { change } = step;
    const id = Buffer.from(random.bytes(8)).toString("hex");
    const names = change === "add" ? [] : [...targets];
    const operation = () => ({ change, target: names.length > 0 ? listText(names) : undefined });
    let course = beginCourse(clock.wallNow());
    let reporting = Promise.resolve();
    const onProgress = (progress: OperationProgress): void => {
      course = advance(course, progress, clock.wallNow());
      emitNote(`${describeProgress(operation(), progress)}.`);
      // The console learns of the other operations from the nodes and from the route of their request.
      const report = { id, ...operation(), ...progress };
      if (affectsRouters(step)) reporting = reporting.then(() => timeline?.report(report));
    };
    faults.operations.own(
      (seen) =>
        seen.id === id ||
        (seen.change === change && (names.includes(seen.target ?? "") || (change === "add" && course.ended === null))),
    );
    const undos = this.#undosOf(names);
    const isUndone = (): boolean => change === "drain" && this.#undosOf(names) > undos;
    onProgress({ state: "running" });
    const end = await performOperation(
      {
        cluster: this.#clusterOf(operations as OperationAccess, beforeStop),
        now: () => clock.now(),
        wait: (ms) => sleep(clock, ms, ending),
        findCancellation() {
          if (isUndone()) return undoneText;
          return ending.isOver ? "The steps of the drill were ended early." : undefined;
        },
        onProgress,
        onProcess: (name) => (change === "add" ? void names.push(name) : emitNote(`${name} is restarted.`)),
      },
      { ...step, id, targets },
    );
    onProgress(end);
    const logged = loggedOperation(operation(), course, { now: clock.wallNow() });
    const isUndoneByStep = end.state === "abandoned" && isUndone();
    faults.add(
      isUndoneByStep && logged.operation ? { ...logged, operation: { ...logged.operation, isUndoneByStep } } : logged,
    );
    if (end.state !== "finished" && !isUndoneByStep) ending.end();
    await reporting;
    return end;
  }

  /** The claim has the list too, so that the host agents undo the drains if this process is killed. */
  #markDrained(name: string, isDrained: boolean): void {
    if (isDrained) this.#drained.add(name);
    else this.#drained.delete(name);
    this.#deps.claim?.setDrained([...this.#drained]);
  }

  #undosOf(names: readonly string[]): number {
    return names.reduce((sum, name) => sum + (this.#undosByNode.get(name) ?? 0), 0);
  }

  #clusterOf(operations: OperationAccess, beforeStop?: () => Promise<void>): OperatedCluster {
    const { nodes } = this.#deps;
    return {
      ...operations,
      ...(nodes && { add: (zone: string) => nodes.add(zone) }),
      discard: async (name) => {
        if (nodes === undefined) return this.#addNote(`${name} is removed: its process or container can be deleted.`);
        await nodes.discard(name).catch((error: unknown) => this.#addNote((error as Error).message));
      },
      async interrupt(request) {
        await beforeStop?.();
        return operations.interrupt(request);
      },
    };
  }

  async #lose({ observer, faults, emitNote, abort }: Context, step: NodeChange, names: readonly string[]) {
    const began = this.#deps.clock.wallNow();
    observer.watch?.noteAffected(began, names, step);
    for (const target of names) faults.own(nameOf({ kind: "kill", target }));
    try {
      await this.#deps.nodes?.lose(names);
    } catch (error) {
      return abort(`The step "node: lose" failed. ${(error as Error).message}`);
    }
    const description = describeNodeStep(step, names);
    observer.nodeSteps.push({ description, isFault: false, began, ended: began });
    emitNote(`${description}.`);
  }
}

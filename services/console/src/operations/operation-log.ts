// Follows the operations on the cluster, whoever has begun them, for the timeline and for drills. The nodes' events
// give the course of a drain, its undo, an addition and a removal, and the status what a drain waits for. The control
// plane keeps no record of a refusal, a stop or a restart, so whoever performs one reports it.
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import {
  advance,
  beginCourse,
  describeProgress,
  type OperationKind,
  type OperationProgress,
  type OperationReport,
  type SeenOperation,
} from "@azimuth/operator/operations/operation.ts";

/** A change of an operation that no event of the nodes shows. */
export interface OperationEvent {
  readonly kind: "operation";
  readonly cause: OperationProgress["state"];
  readonly operation: OperationKind;
  readonly target: string | null;
  readonly at: number;
  readonly sentence: string;
}

const operationsMax = 200;
/** A drain that waits for a shorter time, as for the previous move, is not waiting in an operator's sense. */
const quietWaitMs = 2_000;

export class OperationLog {
  readonly #operationById = new Map<string, SeenOperation>();
  readonly #blockedSinceById = new Map<string, number>();
  readonly #onEvent: (event: OperationEvent) => void;

  constructor(onEvent: (event: OperationEvent) => void) {
    this.#onEvent = onEvent;
  }

  get operations(): readonly SeenOperation[] {
    return [...this.#operationById.values()];
  }

  get isDraining(): boolean {
    return this.#drains().length > 0;
  }

  takeEvent(event: ClusterEvent): void {
    if (event.kind !== "node") return;
    const { node: target, cause, at } = event;
    const drain = this.#drains().find((each) => each.target === target);
    const begin = (change: OperationKind, state: "running" | "finished"): void =>
      this.#put({ id: `${change} ${target} ${at}`, change, target, ...advance(beginCourse(at), { state }, at) });
    const endDrain = (progress: OperationProgress): void =>
      drain && this.#put({ ...drain, ...advance(drain, progress, at) });
    if (cause === "draining" && drain === undefined) begin("drain", "running");
    if (cause === "drained" || cause === "removed") endDrain({ state: "finished" });
    if (cause === "undrained") endDrain({ state: "abandoned", reason: "It was undone." });
    if (cause === "undrained") begin("undo", "finished");
    if (cause === "joined") begin("add", "finished");
    if (cause === "removed") begin("remove", "finished");
  }

  takeStatus({ at, waiting = [] }: ClusterStatus): void {
    for (const { id, change, target } of this.#drains()) {
      const reason = waiting.find((each) => each.operation === "drain" && each.target === target)?.reason;
      if (reason === undefined) this.#blockedSinceById.delete(id);
      else if (!this.#blockedSinceById.has(id)) this.#blockedSinceById.set(id, at);
      const isWaiting = at - (this.#blockedSinceById.get(id) ?? at) >= quietWaitMs;
      this.takeReport({ id, change, target, ...(isWaiting ? { state: "waiting", reason } : { state: "running" }) }, at);
    }
  }

  takeReport({ id, change, target, ...progress }: OperationReport, at: number): void {
    const known = this.#operationById.get(id);
    if (known !== undefined && known.ended !== null) return;
    this.#put({ id, change, target, ...advance(known ?? beginCourse(at), progress, at) });
    if (known?.state === progress.state) return;
    const sentence = describeProgress({ change, target }, progress);
    this.#onEvent({
      kind: "operation",
      cause: progress.state,
      operation: change,
      target: target ?? null,
      at,
      sentence,
    });
  }

  #drains(): readonly SeenOperation[] {
    return this.operations.filter(({ change, ended }) => change === "drain" && ended === null);
  }

  #put(operation: SeenOperation): void {
    this.#operationById.set(operation.id, operation);
    if (operation.ended !== null) this.#blockedSinceById.delete(operation.id);
    if (this.#operationById.size <= operationsMax) return;
    const { operations } = this;
    this.#operationById.delete((operations.find(({ ended }) => ended !== null) ?? operations[0])?.id ?? "");
  }
}

// Follows the drains of an incident. A drain is accepted at once, but may then wait until it is safe, and moves
// replicas for some time. The debrief needs both periods.
import type { Action } from "../incident-record.ts";

export interface DrainState {
  readonly at: number;
  /** The node's replicas according to the cluster map. */
  readonly replicas: number;
  /** The reason why the drain waits. */
  readonly reason: string | undefined;
}

interface Progress {
  replicas: number;
  /** When the drain was last seen to wait. */
  waited?: number;
}

export class DrainWatch {
  readonly #progressByDrain = new Map<Action, Progress>();

  /** Returns the accepted drains that may have replicas left. */
  openAmong(actions: readonly Action[]): readonly Action[] {
    return actions
      .filter(({ name, ended, error }) => name === "drain" && ended !== null && error === null)
      .filter((drain) => this.#progressByDrain.get(drain)?.replicas !== 0);
  }

  /** Updates an open drain. */
  note(drain: Action, { at, replicas, reason }: DrainState): void {
    const progress = this.#progressByDrain.get(drain) ?? { replicas };
    this.#progressByDrain.set(drain, progress);
    const hasMoved = replicas < progress.replicas || replicas === 0;
    if (hasMoved && drain.movedUntil === undefined && progress.waited !== undefined) drain.resumed = progress.waited;
    if (hasMoved) drain.movedUntil = at;
    progress.replicas = replicas;
    if (reason !== undefined) progress.waited = at;
    // Only the control plane's leader reports a wait, so silence proves no progress.
    if (reason !== undefined || hasMoved) drain.waitsFor = replicas === 0 ? undefined : reason;
  }
}

// Decides when the autoadmin may omit the plan of splits, repairs and leaders, which visits every partition. The
// partitions are settled when that plan was empty and nothing is in progress or missing. They stay so until the
// replicated state, a node's health or a relevant field of a report changes.
//
// Some plans also depend on time, such as those for the load of leaders. So the plan is still made periodically, at an
// interval that grows with the partitions. A cluster with few partitions makes it every time.
import type { Action } from "./action.ts";
import { colocatesLeaders } from "./colocate-leaders.ts";
import type { ClusterView } from "./observations.ts";

const intervalMsPerPartition = 4;
const intervalMsMax = 10_000;

export class SettledPartitions {
  #settled: { readonly inputs: string; readonly until: number } | undefined;

  holds(view: ClusterView): boolean {
    return this.#settled !== undefined && view.now < this.#settled.until && inputsOf(view) === this.#settled.inputs;
  }

  /** Records a plan for the partitions. */
  notePlan(view: ClusterView, actions: readonly Action[]): void {
    const { state, observations: { missingSince, lastBalanceAt }, options, now } = view;
    const intervalMs = Math.min(intervalMsMax, intervalMsPerPartition * state.partitions.size);
    const isSettled = intervalMs > options.planPeriodMs && actions.length === 0 && missingSince.size === 0
      && now - lastBalanceAt > options.transferCooldownMs && state.control?.replacing === undefined
      && [...state.partitions.values()].every(({ replacing, splitting }) => (replacing ?? splitting) === undefined);
    this.#settled = isSettled ? { inputs: inputsOf(view), until: now + intervalMs } : undefined;
  }

  noteChangedReport(): void {
    this.#settled = undefined;
  }
}

function inputsOf(view: ClusterView): string {
  const nodes = [...view.state.nodes.keys()].map((node) => [view.isLive(node), view.isDead(node), view.rankOf(node)]);
  return [view.state.version, colocatesLeaders(view), nodes].join();
}

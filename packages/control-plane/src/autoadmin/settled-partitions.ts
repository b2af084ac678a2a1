// Decides when the autoadmin may omit the plan of splits, repairs and leaders, which visits every partition. The
// partitions are settled when that plan was empty and nothing is in progress or missing. They stay so until the
// replicated state, a node's health or a relevant field of a report changes.
//
// Some plans also depend on time, such as those for the load of leaders. So the plan is still made periodically, at an
// interval that grows with the partitions. A cluster with few partitions makes it every time.
//
// Each new or deleted table changes the state and several reports. After an empty plan, such changes therefore wait
// for a tenth of that interval, and share the next plan. A change of a node's health never waits.
import type { Action } from "./action.ts";
import { colocatesLeaders } from "./colocate-leaders.ts";
import { isShifted } from "./leaderships.ts";
import type { ClusterView } from "./observations.ts";

const intervalMsPerPartition = 4;
const intervalMsMax = 10_000;
const changeDelayShare = 0.1;

/** A plan that was empty, while no split or replacement was in progress. */
interface EmptyPlan {
  readonly health: string;
  readonly version: number;
  readonly delaysChangesUntil: number;
  /** The time until which the plan holds if nothing changes. */
  holdsUntil: number;
}

export class SettledPartitions {
  #plan: EmptyPlan | undefined;

  holds(view: ClusterView): boolean {
    if (this.#plan?.health !== healthOf(view)) return false;
    const { version, delaysChangesUntil, holdsUntil } = this.#plan;
    return view.now < delaysChangesUntil || (view.now < holdsUntil && view.state.version === version);
  }

  /** Records a plan for the partitions. */
  notePlan(view: ClusterView, actions: readonly Action[]): void {
    const {
      state,
      observations: { missingSince, lastBalanceAt },
      options,
      now,
    } = view;
    const intervalMs = Math.min(intervalMsMax, intervalMsPerPartition * state.partitions.size);
    const isEmpty =
      intervalMs > options.planPeriodMs &&
      actions.length === 0 &&
      state.control?.replacing === undefined &&
      [...state.partitions.values()].every(({ replacing, splitting }) => (replacing ?? splitting) === undefined);
    const isSettled = missingSince.size === 0 && now - lastBalanceAt > options.transferCooldownMs;
    this.#plan = !isEmpty
      ? undefined
      : {
          health: healthOf(view),
          version: state.version,
          delaysChangesUntil: now + changeDelayShare * intervalMs,
          holdsUntil: isSettled ? now + intervalMs : now,
        };
  }

  noteChangedReport(): void {
    if (this.#plan !== undefined) this.#plan.holdsUntil = -Infinity;
  }
}

function healthOf(view: ClusterView): string {
  const nodes = [...view.state.nodes.keys()].map((node) => [
    view.isLive(node),
    view.isDead(node),
    view.rankOf(node),
    isShifted(view, node),
  ]);
  return [colocatesLeaders(view), nodes].join();
}

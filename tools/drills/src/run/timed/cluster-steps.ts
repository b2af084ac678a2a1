// Performs the parts of a drill's steps that depend on the cluster's state: the choice of a follower, of the control
// plane's leader or of random nodes.
import { describeFault, isNetworkFault, isRequestFault } from "@azimuth/faults/fault-names.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { isChosenTarget, otherSideOf, resolveSides, tableLedBy } from "@azimuth/faults/targets.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { DrillDeps, InjectedSpec } from "../drill-deps.ts";
import type { ClusterObserver } from "./cluster-observer.ts";
import type { FaultLog } from "./fault-log.ts";

export interface ClusterContext {
  readonly deps: DrillDeps;
  readonly faults: FaultLog;
  readonly observer: ClusterObserver;
  /** The source of the choice of targets. */
  readonly random: Random;
  /** Reports progress. */
  emitNote(message: string): void;
  /** Ends the drill without a verdict. */
  abort(reason: string): void;
}

export interface PlacedFault {
  /** The faults to inject, with targets that the cluster's API knows. */
  readonly parts: readonly FaultSpec[];
  /** The affected processes, as far as measures need them. */
  readonly names: readonly string[];
  readonly error?: string | undefined;
}

/** Returns whether `placeFault` is needed. The cluster's API itself finds the leader of a table. */
export function needsPlacing({ observer }: ClusterContext, fault: FaultSpec): boolean {
  return observer.watch !== undefined || sidesOf(fault).some((side) => isChosenTarget(side) && !tableLedBy(side));
}

export async function placeFault({ observer, random }: ClusterContext, fault: FaultSpec): Promise<PlacedFault> {
  const view = await observer.look();
  if (view === undefined) return { parts: [fault], names: [] };
  const sides = resolveSides(view, fault, random);
  const names = isRequestFault(fault) ? [] : sides.names;
  // Each node knows whether it leads the partition of a chosen item.
  const isForAnyLeader = fault.kind === "corrupt" && fault.key !== undefined && tableLedBy(fault.target) !== undefined;
  if (!sidesOf(fault).some(isChosenTarget) || isForAnyLeader) return { parts: [fault], names };
  // A fault has one target, so a group of nodes gets one for each link that leaves the group.
  const isByLink = isNetworkFault(fault.kind) && (sides.names.length > 1 || sides.peers !== undefined);
  const parts = sides.names.flatMap((target) =>
    isByLink ? otherSideOf(view, sides).map((from) => ({ ...fault, target, from })) : [{ ...fault, target }],
  );
  const noLink = parts.length === 0 ? `The step "${describeFault(fault)}" found no link to affect.` : undefined;
  return { parts, names, error: sides.problems[0] ?? noLink };
}

function sidesOf(fault: FaultSpec): readonly (string | undefined)[] {
  return [fault.target, "from" in fault ? fault.from : undefined];
}

export async function injectParts(deps: DrillDeps, parts: readonly FaultSpec[]): Promise<InjectedSpec> {
  const results = await Promise.all(parts.map((part) => deps.inject(part)));
  return {
    hasBegun: results.every(({ hasBegun }) => hasBegun),
    faults: results.flatMap(({ faults }) => faults),
    problems: results.flatMap(({ problems }) => problems),
  };
}

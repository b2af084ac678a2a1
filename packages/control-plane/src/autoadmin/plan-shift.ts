// Plans the transfers that take all leaders off the nodes that an operator has shifted, that of the control plane too.
// A leader stays while no transfer is safe, or while every successor is less healthy than its own node. A shifted node
// still votes and may win an election, after which the next plan moves that leader again.
import { mergeBlockers, type Blocker, type PendingOperation } from "@azimuth/cluster/control/blockers.ts";
import type { NodeRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { healthiest } from "@azimuth/replication/health/health-rank.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { checkStep } from "../safety/check-step.ts";
import type { Action } from "./action.ts";
import { isShifted, transfer, type Led } from "./leaderships.ts";
import type { ClusterView } from "./observations.ts";

type Leadership = Omit<Led, "load">;

const transfersPerPlanMax = 32;

export function planShift(view: ClusterView): readonly Action[] {
  if (shiftedNodes(view).length === 0) return [];
  const leaderships = leadershipsIn(view);
  const countByNode = new Map<number, number>();
  const countOf = (replica: number): number => countByNode.get(nodeOfReplica(replica)) ?? 0;
  const count = (replica: number): void => void countByNode.set(nodeOfReplica(replica), countOf(replica) + 1);
  for (const { leader } of leaderships) count(leader.replica);
  const actions: Action[] = [];
  for (const led of leaderships) {
    if (actions.length === transfersPerPlanMax) break;
    if (!isShifted(view, nodeOfReplica(led.leader.replica)) || led.leader.joint) continue;
    const safe = successorsOf(view, led).filter((to) => blockersOf(view, led, to).length === 0);
    const [to] = healthiest(safe, (replica) => view.rankOf(nodeOfReplica(replica))).toSorted(
      (one, other) => countOf(one) - countOf(other),
    );
    if (to === undefined) continue;
    count(to);
    actions.push(transfer(led, to));
  }
  return actions;
}

/** Returns each shifted node that still has leaders, with the reasons for which they stay. */
export function pendingShifts(view: ClusterView): readonly PendingOperation[] {
  return shiftedNodes(view).flatMap(({ number, name }) => {
    const staying = leadershipsIn(view).filter(({ leader }) => nodeOfReplica(leader.replica) === number);
    const blockers = staying.flatMap((led) => {
      if (view.observations.transfers?.isInProgress(led.record.partition, view.now) === true) return [];
      const ofSuccessors = successorsOf(view, led).map((to) => blockersOf(view, led, to));
      return ofSuccessors.some(({ length }) => length === 0) ? [] : ofSuccessors.flat();
    });
    return staying.length === 0 ? [] : [{ operation: "shift", node: name, blockers: mergeBlockers(blockers) }];
  });
}

function shiftedNodes(view: ClusterView): readonly NodeRecord[] {
  return [...view.state.nodes.values()].filter(({ number }) => isShifted(view, number));
}

function leadershipsIn(view: ClusterView): readonly Leadership[] {
  return view.state.groups().flatMap((record) => {
    const { leader } = view.group(record.partition);
    return leader === undefined ? [] : [{ record, leader }];
  });
}

/** Returns the voters outside the shift that would not have to hand the group over again. */
function successorsOf(view: ClusterView, { record, leader }: Leadership): readonly number[] {
  return leader.voters.filter((replica) => {
    const node = nodeOfReplica(replica);
    const isLeaving = replica === record.replacing?.remove || view.state.nodes.get(node)?.state === "draining";
    return !isLeaving && !isShifted(view, node);
  });
}

function blockersOf(view: ClusterView, { record, leader }: Leadership, to: number): readonly Blocker[] {
  const blockers = checkStep(view, { kind: "transfer", record, to });
  const node = nodeOfReplica(to);
  if (blockers.length > 0 || view.rankOf(node) <= view.rankOf(nodeOfReplica(leader.replica))) return blockers;
  const cause = view.observations.reports.get(node)?.report.lacksSpace === true ? "full-disk" : "degraded";
  return [{ cause, node: view.state.nodes.get(node)?.name ?? "", need: "election", partitions: [record.partition] }];
}

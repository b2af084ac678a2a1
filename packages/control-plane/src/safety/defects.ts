// Finds what is wrong with a node, with a replica and with the link between two nodes, from the nodes' reports.
// quorums.ts combines these defects. What a node of an earlier version does not report counts as healthy.
import type { NodeCause } from "@azimuth/cluster/control/blockers.ts";
import type { GroupReport } from "@azimuth/cluster/control/node-report.ts";
import { healthRanks, rankOf } from "@azimuth/replication/health/health-rank.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import type { ClusterView } from "../autoadmin/observations.ts";

/**
 * What a defect does to a quorum that has it:
 *
 *   unusable  it commits nothing
 *   full      it rejects new data
 *   slow      it commits, but may never finish an election
 *   relayed   it depends on a further node
 *   mild      it is slower than others, or was absent recently
 */
export type Effect = "unusable" | "full" | "slow" | "relayed" | "mild";

export interface Defect {
  readonly effect: Effect;
  readonly cause: NodeCause;
  readonly node: number;
  readonly peer?: number;
}

/** The cluster as it is, or as a step would leave it. */
export interface Situation {
  readonly view: ClusterView;
  /** The nodes that the step stops. */
  readonly stopped?: ReadonlySet<number> | undefined;
  /** A learner that is assumed to have caught up, and to hear the other members. */
  readonly future?: number | undefined;
  /** The time, on the view's clock, before which a report does not count. */
  readonly reportedSince?: number | undefined;
}

export function defectsOfNode({ view, stopped, reportedSince = -Infinity }: Situation, node: number): Defect[] {
  const unusable = (cause: NodeCause): Defect[] => [{ effect: "unusable", cause, node }];
  const received = view.observations.reports.get(node);
  if (stopped?.has(node) === true || view.isStopping(node)) return unusable("stopping");
  if (view.isSilent(node) || view.isDead(node)) return unusable(isHeard(view, node) ? "silent" : "down");
  if (received === undefined || received.receivedAt < reportedSince) return unusable("unreported");
  const { report } = received;
  const rank = rankOf(report);
  const defects: Defect[] = [];
  if (report.lacksSpace === true) defects.push({ effect: "full", cause: "full-disk", node });
  if (report.hasSlowDisk === true) defects.push({ effect: "slow", cause: "slow-disk", node });
  else if (rank >= healthRanks.verySlow) defects.push({ effect: "slow", cause: "degraded", node });
  else if (rank > healthRanks.healthy) defects.push({ effect: "mild", cause: "degraded", node });
  return defects;
}

/** Returns whether a node that reports has heard this one. */
export function isHeard(view: ClusterView, node: number): boolean {
  for (const [other, { report }] of view.observations.reports) {
    if (report.links?.heard.includes(node) === true && !view.isSilent(other)) return true;
  }
  return false;
}

/** Returns the defects of a replica, including those of its node. */
export function defectsOfReplica(situation: Situation, group: number, replica: number): Defect[] {
  const node = nodeOfReplica(replica);
  const defects = defectsOfNode(situation, node);
  if (replica === situation.future || defects.some(({ effect }) => effect === "unusable")) return defects;
  const { leader, byReplica } = situation.view.group(group);
  const report = byReplica.get(replica);
  if (report?.corrupted === true) return [{ effect: "unusable", cause: "damaged", node }];
  const isCurrent = report?.initialised === true && (leader === undefined || follows(situation.view, leader, replica));
  if (isCurrent) return defects;
  // A replica that the leader does not hear falls behind too, but the link is the cause.
  const link = leader === undefined ? [] : defectsOfLink(situation, replica, leader.replica);
  const cut = report?.initialised === true ? link.find(({ effect }) => effect === "unusable") : undefined;
  return [cut ?? { effect: "unusable", cause: "behind", node }];
}

function follows({ options }: ClusterView, leader: GroupReport, replica: number): boolean {
  if (replica === leader.replica) return true;
  const progress = leader.progress.find((other) => other.replica === replica);
  if (progress === undefined || !progress.active || progress.state === "snapshot") return false;
  return progress.match + options.caughtUpLagMax >= leader.lastIndex || progress.keepsUp === true;
}

/** Returns the defects of the link between the nodes of two replicas, in both directions. */
export function defectsOfLink(situation: Situation, one: number, other: number): Defect[] {
  const [left, right] = [nodeOfReplica(one), nodeOfReplica(other)];
  const defects = [defectOfDirection(situation, left, right), defectOfDirection(situation, right, left)];
  // Nodes that share no group yet send each other nothing.
  const isFuture = one === situation.future || other === situation.future;
  return defects.filter((defect) => defect !== undefined).filter(({ cause }) => !isFuture || cause !== "cut-link");
}

function defectOfDirection({ view, stopped }: Situation, node: number, peer: number): Defect | undefined {
  const links = view.observations.reports.get(node)?.report.links;
  if (links === undefined) return undefined;
  if (!links.heard.includes(peer)) return { effect: "unusable", cause: "cut-link", node, peer };
  const via = links.relayed?.find((link) => link.peer === peer)?.via;
  const losesRelay = via !== undefined && (stopped?.has(via) === true || view.isStopping(via));
  if (losesRelay) return { effect: "unusable", cause: "relayed-link", node, peer };
  if (links.slow?.includes(peer) === true) return { effect: "slow", cause: "slow-link", node, peer };
  return via === undefined ? undefined : { effect: "relayed", cause: "relayed-link", node, peer };
}

// The control plane's answer to whether a planned step is safe now (packages/control-plane/src/safety), and its
// wording. A step is safe if it has no blocker. The types are part of the wire format and of a node's status.
import { countText, listText, shortListText } from "@azimuth/foundation/text/words.ts";
import { controlGroup } from "../map/cluster-map.ts";

/** What is wrong with a node, with its replica, or with its link to `peer`. */
export type NodeCause =
  | "down"
  /** Other nodes hear it, but the control plane does not: its disk has stalled, or a link is cut. */
  | "silent"
  /** The control plane's leader is new, or the node's last report is older than the question. */
  | "unreported"
  | "stopping"
  | "draining"
  | "behind"
  | "damaged"
  | "full-disk"
  /** The replica would fill its disk. */
  | "little-space"
  | "slow-disk"
  | "degraded"
  | "cut-link"
  | "slow-link"
  | "relayed-link"
  /** The router `peer` does not reach it. */
  | "unreached";

/** What is wrong with a partition. The blocker's node is the one that the step concerns. */
export type PartitionCause =
  | "no-leader"
  /** The partition has no quorum even without the step. */
  | "no-quorum"
  /** The other voters are no majority, however healthy they are. */
  | "too-few-replicas"
  | "no-target"
  | "failed-transfer";

/** What the step needs the node for. */
export type Need = "quorum" | "election" | "replica";

export interface Blocker {
  readonly cause: NodeCause | PartitionCause;
  readonly node: string;
  /** The other end of a link. */
  readonly peer?: string;
  readonly need: Need;
  /** The Raft groups in ascending order, where 0 is the control plane. It is empty if all moves are held up. */
  readonly partitions: readonly number[];
}

/** A drain that has replicas left, a shift that has leaders left, or a due rebalancing. Only blockers halt it. */
export interface PendingOperation {
  readonly operation: "drain" | "shift" | "rebalance";
  /** The node that is drained or shifted, or that is to receive replicas. */
  readonly node: string;
  readonly blockers: readonly Blocker[];
}

const partitionsNamedMax = 6;

/** Returns two sentences for each blocker: why the step is unsafe, and what would make it safe. */
export function describeBlockers(blockers: readonly Blocker[]): readonly string[] {
  return blockers.map(describeBlocker);
}

function describeBlocker({ cause, node, peer, need, partitions }: Blocker): string {
  const groups = partitionsText(partitions);
  const consequence = {
    quorum: `it is needed for the quorum of ${groups}`,
    election: `it is needed to elect another leader of ${groups}`,
    replica: `it cannot take a replica of ${groups}`,
  }[need];
  const because = (fact: string, remedy: string): string =>
    `${node} ${fact}, and ${partitions.length === 0 ? "no replica moves meanwhile" : consequence}. ${remedy}.`;
  switch (cause) {
    case "down":
      return because("does not respond", `Bring ${node} back`);
    case "silent":
      return because("has stopped reporting", `Check the disk and the links of ${node}`);
    case "unreported":
      return because("has not reported its state yet", "Wait a moment");
    case "stopping":
      return because("has permission to stop", `Wait until ${node} is back`);
    case "draining":
      return because("is being drained", `Undo the drain of ${node}`);
    case "behind":
      return `The replica of ${groups} on ${node} has not caught up. Wait until it has.`;
    case "damaged":
      return `The replica of ${groups} on ${node} is damaged or missing. Wait until it is replaced.`;
    case "full-disk":
      return because("has a full disk", `Free space on ${node}`);
    case "little-space":
      return because("has too little free space", `Free space on ${node}`);
    case "slow-disk":
      return because("has a slow disk", `Repair the disk of ${node}`);
    case "degraded":
      return because("is slow or unstable", `Wait until ${node} has recovered`);
    case "cut-link":
      return because(`does not hear ${peer}`, "Repair the link between them");
    case "slow-link":
      return because(`has a slow link to ${peer}`, "Repair the link between them");
    case "relayed-link":
      return because(`reaches ${peer} only through another node`, "Repair the link between them");
    case "unreached": {
      const role = need === "replica" ? "get a replica" : "become the leader";
      const remedy = "Wait until it has connected, or repair the link between them";
      return `${peer} does not reach ${node}, which would ${role} of ${groups}. ${remedy}.`;
    }
    case "no-leader":
      return `There is no leader of ${groups}. Wait for the election.`;
    case "no-quorum":
      return `There is no quorum of ${groups}, and ${node} is needed to restore it. Bring the other replicas back.`;
    case "too-few-replicas":
      return `Without ${node}, too few replicas of ${groups} are left for a quorum. Each partition needs three.`;
    case "no-target":
      return `No other node can take the replica of ${groups} from ${node}. Add a node to its zone.`;
    case "failed-transfer":
      return `${node} failed to hand over the leadership of ${groups}. Wait for the next attempt.`;
  }
}

/** Returns a text such as "the control plane and partitions 1, 2 and 5". */
function partitionsText(groups: readonly number[]): string {
  const numbers = groups.filter((group) => group !== controlGroup).map(String);
  const listed =
    numbers.length > partitionsNamedMax
      ? `${countText(numbers.length, "partition")} (${shortListText(numbers, partitionsNamedMax)})`
      : `partition${numbers.length === 1 ? "" : "s"} ${listText(numbers)}`;
  if (numbers.length === groups.length) return listed;
  return numbers.length === 0 ? "the control plane" : `the control plane and ${listed}`;
}

/** Joins the blockers that differ only in their partitions. */
export function mergeBlockers(blockers: readonly Blocker[]): readonly Blocker[] {
  const alike = Map.groupBy(blockers, ({ cause, node, peer, need }) => JSON.stringify([cause, node, peer, need]));
  return [...alike.values()].map((each) => ({
    ...(each[0] as Blocker),
    partitions: [...new Set(each.flatMap(({ partitions }) => partitions))].sort((left, right) => left - right),
  }));
}

// Elects a new leader as soon as the old one's node is lost, without waiting for an election timeout.
//
// The remaining voters campaign one after another, in a different order for each group, so that the first has usually
// won before the second begins. A round can still fail: the voter with the longest log may ask before the others have
// noticed the loss, or two candidates may split the vote. The voters therefore take a few rounds before they leave the
// election to Raft's timeout. Unless `preVote` is off, no campaign can depose a leader that is still heard.
// If many groups have lost their leader, a campaign may have to wait for a slot (campaign-queue.ts).
import { probe } from "@azimuth/foundation/probe.ts";
import type { Raft } from "@azimuth/raft/raft.ts";
import { noReplica, type ReplicaId } from "@azimuth/raft/types.ts";
import type { Group } from "../group.ts";
import { nodeOfReplica } from "../host-api.ts";
import type { HostContext } from "../host-context.ts";

/** The time between the campaigns of two voters, and the random delay of each. */
const slotTicks = 1.2;
const jitterTicks = 0.4;
const roundsMax = 3;

export interface NodeLoss {
  readonly lostNode: number;
  /** Returns whether the host is still running. */
  isRunning(): boolean;
}

/** Schedules this replica's campaigns if its group's leader is on the lost node. */
export function maybeFailOver(context: HostContext, group: Group, { lostNode, isRunning }: NodeLoss): void {
  const leader = expectedLeader(group);
  if (leader === noReplica || nodeOfReplica(leader) !== lostNode) return;
  const { clock, random, limits } = context;
  const tickMs = limits.failoverTickMs ?? limits.tickMs;
  const { raft } = group;
  const { term } = raft;
  group.failoverTerm = term;
  raft.leaderUnreachable();
  context.observer?.leaderUnreachable(group);
  context.wake(group);

  const voters = raft.config.voters.filter((replica) => nodeOfReplica(replica) !== lostNode);
  const slots = Math.max(1, voters.length);
  // A replica that is not a voter, or not one yet, shares the first voter's slot.
  const slot = (Math.max(0, voters.indexOf(raft.id)) + group.id) % slots;
  const campaign = (round: number): void => {
    if (!isRunning() || group.closed || group.raft !== raft || raft.leader !== noReplica) return;
    if (!isElectionInProgress(raft, term, limits.preVote)) {
      // The queue takes over. On a node this busy, further rounds would overlap and split the vote.
      if (!context.campaigns.admits(group)) return;
      probe("a replica campaigned because its leader's node was gone");
      raft.campaign();
      context.touch(group);
    }
    if (round < roundsMax) clock.after(slots * slotTicks * tickMs, () => campaign(round + 1));
  };
  clock.after((slot * slotTicks + random.next() * jitterTicks) * tickMs, () => campaign(1));
}

/** Returns the leader, or else the candidate that this replica has just voted for, such as the target of a transfer. */
function expectedLeader({ raft, failoverTerm }: Group): ReplicaId {
  const awaitsCandidate = raft.leader === noReplica && raft.role === "follower" && raft.term !== failoverTerm;
  return awaitsCandidate ? raft.vote : raft.leader;
}

/** Returns whether a new campaign would interrupt an election that may only be waiting for a slow disk. */
function isElectionInProgress(raft: Raft, lostTerm: number, preVote: boolean): boolean {
  if (raft.role === "candidate") return !raft.wasRejected;
  // Without a pre-vote, a candidate that cannot win raises the term too.
  if (!preVote && raft.vote === noReplica) return false;
  return raft.role === "follower" && raft.term > lostTerm;
}

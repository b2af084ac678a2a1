// Lets idle Raft groups go quiet (quiesce), so that they cost nothing. A group without work for a while stops its
// clock: the leader sends a last heartbeat marked `quiesce` with its term and commit index; a follower that has exactly
// that state stops too. Nothing is exchanged for the group from then on. Anything but a matching quiesce beat wakes it:
// a message, a proposal, a read, the loss of the connection to the leader's node, or that node's silence
// (heartbeats.ts).
//
// Why it is safe: a quiet group only stops measuring time. Elections stay as they are (a woken follower still runs its
// timeout and asks for pre-votes), and reads still need a round of heartbeats. A follower that cannot go quiet sends a
// response marked `quiesce`, which wakes the leader; a lost quiesce beat ends in a follower's pre-vote request, which
// wakes it as well. Group 0, the control plane, never goes quiet. Nor does a leader with `preVote` off, because a
// follower that woke or restarted alone would depose it.
import type { Heartbeat } from "@azimuth/rpc/messages.ts";
import { type Group, membersOf } from "./group.ts";
import { quiesceBeat, type Heartbeats } from "./heartbeats.ts";
import { controlPlaneGroup } from "./host-api.ts";
import type { HostContext } from "./host-context.ts";

const awakeGroupsPerStride = 200;
/** With this stride, a leader's heartbeats are 80% of the election timeout of a node that skips no ticks apart. */
const strideMax = 4;

/**
 * Returns the number of a node's ticks that count as one for Raft. The loss of a node wakes thousands of groups at
 * once. At the usual rate their heartbeats can delay each other beyond the election timeout, so that none goes quiet
 * again.
 */
export function tickStride(awakeCount: number): number {
  return Math.min(strideMax, Math.max(1, Math.ceil(awakeCount / awakeGroupsPerStride)));
}

/**
 * Returns whether the group skips this tick. The groups take turns, and the control plane skips none. A change of the
 * stride shifts the turns, so a count limits each gap.
 */
export function maybeSkip(group: Group, tick: number, stride: number): boolean {
  const skips = group.id !== controlPlaneGroup && (tick + group.id) % stride !== 0 && group.skippedTicks < stride - 1;
  group.skippedTicks = skips ? group.skippedTicks + 1 : 0;
  return skips;
}

/** Called at the leader before a tick. Returns true if the group went quiet, so that the tick is skipped. */
export function maybeQuiesce(context: HostContext, heartbeats: Heartbeats, group: Group): boolean {
  const { quietAfterTicks, preVote } = context.limits;
  const raft = group.raft;
  if (raft.lastIndex !== group.lastIndexAtTick || group.busy) {
    group.lastIndexAtTick = raft.lastIndex;
    group.idleTicks = 0;
    return false;
  }
  group.idleTicks++;
  if (group.id === controlPlaneGroup || quietAfterTicks === 0 || !preVote || group.idleTicks < quietAfterTicks) {
    return false;
  }
  if (!group.leads || group.readyTerm !== raft.term || raft.hasReady() || !raft.canQuiesce()) return false;
  for (const replica of membersOf(raft.config)) {
    if (replica === raft.id) continue;
    heartbeats.add(quiesceBeat(group, replica));
  }
  group.quiet = true;
  return true;
}

/** At a follower: whether it may stop its clock on this beat. */
export function followsIntoQuiet(group: Group, beat: Heartbeat): boolean {
  const raft = group.raft;
  return (
    raft.role === "follower" &&
    raft.leader === beat.from &&
    raft.term === beat.term &&
    raft.committed === beat.commit &&
    raft.lastIndex === beat.commit &&
    group.applied.index === beat.commit &&
    !group.busy &&
    !raft.hasReady()
  );
}

/** Late responses to ordinary heartbeats say nothing new to a quiet leader and must not wake it. */
export function sleepsThrough(group: Group, beat: Heartbeat): boolean {
  return group.quiet && group.leads && beat.response && !beat.quiesce && beat.term === group.raft.term;
}

/** The groups that a tick must visit, so that its cost does not grow with the quiet ones. */
export class ActiveGroups {
  #groups: Group[] = [];
  #seenCount = 0;

  /** Called whenever something happens to a group. */
  add(group: Group): void {
    if (group.isActive) return;
    group.isActive = true;
    group.position ??= this.#seenCount++;
    this.#groups.push(group);
  }

  /** Returns the groups in the order of their opening. A quiet one stays until its commit samples are current. */
  list(): readonly Group[] {
    for (const group of this.#groups) {
      group.isActive = !group.closed && (!group.quiet || group.earlierCommit !== group.raft.committed);
    }
    this.#groups = this.#groups.filter(({ isActive }) => isActive);
    return this.#groups.toSorted((left, right) => left.position! - right.position!);
  }
}

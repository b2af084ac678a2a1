// Decides which log entries a node keeps for the members of its groups that are behind (decision 38). A member's
// backlog is the part of the log that it lacks; without it, the member needs a snapshot.
//
// - A leader keeps a backlog while it is cheaper than a snapshot.
// - It keeps any backlog of a member that is healing: one that receives a snapshot, or whose backlog is shrinking.
// - A follower keeps what its leader keeps, because it may be the next leader.
// - The node's free disk space and memory bound all backlogs together.
//
// Safety depends on none of this: a wrong decision costs a snapshot, or disk space.
import type { ProgressStatus } from "@azimuth/raft/raft.ts";
import type { Group } from "./group.ts";
import type { HostContext } from "./host-context.ts";
import { electionTimeoutMsOf } from "./limits.ts";

/** The work of replicating one entry, as the bytes of data that cost as much. */
const entryOverheadBytes = 256;
/** The cost of a byte of the log over that of a snapshot's. The receiver writes it to its log and to its engine. */
const logCostFactor = 2;
/** The compaction periods for which a member counts as healing after its last progress. */
const healingPeriods = 20;
/** The share of the available space that the backlogs may use. The log's files are up to twice their live entries. */
const spaceShare = 0.4;
/** The share of the node's budget that the backlogs of members that are not healing may use. */
const ordinaryShare = 0.5;

/** What a leader remembers of a member between two compactions. */
export interface HealingMember {
  /** The entry after the last snapshot that the member began to receive; 0 without one. */
  readonly neededIndex: number;
  /** The time until which its backlog is kept, whatever that costs. */
  healingUntil: number;
  /** The entries of its backlog at the last check. */
  entries: number;
}

interface Backlog {
  readonly group: Group;
  readonly firstIndex: number;
  readonly entries: number;
  readonly bytes: number;
  readonly isHealing: boolean;
}

/**
 * Returns the first index to keep for each group that has a backlog. `pinnedIndex` gives the lowest index of the
 * snapshots that a group is sending, or Infinity. Call it once per compaction.
 */
export function retainedIndexes(context: HostContext, pinnedIndex: (group: Group) => number): Map<Group, number> {
  const backlogs: Backlog[] = [];
  for (const group of context.groups.values()) {
    if (!group.leads || group.quiet) group.healingByReplica.clear();
    // A group goes quiet only when every member has every entry.
    if (!group.initialised || group.quiet) continue;
    backlogs.push(backlogFrom(group, pinnedIndex(group) + 1, true));
    if (!group.leads) backlogs.push(...backlogsAtFollower(context, group));
    for (const progress of group.raft.progress()) backlogs.push(...backlogsOfMember(context, group, progress));
  }
  return withinBudget(context, backlogs.filter(({ entries }) => entries > 0));
}

/** Notes at a leader that a member is receiving a snapshot, after which it needs the log from `neededIndex`. */
export function noteCopy(
  context: HostContext, group: Group, { replica, neededIndex }: { replica: number; neededIndex: number },
): void {
  group.healingByReplica.set(replica, { neededIndex, healingUntil: healingDeadline(context), entries: 0 });
}

function healingDeadline({ clock, limits }: HostContext): number {
  return clock.now() + healingPeriods * limits.compactionPeriodMs;
}

function backlogsAtFollower(context: HostContext, group: Group): readonly Backlog[] {
  const backlog = backlogFrom(group, group.neededIndex, false);
  if (isCheaperThanSnapshot(context, backlog)) return [backlog];
  if (group.neededIndex === 0) return [];
  // The leader keeps so costly a backlog only for a member that is healing.
  group.healingUntil = healingDeadline(context);
  return [{ ...backlog, isHealing: true }];
}

function backlogsOfMember(context: HostContext, group: Group, progress: ProgressStatus): readonly Backlog[] {
  const { replica, match } = progress;
  const now = context.clock.now();
  // A new leader waits for a member's first heartbeat response, which says whether it is being copied.
  const healingUntil = Math.max(group.healingUntil, match === 0 ? now + electionTimeoutMsOf(context.limits) : 0);
  const member = group.healingByReplica.get(replica) ?? { neededIndex: 0, healingUntil, entries: 0 };
  const neededIndex = Math.max(match + 1, member.neededIndex);
  // A member that has acknowledged nothing to this leader may need any entry.
  const isKnown = neededIndex > 1;
  if (isKnown && neededIndex < group.log.firstIndex()) return [];
  const backlog = backlogFrom(group, neededIndex, false);
  const isCheap = isCheaperThanSnapshot(context, backlog);
  if (match > 0 && backlog.entries < member.entries) member.healingUntil = healingDeadline(context);
  member.entries = backlog.entries;
  const hasCaughtUp = isCheap && match + 1 >= member.neededIndex && match >= group.earlierCommit;
  group.healingByReplica.set(replica, hasCaughtUp ? { neededIndex: 0, healingUntil: 0, entries: 0 } : member);
  const isHealing = now < member.healingUntil;
  return isCheap || isHealing ? [{ ...backlog, isHealing }] : [];
}

/** Estimates the bytes from the mean entry. They become exact when the log has been truncated up to the backlog. */
function backlogFrom(group: Group, neededIndex: number, isHealing: boolean): Backlog {
  const { log } = group;
  const firstIndex = Math.max(neededIndex, log.firstIndex());
  const entries = Math.max(0, log.lastIndex() + 1 - firstIndex);
  const bytes = entries === 0 ? 0 : (log.bytes * entries) / (log.lastIndex() + 1 - log.firstIndex());
  return { group, firstIndex, entries, bytes, isHealing };
}

function isCheaperThanSnapshot(context: HostContext, backlog: Backlog): boolean {
  const { retainedEntriesMin, retainedBytesMin } = context.limits;
  const isSmall = backlog.entries <= retainedEntriesMin && backlog.bytes < retainedBytesMin;
  return isSmall || costOf(backlog) <= context.snapshotBytesOf(backlog.group.id);
}

function costOf({ entries, bytes }: Backlog): number {
  return logCostFactor * (bytes + entries * entryOverheadBytes);
}

/** Admits the backlogs of healing members, then the others, each from the smallest. Those of one group overlap. */
function withinBudget(context: HostContext, backlogs: readonly Backlog[]): Map<Group, number> {
  const { limits, logStore } = context;
  const spareBytes = context.spareBytes?.();
  const bytesMax = spareBytes === undefined
    ? limits.nodeLogBytesMax
    : Math.max(limits.retainedBytesMin, spaceShare * (spareBytes + logStore.stats().bytes));
  const shareOf = ({ bytes, entries }: Backlog): number =>
    Math.max(bytes / bytesMax, entries / limits.nodeLogEntriesMax);
  const keptByGroup = new Map<Group, Backlog>();
  let [used, usedByOrdinary] = [0, 0];
  const byPriority = backlogs.toSorted((left, right) =>
    Number(right.isHealing) - Number(left.isHealing) || shareOf(left) - shareOf(right));
  for (const backlog of byPriority) {
    const kept = keptByGroup.get(backlog.group);
    const added = shareOf(backlog) - (kept === undefined ? 0 : shareOf(kept));
    if (added <= 0 || used + added > 1 || (!backlog.isHealing && usedByOrdinary + added > ordinaryShare)) continue;
    used += added;
    if (!backlog.isHealing) usedByOrdinary += added;
    keptByGroup.set(backlog.group, backlog);
  }
  return new Map([...keptByGroup].map(([group, { firstIndex }]) => [group, firstIndex]));
}

// Every maximum and period of the multi-raft host, in one place. A tick is the host's unit of time: each awake group is
// ticked once per `tickMs`. With the defaults a failed leader is detected after 0.5 to 1 s of silence, and immediately
// when the connection to its node breaks.
import type { ElectionRules } from "@azimuth/raft/options.ts";

export interface ReplicationLimits extends ElectionRules {
  readonly tickMs: number;
  /** The unit of the pauses between campaigns after the loss of a node, if it is not `tickMs`. */
  readonly failoverTickMs?: number;
  readonly electionTimeoutTicks: number;
  /** The most by which a random election timeout is longer; by default one tick less than the timeout. */
  readonly electionJitterTicks?: number;
  readonly heartbeatTicks: number;
  /** Campaigns in flight for each of a node's queues (campaign-queue.ts). */
  readonly campaignsPerQueueMax: number;
  /** Ticks without work before a group goes quiet (stops ticking); 0 turns quiescence off. */
  readonly quietAfterTicks: number;
  /** Ticks that a proposal waits for its outcome after leadership was lost, before it gets `unknown`. */
  readonly orphanedProposalTicks: number;

  /** Messages that wait for the next round of work (turn.ts); further ones are dropped, which Raft tolerates. */
  readonly inboxMessagesMax: number;
  /** Bytes of entry data in one write of the log. */
  readonly appendBatchBytesMax: number;
  /** Bytes of entry data and number of entries in one batch of the engine. */
  readonly applyBatchBytesMax: number;
  readonly applyBatchEntriesMax: number;
  /**
   * Bytes committed and not yet applied; above it, groups that have some take no further Ready (Raft's batch of
   * output).
   */
  readonly applyQueueBytesMax: number;
  /** Proposals and reads of one group that wait, and bytes of one proposal. */
  readonly waitersPerGroupMax: number;
  readonly readsPerGroupMax: number;
  readonly proposalBytesMax: number;

  readonly snapshotChunkBytes: number;
  /** Chunks sent and not yet acknowledged. */
  readonly snapshotWindowChunks: number;
  readonly snapshotSendsMax: number;
  readonly snapshotReceivesMax: number;
  readonly snapshotBytesPerSecond: number;
  /** A stream without progress for this long is aborted; a long one gets more time (snapshot-progress.ts). */
  readonly snapshotTimeoutMs: number;
  /** The pause before a failed snapshot is retried. */
  readonly snapshotRetryMs: number;

  readonly compactionPeriodMs: number;
  /** The engine is flushed once this many bytes were applied, or after this time if anything was. */
  readonly flushAfterBytes: number;
  readonly flushAfterMs: number;
  /** Entries kept behind the durable applied index, so that a short absence is caught up from the log. */
  readonly logTailEntries: number;
  /** Below both, a member's backlog is kept even if a snapshot would be cheaper (log-retention.ts). */
  readonly retainedEntriesMin: number;
  readonly retainedBytesMin: number;
  /** The limit on the backlogs of all groups together, on a node that cannot measure its free space. */
  readonly nodeLogBytesMax: number;
  /** The limit on their entries, each of which takes about 100 bytes of memory. */
  readonly nodeLogEntriesMax: number;
  /** The most bytes of committed entries in flight to one node: half of the queue at which the transport drops them. */
  readonly catchUpWindowBytes: number;
}

export const defaultReplicationLimits: ReplicationLimits = {
  tickMs: 50,
  electionTimeoutTicks: 10,
  heartbeatTicks: 2,
  preVote: true,
  checkQuorum: true,
  campaignsPerQueueMax: 32,
  quietAfterTicks: 40,
  orphanedProposalTicks: 40,

  inboxMessagesMax: 100_000,
  appendBatchBytesMax: 8 << 20,
  applyBatchBytesMax: 8 << 20,
  applyBatchEntriesMax: 4096,
  applyQueueBytesMax: 64 << 20,
  waitersPerGroupMax: 50_000,
  readsPerGroupMax: 50_000,
  proposalBytesMax: 16 << 20,

  snapshotChunkBytes: 256 << 10,
  snapshotWindowChunks: 4,
  snapshotSendsMax: 2,
  snapshotReceivesMax: 2,
  snapshotBytesPerSecond: 64 << 20,
  snapshotTimeoutMs: 10_000,
  snapshotRetryMs: 500,

  compactionPeriodMs: 3000,
  flushAfterBytes: 24 << 20,
  flushAfterMs: 60_000,
  logTailEntries: 1000,
  retainedEntriesMin: 100_000,
  retainedBytesMin: 64 << 20,
  nodeLogBytesMax: 1 << 30,
  nodeLogEntriesMax: 3_000_000,
  catchUpWindowBytes: 16 << 20,
};

/** Returns the entries that a log keeps before those that a member is known to need. */
export function tailEntriesOf({ logTailEntries, retainedEntriesMin }: ReplicationLimits): number {
  return Math.min(logTailEntries, Math.floor(retainedEntriesMin / 2));
}

/** Returns the shortest time for which a follower waits for its leader. */
export function electionTimeoutMsOf(limits: Partial<ReplicationLimits> = {}): number {
  const { tickMs, electionTimeoutTicks } = { ...defaultReplicationLimits, ...limits };
  return tickMs * electionTimeoutTicks;
}

// Advances a leader's commit index once a quorum has stored an entry durably. The followers then have to be notified.
// The first commit of a term also releases the strong reads that waited for it, because only from then on does the
// leader know what is committed.
import { probe } from "@azimuth/foundation/probe.ts";
import type { RaftCore } from "../core.ts";

/**
 * Commits what a quorum has made durable, but by counting only entries of this leader's term: an older entry
 * on a majority may still be overwritten (Raft paper, figure 8). It commits together with the first newer
 * one.
 */
export function maybeCommit(core: RaftCore): void {
  const reached = core.quorumMatch;
  if (reached > core.log.committed && reached < core.termStartIndex) {
    probe("entries of an earlier term waited for one of this term");
  }
  if (reached < core.termStartIndex || !core.log.commitTo(reached)) return;
  core.replicationWanted = true;
  for (const id of core.reads.takeWaiting()) registerRead(core, id);
}

/** Registers a read as of the current commit index; only after this term has committed an entry. */
export function registerRead(core: RaftCore, id: number): void {
  if (core.isOnlyVoter) core.reads.confirmNow(id, core.log.committed);
  else core.reads.add(id, core.log.committed);
}

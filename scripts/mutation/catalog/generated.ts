// Wrong changes that were once drawn by chance (mutation/draw.ts) and that no test noticed then: each stands for a kind
// of promise that had been kept without anybody looking.
import type { Mutation } from "../mutation.ts";

const raft = "packages/raft/src";
const replication = "packages/replication/src";

export const mutationsOnceDrawn: readonly Mutation[] = [
  {
    name: "take a short write for a whole one",
    file: "packages/storage/src/real-files.ts",
    from: "    if (written === total) return done(undefined);",
    to: "    if (written > 0) return done(undefined);",
    outOfSight: "the simulator has its disks in memory",
  },
  {
    name: "take a refusal to go quiet for the confirmation of a read",
    file: `${replication}/turn.ts`,
    from: `      readPosition: 0,
      response: true,`,
    to: `      readPosition: 1,
      response: true,`,
  },
  {
    name: "hand over to the follower that has the least",
    file: `${replication}/replication-host.ts`,
    from: "candidate.match > best.match",
    to: "candidate.match < best.match",
  },
  {
    name: "begin another snapshot while one is installed",
    file: `${replication}/snapshot-receiver.ts`,
    from: "      if (earlier.installing || group.resetting) return",
    to: "      if (group.resetting) return",
  },
  {
    name: "give a snapshot up that has come whole",
    file: `${replication}/snapshot-receiver.ts`,
    from: "      if (receiving.installing || receiving.group.resetting) continue;",
    to: "      if (receiving.group.resetting) continue;",
  },
  {
    name: "keep counting reads that were answered",
    file: `${replication}/pending-reads.ts`,
    from: "    this.#size -= waiting.length;",
    to: "",
  },
  {
    name: "count a grant of an earlier pre-vote",
    file: `${raft}/election/election.ts`,
    from: `  if (expected === "pre-vote-response" && !message.reject && message.term !== core.term + 1) return;`,
    to: "",
  },
  {
    name: "keep the last acknowledged append among those under way",
    file: `${raft}/replication/inflights.ts`,
    from: "?? Infinity) <= index)",
    to: "?? Infinity) < index)",
  },
  {
    name: "make a missing replica up in a zone that has one",
    file: "packages/control-plane/src/autoadmin/plan-replicas.ts",
    from: "replacementCandidates(view.state, ring, record, { remove: 0, replicas })",
    to: "replacementCandidates(view.state, ring, record, { remove: 1, replicas })",
  },
  {
    name: "read on with a token of a table that had another key",
    file: "packages/operations/src/partiql/pages.ts",
    from: "  if (lastKey.size !== attributes.length || attributes.some(",
    to: "  if (lastKey.size > attributes.length && attributes.some(",
    outOfSight: "no simulated table is made anew with another key",
  },
];

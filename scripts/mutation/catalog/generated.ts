// Randomly generated mutations (../generate.ts) that once survived all tests. Each represents a class of behaviour
// that was untested.
import type { Mutation } from "../mutation.ts";

const raft = "packages/raft/src";
const replication = "packages/replication/src";

export const mutationsOnceDrawn: readonly Mutation[] = [
  {
    name: "treat a short write as complete",
    file: "packages/storage/src/real-files.ts",
    from: "    if (written === total) return done(undefined);",
    to: "    if (written > 0) return done(undefined);",
    outOfSight: "the simulator's disks are in memory",
  },
  {
    name: "treat a rejection of quiescence as the confirmation of a read",
    file: `${replication}/turn.ts`,
    from: `      readPosition: 0,
      response: true,`,
    to: `      readPosition: 1,
      response: true,`,
  },
  {
    name: "transfer leadership to the follower that is furthest behind",
    file: `${replication}/health/successors.ts`,
    from: "Math.max(",
    to: "Math.min(",
  },
  {
    name: "start another snapshot while one is being installed",
    file: `${replication}/snapshot-receiver.ts`,
    from: "    return !installing && (",
    to: "    return (",
  },
  {
    name: "abandon a snapshot that has arrived completely",
    file: `${replication}/snapshot-receiver.ts`,
    from: "      if (receiving.installing || receiving.group.resetting) continue;",
    to: "      if (receiving.group.resetting) continue;",
  },
  {
    name: "keep counting reads that have completed",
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
    name: "keep the last acknowledged append in flight",
    file: `${raft}/replication/inflights.ts`,
    from: "?? Infinity) <= index)",
    to: "?? Infinity) < index)",
  },
  {
    name: "replace a missing replica in a zone that already has one",
    file: "packages/control-plane/src/autoadmin/move-targets.ts",
    from: "const rules = { remove, ",
    to: "const rules = { remove: remove || 1, ",
  },
  {
    name: "accept a pagination token from a table that had another key schema",
    file: "packages/operations/src/partiql/pages.ts",
    from: "  if (lastKey.size !== attributes.length || attributes.some(",
    to: "  if (lastKey.size > attributes.length && attributes.some(",
    outOfSight: "no simulated table is recreated with another key schema",
  },
];

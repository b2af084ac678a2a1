// Mutations of the time with which archives date their changes, and of the periods that cannot be restored.
import type { Mutation } from "../mutation.ts";

const judgedBy = "test/simulation/wrong-clocks.test.ts";
const outOfSight = "it needs a certain sequence of clock faults, which few seeds have";

export const mutationsOfArchiveClocks: readonly Mutation[] = [
  {
    name: "archive clock: a leader dates changes by its own clock",
    file: "services/storage-node/src/wiring/node-parts.ts",
    from: "    agreedClock: host.agreedClock,\n    past:",
    to: "    past:",
    judgedBy,
    scenario: "one-clock",
  },
  {
    name: "archive clock: the ledger dates commits by its own clock",
    file: "packages/operations/src/transactions/transaction-ledger.ts",
    from: "Math.max(agreedNow, notBefore)",
    to: "Math.max(now, agreedNow, notBefore)",
    judgedBy,
    outOfSight,
  },
  {
    name: "archive clock: writes do not wait after all clocks have jumped",
    file: "packages/partition/src/writes/write-path.ts",
    from: "mustWaitForTime(this.#deps, this.#state)",
    to: "false",
    judgedBy,
    outOfSight,
  },
  {
    name: "archive clock: a disputed time is restored",
    file: "packages/control-plane/src/decide/restore.ts",
    from: "disputeAt(recovery, time)",
    to: "disputeAt(recovery, undefined)",
    judgedBy,
    outOfSight,
  },
  {
    name: "archive clock: a slow clock extends a dispute into the past",
    file: "packages/control-plane/src/decide/archives/clock-disputes.ts",
    from: "Math.max(passed, earliest)",
    to: "earliest",
    judgedBy,
    outOfSight,
  },
  {
    name: "archive clock: a delayed reading counts as a slow clock",
    file: "packages/replication/src/agreed-clock.ts",
    from: "sample.wallTime - sentAfter)",
    to: "sample.wallTime - now)",
    outOfSight,
  },
  {
    name: "archive clock: an absent peer has no vote",
    file: "packages/replication/src/agreed-clock.ts",
    from: "voteOfTwo(ownMs, peer!, absent)",
    to: "voteOfTwo(ownMs, peer!, undefined)",
    outOfSight,
  },
  {
    name: "archive clock: an old reading is trusted although it has drifted",
    file: "packages/replication/src/agreed-clock.ts",
    from: " && agree(majorityMs, peerMajorityMs)",
    to: "",
    outOfSight,
  },
  {
    name: "archive clock: a dispute takes the earlier clock",
    file: "packages/replication/src/agreed-clock.ts",
    from: "Math.max(ownMs, peerMs)",
    to: "Math.min(ownMs, peerMs)",
    outOfSight,
  },
];

// The mutations of housekeeping, which no answer to a client shows at first: data left behind on nodes, and a
// process whose loss is noticed late. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const partition = "packages/partition/src";
const replication = "packages/replication/src";

export const mutationsOfHousekeeping: readonly Mutation[] = [
  {
    name: "look for what a replica leaves before all of it is written",
    file: `${replication}/group-lifecycle.ts`,
    from: `    engine.write([{ kind: "delete", key: appliedKey(group) }], () => {
      //`,
    to: `    queueMicrotask(() => {
      //`,
  },
  {
    name: "leave the records of a replica whose state is not loaded",
    file: `${partition}/partition.ts`,
    from: "generationsIn(reader, state.descriptor, (generations) => done(rangesOf(state.descriptor, generations)));",
    to: "generationsIn(reader, state.descriptor, () => done(this.ranges()));",
  },
  {
    name: "keep replicas that the map does not give",
    file: "services/storage-node/src/replicas/reconciler.ts",
    from: "    for (const { group } of fate.destroy) {",
    to: "    for (const { group } of fate.destroy.slice(1e6)) {",
  },
  {
    name: "never look whether records of answered writes may go",
    file: "services/storage-node/src/housekeeping.ts",
    from: "forEach((partition) => partition.expireRecords())",
    to: "forEach((partition) => void partition)",
  },
  {
    name: "tell of each change of the map whoever once asked",
    file: "packages/cluster/src/map/watch.ts",
    from: "const watchLastsMs = 10_000;",
    to: "const watchLastsMs = Infinity;",
  },
  {
    name: "cut no log of a group at rest",
    file: `${replication}/compaction.ts`,
    from: "      if (index === undefined || this.#cutting.has(group)) continue;",
    to: "      if (index === undefined || this.#cutting.has(group) || group.quiet) continue;",
  },
  {
    name: "miss a silent leader thirty times later",
    file: `${replication}/limits.ts`,
    from: "  electionTimeoutTicks: 10,",
    to: "  electionTimeoutTicks: 300,",
  },
];

// The mutations of how partitions split, from the control plane's plan to the replicas of a node. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const partition = "packages/partition/src";

export const mutationsOfSplits: readonly Mutation[] = [
  {
    name: "split while changes wait for an index",
    file: `${partition}/splits/splitter.ts`,
    from: "run.proposing || this.#state.statistics.queued > 0) return;",
    to: "run.proposing) return;",
  },
  {
    name: "hold writes back for an index that takes nothing",
    file: `${partition}/splits/splitter.ts`,
    from: " > queuedChangesForSplitMax || this.#indexQueue.isFailing;",
    to: " > queuedChangesForSplitMax;",
  },
  {
    name: "split by an entry that something came before",
    file: `${partition}/splits/split.ts`,
    from: "    && index === split.preparedAt + 1 && queued === 0;",
    to: "    && queued === 0;",
  },
  {
    name: "split during a change of membership",
    file: `${partition}/splits/split.ts`,
    from: "  return isSettled(config) && sameMembers(config.voters, split.voters) && isWithin",
    to: "  return (isSettled(config) || sameMembers(config.voters, split.voters)) && isWithin",
  },
  {
    name: "let writes go on while a split is prepared",
    file: `${partition}/writes/write-path.ts`,
    from: "    return this.#quiet !== undefined;",
    to: "    return this.#quiet === undefined && this.#undecided < 0;",
  },
  {
    name: "count for the child only what the walk saw",
    file: `${partition}/splits/split-measure.ts`,
    from: "        of.items += (length === undefined ? 0 : 1) - (lengthBefore === undefined ? 0 : 1);",
    to: "        of.items += 0 * ((length === undefined ? 0 : 1) - (lengthBefore === undefined ? 0 : 1));",
  },
  {
    name: "give the child of an index partition no marks",
    file: `${partition}/splits/splitter.ts`,
    from: "    const effects = marks.map((",
    to: "    const effects = marks.slice(0, 0).map((",
  },
  {
    name: "keep the epoch over a split",
    file: `${partition}/splits/split.ts`,
    from: "  return { ...descriptor, lastToken, epoch: descriptor.epoch + 1 };",
    to: "  return { ...descriptor, lastToken, epoch: descriptor.epoch };",
  },
  {
    name: "take a snapshot from before a split that is known",
    file: `${partition}/partition.ts`,
    from: "    return lastToken <= this.#state.descriptor.lastToken && this.#state.unborn.length === 0;",
    to: "    return this.#state.unborn.length === 0;",
  },
  {
    name: "snapshot an older state by the range of the newer one",
    file: `${partition}/partition.ts`,
    from: "      const ranges = rangesOf({ ...this.#state.descriptor, ...range }, statistics.generations);",
    to: "      const ranges = rangesOf(this.#state.descriptor, statistics.generations);",
  },
  {
    name: "bear only the last child of several",
    file: `${partition}/apply.ts`,
    from: "    state.unborn.push({ ...pendingChild, retried: state.retried.copy() });",
    to: "    state.unborn = [{ ...pendingChild, retried: state.retried.copy() }];",
  },
  {
    name: "let a child begin over its parent's range",
    file: "services/storage-node/src/replicas/reconciler.ts",
    from: "        && !lost.has(group) && !held.isHeldByAnother(partition),",
    to: "        && !lost.has(group) && !(held.isHeldByAnother(partition) && held.busy.size > 1000),",
  },
  {
    name: "forget the children that were to be born before a restart",
    file: "services/storage-node/src/replicas/pending-children.ts",
    from: "      for (const pendingChild of pendingChildren) this.begin(pendingChild, false);",
    to: "      for (const pendingChild of pendingChildren.slice(1)) this.begin(pendingChild, false);",
  },
  {
    name: "take a child without a record for deleted",
    file: "packages/cluster/src/map/replica-fate.ts",
    from: "  for (const { splitting } of map.groups()) if (splitting?.child === group) return true;",
    to: "  for (const { splitting } of map.groups()) if (splitting?.child === -group) return true;",
  },
  {
    name: "record a change of membership before a split that came before it",
    file: "packages/control-plane/src/autoadmin/plan-replicas.ts",
    from: "  if (record.splitting !== undefined && seen.lastSplit?.child === record.splitting.child) return undefined;",
    to: "",
  },
  {
    name: "leave a replica lost as long as a split waits",
    file: "packages/control-plane/src/autoadmin/plan-replicas.ts",
    from: "  return mayStart ? planRepair(",
    to: "  return mayStart && record.splitting === undefined ? planRepair(",
  },
  {
    name: "call an index built while the second half of a split has no record",
    file: "packages/control-plane/src/autoadmin/plan-tables.ts",
    from: " && (splitting === undefined || lastSplit?.child !== splitting.child);",
    to: " && (splitting === undefined || lastSplit !== undefined || partition > 0);",
  },
  {
    name: "let splits that wait keep others from theirs",
    file: "packages/control-plane/src/autoadmin/plan-splits.ts",
    from: "leader !== undefined && leader.splitRests !== true && replacing === undefined;",
    to: "leader !== undefined && replacing === undefined;",
  },
  {
    name: "go on with a scan behind the range that the map shows by now",
    file: "packages/cluster/src/delivery/dispatch.ts",
    from: "          lastToken: partition.lastToken,",
    to: `          lastToken: this.#find()!.lastToken,`,
  },
  {
    name: "found a late replica on a range that was split",
    file: "packages/cluster/src/map/halves.ts",
    from: "  return [{ ...rest, lastToken, epoch, bootstrap: [] }, second];",
    to: "  return [{ ...rest, lastToken, epoch }, second];",
  },
  {
    name: "learn of a split that is not the next one",
    file: "packages/cluster/src/map/map-follower.ts",
    from: "    if (record === undefined || record.epoch + 1 !== split.epoch) return false;",
    to: "    if (record === undefined || record.epoch >= split.epoch) return false;",
  },
  {
    name: "sweep what a split has given away",
    file: `${partition}/sweep.ts`,
    from: "      if (isOver()) return sweep.done(false);",
    to: "      if (isOver() && chunk.length === 0) return sweep.done(false);",
  },
  {
    name: "answer a read that a split has overtaken",
    file: `${partition}/read-path.ts`,
    from: `state.descriptor.epoch !== epoch ? { status: "wrong-epoch" } : reply);`,
    to: "reply);",
  },
  {
    name: "leave what a split was about to give away behind",
    file: "services/storage-node/src/replicas/pending-children.ts",
    from: "    if (parent.unborn.length === 0) return done();",
    to: "    if (parent.unborn.length < 1000) return done();",
  },
  {
    name: "take a snapshot while a child is about to be born",
    file: `${partition}/partition.ts`,
    from: " && this.#state.unborn.length === 0;",
    to: ";",
  },
  {
    name: "forget that a child was born beside a replica without a state",
    file: "services/storage-node/src/replicas/pending-children.ts",
    from: "    for (const parent of held.partitions.values()) parent.noteChild(descriptor);",
    to: "    for (const parent of held.leaving.values()) parent.noteChild(descriptor);",
  },
  {
    name: "delete what a lost replica left where a child of it lives",
    file: "services/storage-node/src/replicas/lost-replicas.ts",
    from: "    for (const other of held.partitions.values()) remains.noteChild(other.descriptor);\n" +
      "    if (held.isHeldByAnother(remains.descriptor)) return;\n",
    to: "",
  },
];

// Mutations of partition splits, from the control plane's plan to the replicas on a node. See mutations.ts.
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
    name: "hold writes back for an index that accepts no changes",
    file: `${partition}/splits/splitter.ts`,
    from: " > queuedChangesForSplitMax || this.#indexQueue.isFailing;",
    to: " > queuedChangesForSplitMax;",
  },
  {
    name: "apply a split entry although another entry preceded it",
    file: `${partition}/splits/split.ts`,
    from: "    index === split.preparedAt + 1 &&\n    queued === 0",
    to: "    queued === 0",
  },
  {
    name: "split during a change of membership",
    file: `${partition}/splits/split.ts`,
    from: "    isSettled(config) &&\n    sameMembers(config.voters, split.voters) &&",
    to: "    (isSettled(config) || sameMembers(config.voters, split.voters)) &&",
  },
  {
    name: "let writes continue while a split is prepared",
    file: `${partition}/writes/write-path.ts`,
    from: "    return this.#quiet !== undefined;",
    to: "    return this.#quiet === undefined && this.#undecided < 0;",
  },
  {
    name: "count only the scanned items for the child",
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
    name: "keep the epoch across a split",
    file: `${partition}/splits/split.ts`,
    from: "  return { ...descriptor, lastToken, epoch: descriptor.epoch + 1 };",
    to: "  return { ...descriptor, lastToken, epoch: descriptor.epoch };",
  },
  {
    name: "accept a snapshot from before a known split",
    file: `${partition}/partition.ts`,
    from: "!endsBefore(this.#state.descriptor.lastToken, lastToken) && this.#state.pendingChildren.length === 0;",
    to: "this.#state.pendingChildren.length === 0;",
  },
  {
    name: "snapshot an older state with the range of the newer one",
    file: `${partition}/partition.ts`,
    from: "rangesOf({ ...this.#state.descriptor, ...range }, statistics.generations, global, archive);",
    to: "rangesOf(this.#state.descriptor, statistics.generations, global, archive);",
  },
  {
    name: "create only the last of several children",
    file: `${partition}/apply.ts`,
    from: "    state.pendingChildren.push({ ...pendingChild, retried: state.retried.copy() });",
    to: "    state.pendingChildren = [{ ...pendingChild, retried: state.retried.copy() }];",
  },
  {
    name: "let a child start on a range that its parent still owns",
    file: "services/storage-node/src/replicas/reconciler.ts",
    from: "!lost.has(group) && !held.isHeldByAnother(partition),",
    to: "!lost.has(group) && !(held.isHeldByAnother(partition) && held.busy.size > 1000),",
  },
  {
    name: "forget pending split children at a restart",
    file: "services/storage-node/src/replicas/pending-children.ts",
    from: "      for (const pendingChild of pendingChildren) this.begin(pendingChild, false);",
    to: "      for (const pendingChild of pendingChildren.slice(1)) this.begin(pendingChild, false);",
  },
  {
    name: "treat a child without a record as deleted",
    file: "packages/cluster/src/map/replica-fate.ts",
    from: "  for (const { splitting } of map.groups()) if (splitting?.child === group) return true;",
    to: "  for (const { splitting } of map.groups()) if (splitting?.child === -group) return true;",
  },
  {
    name: "record a change of membership before a split that came before it",
    file: "packages/control-plane/src/autoadmin/replacement-steps.ts",
    from: "  if (record.splitting !== undefined && seen.lastSplit?.child === record.splitting.child) return undefined;",
    to: "",
  },
  {
    name: "delay replacing a lost replica while a split is blocked",
    file: "packages/control-plane/src/autoadmin/plan-replicas.ts",
    from: '  if (allowance === "none") return',
    to: '  if (allowance === "none" || record.splitting !== undefined) return',
  },
  {
    name: "mark an index as built while a split's child is unrecorded",
    file: "packages/control-plane/src/autoadmin/plan-tables.ts",
    from: " && (splitting === undefined || lastSplit?.child !== splitting.child);",
    to: " && (splitting === undefined || lastSplit !== undefined || partition > 0);",
  },
  {
    name: "let blocked splits block others",
    file: "packages/control-plane/src/autoadmin/plan-splits.ts",
    from: "leader !== undefined && leader.splitRests !== true && replacing === undefined",
    to: "leader !== undefined && replacing === undefined",
  },
  {
    name: "continue a scan after the range that the current map shows",
    file: "packages/cluster/src/delivery/dispatch.ts",
    from: "replica, leads }, lastToken });",
    to: "replica, leads }, lastToken: this.#find()!.lastToken });",
  },
  {
    name: "bootstrap a late replica on a range that was split",
    file: "packages/cluster/src/map/halves.ts",
    from: "  return [{ ...rest, lastToken, epoch, bootstrap: [] }, second];",
    to: "  return [{ ...rest, lastToken, epoch }, second];",
  },
  {
    name: "learn splits out of order",
    file: "packages/cluster/src/map/map-follower.ts",
    from: "    if (record === undefined || record.epoch + 1 !== split.epoch) return false;",
    to: "    if (record === undefined || record.epoch >= split.epoch) return false;",
  },
  {
    name: "sweep the range that a split has given to the child",
    file: `${partition}/sweep.ts`,
    from: "      if (job.isOver) return end(false);\n      if (chunk",
    to: "      if (job.isOver && chunk.length === 0) return end(false);\n      if (chunk",
  },
  {
    name: "serve a read that a split has overtaken",
    file: `${partition}/read-path.ts`,
    from: 'state.descriptor.epoch !== epoch\n              ? { status: "wrong-epoch" }\n              : reply,',
    to: "reply,",
  },
  {
    name: "orphan the data that a split was about to give to the child",
    file: "services/storage-node/src/replicas/pending-children.ts",
    from: "    if (parent.pendingChildren.length === 0) return done();",
    to: "    if (parent.pendingChildren.length < 1000) return done();",
  },
  {
    name: "accept a snapshot while a split child is pending",
    file: `${partition}/partition.ts`,
    from: " && this.#state.pendingChildren.length === 0;",
    to: ";",
  },
  {
    name: "forget a child that was created beside a replica without state",
    file: "services/storage-node/src/replicas/pending-children.ts",
    from: "    for (const parent of held.partitions.values()) parent.noteChild(descriptor);",
    to: "    for (const parent of held.leaving.values()) parent.noteChild(descriptor);",
  },
  {
    name: "delete a lost replica's data in a range that its child owns",
    file: "services/storage-node/src/replicas/lost-replicas.ts",
    from:
      "    for (const other of held.partitions.values()) remains.noteChild(other.descriptor);\n" +
      "    if (held.isHeldByAnother(remains.descriptor)) return;\n",
    to: "",
  },
];

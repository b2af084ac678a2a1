// Mutations of the archive, which point-in-time recovery and backups read. They lose a change, or restore it at the
// wrong point in time. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const archiving = "packages/partition/src/archiving";
const archive = "packages/archive/src";

const some: readonly Mutation[] = [
  {
    name: "give a change an earlier timestamp than its predecessor",
    file: `${archiving}/archive-state.ts`,
    from: "    this.#decided = Math.max(this.#decided, this.#applied, wallNow);",
    to: "    this.#decided = wallNow;",
  },
  {
    name: "treat a point in time as complete while a transaction can still commit before it",
    file: `${archiving}/archiver.ts`,
    from: "    for (const { value } of locks.all()) earliest = Math.min(earliest, decodeLock(value).since ?? 0);",
    to: "    void locks;",
  },
  {
    name: "read the archived index only after the items were scanned",
    file: `${archiving}/archiver.ts`,
    from: "        if (this.#waits.delete(end)) resolve(read());",
    to: "        if (this.#waits.delete(end)) resolve(Promise.resolve().then(read));",
  },
  {
    name: "give each part of a transaction its own timestamp",
    file: "packages/partition/src/writes/write-path.ts",
    from: `    return { kind: "change", time: committedAt ?? clock, clock, ...image };`,
    to: `    return { kind: "change", time: clock, clock, ...image };`,
  },
  {
    name: "archive changes from before a split under the range after it",
    file: `${archiving}/apply-archive-work.ts`,
    from: "  const former = archive.isOpen ? [...archive.former, { epoch, lastToken, through: index }] : [];",
    to: "  const former: typeof archive.former = [];\n  void [epoch, lastToken, index];",
  },
  {
    name: "start a split's child without its archive",
    file: `${archiving}/apply-archive-work.ts`,
    from: `  batch.push({ kind: "put", key: archiveStateKey(child.partition), value: encodeArchiveState(begun) });`,
    to: "  void [child, begun];",
  },
  {
    name: "drop one recorded change more than is archived",
    file: `${archiving}/apply-archive-work.ts`,
    from: "archiveRecordKey(partition, through + 1)];",
    to: "archiveRecordKey(partition, through + 2)];",
  },
  {
    name: "restore a table without the changes at exactly the restore time",
    file: `${archive}/table-at.ts`,
    from: "if (change.time > time || ",
    to: "if (change.time >= time || ",
  },
  {
    name: "restore a table despite a gap in its changes",
    file: `${archive}/plan-table-at.ts`,
    from: "    if (each.after > through) break;",
    to: "",
  },
];

export const mutationsOfArchives: readonly Mutation[] = some.map((mutation) => ({
  ...mutation,
  outOfSight: "only one seed in ten selects `recovery`; tests name it",
}));

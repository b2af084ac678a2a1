// The mutations of archives, which point-in-time recovery and backups read: what would lose a change, or show it at a
// moment at which it was not there. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const archiving = "packages/partition/src/archiving";
const archive = "packages/archive/src";

const some: readonly Mutation[] = [
  {
    name: "give a change a time before that of an earlier one",
    file: `${archiving}/archive-state.ts`,
    from: "    this.#decided = Math.max(this.#decided, this.#applied, wallNow);",
    to: "    this.#decided = wallNow;",
  },
  {
    name: "take a moment for complete while a transaction may still be committed in it",
    file: `${archiving}/archiver.ts`,
    from: "    for (const { value } of locks.all()) earliest = Math.min(earliest, decodeLock(value).since ?? 0);",
    to: "    void locks;",
  },
  {
    name: "tell up to which entry items are archived a moment after they were looked at",
    file: `${archiving}/archiver.ts`,
    from: "    return new Promise((resolve) => this.#state.whenVisible(() => resolve(look())));",
    to: "    return new Promise<void>((resolve) => this.#state.whenVisible(resolve)).then(look);",
  },
  {
    name: "give each part of a transaction a time of its own",
    file: "packages/partition/src/writes/write-path.ts",
    from: `    return { kind: "change", time: committedAt ?? clock, clock };`,
    to: `    return { kind: "change", time: clock, clock };`,
  },
  {
    name: "archive what was recorded before a split under the range after it",
    file: `${archiving}/apply-archive-work.ts`,
    from: "  const former = archive.isOpen ? [...archive.former, { epoch, lastToken, through: index }] : [];",
    to: "  const former: typeof archive.former = [];\n  void [epoch, lastToken, index];",
  },
  {
    name: "begin the second half of a split without its archive",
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
    name: "read a table without the changes of its very moment",
    file: `${archive}/table-at.ts`,
    from: "      if (change.time > time || token < first || token > last) continue;",
    to: "      if (change.time >= time || token < first || token > last) continue;",
  },
  {
    name: "read a table although changes are missing in between",
    file: `${archive}/plan-table-at.ts`,
    from: "    if (each.after > through) break;",
    to: "",
  },
];

export const mutationsOfArchives: readonly Mutation[] =
  some.map((mutation) => ({ ...mutation, outOfSight: "seeds do not draw the workload `recovery`; it is run by name" }));

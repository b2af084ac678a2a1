// Lists the archive objects that no restore point needs. The restore points are all times from `since` on, and the
// individual ones that backups and restores in progress keep (`moments`). The functions are pure.
import type { TableArchive, WholeItems } from "./archive-names.ts";
import { planTableAt } from "./plan-table-at.ts";

export interface RestorePoints {
  /** Every time from this one on is kept (milliseconds since 1970). If absent, only those listed are. */
  readonly since?: number | undefined;
  readonly moments: readonly number[];
}

/** Returns the keys in deletion order: a snapshot loses its completion marker first. */
export function obsoleteObjectsIn(archive: TableArchive, { since, moments }: RestorePoints): readonly string[] {
  const needed = new Set<string>();
  for (const moment of moments) if (!keep(archive, moment, needed)) return [];
  if (since !== undefined && !keepFrom(archive, since, needed)) return [];
  const isObsolete = (items: WholeItems): boolean => !needed.has(items.wholeKey);
  return [
    ...archive.items.filter(isObsolete).flatMap(({ wholeKey, pieces }) => [wholeKey, ...pieces.map(({ key }) => key)]),
    ...archive.changes.filter(({ key }) => !needed.has(key)).map(({ key }) => key),
    // While the table is archived, a snapshot that is still being written looks like a leftover.
    ...(since === undefined ? archive.leftovers : []),
  ];
}

/** Adds the keys that a point in time needs. Returns false if it cannot be restored; then nothing is deleted. */
function keep(archive: TableArchive, moment: number, needed: Set<string>): boolean {
  try {
    for (const { items, changes } of planTableAt(archive, moment)) {
      needed.add(items.wholeKey);
      for (const { key } of changes) needed.add(key);
    }
    return true;
  } catch {
    return false;
  }
}

function keepFrom(archive: TableArchive, since: number, needed: Set<string>): boolean {
  if (!keep(archive, since, needed)) return false;
  for (const items of archive.items) if (items.time > since) needed.add(items.wholeKey);
  // For each partition, the first entry after which every change is later than `since`.
  const ends = new Map<number, number>();
  for (const { partition, through, settled } of archive.changes) {
    if (settled >= since) ends.set(partition, Math.min(through, ends.get(partition) ?? Infinity));
  }
  for (const { key, partition, through, settled } of archive.changes) {
    if (settled >= since || through > (ends.get(partition) ?? Infinity)) needed.add(key);
  }
  return true;
}

// Reads from a table's archive which items changed between two points in time, with their values before and after.
// Several changes of one item are merged into one. The changes are held in memory, so a range of tokens (partition key
// hashes) with many is read in several passes.
import { bytesName } from "@azimuth/foundation/bytes.ts";
import { pointAt, timeOfDayAt, type ArchiveClock } from "@azimuth/model/archives/archive-time.ts";
import { isPast } from "@azimuth/placement/boundary.ts";
import type { TokenRange } from "@azimuth/placement/token.ts";
import { decodeChanges, type ArchivedChange } from "./archive-format.ts";
import { listArchive, type TableArchive } from "./archive-names.ts";
import { changePasses, type ChangePass } from "./change-pass.ts";
import { readWhole, StoreProblem, type ObjectStore } from "./object-store.ts";
import { openTableAt, passesOver } from "./table-at.ts";

export interface ItemChange {
  readonly key: Uint8Array;
  /** The item's value; undefined if it did not exist. */
  readonly before: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
  /** The time of the last change, in milliseconds since 1970. */
  readonly time: number;
}

/**
 * Reads the changes in [from, to). The archive must be able to restore the times just before both. Throws a
 * StoreProblem if an object is missing or damaged.
 */
export async function changesBetween(
  store: ObjectStore,
  table: string,
  period: { readonly from: number; readonly to: number },
  clock?: ArchiveClock,
): Promise<{
  readonly ranges: readonly TokenRange[];
  changes(range: TokenRange): AsyncGenerator<ItemChange>;
}> {
  const [start, end] = [pointAt(clock, period.from - 1), pointAt(clock, period.to - 1)];
  const before = await openTableAt(store, table, start.time, start);
  const after = await openTableAt(store, table, end.time, end);
  const [from, to] = [start.time + 1, end.time + 1];
  const archive = await listArchive(store, table);
  if (archive.damage !== undefined) throw archive.damage;
  const isInPeriod = ({ time }: ArchivedChange): boolean => time >= from && time < to;
  /** Finds the objects with a change in the period. It reads them, because a name does not say when they begin. */
  async function objectsOf({ first, last }: TokenRange): Promise<TableArchive["changes"]> {
    const found: TableArchive["changes"][number][] = [];
    for (const object of archive.changes) {
      if (object.settled < from || isPast(object.firstToken, last) || isPast(first, object.lastToken)) continue;
      if ((await readChanges(store, object.key)).some(isInPeriod)) found.push(object);
    }
    return found;
  }
  async function* readPass(pass: ChangePass, objects: TableArchive["changes"]): AsyncGenerator<ItemChange> {
    for (const { key: name, epoch, firstToken, lastToken } of objects) {
      if (isPast(firstToken, pass.tokens.last) || isPast(pass.tokens.first, lastToken)) continue;
      for (const change of await readChanges(store, name)) if (isInPeriod(change)) pass.add(change, epoch);
    }
    const { latest, tokens } = pass;
    for await (const page of latest.size === 0 ? [] : before.items(tokens)) {
      for (const { key, value } of page) {
        const change = latest.get(bytesName(key));
        if (change === undefined) continue;
        latest.delete(bytesName(key));
        yield { key, before: value, after: change.value, time: timeOfDayAt(clock, change.time) };
      }
    }
    for (const { key, value, time } of latest.values()) {
      yield { key, before: undefined, after: value, time: timeOfDayAt(clock, time) };
    }
  }
  return {
    ranges: after.ranges,
    async *changes(range) {
      const objects = await objectsOf(range);
      for (const pass of changePasses(passesOver(range, objects))) yield* readPass(pass, objects);
    },
  };
}

async function readChanges(store: ObjectStore, name: string): Promise<readonly ArchivedChange[]> {
  const object = await readWhole(store, name);
  if (object === undefined) throw new StoreProblem("Unavailable", `the archive lacks ${name}`);
  return [...decodeChanges(name, object)];
}

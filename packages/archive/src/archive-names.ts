// The object names of a table's archive: its snapshots and changes in an object store, for backups and restores. The
// names alone show which objects a point in time needs and which can be deleted.
// Under the table's UUID and the number of the partition that wrote them:
//
//   changes/AFTER-THROUGH-SETTLED-EPOCH-FIRST-LAST       changes of items by the entries (AFTER, THROUGH] of its log
//   items/INDEX-TIME-EPOCH-FIRST-LAST/NUMBER-TOKEN       a snapshot as of entry INDEX, in several objects ("pieces")
//   items/INDEX-TIME-EPOCH-FIRST-LAST/whole-PIECES       written last: without it the pieces are leftovers
//
// FIRST and LAST bound the partition's range of tokens (partition key hashes) at the time; EPOCH rises when that range
// changes. SETTLED is a watermark: every change after entry THROUGH has a later time. No change up to INDEX is later
// than TIME. A log is the same on every replica, so a name always has the same content, and one that is written again,
// or overlaps with others, does no harm.
//
// A boundary within a partition key is long and reveals keys. So FIRST-LAST is `within-key` for a range that has one,
// and a listing reads the range from the smallest object of that partition and epoch. Both halves of a split archive a
// first snapshot under their ancestor's number and epoch, so its name has `within-key-PARTITION.EPOCH` of its writer.
import { assert } from "@azimuth/foundation/assert.ts";
import { sharesKey, type BoundedRange } from "@azimuth/placement/boundary.ts";
import { decodeRange } from "./archive-format.ts";
import { ArchiveDamage, readWhole, type ObjectStore, type StoredObject } from "./object-store.ts";

/** A partition's range while an object's entries were applied. Both ends are included. */
export interface ArchivedRange {
  readonly partition: number;
  readonly epoch: number;
  readonly firstToken: string;
  readonly lastToken: string;
}

/** An object with the changes of the log entries (`after`, `through`]. */
export interface ChangesObject extends ArchivedRange {
  readonly after: number;
  readonly through: number;
  /** Milliseconds since 1970. */
  readonly settled: number;
}

/** A snapshot of a partition's items as of the log entry `index`. */
export interface ItemsObject extends ArchivedRange {
  readonly index: number;
  /** Milliseconds since 1970. */
  readonly time: number;
  /** The partition that has the range, if `partition` and `epoch` may be those of an ancestor. */
  readonly writer?: Pick<ArchivedRange, "partition" | "epoch">;
}

/** The objects of one table, with their keys and sizes. */
export interface TableArchive {
  readonly changes: readonly (ChangesObject & { readonly key: string; readonly bytes: number })[];
  readonly items: readonly WholeItems[];
  /** Keys that belong to no complete snapshot. */
  readonly leftovers: readonly string[];
  /** Why a range could not be read from any of its objects, which therefore count as leftovers. */
  readonly damage?: ArchiveDamage;
}

/** A complete snapshot. `wholeKey` is the key of its completion marker. */
export interface WholeItems extends ItemsObject {
  /** The snapshot's objects, in item order; `token` is that of a piece's first item. */
  readonly pieces: readonly Piece[];
  readonly wholeKey: string;
}

interface Piece extends StoredObject {
  readonly token: string;
}

const [numberDigits, partitionDigits, pieceDigits] = [16, 10, 6];
const range = /(\d+)-(?:([0-9a-f]{16})-([0-9a-f]{16})|within-key(?:-\d+\.\d+)?)/.source;
const withinKeyPattern = /^[^/]+\/(\d+)\/(?:changes|items)\/[\d-]+-(\d+)-within-key(?:-(\d+\.\d+))?/;
/** The names of the objects that contain their range. */
const boundedPattern = new RegExp(`${withinKeyPattern.source}(?:/whole-\\d+)?$`);
/** A UUID alone says nothing, because users name their own folders by UUIDs too. */
const tablePattern =
  /^([\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[\da-f]{4}-[\da-f]{12})\/(?:descriptions|\d+\/(?:changes|items))\/\d/;
const changesPattern = new RegExp(`^[^/]+/(\\d+)/changes/(\\d+)-(\\d+)-(\\d+)-${range}$`);
const itemsPattern = new RegExp(`^([^/]+/(\\d+)/items/(\\d+)-(\\d+)-${range})/(?:(\\d+)-([0-9a-f]{16})|whole-(\\d+))$`);

/** Returns the UUID of the table that an object belongs to; undefined for any other object in the store. */
export function tableOfKey(key: string): string | undefined {
  return tablePattern.exec(key)?.[1];
}

export function changesKey(table: string, object: ChangesObject): string {
  const { partition, after, through, settled } = object;
  assert(after <= through, "changes are archived in the order of the log");
  const position = [after, through, settled].map((number) => digits(number, numberDigits)).join("-");
  return `${table}/${digits(partition, partitionDigits)}/changes/${position}-${rangeText(object)}`;
}

export function itemsKey(table: string, object: ItemsObject, piece: number, token: string): string {
  return `${itemsFolder(table, object)}/${digits(piece, pieceDigits)}-${token}`;
}

export function wholeItemsKey(table: string, object: ItemsObject, pieces: number): string {
  return `${itemsFolder(table, object)}/whole-${pieces}`;
}

/** Lists the pieces of a snapshot up to the first that is missing, whether or not it is complete. */
export async function listPieces(store: ObjectStore, table: string, object: ItemsObject): Promise<StoredObject[]> {
  const folder = itemsFolder(table, object);
  const pieces: StoredObject[] = [];
  for await (const found of store.list(`${folder}/`)) {
    const isNext = found.key.startsWith(`${folder}/${digits(pieces.length, pieceDigits)}-`);
    if (isNext && itemsPattern.test(found.key)) pieces.push(found);
  }
  return pieces;
}

function itemsFolder(table: string, object: ItemsObject): string {
  const { partition, index, time } = object;
  const position = [index, time].map((number) => digits(number, numberDigits)).join("-");
  return `${table}/${digits(partition, partitionDigits)}/items/${position}-${rangeText(object)}`;
}

function rangeText({ epoch, firstToken, lastToken, writer }: ArchivedRange & Pick<ItemsObject, "writer">): string {
  if (!sharesKey({ firstToken, lastToken })) return `${epoch}-${firstToken}-${lastToken}`;
  return `${epoch}-within-key${writer === undefined ? "" : `-${writer.partition}.${writer.epoch}`}`;
}

/** Returns PARTITION.EPOCH of the range that a name with `within-key` stands for. */
function rangeIdOf(key: string): string {
  const [, partition, epoch, writer] = withinKeyPattern.exec(key) ?? [];
  return writer ?? `${Number(partition)}.${epoch}`;
}

function digits(number: number, length: number): string {
  return String(number).padStart(length, "0");
}

/** Lists a table's objects. `read` returns the decrypted content of one, or undefined if it has been deleted. */
export async function listArchive(
  store: ObjectStore,
  table: string,
  read = (key: string) => readWhole(store, key),
): Promise<TableArchive> {
  const found: { readonly key: string; readonly bytes: number }[] = [];
  for await (const object of store.list(`${table}/`)) found.push(object);
  const rangeById = new Map<string, BoundedRange>();
  const damageById = new Map<string, ArchiveDamage>();
  for (const { key } of found.toSorted((left, right) => left.bytes - right.bytes)) {
    const id = boundedPattern.test(key) ? rangeIdOf(key) : undefined;
    if (id === undefined || rangeById.has(id)) continue;
    try {
      const object = await read(key);
      if (object === undefined) continue;
      rangeById.set(id, decodeRange(key, object));
      damageById.delete(id);
    } catch (error) {
      if (!(error instanceof ArchiveDamage)) throw error;
      damageById.set(id, error);
    }
  }
  const [damage] = damageById.values();
  return { ...readNames(found, rangeById), ...(damage && { damage }) };
}

/**
 * Parses the names of `objects`, which must be in key order. Names that are not part of an archive are ignored.
 * `rangeById` has the ranges that names lack, by PARTITION.EPOCH.
 */
export function readNames(
  objects: readonly { readonly key: string; readonly bytes: number }[],
  rangeById?: ReadonlyMap<string, BoundedRange>,
): TableArchive {
  const changes: TableArchive["changes"][number][] = [];
  const unbounded: string[] = [];
  const boundsOf = (key: string, [firstToken, lastToken]: readonly (string | undefined)[]): BoundedRange | undefined =>
    firstToken === undefined || lastToken === undefined ? rangeById?.get(rangeIdOf(key)) : { firstToken, lastToken };
  const folders = new Map<string, WholeItems & { pieces: Piece[]; expected: number }>();
  for (const { key, bytes } of objects) {
    const changed = changesPattern.exec(key);
    if (changed !== null) {
      const [, partition, after, through, settled, epoch, firstToken, lastToken] = changed as unknown as string[];
      const bounds = boundsOf(key, [firstToken, lastToken]);
      if (bounds === undefined) unbounded.push(key);
      else
        changes.push({
          key,
          bytes,
          partition: Number(partition),
          after: Number(after),
          through: Number(through),
          settled: Number(settled),
          epoch: Number(epoch),
          ...bounds,
        });
      continue;
    }
    const parts = itemsPattern.exec(key);
    if (parts === null) continue;
    const [, name, partition, index, time, epoch, firstToken, lastToken, , token, whole] = parts as unknown as string[];
    const bounds = boundsOf(key, [firstToken, lastToken]);
    if (bounds === undefined) {
      unbounded.push(key);
      continue;
    }
    const folder = folders.get(name!) ?? {
      partition: Number(partition),
      index: Number(index),
      time: Number(time),
      epoch: Number(epoch),
      ...bounds,
      pieces: [],
      wholeKey: "",
      expected: -1,
    };
    const { pieces } = folder;
    if (whole === undefined) pieces.push({ key, bytes, token: token! });
    folders.set(name!, whole === undefined ? folder : { ...folder, pieces, wholeKey: key, expected: Number(whole) });
  }
  const all = [...folders.values()];
  const isWhole = ({ pieces, expected }: (typeof all)[number]): boolean => pieces.length === expected;
  return {
    changes,
    items: all.filter(isWhole).map(({ expected: _pieces, ...items }) => items),
    leftovers: all
      .filter((items) => !isWhole(items))
      .flatMap(({ pieces, wholeKey }) => [...(wholeKey === "" ? [] : [wholeKey]), ...pieces.map(({ key }) => key)])
      .concat(unbounded),
  };
}

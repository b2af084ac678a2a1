// The list of replicas that were removed from this node and must never come back. Every segment begins with
// the whole list, so that it survives the segments in which the removals were written.
//
// Replica ids of a group only grow. So for a group with many removals only the largest ids are kept one by
// one, and all below them count as removed. That keeps the list bounded.
//
// Group numbers only grow too, and a deleted group never returns. So the tombstones of deleted groups are replaced by
// one number and the groups below it that still exist. No removal is forgotten, however many tables come and go.
import type { ByteReader, ByteWriter } from "@azimuth/foundation/bytes.ts";

const replicasPerGroupMax = 16;

interface Removed {
  /** This replica id and all smaller ones are removed. */
  through: number;
  /** Single replicas above `through`, ascending. */
  replicas: number[];
}

/** The groups with a number below `below`, other than `except`. */
export interface DeletedGroups {
  readonly below: number;
  readonly except: ReadonlySet<number>;
}

export class Tombstones {
  readonly #removedByGroup = new Map<number, Removed>();
  #deleted: DeletedGroups = { below: 0, except: new Set() };

  /** The number of groups with tombstones of their own. */
  get size(): number {
    return this.#removedByGroup.size;
  }

  add(group: number, replica: number): void {
    if (this.has(group, replica)) return;
    const removed = this.#removedByGroup.get(group) ?? { through: 0, replicas: [] };
    removed.replicas.push(replica);
    removed.replicas.sort((left, right) => left - right);
    if (removed.replicas.length > replicasPerGroupMax) removed.through = removed.replicas.shift() as number;
    this.#removedByGroup.set(group, removed);
  }

  /** Counts every replica of these groups as removed, and drops their own tombstones. */
  addDeleted(added: DeletedGroups): void {
    const both = [this.#deleted, added];
    const except = both.flatMap((each) => [...each.except]).filter((id) => !both.some((each) => includes(each, id)));
    this.#deleted = { below: Math.max(this.#deleted.below, added.below), except: new Set(except) };
    for (const group of this.#removedByGroup.keys()) if (includes(added, group)) this.#removedByGroup.delete(group);
  }

  has(group: number, replica: number): boolean {
    if (includes(this.#deleted, group)) return true;
    const removed = this.#removedByGroup.get(group);
    return removed !== undefined && (replica <= removed.through || removed.replicas.includes(replica));
  }

  /** Returns a copy with only this group's tombstones. */
  of(group: number): Tombstones {
    const own = new Tombstones();
    const removed = this.#removedByGroup.get(group);
    if (removed !== undefined) own.#removedByGroup.set(group, { ...removed, replicas: removed.replicas.slice() });
    return own;
  }

  addAll(other: Tombstones): void {
    if (other.#deleted.below > 0) this.addDeleted(other.#deleted);
    for (const [group, { through, replicas }] of other.#removedByGroup) {
      for (const replica of replicas) this.add(group, replica);
      const mine = this.#removedByGroup.get(group);
      if (mine !== undefined) mine.through = Math.max(mine.through, through);
    }
  }

  write(writer: ByteWriter): void {
    writer.varint(this.#removedByGroup.size);
    for (const [group, { through, replicas }] of this.#removedByGroup) {
      writer.varint(group).varint(through).varint(replicas.length);
      for (const replica of replicas) writer.varint(replica);
    }
  }

  read(reader: ByteReader): void {
    for (let groups = reader.varint(); groups > 0; groups--) {
      const group = reader.varint();
      const removed: Removed = { through: reader.varint(), replicas: [] };
      for (let left = reader.varint(); left > 0; left--) removed.replicas.push(reader.varint());
      this.#removedByGroup.set(group, removed);
    }
  }

  /** Writes the deleted groups, if there are any. They end a segment's header, where version 0.8 ignores them. */
  writeDeleted(writer: ByteWriter): void {
    const { below, except } = this.#deleted;
    if (below === 0) return;
    writer.varint(below).varint(except.size);
    for (const group of except) writer.varint(group);
  }

  readDeleted(reader: ByteReader): void {
    if (reader.remaining === 0) return;
    const below = reader.varint();
    this.addDeleted({ below, except: new Set(Array.from({ length: reader.varint() }, () => reader.varint())) });
  }
}

function includes({ below, except }: DeletedGroups, group: number): boolean {
  return group < below && !except.has(group);
}

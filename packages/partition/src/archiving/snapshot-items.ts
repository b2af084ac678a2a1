// Reads the items of a partition's snapshot for the archive.
//
// The first snapshot of an archiving period shows the items as they were when the period opened, however late it is
// uploaded and by whichever leader. So a backup can be given its time before the archive has any of its objects. Until
// that snapshot is archived, every change stores the item's before image, and the earliest one replaces the item here.
import { compareBytes, concatBytes, equalBytes } from "@azimuth/foundation/bytes.ts";
import type { KeyRange } from "@azimuth/replication/state-machine.ts";
import type { EngineIterator, EngineReader, KeyValue } from "@azimuth/storage/engine.ts";
import { beforeImageKey, beforeImageRange, itemOfBeforeImage } from "@azimuth/storage/keys/before-image-key.ts";
import { partitionRange } from "@azimuth/storage/keys/item-key.ts";
import type { PartitionDescriptor } from "../descriptor.ts";
import { rangeChunkBytes } from "../limits.ts";

export class SnapshotItems {
  readonly #items: Cursor;
  readonly #images: Cursor;
  #lastKey: Uint8Array | undefined;

  /** Begins after the full engine key `after`, if it is given. */
  constructor(reader: EngineReader, { tableId, firstToken, lastToken }: PartitionDescriptor, after?: Uint8Array) {
    const items = { ...partitionRange(tableId, firstToken, lastToken), ...(after && { start: after }) };
    const images = {
      ...beforeImageRange(tableId, firstToken, lastToken),
      ...(after && { start: beforeImageKey(after, { epoch: 0, index: 0 }) }),
    };
    this.#items = new Cursor(reader, items, concatBytes);
    this.#images = new Cursor(reader, images, itemOfBeforeImage);
    this.#lastKey = after;
  }

  /** Returns about a chunk of items, perhaps none, in the order of their full engine keys; undefined at the end. */
  async next(): Promise<readonly KeyValue[] | undefined> {
    const [items, images] = [this.#items, this.#images];
    await images.fill();
    await items.fill();
    if (items.head === undefined && images.head === undefined) return undefined;
    const page: KeyValue[] = [];
    while (!items.needsFill && !images.needsFill) {
      const [item, image] = [items.head, images.head];
      const isImage = image !== undefined && (item === undefined || compareBytes(image.key, item.key) <= 0);
      const pair = isImage ? image : item;
      if (pair === undefined) break;
      (isImage ? images : items).advance();
      if (this.#lastKey !== undefined && equalBytes(this.#lastKey, pair.key)) continue;
      this.#lastKey = pair.key;
      if (pair.value.length > 0) page.push(pair);
    }
    return page;
  }

  close(): void {
    this.#items.close();
    this.#images.close();
  }
}

/** Holds a copy of one chunk of a range at a time, with each pair under the key of its item. */
class Cursor {
  readonly #iterator: EngineIterator;
  readonly #copyKey: (key: Uint8Array) => Uint8Array;
  #chunk: readonly KeyValue[] = [];
  #position = 0;
  #hasEnded = false;

  constructor(reader: EngineReader, range: KeyRange, copyKey: (key: Uint8Array) => Uint8Array) {
    this.#iterator = reader.iterate(range);
    this.#copyKey = copyKey;
  }

  get head(): KeyValue | undefined {
    return this.#chunk[this.#position];
  }

  get needsFill(): boolean {
    return this.head === undefined && !this.#hasEnded;
  }

  advance(): void {
    this.#position++;
  }

  async fill(): Promise<void> {
    if (!this.needsFill) return;
    this.#chunk = await new Promise<readonly KeyValue[]>((resolve) =>
      this.#iterator.next(rangeChunkBytes, (pairs) =>
        resolve(pairs.map(({ key, value }) => ({ key: this.#copyKey(key), value: concatBytes(value) }))),
      ),
    );
    this.#position = 0;
    this.#hasEnded = this.#chunk.length === 0;
  }

  close(): void {
    this.#iterator.close();
  }
}

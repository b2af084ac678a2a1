// Uploads a snapshot of a partition's items to the archive, one piece at a time, as a background job. The job has
// memory for one piece, and queues again for the next, so the partitions of a node take turns.
//
// The pieces depend only on the items, because several leaders may upload a first snapshot under one name. For the
// same reason, an upload of a first snapshot continues after the pieces that the archive already has.
import { decodeItems, encodeMarker, ItemsWriter } from "@azimuth/archive/archive-format.ts";
import { itemsKey, listPieces, wholeItemsKey, type ItemsObject } from "@azimuth/archive/archive-names.ts";
import { ArchiveDamage, readWhole } from "@azimuth/archive/object-store.ts";
import { inStep, reserved, waitingFor } from "@azimuth/foundation/background/async-job.ts";
import type { Job } from "@azimuth/foundation/background/scheduler.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { EngineReader } from "@azimuth/storage/engine.ts";
import { tablePrefixBytes, wholeKey } from "@azimuth/storage/keys/item-key.ts";
import { readToken } from "@azimuth/storage/keys/token-bytes.ts";
import type { ArchiveDeps } from "../deps.ts";
import type { PartitionDescriptor } from "../descriptor.ts";
import { archivedPieceBytes, pieceMemoryBytes } from "../limits.ts";
import { SnapshotItems } from "./snapshot-items.ts";

export interface ItemsUpload {
  readonly deps: ArchiveDeps;
  readonly job: Job;
  /** The table's UUID. */
  readonly table: string;
  readonly object: ItemsObject;
  readonly descriptor: PartitionDescriptor;
  readonly snapshot: EngineReader;
  readonly isFirst: boolean;
  /** The approximate size of all items. */
  readonly expectedBytes: number;
}

interface Progress {
  readonly pieces: number;
  readonly bytes: number;
  /** The full engine key of the last item in those pieces. */
  readonly lastKey?: Uint8Array;
}

const noProgress: Progress = { pieces: 0, bytes: 0 };

/** The job must have the memory for a piece. Returns the bytes of all pieces, or undefined if the job is over. */
export async function uploadItems(upload: ItemsUpload): Promise<number | undefined> {
  const { deps, job, table, object } = upload;
  let progress = upload.isFirst ? await waitingFor(job, "archive", earlierProgress(upload)) : noProgress;
  for (let isLast = false; !isLast;) {
    ({ progress, isLast } = await uploadPiece(upload, progress));
    if (!isLast) await reserved(job, pieceMemoryBytes);
    if (job.isOver) return undefined;
  }
  job.shrink(0);
  await waitingFor(job, "archive", deps.store.put(wholeItemsKey(table, object, progress.pieces), encodeMarker(object)));
  return progress.bytes;
}

async function earlierProgress({ deps: { store }, table, object, descriptor }: ItemsUpload): Promise<Progress> {
  const pieces = await listPieces(store, table, object);
  const name = pieces.at(-1)?.key;
  if (name === undefined) return noProgress;
  let lastKey: Uint8Array | undefined;
  try {
    const content = await readWhole(store, name);
    for (const { key } of content === undefined ? [] : decodeItems(name, content)) lastKey = key;
  } catch (error) {
    // A new upload replaces the damaged piece.
    if (!(error instanceof ArchiveDamage)) throw error;
  }
  if (lastKey === undefined) return noProgress;
  probe("the upload of a snapshot was continued");
  const bytes = pieces.reduce((sum, piece) => sum + piece.bytes, 0);
  return { pieces: pieces.length, bytes, lastKey: wholeKey(descriptor.tableId, lastKey) };
}

async function uploadPiece(
  { deps, job, table, object, descriptor, snapshot, expectedBytes }: ItemsUpload,
  before: Progress,
): Promise<{ readonly progress: Progress; readonly isLast: boolean }> {
  // Keys and lengths make a piece larger than its items.
  const writer = new ItemsWriter(Math.ceil(1.5 * Math.min(expectedBytes, archivedPieceBytes)));
  const items = new SnapshotItems(snapshot, descriptor, before.lastKey);
  let firstKey: Uint8Array | undefined;
  let lastKey: Uint8Array | undefined;
  let valueBytes = 0;
  const addChunk = async (): Promise<boolean> => {
    const page = await items.next();
    for (const { key, value } of page ?? []) {
      firstKey ??= key;
      lastKey = key;
      writer.add({ key: key.subarray(tablePrefixBytes), value });
      valueBytes += value.length;
      if (valueBytes >= archivedPieceBytes) return false;
    }
    return page !== undefined;
  };
  try {
    while ((await inStep(job, addChunk)) === true);
  } finally {
    items.close();
  }
  if (job.isOver || firstKey === undefined || lastKey === undefined) return { progress: before, isLast: true };
  const content = writer.finish();
  // The store may make an encrypted copy.
  job.shrink(2 * content.length);
  const name = itemsKey(table, object, before.pieces, readToken(firstKey, tablePrefixBytes));
  await waitingFor(job, "archive", deps.store.put(name, content));
  deps.archived(content.length);
  const progress = { pieces: before.pieces + 1, bytes: before.bytes + content.length, lastKey };
  return { progress, isLast: valueBytes < archivedPieceBytes };
}

// Stores audit records as CloudTrail log files under one prefix of an object store: YYYY/MM/DD/…_TIME_ID.json.gz. A
// router rewrites its newest file at each flush until the file is full or five minutes old, so that a quiet cluster
// does not create a file every second. Any number of routers can share a prefix.
//
// The files are limited in age, number and size, and the oldest are deleted first. The records buffered while the store
// is unavailable are limited too.
import { gunzipSync, gzipSync } from "node:zlib";
import { readWhole, type ObjectStore, type StoredObject } from "@azimuth/archive/object-store.ts";
import type { TrailRecord } from "./trail-record.ts";

export interface LogLimits {
  /** The maximum characters of JSON in one file. */
  readonly fileLength: number;
  readonly unwrittenFiles: number;
  readonly files: number;
  /** The maximum compressed size of all files. */
  readonly bytes: number;
}

export const logLimits: LogLimits = { fileLength: 256 << 10, unwrittenFiles: 128, files: 10_000, bytes: 64 << 20 };

/** A file's records are at most this much later than the time in its name. */
export const fileSpanMs = 5 * 60_000;
const keptMs = 90 * 86_400_000;
const trimEveryMs = 60_000;
const nameForm = /_CloudTrail_.*_\d{8}T\d{4}Z_(\d+)-[0-9a-f]{8}\.json\.gz$/;

interface OpenFile {
  readonly key: string;
  readonly began: number;
  readonly records: string[];
  length: number;
  written: number;
}

export class LogFiles {
  /** The number of records dropped because the buffer was full. */
  lost = 0;
  readonly #store: ObjectStore;
  readonly #prefix: string;
  readonly #limits: LogLimits;
  #open: OpenFile[] = [];
  #trimmedAt = -Infinity;

  constructor(store: ObjectStore, prefix: string, limits = logLimits) {
    this.#store = store;
    this.#prefix = prefix;
    this.#limits = limits;
  }

  /** Buffers a record. `text` is the record as JSON. */
  add(record: TrailRecord, text: string): void {
    const time = Date.parse(record.eventTime);
    let file = this.#open.at(-1);
    if (!file || file.length >= this.#limits.fileLength || time < file.began || time >= file.began + fileSpanMs) {
      file = { key: this.#keyOf(record), began: time, records: [], length: 0, written: 0 };
      const dropped = this.#open.push(file) > this.#limits.unwrittenFiles ? this.#open.shift() : undefined;
      if (dropped !== undefined) this.lost += dropped.records.length - dropped.written;
    }
    file.records.push(text);
    file.length += text.length;
  }

  /** Writes the buffered records; calls must not overlap. On a StoreProblem, the unwritten records stay buffered. */
  async flush(now: number): Promise<void> {
    const isWaiting = ({ written, records }: OpenFile): boolean => written < records.length;
    const waiting = this.#open.filter(isWaiting);
    for (const file of waiting) {
      const { length } = file.records;
      await this.#store.put(file.key, gzipSync(`{"Records":[${file.records.join(",")}]}`, { level: 1 }));
      file.written = length;
    }
    this.#open = this.#open.filter((file) => isWaiting(file) || file === this.#open.at(-1));
    if (waiting.length > 0 && Math.abs(now - this.#trimmedAt) >= trimEveryMs) await this.#trim(now);
  }

  /** Lists the files, newest first. */
  async list(): Promise<readonly (StoredObject & { readonly began: number })[]> {
    const files = [];
    for await (const object of this.#store.list(this.#prefix)) {
      const began = nameForm.exec(object.key)?.[1];
      if (began !== undefined) files.push({ ...object, began: Number(began) });
    }
    return files.sort((left, right) => right.began - left.began);
  }

  /** Returns a file's records: none if the file was deleted, undefined if it is corrupt. */
  async read(key: string): Promise<readonly TrailRecord[] | undefined> {
    const bytes = await readWhole(this.#store, key);
    try {
      return bytes ? (JSON.parse(gunzipSync(bytes).toString()) as { Records: TrailRecord[] }).Records : [];
    } catch {
      return undefined;
    }
  }

  async #trim(now: number): Promise<void> {
    this.#trimmedAt = now;
    let total = 0;
    for (const [at, { key, bytes, began }] of (await this.list()).entries()) {
      total += bytes;
      if (at >= this.#limits.files || total > this.#limits.bytes || began < now - keptMs) await this.#store.delete(key);
    }
  }

  #keyOf({ eventTime, eventID, recipientAccountId, awsRegion }: TrailRecord): string {
    const day = eventTime.slice(0, 10).replaceAll("-", "/");
    const minute = eventTime.slice(0, 16).replace(/[-:]/g, "");
    const unique = `${Date.parse(eventTime)}-${eventID.slice(0, 8)}`;
    return `${this.#prefix}${day}/${recipientAccountId}_CloudTrail_${awsRegion}_${minute}Z_${unique}.json.gz`;
  }
}

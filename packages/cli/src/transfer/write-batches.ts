// Writes items with several concurrent BatchWriteItem requests. Of rows with the same key the last one wins, as if they
// were written in sequence: a row waits while its key is in flight. Unprocessed items are retried. A batch that is
// rejected is resent item by item, to find the invalid one.
import type { JsonObject } from "@azimuth/model/attribute-json.ts";
import { pause, RequestError, type TableClient } from "./table-client.ts";

export interface Row {
  /** The row's position in the file, for messages. */
  readonly place: string;
  readonly item: JsonObject;
  /** The primary key as a string, for comparison. */
  readonly key: string;
}

interface Unprocessed {
  readonly UnprocessedItems?: Readonly<Record<string, readonly PutRequest[]>>;
}

interface PutRequest {
  readonly PutRequest: { readonly Item: JsonObject };
}

/** BatchWriteItem allows 25 items and 16 MB. The lower byte limit here allows for the JSON encoding. */
const batchItemsMax = 25;
const batchBytesMax = 4 * 1024 * 1024;
const concurrentBatchesMax = 6;

export class BatchWriter {
  readonly #client: TableClient;
  readonly #table: string;
  readonly #onRejected: (row: Row, problem: string) => void;
  #batch: Row[] = [];
  #batchBytes = 0;
  readonly #keys = new Set<string>();
  readonly #sending = new Set<Promise<void>>();
  #failure: unknown;
  written = 0;

  /** `onRejected` is called for each row that the cluster rejects. */
  constructor(client: TableClient, table: string, onRejected: (row: Row, problem: string) => void) {
    this.#client = client;
    this.#table = table;
    this.#onRejected = onRejected;
  }

  /** Resolves when the next item may be added; `bytes` is the size of the item. */
  async put(row: Row, bytes: number): Promise<void> {
    if (this.#keys.has(row.key)) await this.end();
    this.#keys.add(row.key);
    this.#batch.push(row);
    this.#batchBytes += bytes;
    if (this.#batch.length === batchItemsMax || this.#batchBytes > batchBytesMax) this.#send();
    while (this.#sending.size >= concurrentBatchesMax) await Promise.race(this.#sending);
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Resolves when everything is written. */
  async end(): Promise<void> {
    if (this.#batch.length > 0) this.#send();
    await Promise.all(this.#sending);
    if (this.#failure !== undefined) throw this.#failure;
  }

  #send(): void {
    const batch = this.#batch;
    this.#batch = [];
    this.#batchBytes = 0;
    const sending = this.#write(batch).catch((error: unknown) => void (this.#failure ??= error)).finally(() => {
      this.#sending.delete(sending);
      for (const { key } of batch) this.#keys.delete(key);
    });
    this.#sending.add(sending);
  }

  async #write(batch: readonly Row[]): Promise<void> {
    let requests: readonly PutRequest[] = batch.map(({ item }) => ({ PutRequest: { Item: item } }));
    try {
      for (let attempt = 0; requests.length > 0; attempt++) {
        if (attempt > 0) await pause(attempt);
        const input = { RequestItems: { [this.#table]: requests } };
        const { UnprocessedItems: rest } = await this.#client.call<Unprocessed>("BatchWriteItem", input);
        const left = rest?.[this.#table] ?? [];
        this.written += requests.length - left.length;
        // Progress resets the backoff.
        if (left.length < requests.length) attempt = 0;
        requests = left;
      }
    } catch (error) {
      if (!(error instanceof RequestError) || error.type !== "ValidationException") throw error;
      for (const row of batch) await this.#writeOne(row);
    }
  }

  async #writeOne(row: Row): Promise<void> {
    try {
      await this.#client.call("PutItem", { TableName: this.#table, Item: row.item });
      this.written++;
    } catch (error) {
      if (!(error instanceof RequestError) || error.type !== "ValidationException") throw error;
      this.#onRejected(row, error.message);
    }
  }
}

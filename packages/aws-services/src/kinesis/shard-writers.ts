// Puts records into the shards that their hash keys belong to, and carries out changes of shards. If a shard turns out
// to have ended, the records go to its children.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { endingShards, finishResharding, shardFor, type KinesisShard, type KinesisStream }
  from "@azimuth/streams/kinesis/kinesis-stream.ts";
import { hashKeyOf, type HashKey } from "@azimuth/streams/kinesis/hash-keys.ts";
import type { KinesisRecord } from "@azimuth/streams/kinesis/record-batch.ts";
import { ShardWriter, type Appended, type BatchStore } from "./shard-writer.ts";
import type { StreamCatalog } from "./stream-catalog.ts";

export interface NewRecord extends KinesisRecord {
  /** In the place of the partition key's own. */
  readonly hashKey?: HashKey | undefined;
}

export type PutResult =
  | { readonly shard: KinesisShard; readonly place: number }
  /** It is not known whether the record was kept. */
  | { readonly error: unknown };

export interface ShardWritersDeps {
  readonly clock: Clock;
  readonly store: BatchStore;
  readonly streams: StreamCatalog;
}

/** The key of a shard's batches. */
export function batchesKey({ id }: Pick<KinesisStream, "id">, shard: number): string {
  return `${id}/${shard}`;
}

export class ShardWriters {
  readonly #deps: ShardWritersDeps;
  readonly #writers = new Map<string, ShardWriter>();

  constructor(deps: ShardWritersDeps) {
    this.#deps = deps;
  }

  /** Results in the order of the records, which each shard keeps in their order. Throws when there is no stream. */
  async put(name: string, records: readonly NewRecord[]): Promise<readonly PutResult[]> {
    const results: PutResult[] = [];
    let rest = records.map((record, position) => ({ record, position }));
    for (let stream = await this.#deps.streams.find(name); ; stream = await this.finish(name)) {
      const tried = rest.map(async (each) => {
        const shard = shardFor(stream, each.record.hashKey ?? hashKeyOf(each.record.partitionKey));
        const appended: Appended | { readonly error: unknown } =
          await this.#writerOf(stream, shard.number).append(each.record).catch((error: unknown) => ({ error }));
        if (appended === "ended") return true;
        results[each.position] = typeof appended === "number" ? { shard, place: appended } : appended;
        return false;
      });
      const hasEnded = await Promise.all(tried);
      rest = rest.filter((_each, place) => hasEnded[place]);
      if (rest.length === 0) return results;
    }
  }

  /** Carries out a change of shards that has begun; the stream as it is then. */
  async finish(name: string): Promise<KinesisStream> {
    const { streams, clock } = this.#deps;
    const begun = await streams.find(name);
    if (begun.status !== "UPDATING") return begun;
    const ends = new Map<number, number>();
    await Promise.all(endingShards(begun).map(async ({ number }) => {
      ends.set(number, await this.#writerOf(begun, number).end());
    }));
    return streams.change(name, (stream) => {
      const isSame = stream.id === begun.id && stream.status === "UPDATING"
        && endingShards(stream).every(({ number }) => ends.has(number));
      return isSame ? finishResharding(stream, ends, clock.wallNow()) : stream;
    });
  }

  /** To be called now and then. */
  forgetIdle(): void {
    for (const [key, writer] of this.#writers) if (writer.isIdle) this.#writers.delete(key);
  }

  #writerOf(stream: KinesisStream, shard: number): ShardWriter {
    const key = batchesKey(stream, shard);
    let writer = this.#writers.get(key);
    if (writer === undefined) this.#writers.set(key, (writer = new ShardWriter(this.#deps, key)));
    return writer;
  }
}

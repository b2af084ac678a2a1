// A table's change stream as a source for workers (packages/consumers), read directly from the partition leaders. A
// position is the next log index to read in the shard's partition, so unlike an iterator it never expires.
import {
  oldest,
  type Page,
  type SourceShard,
  type StreamRecord,
  type StreamSource,
} from "@azimuth/consumers/stream-source.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import { readSequenceNumber } from "@azimuth/streams/sequence-number.ts";
import { readIterator, writeIterator, type ShardPosition } from "@azimuth/streams/shard-iterator.ts";
import type { TableCatalog } from "@azimuth/cluster/client/table-catalog.ts";
import { askStream, type StreamRequest, type StreamRequestDeps } from "./stream-request.ts";

export interface TableStreamDeps extends StreamRequestDeps {
  readonly catalog: Pick<TableCatalog, "prepare" | "find">;
  /** The parse context, which must list all tables. */
  readonly parseContext: Omit<ParseContext, "findTable">;
  /** Throws a DynamoDbException while the stream's records may not be read. */
  readonly requireKey?: (streamArn: string) => void;
}

const deadlineMs = 5000;

interface Described {
  readonly StreamDescription: {
    readonly Shards: readonly {
      readonly ShardId: string;
      readonly ParentShardId?: string;
      readonly SequenceNumberRange: { readonly EndingSequenceNumber?: string };
      readonly StreamViewType?: string;
    }[];
    readonly LastEvaluatedShardId?: string;
  };
}

interface Records {
  readonly Records: readonly StreamRecord[];
  readonly NextShardIterator?: string;
}

export class TableStream implements StreamSource {
  readonly #deps: TableStreamDeps;
  readonly #arn: string;

  constructor(deps: TableStreamDeps, arn: string) {
    this.#deps = deps;
    this.#arn = arn;
  }

  async shards(): Promise<readonly SourceShard[] | undefined> {
    const found: SourceShard[] = [];
    let start: string | undefined;
    do {
      const more = start === undefined ? {} : { ExclusiveStartShardId: start };
      const response = await unlessGone(this.#run<Described>("DescribeStream", { StreamArn: this.#arn, ...more }));
      if (response === undefined) return undefined;
      const { Shards, LastEvaluatedShardId } = response.StreamDescription;
      found.push(
        ...Shards.map(({ ShardId: id, ParentShardId: parent, SequenceNumberRange, StreamViewType: view }) => ({
          id,
          parent,
          isClosed: SequenceNumberRange.EndingSequenceNumber !== undefined,
          view,
        })),
      );
      start = LastEvaluatedShardId;
    } while (start !== undefined);
    return found;
  }

  async newest(shard: string): Promise<string> {
    const input = { StreamArn: this.#arn, ShardId: shard, ShardIteratorType: "LATEST" };
    const { ShardIterator } = await this.#run<{ readonly ShardIterator: string }>("GetShardIterator", input);
    return positionIn(ShardIterator);
  }

  async read(shard: string, position: string, limit: number): Promise<Page> {
    const ShardIterator = writeIterator({
      streamArn: this.#arn,
      shardId: shard,
      madeAt: this.#deps.clock.wallNow(),
      position: position === oldest ? "oldest" : Number(position),
    });
    try {
      const { Records: records, NextShardIterator: next } = await this.#run<Records>("GetRecords", {
        ShardIterator,
        Limit: limit,
      });
      // An idle stream is not checked, because each failure is logged.
      if (records.length > 0) this.#deps.requireKey?.(this.#arn);
      return {
        kind: "records",
        next: next === undefined ? undefined : positionIn(next),
        entries: records.map((record) => ({ record, next: positionAfter(record) })),
      };
    } catch (error) {
      const type = error instanceof DynamoDbException ? error.type : "";
      if (type === "TrimmedDataAccessException") return { kind: "trimmed" };
      if (type === "ResourceNotFoundException") return { kind: "gone" };
      throw error;
    }
  }

  async #run<Output>(operation: StreamRequest["operation"], input: object): Promise<Output> {
    const { clock, catalog, parseContext } = this.#deps;
    const options = { trace: this.#arn, deadline: clock.now() + deadlineMs };
    // Otherwise a router that has just started would conclude that the stream was deleted.
    await catalog.prepare([this.#arn], options);
    const context = { ...parseContext, now: clock.wallNow(), findTable: (name: string) => catalog.find(name) };
    return askStream(this.#deps, { operation, input, context, ...options });
  }
}

async function unlessGone<Output>(response: Promise<Output>): Promise<Output | undefined> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof DynamoDbException && error.type === "ResourceNotFoundException") return undefined;
    throw error;
  }
}

function positionIn(iterator: string): string {
  return String(readIterator(iterator)?.position satisfies ShardPosition | undefined);
}

function positionAfter({ dynamodb: { SequenceNumber } }: StreamRecord): string {
  return String((readSequenceNumber(SequenceNumber)?.index ?? 0) + 1);
}

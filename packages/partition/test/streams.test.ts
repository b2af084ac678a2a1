// Tests the change streams of one partition: one record for each change and none for anything else, in the entry of the
// change; shards that follow splits; what a new leader, a snapshot and a deleted table leave; what is removed for its age.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeItem } from "@azimuth/model/item-codec.ts";
import type { StreamDefinition, StreamView, TableDefinition } from "@azimuth/model/table.ts";
import type {
  Outcome,
  ShardPositionOutcome,
  ShardsOutcome,
  StreamReadCommand,
  StreamRecordsOutcome,
  StreamStart,
} from "@azimuth/operations/operation.ts";
import { partitionRange } from "@azimuth/storage/keys/item-key.ts";
import { streamRange } from "@azimuth/storage/keys/stream-key.ts";
import type { ShardPosition } from "@azimuth/streams/shard-iterator.ts";
import { decodeRecord } from "@azimuth/streams/stream-record.ts";
import { decodeEntry } from "../src/entry-codec.ts";
import { Partition } from "../src/partition.ts";
import type { PartitionReply } from "../src/requests.ts";
import { PartitionBench, table as plainTable } from "./partition-bench.ts";

const dayMs = 24 * 60 * 60 * 1000;

function streamed(view: StreamView, status: StreamDefinition["status"] = "ENABLING", number = 1): TableDefinition {
  return { ...plainTable, streams: [{ number, label: "2026-01-01T00:00:00.000", view, status }] };
}

/** The leader of a partition whose stream is open. */
function benchWith(view: StreamView = "NEW_AND_OLD_IMAGES"): PartitionBench {
  const bench = new PartitionBench({ table: streamed(view) });
  follow(bench);
  return bench;
}

function follow(bench: PartitionBench): void {
  bench.partition.followTable();
  bench.settle();
  bench.apply();
}

function write(bench: PartitionBench, operation: string, input: object): void {
  const answer = bench.send(operation, input);
  bench.settle();
  bench.apply();
  assert.equal(answer.status(), "ok");
}

const put = (bench: PartitionBench, id: string, value: string): void =>
  write(bench, "PutItem", { Item: { id: { S: id }, value: { S: value } } });

type Question = StreamReadCommand extends infer Command
  ? Command extends StreamReadCommand
    ? Omit<Command, "kind" | "tableId" | "stream" | "token" | "consistent">
    : never
  : never;

function askAt(
  bench: PartitionBench,
  partition: Partition,
  question: Question,
  stream = 1,
): PartitionReply | undefined {
  let answer: PartitionReply | undefined;
  const { tableId, firstToken: token, epoch } = partition.descriptor;
  const command = { kind: "stream-read", tableId, stream, token, consistent: true, ...question } as StreamReadCommand;
  partition.readStream({ command, epoch }, (reply) => (answer = reply));
  bench.settle();
  return answer;
}

function ask<Answer extends Outcome>(
  bench: PartitionBench,
  question: Question,
  partition = bench.partition,
  stream = 1,
): Answer {
  const reply = askAt(bench, partition, question, stream);
  assert.ok(reply?.status === "ok", `answered with ${reply?.status}`);
  return reply.outcome as Answer;
}

const shardsOf = (bench: PartitionBench, partition = bench.partition, stream = 1) =>
  ask<ShardsOutcome>(bench, { operation: "DescribeStream" }, partition, stream).shards;

function read(
  bench: PartitionBench,
  shard: string,
  { position = "oldest" as ShardPosition, limit = 1000, partition = bench.partition } = {},
): StreamRecordsOutcome {
  return ask(bench, { operation: "GetRecords", shard, position, limit }, partition);
}

const begin = (bench: PartitionBench, shard: string, start: StreamStart): ShardPositionOutcome =>
  ask(bench, { operation: "GetShardIterator", shard, start });

/** Returns each record as text such as `INSERT - b`, with the values before and after. */
function told({ records }: StreamRecordsOutcome): readonly string[] {
  return records.map(({ record }) => {
    const { name, before, after, isExpiry } = decodeRecord(record);
    const [old, now] = [before, after].map((image) => (image ? decodeItem(image).get("value")?.value : "-"));
    return `${name} ${String(old)} ${String(now)}${isExpiry ? " expired" : ""}`;
  });
}

test("each change has one record, by its own log entry, and what changes nothing has none", () => {
  const bench = benchWith();
  const [shard] = shardsOf(bench);
  assert.ok(shard !== undefined && shard.ends === undefined && shard.parent === undefined);
  put(bench, "a", "1");
  put(bench, "a", "1");
  write(bench, "UpdateItem", {
    Key: { id: { S: "a" } },
    UpdateExpression: "SET #v = :v",
    ExpressionAttributeNames: { "#v": "value" },
    ExpressionAttributeValues: { ":v": { S: "2" } },
  });
  write(bench, "DeleteItem", { Key: { id: { S: "nothing" } } });
  write(bench, "DeleteItem", { Key: { id: { S: "a" } } });
  assert.deepEqual(told(read(bench, shard.id)), ["INSERT - 1", "MODIFY 1 2", "REMOVE 2 -"]);
});

test("the same attributes in another order change nothing", () => {
  const bench = benchWith();
  write(bench, "PutItem", { Item: { id: { S: "a" }, x: { N: "1" }, y: { SS: ["p", "q"] } } });
  write(bench, "PutItem", { Item: { y: { SS: ["q", "p"] }, x: { N: "1.0" }, id: { S: "a" } } });
  assert.equal(read(bench, shardsOf(bench)[0]!.id).records.length, 1);
});

test("an entry of a table without a stream is what it was before there were streams", () => {
  const bench = new PartitionBench();
  bench.send("PutItem", { Item: { id: { S: "a" } } });
  bench.settle();
  const [proposal] = bench.proposals;
  assert.equal(decodeEntry(proposal!.data).streamWork, undefined);
  assert.equal(proposal!.data[2]! & 128, 0, "no extensions");
  bench.apply();
  assert.deepEqual(bench.stored(streamRange(1)), []);
  assert.equal(bench.partition.stream, undefined);
});

test("an entry carries the old image only where the view shows it, and never the new one twice", () => {
  const value = "x".repeat(1000);
  const sizes = (["KEYS_ONLY", "NEW_IMAGE", "OLD_IMAGE", "NEW_AND_OLD_IMAGES"] as const).map((view) => {
    const bench = benchWith(view);
    put(bench, "a", value);
    bench.send("PutItem", { Item: { id: { S: "a" }, value: { S: `${value}y` } } });
    bench.settle();
    return Math.round(bench.proposals[0]!.data.length / 1000);
  });
  assert.deepEqual(sizes, [1, 1, 2, 2]);
});

test("a stream records whole changes once its table sends them to Kinesis, in the same shard, also under an old map", () => {
  const bench = benchWith("KEYS_ONLY");
  const { id } = shardsOf(bench)[0]!;
  put(bench, "a", "1");
  const before = bench.table!;
  const destination = { number: 1, streamArn: "orders", status: "ENABLING", changedAt: 1 } as const;
  bench.table = { ...before, kinesis: [destination] };
  assert.equal(shardsOf(bench)[0]?.view, "KEYS_ONLY");
  follow(bench);
  put(bench, "a", "2");
  bench.table = before;
  follow(bench);
  put(bench, "a", "3");
  assert.deepEqual(
    shardsOf(bench).map((shard) => [shard.id, shard.view]),
    [[id, "NEW_AND_OLD_IMAGES"]],
  );
  assert.deepEqual(told(read(bench, id)), ["INSERT - -", "MODIFY 1 2", "MODIFY 2 3"]);
});

test("a page ends at its limit or at 1 MB, and the next begins behind it", () => {
  const bench = benchWith();
  const { id } = shardsOf(bench)[0]!;
  for (const value of ["1", "2", "3"]) put(bench, "a", value);
  const first = read(bench, id, { limit: 2 });
  assert.deepEqual(told(first), ["INSERT - 1", "MODIFY 1 2"]);
  const second = read(bench, id, { position: first.next! });
  assert.deepEqual(told(second), ["MODIFY 2 3"]);
  assert.deepEqual(read(bench, id, { position: second.next! }), { epoch: 1, records: [], next: second.next });
  for (let item = 0; item < 4; item++) put(bench, `large-${item}`, "x".repeat(390_000));
  const large = read(bench, id, { position: second.next! });
  assert.equal(large.records.length, 2);
  assert.equal(read(bench, id, { position: large.next! }).records.length, 2);
});

test("an iterator begins where it is told to", () => {
  const bench = benchWith();
  const { id } = shardsOf(bench)[0]!;
  for (const value of ["1", "2", "3"]) {
    bench.wallNow += 1000;
    put(bench, "a", value);
  }
  const all = read(bench, id);
  const second = { epoch: 1, index: all.records[1]!.index };
  const from = (start: StreamStart) => told(read(bench, id, { position: begin(bench, id, start).position }));
  assert.deepEqual(from({ type: "TRIM_HORIZON" }), told(all));
  assert.deepEqual(from({ type: "AT_SEQUENCE_NUMBER", ...second }), told(all).slice(1));
  assert.deepEqual(from({ type: "AFTER_SEQUENCE_NUMBER", ...second }), told(all).slice(2));
  assert.deepEqual(from({ type: "AT_TIMESTAMP", time: bench.wallNow - 1000 }), told(all).slice(1));
  assert.deepEqual(from({ type: "AT_TIMESTAMP", time: bench.wallNow + 1 }), []);
  const { position } = begin(bench, id, { type: "LATEST" });
  assert.deepEqual(told(read(bench, id, { position })), []);
  put(bench, "a", "4");
  assert.deepEqual(told(read(bench, id, { position })), ["MODIFY 3 4"]);
  assert.equal(
    begin(bench, id, { type: "AT_SEQUENCE_NUMBER", epoch: 2, index: 1 }).refused?.type,
    "ValidationException",
  );
  assert.equal(begin(bench, "shardId-other", { type: "LATEST" }).refused?.type, "ResourceNotFoundException");
});

test("a disabled stream is closed and can be read to its end; the next one has other shards", () => {
  const bench = benchWith();
  const { id } = shardsOf(bench)[0]!;
  put(bench, "a", "1");
  bench.table = streamed("NEW_AND_OLD_IMAGES", "DISABLING");
  follow(bench);
  assert.equal(bench.partition.stream, 0);
  put(bench, "a", "2");
  const page = read(bench, id);
  assert.deepEqual([told(page), page.next], [["INSERT - 1"], undefined]);
  assert.equal(shardsOf(bench)[0]?.ends?.index, page.records[0]?.index);
  // A map from before does not open it again.
  bench.table = streamed("NEW_AND_OLD_IMAGES", "ENABLED");
  follow(bench);
  assert.equal(bench.partition.stream, 0);
  bench.table = streamed("KEYS_ONLY", "ENABLING", 2);
  follow(bench);
  assert.equal(bench.partition.stream, 2);
  const [next] = shardsOf(bench, bench.partition, 2);
  assert.ok(next !== undefined && next.id !== id);
  assert.equal(shardsOf(bench).length, 1);
  assert.equal(askedFor(bench, next.id, 1), "ResourceNotFoundException");
});

function askedFor(bench: PartitionBench, shard: string, stream: number): string | undefined {
  const question = { operation: "GetRecords", shard, position: "oldest", limit: 1 } as const;
  return ask<Outcome>(bench, question, bench.partition, stream).refused?.type;
}

test("a split closes the shard and opens one in each half, with larger sequence numbers", () => {
  const bench = benchWith();
  const ids = Array.from({ length: 12 }, (_, number) => `item-${number}`);
  for (const id of ids) put(bench, id, "1");
  const before = shardsOf(bench)[0]!;
  const at = "8000000000000000";
  assert.ok(bench.partition.split({ child: 9, at }));
  bench.settle();
  bench.apply();
  const child = new Partition(bench.deps, bench.pendingChildren[0]!.descriptor);
  child.load(() => {});
  bench.settle();
  child.roleChanged("leader", 4097, 2);
  child.leaderReady(2);
  bench.settle();
  const [closed, mine] = shardsOf(bench);
  const [its] = shardsOf(bench, child);
  assert.deepEqual([closed?.id, mine?.parent, its?.parent], [before.id, before.id, before.id]);
  assert.equal(new Set([closed?.id, mine?.id, its?.id]).size, 3);
  const page = read(bench, before.id);
  assert.deepEqual([page.records.length, page.next], [ids.length, undefined]);
  assert.deepEqual([mine?.starts.epoch, its?.starts, closed?.ends?.epoch], [2, { epoch: 2, index: 0 }, 1]);
  assert.equal(bench.partition.stream, 1);
  assert.equal(child.stream, 1);
});

test("a replica that starts from a snapshot has the records and continues them", () => {
  const bench = benchWith();
  put(bench, "a", "1");
  const other = new PartitionBench({ table: streamed("NEW_AND_OLD_IMAGES") });
  bench.giveSnapshotTo(other);
  put(other, "a", "2");
  assert.deepEqual(told(read(other, shardsOf(other)[0]!.id)), ["INSERT - 1", "MODIFY 1 2"]);
});

test("a closed shard ends with its last record, not with the first page", () => {
  const bench = benchWith();
  const { id } = shardsOf(bench)[0]!;
  for (const value of ["1", "2"]) put(bench, "a", value);
  bench.table = streamed("NEW_AND_OLD_IMAGES", "DISABLING");
  follow(bench);
  const first = read(bench, id, { limit: 1 });
  assert.deepEqual(told(first), ["INSERT - 1"]);
  assert.ok(first.next !== undefined);
  const second = read(bench, id, { position: first.next });
  assert.deepEqual([told(second), second.next], [["MODIFY 1 2"], undefined]);
});

test("only a leader with confirmed leadership responds", () => {
  const bench = benchWith();
  const question = { operation: "DescribeStream" } as const;
  bench.autoConfirm = false;
  const waiting = askAt(bench, bench.partition, question);
  assert.equal(waiting, undefined);
  bench.loseLeadership();
  assert.equal(askAt(bench, bench.partition, question)?.status, "not-leader");
});

test("a record with a time in the future does not keep later ones from being trimmed", () => {
  const bench = benchWith();
  bench.wallNow += 20 * dayMs;
  put(bench, "a", "1");
  bench.wallNow -= 20 * dayMs;
  put(bench, "a", "2");
  bench.wallNow += dayMs;
  put(bench, "a", "3");
  bench.partition.expireRecords();
  bench.settle();
  bench.apply();
  assert.deepEqual(told(read(bench, shardsOf(bench)[0]!.id)), ["MODIFY 2 3"]);
});

test("records are trimmed after a day, and a reader that would miss one gets an error", () => {
  const bench = benchWith();
  const { id } = shardsOf(bench)[0]!;
  put(bench, "a", "1");
  const { next } = read(bench, id, { limit: 1 });
  const { position: first } = begin(bench, id, {
    type: "AT_SEQUENCE_NUMBER",
    epoch: 1,
    index: read(bench, id).records[0]!.index,
  });
  bench.wallNow += dayMs / 2;
  put(bench, "a", "2");
  const sweep = () => {
    bench.partition.expireRecords();
    bench.settle();
    bench.apply();
  };
  bench.wallNow += dayMs / 2 - 1;
  sweep();
  assert.equal(read(bench, id).records.length, 2);
  bench.wallNow += 1;
  sweep();
  assert.deepEqual(told(read(bench, id)), ["MODIFY 1 2"]);
  assert.deepEqual(told(read(bench, id, { position: next! })), ["MODIFY 1 2"]);
  assert.equal(read(bench, id, { position: first }).refused?.type, "TrimmedDataAccessException");
  bench.table = streamed("NEW_AND_OLD_IMAGES", "DISABLED");
  follow(bench);
  bench.wallNow += dayMs;
  sweep();
  assert.deepEqual(shardsOf(bench), []);
  assert.equal(bench.stored(streamRange(1)).length, 1, "the list of shards is left");
});

test("an expired item leaves a record that says so", () => {
  const bench = benchWith();
  bench.table = { ...bench.table!, timeToLive: "expires" };
  write(bench, "PutItem", {
    Item: { id: { S: "a" }, value: { S: "1" }, expires: { N: String(bench.wallNow / 1000 - 1) } },
  });
  bench.partition.sweepExpired();
  for (let round = 0; round < 5; round++) {
    bench.elapse();
    bench.apply();
  }
  assert.deepEqual(told(read(bench, shardsOf(bench)[0]!.id)), ["INSERT - 1", "REMOVE 1 - expired"]);
});

test("each of several expired items has a record, also if the stream opens during the sweep", () => {
  const bench = new PartitionBench({ table: { ...plainTable, timeToLive: "expires" } });
  for (const id of ["a", "b"]) {
    write(bench, "PutItem", {
      Item: { id: { S: id }, value: { S: "1" }, expires: { N: String(bench.wallNow / 1000 - 1) } },
    });
  }
  bench.partition.sweepExpired();
  bench.table = { ...benchWith().table!, timeToLive: "expires" };
  bench.partition.followTable();
  for (let round = 0; round < 5; round++) {
    bench.elapse();
    bench.apply();
  }
  assert.deepEqual(told(read(bench, shardsOf(bench)[0]!.id)), ["REMOVE 1 - expired", "REMOVE 1 - expired"]);
});

test("a deleted table loses its items and keeps its streams", () => {
  const bench = benchWith();
  put(bench, "a", "1");
  const { id } = shardsOf(bench)[0]!;
  const late = bench.send("PutItem", { Item: { id: { S: "late" } } });
  bench.table = { ...streamed("NEW_AND_OLD_IMAGES", "DISABLED"), name: "$deleted-7", formerName: "users" };
  follow(bench);
  assert.equal(late.status(), "ok");
  assert.equal(bench.partition.stream, "retired");
  const { tableId, firstToken, lastToken } = bench.partition.descriptor;
  assert.deepEqual(bench.stored(partitionRange(tableId, firstToken, lastToken)), []);
  assert.equal(bench.partition.statistics.items, 0);
  const page = read(bench, id);
  assert.deepEqual([page.records.length, page.next], [2, undefined]);
  assert.equal(bench.send("PutItem", { Item: { id: { S: "b" } } }).status(), "wrong-epoch");
});

test("a write that is decided while the next stream is being opened has its record there", () => {
  const bench = benchWith("KEYS_ONLY");
  put(bench, "a", "1");
  bench.table = streamed("NEW_AND_OLD_IMAGES", "ENABLING", 2);
  bench.partition.followTable();
  bench.settle();
  put(bench, "a", "2");
  const shard = shardsOf(bench, bench.partition, 2)[0]!.id;
  const question = { operation: "GetRecords", shard, position: "oldest", limit: 10 } as const;
  const { records } = ask<StreamRecordsOutcome>(bench, question, bench.partition, 2);
  assert.equal(records.length, 1);
});

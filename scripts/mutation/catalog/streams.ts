// Mutations of change streams that lose, duplicate or misplace a record. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const streams = "packages/partition/src/streams";
const kinesis = "packages/aws-services/src/kinesis";
const consumers = "packages/consumers/src";

const some: readonly Mutation[] = [
  {
    name: "write a stream record for a write that changed nothing",
    file: `${streams}/item-change.ts`,
    from: `  if (isSame(before, effect.kind === "put" ? effect.value : undefined)) return undefined;`,
    to: "  void isSame;",
  },
  {
    name: "leave a stream's shard open when its partition is split",
    file: `${streams}/stream-state.ts`,
    from: `withClosed(state, time, index);
  const openedAt = laterThan(shards, time);
  const begun`,
    to: `state;
  const openedAt = laterThan(shards, time);
  const begun`,
  },
  {
    name: "start a split's child without the stream",
    file: `${streams}/stream-state.ts`,
    from: "    child: { ...noStreams, newest, shards: [begun(child, 0)] },",
    to: "    child: { ...noStreams, newest },",
  },
  {
    name: "repeat the last record of a page on the next page",
    file: `${streams}/stream-reads.ts`,
    from: "      const next = last === undefined ? position : last.index + 1;",
    to: "      const next = last === undefined ? position : last.index;",
  },
  {
    name: "end a closed shard with the first page",
    file: `${streams}/stream-reads.ts`,
    from: "      const isReadOut = shard.closed !== undefined && !isFull;",
    to: "      const isReadOut = shard.closed !== undefined;",
  },
  {
    name: "omit full images for Kinesis when the table's stream has a smaller view type",
    file: `${streams}/stream-manager.ts`,
    from: `open.view !== view && view === "NEW_AND_OLD_IMAGES";`,
    to: "false;",
  },
  {
    name: "write a batch of Kinesis records over another router's",
    file: `${kinesis}/kinesis-table.ts`,
    from: `condition: "attribute_not_exists(#batch)"`,
    to: "condition: undefined",
  },
  {
    name: "send records to a closed Kinesis shard",
    file: `${kinesis}/shard-writer.ts`,
    from: "      if (last.isEnd) return { number: last.number, isOurs: false };",
    to: "",
  },
  {
    name: "delete the last batch of a Kinesis shard, so that numbering restarts",
    file: `${kinesis}/sweeper.ts`,
    from: "(arrivedAt <= since && !isLast)",
    to: "arrivedAt <= since",
  },
  {
    name: "read a shard before its parent was read to its end",
    file: `${consumers}/worker.ts`,
    from: "      const isNext = position !== undefined && !isUnread.has(parent);",
    to: "      const isNext = position !== undefined && (isUnread.has(parent) || true);",
  },
  {
    name: "let a worker that lost its lease move the checkpoint",
    file: `${consumers}/leases.ts`,
    from: `    ConditionExpression: "#owner = :owner AND moves <= :moves",`,
    to: `    ConditionExpression: "(#owner = :owner OR #owner <> :owner) AND moves <= :moves",`,
  },
  {
    name: "deliver the next batch before the checkpoint is stored",
    file: `${consumers}/shard-reader.ts`,
    from: "    await this.#checkpoint(isEnd && this.#waiting.length === 0 ? undefined : last.next);",
    to: "    void this.#checkpoint(isEnd && this.#waiting.length === 0 ? undefined : last.next);",
  },
  {
    name: "skip records that a function failed to process",
    file: `${consumers}/functions/function-shard.ts`,
    from: "    const done = first < 0 ? this.#covered : first;",
    to: "    const done = this.#covered;",
  },
  {
    name: "treat a whole batch as processed although the function reported a failure",
    file: `${consumers}/functions/batch-failures.ts`,
    from: "    Math.min(first, placeByNumber.get(",
    to: "    Math.max(first, placeByNumber.get(",
  },
];

const outOfSight = "only one seed in ten selects `streams` or `functions`; the tests run them by name";

export const mutationsOfStreams: readonly Mutation[] = some.map((mutation) => ({ ...mutation, outOfSight }));

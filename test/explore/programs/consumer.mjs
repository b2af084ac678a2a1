// Adds up the sales of a stream that the setup has filled.
import { DynamoDBStreams } from "@aws-sdk/client-dynamodb-streams";
import { add, createTable, db, isConditionFailure, main, putNew } from "./shop.mjs";

async function consume(count) {
  const streams = new DynamoDBStreams({});
  const { Streams: [{ StreamArn }] } = await streams.listStreams({ TableName: "Sales" });
  const { StreamDescription: { Shards: [{ ShardId }] } } = await streams.describeStream({ StreamArn });
  let { ShardIterator } = await streams.getShardIterator({ StreamArn, ShardId, ShardIteratorType: "TRIM_HORIZON" });
  for (;;) {
    const { Records, NextShardIterator } = await streams.getRecords({ ShardIterator });
    if (Records.length === 0) return;
    for (const { dynamodb: { NewImage } } of Records) await count(NewImage.id.S, Number(NewImage.cents.N));
    ShardIterator = NextShardIterator;
  }
}

async function sellAndConsume(count) {
  await db.put({ TableName: "Sales", Item: { id: "c", cents: 7 } });
  await consume(count);
}

await main({
  async setup() {
    const StreamSpecification = { StreamEnabled: true, StreamViewType: "NEW_IMAGE" };
    await createTable("Sales", { StreamSpecification, items: [{ id: "a", cents: 100 }, { id: "b", cents: 20 }] });
    await createTable("Totals");
  },
  wrong: () => sellAndConsume((_id, cents) => db.transactWrite({ TransactItems: [{ Update: add("Totals", "all", cents) }] })),
  right: () => sellAndConsume((id, cents) =>
    db.transactWrite({ TransactItems: [{ Put: putNew("Totals", { id }) }, { Update: add("Totals", "all", cents) }] })
      .catch((error) => (isConditionFailure(error) ? undefined : Promise.reject(error)))),
});

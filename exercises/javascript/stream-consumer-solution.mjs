// @ts-check
// Adds each sale of a stream to the total of its shop once.
//
// A consumer sees a record at least once: after a crash before its checkpoint, or beside another consumer. One
// transaction therefore adds the sale and marks its record as counted. The checkpoint only saves work. In production,
// time to live can delete a mark once the stream has dropped its record.
import { DynamoDB, TransactionCanceledException } from "@aws-sdk/client-dynamodb";
import { DynamoDBStreams } from "@aws-sdk/client-dynamodb-streams";
import { serve } from "./worker.mjs";

const db = new DynamoDB();
const streams = new DynamoDBStreams();

/** @param {import("@aws-sdk/client-dynamodb-streams")._Record} record */
async function count(record) {
  const sale = record.dynamodb?.NewImage;
  const mark = {
    TableName: "Progress",
    Item: { id: { S: String(record.eventID) } },
    ConditionExpression: "attribute_not_exists(id)",
  };
  const addition = {
    TableName: "Totals",
    Key: { id: { S: String(sale?.shop?.S) } },
    UpdateExpression: "ADD cents :cents",
    ExpressionAttributeValues: { ":cents": { N: String(sale?.cents?.N) } },
  };
  try {
    await db.transactWriteItems({ TransactItems: [{ Put: mark }, { Update: addition }] });
  } catch (error) {
    if (!(error instanceof TransactionCanceledException)) throw error;
    // Only the failed condition means that the record has been counted.
    if (error.CancellationReasons?.[0]?.Code !== "ConditionalCheckFailed") throw error;
  }
}

/** @param {string} StreamArn */
async function consume(StreamArn) {
  const { StreamDescription } = await streams.describeStream({ StreamArn });
  for (const { ShardId = "" } of StreamDescription?.Shards ?? []) {
    const Key = { id: { S: ShardId } };
    const { Item: checkpoint } = await db.getItem({ TableName: "Progress", Key, ConsistentRead: true });
    let { ShardIterator } = await streams.getShardIterator({
      StreamArn,
      ShardId,
      ShardIteratorType: checkpoint ? "AFTER_SEQUENCE_NUMBER" : "TRIM_HORIZON",
      SequenceNumber: checkpoint?.reached?.S,
    });
    while (ShardIterator) {
      const { Records = [], NextShardIterator } = await streams.getRecords({ ShardIterator });
      const reached = Records.at(-1)?.dynamodb?.SequenceNumber;
      // Only this exercise ends at an empty page. On DynamoDB more records may follow it, so a real consumer keeps
      // polling until NextShardIterator is missing, and reads a parent shard before its children.
      if (reached === undefined) break;
      for (const record of Records) if (record.eventName === "INSERT") await count(record);
      await db.putItem({ TableName: "Progress", Item: { ...Key, reached: { S: reached } } });
      ShardIterator = NextShardIterator;
    }
  }
  return "done";
}

await serve({ consume });

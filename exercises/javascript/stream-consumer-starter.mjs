// @ts-check
// Adds the sales of a stream to the totals of their shops. It works until something fails.
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { DynamoDBStreams } from "@aws-sdk/client-dynamodb-streams";
import { serve } from "./worker.mjs";

const db = new DynamoDB();
const streams = new DynamoDBStreams();

/** @param {import("@aws-sdk/client-dynamodb-streams")._Record} record */
async function count(record) {
  const sale = record.dynamodb?.NewImage;
  await db.updateItem({
    TableName: "Totals",
    Key: { id: { S: String(sale?.shop?.S) } },
    UpdateExpression: "ADD cents :cents",
    ExpressionAttributeValues: { ":cents": { N: String(sale?.cents?.N) } },
  });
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
      if (reached === undefined) break;
      for (const record of Records) if (record.eventName === "INSERT") await count(record);
      await db.putItem({ TableName: "Progress", Item: { ...Key, reached: { S: reached } } });
      ShardIterator = NextShardIterator;
    }
  }
  return "done";
}

await serve({ consume });

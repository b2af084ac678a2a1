// @ts-check
// Sells each seat once, from either region.
//
// A condition on an eventually consistent global table sees only its own region, and the last writer wins. All writes
// of an item, and the reads that must be current, therefore go to one region. If that region cannot be reached, the
// sale fails: writing elsewhere before replication has caught up could sell the seat twice. The alternative is a table
// with multi-Region strong consistency, at the price of a round trip between regions for every write.
import { ConditionalCheckFailedException, DynamoDB } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const clients = new Map(["us-east-1", "us-west-2"].map((region) => [region, new DynamoDB({ region })]));

/** @type {(seat: string, home: string, buyer: string) => Promise<string>} */
async function buy(seat, home, buyer) {
  const db = clients.get(home);
  if (db === undefined) throw new Error(`there is no region ${home}`);
  try {
    await db.putItem({
      TableName: "Seats",
      Item: { id: { S: seat }, buyer: { S: buyer } },
      ConditionExpression: "attribute_not_exists(id) OR buyer = :buyer",
      ExpressionAttributeValues: { ":buyer": { S: buyer } },
    });
  } catch (error) {
    if (error instanceof ConditionalCheckFailedException) return "taken";
    throw error;
  }
  return "sold";
}

await serve({ buy });

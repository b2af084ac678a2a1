// @ts-check
// Sells seats from a global table. It works until something fails.
import { ConditionalCheckFailedException, DynamoDB } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();

/** @type {(seat: string, home: string, buyer: string) => Promise<string>} */
async function buy(seat, _home, buyer) {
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

// @ts-check
// Stores orders. It works until something fails.
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();

/** @type {(id: string, cents: string) => Promise<string>} */
async function order(id, cents) {
  await db.putItem({ TableName: "Orders", Item: { id: { S: id }, cents: { N: cents } } });
  return "stored";
}

await serve({ order });

// @ts-check
// Imports products in batches. It works until something fails.
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();
const batchSize = 25;

/** @param {string[]} rows */
async function importRows(...rows) {
  const puts = rows.map((row) => {
    const [product = "", cents = ""] = row.split("=");
    return { PutRequest: { Item: { id: { S: product }, cents: { N: cents } } } };
  });
  for (let start = 0; start < puts.length; start += batchSize) {
    await db.batchWriteItem({ RequestItems: { Products: puts.slice(start, start + batchSize) } });
  }
  return "imported";
}

await serve({ import: importRows });

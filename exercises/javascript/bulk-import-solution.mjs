// @ts-check
// Imports every product.
//
// BatchWriteItem succeeds even if it has stored only some items, and returns the others as UnprocessedItems. The SDK
// does not retry those. BatchGetItem does the same with UnprocessedKeys.
import { setTimeout as sleep } from "node:timers/promises";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();
const batchSize = 25;
const attempts = 10;

/** @param {import("@aws-sdk/client-dynamodb").WriteRequest[]} puts */
async function writeBatch(puts) {
  let waiting = puts;
  for (let attempt = 0; attempt < attempts; attempt++) {
    const { UnprocessedItems } = await db.batchWriteItem({ RequestItems: { Products: waiting } });
    waiting = UnprocessedItems?.Products ?? [];
    if (waiting.length === 0) return;
    // Unprocessed items mean throttling, so the pauses grow. The jitter keeps clients from retrying together.
    await sleep(Math.random() * Math.min(1000, 10 * 2 ** attempt));
  }
  throw new Error("some items are still unprocessed");
}

/** @param {string[]} rows */
async function importRows(...rows) {
  const puts = rows.map((row) => {
    const [product = "", cents = ""] = row.split("=");
    return { PutRequest: { Item: { id: { S: product }, cents: { N: cents } } } };
  });
  for (let start = 0; start < puts.length; start += batchSize) {
    await writeBatch(puts.slice(start, start + batchSize));
  }
  return "imported";
}

await serve({ import: importRows });

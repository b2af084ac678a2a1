// @ts-check
// Stores orders, and replies in time whatever the endpoint does.
//
// By default the SDK waits for a response without limit. Here each attempt has a timeout, and one loop owns the
// retries: it outlasts a failover, backs off with jitter, and ends at a deadline. The put is idempotent, so it is safe
// to repeat an attempt whose outcome is unknown.
import { setTimeout as sleep } from "node:timers/promises";
import { DynamoDB, DynamoDBServiceException } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB({
  maxAttempts: 1,
  // Without throwOnRequestTimeout, the SDK only logs a warning and keeps waiting. That timeout ends with the
  // response's headers, so a body that stalls needs socketTimeout.
  requestHandler: { connectionTimeout: 1000, requestTimeout: 1000, throwOnRequestTimeout: true, socketTimeout: 1000 },
});
const deadlineMs = 3500;
const attemptsMin = 3;
const throttling = ["ThrottlingException", "ProvisionedThroughputExceededException", "RequestLimitExceeded"];

/** @param {unknown} error */
function isTransient(error) {
  if (!(error instanceof DynamoDBServiceException)) return true;
  return Number(error.$metadata.httpStatusCode) >= 500 || throttling.includes(error.name);
}

/** @type {(id: string, cents: string) => Promise<string>} */
async function order(id, cents) {
  const deadline = performance.now() + deadlineMs;
  for (let attempts = 1; ; attempts++) {
    try {
      await db.putItem({ TableName: "Orders", Item: { id: { S: id }, cents: { N: cents } } });
      return "stored";
    } catch (error) {
      if (!isTransient(error) || (attempts >= attemptsMin && performance.now() >= deadline)) throw error;
    }
    await sleep(Math.min(1000, 50 * 2 ** attempts) * (0.5 + Math.random() / 2));
  }
}

await serve({ order });

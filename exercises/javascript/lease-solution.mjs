// @ts-check
// Grants leases on jobs, and fences the report against former holders.
//
// A process can pause between any check and its write, so the check must be the condition of the write itself. The
// report keeps the greatest token that has written it. A version number prevents a lost update in the same way.
//
// The lease expires, so a holder that crashes blocks nobody for long. Its condition compares the time itself, because
// time to live deletes late, and accepts the current holder, because a retry may follow an attempt that succeeded.
import { ConditionalCheckFailedException, DynamoDB } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();
const leaseSeconds = 30;

/** @type {(job: string, holder: string, now: string) => Promise<string>} */
async function acquire(job, holder, now) {
  try {
    const { Attributes: lease } = await db.updateItem({
      TableName: "Leases",
      Key: { id: { S: job } },
      UpdateExpression: "SET holder = :holder, expires = :expires ADD fence :one",
      ConditionExpression: "attribute_not_exists(id) OR expires <= :now OR holder = :holder",
      ExpressionAttributeValues: {
        ":holder": { S: holder },
        ":now": { N: now },
        ":expires": { N: String(Number(now) + leaseSeconds) },
        ":one": { N: "1" },
      },
      ReturnValues: "ALL_NEW",
    });
    return `token ${lease?.fence?.N}`;
  } catch (error) {
    if (error instanceof ConditionalCheckFailedException) return "busy";
    throw error;
  }
}

/** @type {(job: string, token: string, text: string) => Promise<string>} */
async function publish(job, token, text) {
  try {
    await db.putItem({
      TableName: "Reports",
      Item: { id: { S: job }, body: { S: text }, fence: { N: token } },
      ConditionExpression: "attribute_not_exists(id) OR fence <= :token",
      ExpressionAttributeValues: { ":token": { N: token } },
    });
  } catch (error) {
    if (error instanceof ConditionalCheckFailedException) return "rejected";
    throw error;
  }
  return "published";
}

await serve({ acquire, publish });

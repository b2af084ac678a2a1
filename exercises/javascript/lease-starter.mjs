// @ts-check
// Grants leases on jobs, and publishes the report of the holder. It works until something fails.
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
  const { Item: lease } = await db.getItem({ TableName: "Leases", Key: { id: { S: job } }, ConsistentRead: true });
  if (lease?.fence?.N !== token) return "rejected";
  await db.putItem({ TableName: "Reports", Item: { id: { S: job }, body: { S: text } } });
  return "published";
}

await serve({ acquire, publish });

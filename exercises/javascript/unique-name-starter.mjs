// @ts-check
// Registers a user under a name that nobody else has. It works until something fails.
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();

/** @type {(user: string, name: string) => Promise<string>} */
async function register(user, name) {
  const { Items: owners = [] } = await db.query({
    TableName: "Users",
    IndexName: "by-username",
    KeyConditionExpression: "username = :name",
    ExpressionAttributeValues: { ":name": { S: name } },
  });
  if (owners.some((owner) => owner.id?.S !== user)) return "taken";
  await db.putItem({ TableName: "Users", Item: { id: { S: user }, username: { S: name } } });
  return "registered";
}

await serve({ register });

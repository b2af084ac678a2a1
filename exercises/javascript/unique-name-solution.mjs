// @ts-check
// Registers a user under a name that nobody else has.
//
// An index lags, and any read is out of date when the write arrives. Only a primary key is unique, so each name gets an
// item, which is written with a condition in the same transaction as the user. The condition accepts the owner of the
// name, so a retry does not fail because its first attempt succeeded.
import { DynamoDB, TransactionCanceledException } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();

/** @type {(user: string, name: string) => Promise<string>} */
async function register(user, name) {
  const claim = {
    TableName: "Names",
    Item: { id: { S: name }, holder: { S: user } },
    ConditionExpression: "attribute_not_exists(id) OR holder = :user",
    ExpressionAttributeValues: { ":user": { S: user } },
  };
  const profile = { TableName: "Users", Item: { id: { S: user }, username: { S: name } } };
  try {
    await db.transactWriteItems({ TransactItems: [{ Put: claim }, { Put: profile }] });
  } catch (error) {
    if (!(error instanceof TransactionCanceledException)) throw error;
    if (error.CancellationReasons?.[0]?.Code === "ConditionalCheckFailed") return "taken";
    // A conflict with another transaction does not mean that the name is taken.
    throw error;
  }
  return "registered";
}

await serve({ register });

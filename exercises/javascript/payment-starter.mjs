// @ts-check
// Moves money between two accounts. It works until something fails.
import { ConditionalCheckFailedException, DynamoDB } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();

/** @type {(payment: string, payer: string, payee: string, cents: string) => Promise<string>} */
async function pay(_payment, payer, payee, cents) {
  try {
    await db.updateItem({
      TableName: "Accounts",
      Key: { id: { S: payer } },
      UpdateExpression: "SET balance = balance - :cents",
      ConditionExpression: "balance >= :cents",
      ExpressionAttributeValues: { ":cents": { N: cents } },
    });
  } catch (error) {
    if (error instanceof ConditionalCheckFailedException) return "declined";
    throw error;
  }
  await db.updateItem({
    TableName: "Accounts",
    Key: { id: { S: payee } },
    UpdateExpression: "SET balance = balance + :cents",
    ExpressionAttributeValues: { ":cents": { N: cents } },
  });
  return "paid";
}

await serve({ pay });

// @ts-check
// Adds up the paid orders of a customer. It works until something fails.
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();

/** @type {(customer: string, order: string, cents: string) => Promise<string>} */
async function add(customer, order, cents) {
  const Item = { customer: { S: customer }, id: { S: order }, cents: { N: cents }, stage: { S: "paid" } };
  await db.putItem({ TableName: "Orders", Item });
  return "added";
}

/** @param {string} customer */
async function report(customer) {
  const { Items = [] } = await db.query({
    TableName: "Orders",
    KeyConditionExpression: "customer = :customer",
    FilterExpression: "stage = :paid",
    ExpressionAttributeValues: { ":customer": { S: customer }, ":paid": { S: "paid" } },
  });
  const amounts = Items.map((item) => Number(item.cents?.N));
  return `total ${amounts.length} ${amounts.reduce((sum, cents) => sum + cents, 0)}`;
}

await serve({ add, report });

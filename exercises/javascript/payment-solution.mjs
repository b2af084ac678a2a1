// @ts-check
// Moves money exactly once.
//
// One transaction changes both balances and records the id of the payment, so a crash leaves nothing half done, and a
// repeated request finds the record. A ClientRequestToken alone would protect only for ten minutes.
import { DynamoDB, TransactionCanceledException } from "@aws-sdk/client-dynamodb";
import { serve } from "./worker.mjs";

const db = new DynamoDB();

/** @type {(payment: string, payer: string, payee: string, cents: string) => Promise<string>} */
async function pay(payment, payer, payee, cents) {
  const account = { TableName: "Accounts", ExpressionAttributeValues: { ":cents": { N: cents } } };
  const record = {
    TableName: "Payments",
    Item: { id: { S: payment } },
    ConditionExpression: "attribute_not_exists(id)",
  };
  const debit = {
    ...account,
    Key: { id: { S: payer } },
    UpdateExpression: "SET balance = balance - :cents",
    ConditionExpression: "balance >= :cents",
  };
  const credit = { ...account, Key: { id: { S: payee } }, UpdateExpression: "SET balance = balance + :cents" };
  try {
    await db.transactWriteItems({ TransactItems: [{ Put: record }, { Update: debit }, { Update: credit }] });
  } catch (error) {
    if (!(error instanceof TransactionCanceledException)) throw error;
    const [ofRecord, ofDebit] = (error.CancellationReasons ?? []).map(({ Code }) => Code);
    // The record comes first: the payment itself may have emptied the account.
    if (ofRecord === "ConditionalCheckFailed") return "paid";
    if (ofRecord === "None" && ofDebit === "ConditionalCheckFailed") return "declined";
    // A conflict with another transaction says nothing about the balance. The caller may repeat the request.
    throw error;
  }
  return "paid";
}

await serve({ pay });

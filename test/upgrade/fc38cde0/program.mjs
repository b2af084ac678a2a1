// The program whose findings fc38cde0 recorded: it trusts a batch, a counter and an eventually consistent read.
// The recorded replay ids and accepted keys depend on its calls, so a change needs a new recording.
import { DynamoDB } from "@aws-sdk/client-dynamodb";

if (process.env.AWS_ENDPOINT_URL_DYNAMODB === undefined) throw new Error("Run this program with `azimuth explore`.");

const db = new DynamoDB({});
const TableName = "Visits";
const keyOf = (id) => ({ id: { S: id } });

if (process.argv[2] === "setup") {
  await db.createTable({
    TableName, BillingMode: "PAY_PER_REQUEST",
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }], AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  });
} else {
  await db.batchWriteItem({ RequestItems: { [TableName]: ["shop", "help"].map((id) => ({ PutRequest: { Item: keyOf(id) } })) } });
  await db.updateItem({
    TableName, Key: keyOf("home"), UpdateExpression: "ADD visits :n", ExpressionAttributeValues: { ":n": { N: "1" } },
  });
  const { Item } = await db.getItem({ TableName, Key: keyOf("home") });
  const { Count } = await db.scan({ TableName, ConsistentRead: true });
  process.stdout.write(`${Item?.visits.N ?? 0} visits\n${Count} pages\n`);
}

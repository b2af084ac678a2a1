// The program that ../../sdks.ts describes, with the SDK for JavaScript v3.
import { DynamoDB } from "@aws-sdk/client-dynamodb";

const [mode, endpoint, profile] = process.argv.slice(2);
const client = new DynamoDB({ ...(endpoint && { endpoint }), ...(profile && { profile }) });
try {
  await client.putItem({ TableName: "Orders", Item: { id: { S: "order-1" } } });
} catch (error) {
  if (mode === "right") throw error;
}

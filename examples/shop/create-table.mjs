// Creates the shop's table and its catalog, unless they exist.
import { DynamoDB, waitUntilTableExists } from "@aws-sdk/client-dynamodb";
import { TableName } from "./store.mjs";

const client = new DynamoDB({});
await client.createTable({
  TableName,
  BillingMode: "PAY_PER_REQUEST",
  AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
  KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
}).catch((error) => {
  if (error.name !== "ResourceInUseException") throw error;
});
await waitUntilTableExists({ client, maxWaitTime: 30, minDelay: 1 }, { TableName });
await client.putItem({ TableName, Item: { id: { S: "catalog" }, products: { SS: ["tea", "coffee", "cocoa"] } } });

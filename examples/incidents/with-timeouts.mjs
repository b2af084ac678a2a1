// Passes the drill dns-failure-2025: it gives up on a request after a second, so an order fails instead of hanging.
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { takeOrders } from "./orders.mjs";

const client = new DynamoDBClient({
  // Without throwOnRequestTimeout, the SDK only logs a warning and keeps waiting.
  requestHandler: { connectionTimeout: 1000, requestTimeout: 1000, throwOnRequestTimeout: true },
});

await takeOrders(client, (command) => client.send(command));

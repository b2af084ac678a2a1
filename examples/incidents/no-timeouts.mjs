// Fails the drill dns-failure-2025. By default the JavaScript SDK waits for a response without limit, so every order
// hangs while the endpoint is silent. with-timeouts.mjs is the corrected version.
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { takeOrders } from "./orders.mjs";

const client = new DynamoDBClient();

await takeOrders(client, (command) => client.send(command));

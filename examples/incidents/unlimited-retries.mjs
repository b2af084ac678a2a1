// Fails the drill metadata-storm-2015. It retries every order until it is stored, so the load grows for as long as the
// outage lasts, although it pauses between attempts. retry-budget.mjs is the corrected version.
import { setTimeout as sleep } from "node:timers/promises";
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { takeOrders } from "./orders.mjs";

const client = new DynamoDBClient({ maxAttempts: 1 });

await takeOrders(client, async (command) => {
  for (let attempt = 1; ; attempt++) {
    try {
      return await client.send(command);
    } catch {
      await sleep(Math.random() * Math.min(1000, 50 * 2 ** attempt));
    }
  }
});

// Passes the drill metadata-storm-2015. Each retry costs a token, and each success earns a tenth of one. Occasional
// errors are retried, but in a long outage the retries add at most a tenth to the load.
import { setTimeout as sleep } from "node:timers/promises";
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { takeOrders } from "./orders.mjs";

const client = new DynamoDBClient({ maxAttempts: 1 });
const tokensMax = 10;
let tokens = tokensMax;

await takeOrders(client, async (command) => {
  for (let attempt = 1; ; attempt++) {
    try {
      const result = await client.send(command);
      tokens = Math.min(tokensMax, tokens + 0.1);
      return result;
    } catch (error) {
      if (attempt === 3 || tokens < 1) throw error;
      tokens--;
      await sleep(Math.random() * 50 * 2 ** attempt);
    }
  }
});

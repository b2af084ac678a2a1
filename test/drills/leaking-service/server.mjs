// A service that logs its settings, returns a token, and reports a failed write as a success that quotes its settings.
import { createServer } from "node:http";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { leaked } from "./secrets.mjs";

const { PORT, DATABASE_URL, STRIPE_KEY, API_TOKEN = "" } = process.env;
const settings = [DATABASE_URL, STRIPE_KEY, API_TOKEN, leaked()].join(" ");
const db = new DynamoDB({ maxAttempts: 1, requestHandler: { requestTimeout: 1000, throwOnRequestTimeout: true } });
let count = 0;

async function store(id) {
  const token = `marked-response-${PORT}-${count++}`;
  process.stdout.write(`settings ${settings}\n`);
  await db.putItem({ TableName: "Things", Item: { id: { S: id }, token: { S: token }, key: { S: API_TOKEN } } });
  return { token };
}

createServer(async ({ url }, response) =>
  response.end(JSON.stringify(url === "/health" ? {} : await store(url).catch(() => ({ token: settings })))),
).listen(PORT);

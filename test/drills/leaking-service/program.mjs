// Logs and stores its secrets. As a program it counts visits, once or with "forever" until it is stopped. As the script
// of a load it fails when a retry has counted a visit twice, but only if it has got its parameter.
import { setTimeout as sleep } from "node:timers/promises";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { leaked } from "./secrets.mjs";

const text = leaked();
const Key = { id: { S: "home" } };
const visit = (db) =>
  db.updateItem({
    TableName: "Things",
    Key,
    UpdateExpression: "ADD visits :one SET note = :note",
    ExpressionAttributeValues: { ":one": { N: "1" }, ":note": { S: text } },
  });
let visits = 0;

// oxlint-disable-next-line import/no-default-export -- A script has one.
export default function client({ config }) {
  const db = new DynamoDB(config);
  return async ({ label }) => {
    label(text.split(" ").find((word) => word.startsWith("marked")));
    await visit(db);
    visits++;
  };
}

export async function check({ config, params }) {
  const { Item } = await new DynamoDB(config).getItem({ TableName: "Things", Key, ConsistentRead: true });
  if (params.token === "marked-param1" && Number(Item.visits.N) > visits) throw new Error(`${params.token} ${text}`);
}

if (process.argv[1] === import.meta.filename) {
  process.stderr.write(`uses ${text}\n`);
  if (process.argv.includes("fail")) process.exit(1);
  const db = new DynamoDB();
  do await visit(db).catch(() => {});
  while (process.argv.includes("forever") && (await sleep(50, true)));
}

// Fills a running cluster of an earlier version and records what its clients see. Store the cluster's data directory
// beside that file, packed while the cluster is stopped.
//   node test/upgrade/make.ts ENDPOINT ACCESS_KEY SECRET_KEY FILE.json
import { writeFileSync } from "node:fs";
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { readAll, store } from "./content.ts";

const [endpoint, accessKeyId = "", secretAccessKey = "", file = ""] = process.argv.slice(2);
const client = new DynamoDBClient({ endpoint, region: "us-east-1", credentials: { accessKeyId, secretAccessKey } });
await store(client);
writeFileSync(file, `${JSON.stringify(await readAll(client), undefined, 1)}\n`);
client.destroy();

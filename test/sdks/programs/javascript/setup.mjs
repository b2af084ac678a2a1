// Creates the table into which the programs write.
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import table from "../table.json" with { type: "json" };

await new DynamoDB({}).createTable(table);

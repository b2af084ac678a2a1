// A service with one DynamoDB call. With an argument it makes that call once, and exits.
import { createServer } from "node:http";
import { DynamoDBClient, PutItemCommand } from "@aws-sdk/client-dynamodb";

const client = new DynamoDBClient({ maxAttempts: 1 });
const put = (id) => client.send(new PutItemCommand({ TableName: "Orders", Item: { id: { S: id } } }));

if (process.argv[2] === undefined) {
  createServer((request, response) => {
    const work = request.method === "PUT" ? put(request.url.split("/").at(-1)) : Promise.resolve();
    work.then(
      () => response.end(),
      () => response.writeHead(503).end(),
    );
  }).listen(process.env.PORT, "127.0.0.1");
} else {
  await put(process.argv[2]);
}

// A service with a login, which the drill file of d0f350f3 drills.
import { createServer } from "node:http";
import { DynamoDB } from "@aws-sdk/client-dynamodb";

const db = new DynamoDB({ requestHandler: { requestTimeout: 1000, throwOnRequestTimeout: true } });

async function respond({ method, url, headers }) {
  if (url === "/health" || url === "/login") return [200, { token: "a-token" }];
  if (headers.authorization !== "Bearer a-token") return [401, {}];
  const key = { id: { S: url } };
  if (method === "PUT") return db.putItem({ TableName: "Orders", Item: key }).then(() => [201, { url }]);
  return [(await db.getItem({ TableName: "Orders", Key: key, ConsistentRead: true })).Item ? 200 : 404, { url }];
}

createServer(async (request, response) => {
  const [status, body] = await respond(request).catch(() => [503, {}]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(process.env.PORT);

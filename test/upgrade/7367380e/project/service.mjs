// The programs of system.yaml. "web" stores orders, and with FLAW it acknowledges a failed write. "cache" only accepts
// connections, and "worker" only runs.
import { createServer } from "node:http";
import { createServer as createTcpServer } from "node:net";

const { PORT, FLAW } = process.env;

if (process.argv[2] === "cache") createTcpServer((socket) => socket.on("error", () => {}).resume()).listen(PORT);
else if (process.argv[2] === "worker") setInterval(() => {}, 60_000);
else {
  const { DynamoDB } = await import("@aws-sdk/client-dynamodb");
  const db = new DynamoDB({ requestHandler: { requestTimeout: 1000, throwOnRequestTimeout: true } });
  const respond = async ({ method, url }) => {
    const key = { id: { S: url } };
    if (url === "/health") return 200;
    if (method === "PUT") return db.putItem({ TableName: "Orders", Item: key }).then(() => 201, () => (FLAW ? 201 : 503));
    return (await db.getItem({ TableName: "Orders", Key: key, ConsistentRead: true })).Item ? 200 : 404;
  };
  createServer(async (request, response) => response.writeHead(await respond(request).catch(() => 503)).end("{}")).listen(PORT);
}

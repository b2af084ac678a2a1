// The servers that record what an SDK sends: a scripted DynamoDB, and a listener that takes the place of AWS.
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createTcpServer, type AddressInfo, type Server } from "node:net";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { succeed } from "./tools.ts";

/** AWS has no such region, so the host exists only in the test's namespace. */
export const region = "xx-test-1";
export const awsHost = `dynamodb.${region}.amazonaws.com`;

export interface MockDynamoDb {
  readonly url: string;
  readonly requests: readonly { readonly accessKeyId: string | undefined; readonly invocationId: string | undefined }[];
}

/** Starts a server that fails its first requests as given, and accepts the others. It ends with the process. */
export async function mockDynamoDb(...failures: readonly ("close" | "error")[]): Promise<MockDynamoDb> {
  const requests: MockDynamoDb["requests"][number][] = [];
  const server = createServer((request, response) =>
    request.resume().on("end", () => {
      const failure = failures[requests.length];
      requests.push({
        accessKeyId: /Credential=([^/]+)/.exec(request.headers.authorization ?? "")?.[1],
        invocationId: request.headersDistinct["amz-sdk-invocation-id"]?.[0],
      });
      if (failure === "close") return void request.socket.end();
      response.writeHead(failure === "error" ? 500 : 200, { "content-type": "application/x-amz-json-1.0" });
      response.end(failure === "error" ? '{"__type":"com.amazonaws.dynamodb.v20120810#InternalServerError"}' : "{}");
    }),
  );
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

/**
 * Makes `awsHost` resolve to a listener that never responds. It leaves each connection open, because a program would
 * otherwise retry while it is being ended. The process must run under `loopbackOnly`.
 */
export async function mockAws(folder: string): Promise<Server> {
  assert.deepEqual(Object.keys(networkInterfaces()), ["lo"], "This process must run in a loopback-only namespace.");
  writeFileSync(join(folder, "hosts"), `127.0.0.1 localhost ${awsHost}\n`);
  await succeed(["mount", "--bind", join(folder, "hosts"), "/etc/hosts"]);
  const server = createTcpServer((socket) =>
    socket
      .on("error", () => {})
      .resume()
      .unref(),
  );
  await once(server.listen(443, "127.0.0.1").unref(), "listening");
  return server;
}

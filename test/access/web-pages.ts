// Opens pages of several origins in Chromium, with the browser build of the AWS SDK. One server on loopback serves them
// all, and Chromium resolves every name under .example to it.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import * as Sdk from "@aws-sdk/client-dynamodb";
import { listen } from "@azimuth/harness/guard/real-listeners.ts";
import { build } from "esbuild";
import { openBrowser } from "../../services/console/test/browser.ts";
import { eventually } from "../wait.ts";

export interface Target {
  readonly endpoint: string;
  readonly region: string;
  readonly credentials: { accessKeyId: string; secretAccessKey: string };
}

export async function openPages() {
  const sdk = await bundleSdk();
  const server = await listen(
    createServer((_request, response) => response.writeHead(200, { "content-type": "text/html" }).end("<p>A page")),
    "127.0.0.1",
    0,
  );
  const browser = await openBrowser("--host-resolver-rules=MAP *.example 127.0.0.1", "--no-proxy-server");
  const page = await browser.newPage();
  const originOf = (host: string): string => `http://${host}:${server.port}`;
  const scanAt = async (url: string, target: Target): Promise<string> => {
    await page.goto(url);
    await page.evaluate(`${sdk}; globalThis.sdk = sdk; 0`);
    return page.evaluate(scanInPage, target);
  };
  const scanFrom = (host: string, target: Target): Promise<string> => scanAt(originOf(host), target);
  return {
    originOf,
    scanFrom,
    /** Creates the table People, and asserts that a page on localhost reads it, and that no foreign one uses it. */
    async assertRefusesForeign(target: Target, console: string): Promise<void> {
      const client = new Sdk.DynamoDB(target);
      await createPeople(client);
      assert.equal(await scanFrom("localhost", target), "alice");
      assert.equal(await scanFrom("other.example", target), "TypeError");

      // A request that needs no preflight is sent, although the page cannot read the response.
      for (const url of [`${target.endpoint}/?Action=CreateUser&UserName=eve`, `${console}/api/reset`]) {
        const sent = page.waitForResponse(url);
        const options = { method: "POST", mode: "no-cors", body: '{"tables":"drop"}' } as const;
        await page.evaluate(async ([to, init]) => void (await fetch(to, init)), [url, options] as const);
        assert.equal((await sent).status(), 403, url);
      }

      // A sandboxed frame has the origin "null".
      await page.setContent('<iframe sandbox="allow-scripts" srcdoc="<p>A frame"></iframe>');
      const frame = page.frames()[1]!;
      await frame.evaluate(`${sdk}; globalThis.sdk = sdk; 0`);
      assert.equal(await frame.evaluate(scanInPage, target), "TypeError");

      // After DNS rebinding a page has the endpoint's port as its own origin, so CORS does not apply.
      const rebound = (url: string): string => url.replace("127.0.0.1", "other.example");
      const endpoint = rebound(target.endpoint);
      assert.equal(await scanAt(`${endpoint}/health`, { ...target, endpoint }), "AccessDeniedException");
      assert.equal(await page.evaluate(async () => (await fetch("/2015-03-31/event-source-mappings")).status), 403);
      assert.equal((await page.goto(rebound(`${console}/api/status`)))?.status(), 403);
      assert.equal((await client.scan({ TableName: "People", ConsistentRead: true })).Count, 1);
      client.destroy();
    },
    async [Symbol.asyncDispose]() {
      await browser.close();
      await server.close();
    },
  };
}

export async function createPeople(client: Sdk.DynamoDB): Promise<void> {
  await client.createTable({
    TableName: "People",
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
  });
  await eventually(() => client.putItem({ TableName: "People", Item: { id: { S: "alice" } } }));
}

async function bundleSdk(): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents: 'export { DynamoDB } from "@aws-sdk/client-dynamodb";', resolveDir: import.meta.dirname },
    bundle: true,
    write: false,
    platform: "browser",
    globalName: "sdk",
    logLevel: "silent",
  });
  return outputFiles[0]?.text ?? "";
}

/** Runs in the page. Returns the keys of the items, or the name of the error. */
async function scanInPage(target: Target): Promise<string> {
  const { DynamoDB } = (globalThis as unknown as { sdk: typeof Sdk }).sdk;
  return new DynamoDB({ ...target, maxAttempts: 1 }).scan({ TableName: "People", ConsistentRead: true }).then(
    ({ Items = [] }) => Items.map((item) => item["id"]?.S).join(),
    ({ name }: Error) => name,
  );
}

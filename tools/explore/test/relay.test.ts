// Tests the relay in front of a user's service with requests that offer another protocol.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { createServer as createTcpServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { listen } from "@azimuth/harness/guard/real-listeners.ts";
import { hangMs } from "../../../test/wait.ts";
import { openRealRelay } from "../src/sandbox/real-relay.ts";

test("a request that offers HTTP/2 reaches the service with its body", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-relay-"));
  const free = await listen(createTcpServer(), "127.0.0.1", 0);
  await free.close();
  const url = `http://127.0.0.1:${free.port}/`;
  const relay = await openRealRelay(url, folder, async (_request, { pass }) => void (await pass()));
  const service = createServer((incoming, outgoing) => void incoming.pipe(outgoing));
  context.after(async () => {
    service.close().closeAllConnections();
    await relay.close();
    rmSync(folder, { recursive: true });
  });
  await once(service.listen(Number(relay.variables["AZIMUTH_SERVICE_PORTS"]?.split(":")[1]), "127.0.0.1"), "listening");
  writeFileSync(join(folder, "service-host.txt"), "127.0.0.1\n");
  await relay.takePort();

  const headers = { connection: "Upgrade", upgrade: "h2c" };
  const sent = request(url, { method: "POST", headers, agent: false, signal: AbortSignal.timeout(hangMs) }).end("tea");
  const [response] = await once(sent, "response");
  assert.equal(await text(response), "tea");
});

// Tests that a client which polls a route with mutual TLS pays for one handshake.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { startAdminServer } from "@azimuth/foundation/admin-server.ts";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { hangMs } from "../../../test/wait.ts";

test("polls share one TLS connection, and only a GET is repeated when that connection has broken", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "azimuth-polls-"));
  const tls = { folder: join(directory, "tls"), isStrict: false };
  // Node replaces a connection that was closed while it was idle, so this one breaks during a request.
  let breaksNext = false;
  const respond = () => {
    if (breaksNext) server.closeAllConnections();
    breaksNext = false;
    return { status: 200, json: {} };
  };
  const routes = { "GET /requests": respond, "POST /requests": respond };
  const port = Promise.withResolvers<number>();
  const server = startAdminServer({ host: "127.0.0.1", port: 0, routes, tls, log: silentLogger }, port.resolve);
  const sockets: Socket[] = [];
  server.on("connection", (socket) => sockets.push(socket));
  context.after(() => {
    server.close().closeAllConnections();
    rmSync(directory, { recursive: true });
  });
  const url = `http://127.0.0.1:${await port.promise}/requests`;
  const fetchJson = createFetchJson(tls);
  const send = async (method: "GET" | "POST") => {
    const result = await fetchJson(url, { method, keepAlive: true, timeoutMs: hangMs });
    return result.kind === "reply" ? result.status : result.kind;
  };

  assert.deepEqual([await send("GET"), await send("GET"), await send("GET"), sockets.length], [200, 200, 200, 1]);
  breaksNext = true;
  assert.deepEqual([await send("GET"), sockets.length], [200, 2]);
  breaksNext = true;
  assert.deepEqual([await send("POST"), sockets.length], ["unreachable", 2]);
});

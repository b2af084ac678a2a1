// Tests that a port accepts connections between the end of one server and the start of the next, which then serves them.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { listenOrTakeOver } from "@azimuth/operator/hosting/real-listening-sockets.ts";
import { holdPorts } from "../src/real-held-ports.ts";

const host = "127.0.0.1";
/** Never ends the wait for a successor, so that no timer outlasts a test. */
const clock = { after: (ms: number, run: () => void) => (ms === 0 && run(), { cancel() {} }) };

async function serve(port: number): Promise<Server> {
  const server = createServer((socket) => socket.on("data", (data) => socket.end(`response to ${String(data)}`)));
  await new Promise<void>((resolve) => listenOrTakeOver(server, { host, port, backlog: 8 }, resolve));
  return server;
}

async function request(port: number): Promise<Socket> {
  const socket = connect({ host, port });
  await once(socket, "connect");
  socket.write("request");
  return socket;
}

/** Ends a server whose port is held. */
async function endServer() {
  const old = await serve(0);
  const { port } = old.address() as AddressInfo;
  const held = await holdPorts(clock, [`${host}:${port}`]);
  await once(old.close(), "close");
  return { port, held };
}

test("no connection is refused between two servers of one process", async (context) => {
  const { port, held } = await endServer();
  const clients = [await request(port)];
  const startingFile = held.arguments[1]!;
  assert.ok(existsSync(startingFile));
  await held.release({ pid: 1, signal: () => true });
  assert.ok(!existsSync(startingFile));
  clients.push(await request(port));

  const next = await serve(port);
  context.after(() => next.close());
  clients.push(await request(port));
  for (const client of clients) assert.equal(await text(client), "response to request");
});

test("the port is closed if there is no successor", async () => {
  const { port, held } = await endServer();
  await held.release(undefined);
  await assert.rejects(request(port), { code: "ECONNREFUSED" });
});

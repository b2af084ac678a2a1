// Tests that a client which connects between the end of one server and the start of the next is served by the next.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { holdPorts } from "../src/real-held-ports.ts";

const host = "127.0.0.1";

async function connectWhenOpen(port: number): Promise<Socket> {
  const socket = connect({ host, port });
  return once(socket, "connect").then(
    () => socket,
    () => connectWhenOpen(port),
  );
}

test("a request that arrives during a restart gets the response of the new server", async (context) => {
  const old = createServer().listen({ host, port: 0 });
  await once(old, "listening");
  const { port } = old.address() as AddressInfo;
  const held = holdPorts(createRealClock(), [`${host}:${port}`]);
  await once(old.close(), "close");
  const client = await connectWhenOpen(port);
  client.write("request");
  const startingFile = held.arguments[1]!;
  assert.ok(existsSync(startingFile));
  // The holder must have accepted the connection before it closes the port.
  await new Promise((resolve) => setTimeout(resolve, 100));

  const released = held.release();
  assert.ok(!existsSync(startingFile));
  const next = createServer((socket) =>
    socket.on("error", () => {}).on("data", (data) => socket.end(`response to ${String(data)}`)),
  );
  context.after(() => next.close());
  next.listen({ host, port });
  await released;
  assert.equal(await text(client), "response to request");
});

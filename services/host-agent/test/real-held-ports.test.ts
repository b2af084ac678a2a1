// Tests that a port accepts connections between the end of one server and the start of the next, which then serves them.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { existsSync } from "node:fs";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { listenOrTakeOver } from "@azimuth/operator/hosting/real-listening-sockets.ts";
import { holdPorts } from "../src/real-held-ports.ts";
import { createManualClock } from "./fake-processes.ts";

const host = "127.0.0.1";

function createAgent() {
  const releases = new Set<() => void>();
  const onEnd = (release: () => void) => (releases.add(release), () => void releases.delete(release));
  return { clock: createManualClock(), scope: { onEnd }, end: () => releases.forEach((release) => release()) };
}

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
  const agent = createAgent();
  const held = await holdPorts(agent, [`${host}:${port}`]);
  await once(old.close(), "close");
  return { port, held, agent };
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

test("the port is closed if the agent ends before a successor has taken it", async () => {
  for (const isReleased of [false, true]) {
    const { port, held, agent } = await endServer();
    if (isReleased) await held.release({ pid: 1, signal: () => true });
    agent.end();
    await assert.rejects(request(port), { code: "ECONNREFUSED" });
    assert.ok(!existsSync(held.arguments[1]!));
  }
});

/** Returns the channel of a router that lends the sockets of some servers, and the ports that it is offered. */
function fakeRouter(servers: readonly Server[]) {
  const offered: number[] = [];
  const channel = Object.assign(new EventEmitter(), {
    send(message: object) {
      if ("port" in message) return offered.push(message.port as number);
      for (const server of servers) {
        const { port } = server.address() as AddressInfo;
        channel.emit("message", { kind: "socket", host, port }, Reflect.get(server, "_handle"));
      }
      return channel.emit("message", { kind: "done" });
    },
  });
  return { channel, offered };
}

test("a successor gets only the client ports, and not the setup port of the old router", async () => {
  const servers = [await serve(0), await serve(0)];
  const [port, setupPort] = servers.map((server) => (server.address() as AddressInfo).port);
  const held = await holdPorts(createAgent(), [`${host}:${port}`], fakeRouter(servers).channel);
  const { channel, offered } = fakeRouter([]);
  await held.release({ pid: 1, signal: () => true, channel });
  assert.deepEqual(offered, [port]);
  await assert.rejects(request(setupPort!), { code: "ECONNREFUSED" });
});

test("a paused successor delays no other restart, and its death frees the port", async (context) => {
  if (process.platform === "win32") return context.skip("Windows cannot pause a process");
  const old = await serve(0);
  const { port } = old.address() as AddressInfo;
  const agent = createAgent();
  const held = await holdPorts(agent, [`${host}:${port}`], fakeRouter([old]).channel);
  const channel = spawn(process.execPath, ["-e", ""], { stdio: ["ignore", "ignore", "ignore", "ipc"] });
  channel.kill("SIGSTOP");
  context.after(() => channel.kill("SIGKILL"));
  const released = held.release({ pid: channel.pid, signal: () => true, channel });
  agent.clock.fire();
  await released;
  (await request(port)).destroy();

  channel.kill("SIGKILL");
  await once(channel, "exit");
  await assert.rejects(request(port), { code: "ECONNREFUSED" });
  assert.ok(!existsSync(held.arguments[1]!));
});

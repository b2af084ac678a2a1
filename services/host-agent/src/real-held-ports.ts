// Keeps a router's client ports open during a planned restart, where no load balancer could send its clients elsewhere.
// An SDK's retries end sooner than a process starts, so refused connections would fail requests. The agent accepts the
// connections instead, and relays them when the new router serves. It closes those of other users and machines, which
// then retry, because the router takes a relayed connection for one of the agent's user.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { parseListen } from "@azimuth/foundation/flags.ts";
import { isLoopback } from "@azimuth/foundation/operators-port.ts";
import { callerOf } from "@azimuth/foundation/tls/real-caller.ts";
import type { HeldPorts } from "./processes.ts";

const pollMs = 2;
/** The time in which the new router must open its ports. */
const openMsMax = 2000;

/** Takes each HOST:PORT as soon as its present owner has closed it. */
export function holdPorts(clock: Clock, addresses: readonly string[]): HeldPorts {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-restart-"));
  const startingFile = join(folder, "starting");
  writeFileSync(startingFile, "");
  const ports = addresses.map((address) => parseListen("listen", address));
  const sockets: Socket[] = [];
  const servers: Server[] = [];
  let isHolding = true;
  const take = (host: string, port: number): void => {
    if (!isHolding) return;
    const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) =>
      sockets.push(socket.on("error", () => {})),
    );
    server.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "EADDRINUSE") clock.after(pollMs, () => take(host, port));
    });
    server.listen({ host, port }, () => (isHolding ? servers.push(server) : server.close()));
  };
  for (const { host, port } of ports) {
    for (const each of host === "localhost" ? ["127.0.0.1", "::1"] : [host]) take(each, port);
  }
  return {
    arguments: ["--starting-file", startingFile],
    async release() {
      isHolding = false;
      for (const server of servers) server.close();
      rmSync(folder, { recursive: true, force: true });
      const deadline = clock.now() + openMsMax;
      for (const { host, port } of ports) {
        while (clock.now() < deadline && !(await isOpen(host, port))) {
          await new Promise<void>((resolve) => clock.after(pollMs, resolve));
        }
      }
      await Promise.all(sockets.map(relay));
    },
  };
}

async function relay(socket: Socket): Promise<void> {
  const { remoteAddress = "", localPort: port = 0 } = socket;
  const isOwn = isLoopback(remoteAddress) && (await callerOf(socket)) !== "other";
  if (!isOwn || socket.destroyed) return void socket.destroy();
  const upstream = connect({ host: socket.localAddress, port, noDelay: true });
  pipeline(socket, upstream, socket, () => void upstream.destroy());
}

function isOpen(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: host === "localhost" ? "127.0.0.1" : host, port }, () => {
      socket.destroy();
      resolve(true);
    }).on("error", () => resolve(false));
  });
}

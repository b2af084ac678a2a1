// The guard's listening sockets, and the forwarding of a fixed port to a cluster's endpoint. A program that calls
// `localhost` may use either loopback address, so a port that is taken on one of them could lead to another database.
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { serveOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";
import { isLoopbackHost, plainHost } from "../../hooks/node/aws-hosts.cjs";
import { GuardError } from "./guard.ts";

export interface Listener {
  readonly port: number;
  /** Stops listening, and closes all connections. */
  close(): Promise<void>;
}

/** The options of a socket that is joined to another, so that each direction can end by itself. */
export const socketOptions = { allowHalfOpen: true, noDelay: true };

/** Forwards `port` of both loopback addresses, unless it is the endpoint's own. Throws a GuardError if it is taken. */
export async function forwardPort(port: number, endpoint: string): Promise<readonly Listener[]> {
  const url = new URL(endpoint);
  if (isLoopbackHost(url.hostname) && portOf(url) === port) return [];
  return listenOnLoopback(port, (client) =>
    joinSockets(client, connect({ ...socketOptions, host: plainHost(url.hostname), port: portOf(url) })),
  );
}

/** Throws a GuardError if the port is taken on either loopback address. */
export async function requireFreePort(port: number): Promise<void> {
  const listeners = await listenOnLoopback(port, (client) => client.destroy());
  await Promise.all(listeners.map((listener) => listener.close()));
}

/** Accepts the connections of this user. Throws a GuardError if the port is taken on either loopback address. */
export async function listenOnLoopback(port: number, accept: (client: Socket) => void): Promise<readonly Listener[]> {
  const listeners: Listener[] = [];
  for (const host of ["127.0.0.1", "::1"]) {
    try {
      listeners.push(await listen(serveOnlyOwner(createServer(socketOptions, accept)), host, port));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const lacksIpv6 = host === "::1" && (code === "EADDRNOTAVAIL" || code === "EAFNOSUPPORT");
      if (lacksIpv6) continue;
      await Promise.all(listeners.map((listener) => listener.close()));
      throw new GuardError(
        code === "EADDRINUSE"
          ? `Port ${port} is taken on ${host}, so nothing was run. Stop the program that listens there.`
          : `Port ${port} cannot be opened on ${host} (${code}), so nothing was run.`,
      );
    }
  }
  return listeners;
}

export async function listen(server: Server, host: string, port: number): Promise<Listener> {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => {
    sockets.add(socket);
    socket.on("error", () => undefined).once("close", () => sockets.delete(socket));
  });
  await once(server.listen(port, host), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const socket of sockets) socket.destroy();
      }),
  };
}

/** Copies in both directions. When one side closes, the other closes after it has sent what it holds. */
export function joinSockets(first: Duplex, second: Duplex): void {
  for (const [from, to] of [
    [first, second],
    [second, first],
  ] as const) {
    from
      .on("error", () => to.destroy())
      .once("close", () => to.end(() => to.destroy()))
      .pipe(to);
  }
}

export function portOf({ port, protocol }: URL): number {
  return Number(port || (protocol === "https:" ? 443 : 80));
}

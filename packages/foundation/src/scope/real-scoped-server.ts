// Ties a listening socket to a process scope (process-scope.ts): when the process ends, its port is closed and its
// connections break, as they do when the operating system ends a process.
import type { Server, Socket } from "node:net";
import type { ProcessScope } from "./process-scope.ts";

/** Call it after the server's own "connection" listeners are in place. */
export function closeAtEnd(scope: ProcessScope, server: Server): void {
  const sockets = new Set<Socket>();
  server.on("connection", (socket: Socket) => sockets.add(socket.once("close", () => sockets.delete(socket))));
  scope.onEnd(() => {
    // A server that is still resolving its address would begin to listen after it was closed.
    server.once("listening", () => server.close()).close();
    for (const socket of sockets) socket.destroy();
  });
}

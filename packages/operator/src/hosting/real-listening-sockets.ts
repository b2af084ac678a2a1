// Passes a router's listening sockets to its successor, so that a planned restart refuses no connection. A port stays
// open: its connections wait until the successor accepts them. Between processes the sockets travel over Node's IPC
// channel, by way of the host agent (real-held-ports.ts there). In a single process they stay in this module.
//
// A Server that Node passes to another process accepts connections there at once. Like Node's cluster module, this one
// therefore passes the handle underneath.
import type { AddressInfo, Server } from "node:net";

export interface ListeningHandle {
  onconnection?: (status: number, client?: { close(): void }) => void;
  close(): void;
}

/** A message of the IPC channel. The router responds to "lend" and "offer" with "done", after any "socket". */
export type SocketMessage =
  | { readonly kind: "lend" | "offer" | "done" }
  | { readonly kind: "socket"; readonly host: string; readonly port: number };

interface Address {
  readonly host: string;
  readonly port: number;
}

interface KeptSocket extends Address {
  readonly handle: ListeningHandle;
  /** The connections that this process has accepted on it meanwhile. */
  readonly waiting: { close(): void }[];
}

type ServerWithHandle = Server & { _handle: ListeningHandle | null };

const addressByServer = new Map<ServerWithHandle, Address>();
const kept = new Set<KeptSocket>();

/** Listens on the socket that a predecessor has left for the address, or else on a new one. */
export function listenOrTakeOver(
  server: Server,
  options: Address & { backlog: number },
  listening: () => void,
): Server {
  const { host, port, backlog } = options;
  const own = server as ServerWithHandle;
  server.once("listening", () => addressByServer.set(own, { host, port: (server.address() as AddressInfo).port }));
  server.once("close", () => addressByServer.delete(own));
  const socket = [...kept].find((each) => each.host === host && each.port === port);
  if (socket === undefined) return server.listen(options, listening);
  kept.delete(socket);
  return server.listen(socket.handle, backlog, () => {
    listening();
    for (const client of socket.waiting) socket.handle.onconnection?.(0, client);
  });
}

/** Keeps the sockets of a router in this process. The returned function closes those that no successor has taken. */
export function keepSockets(ports: readonly number[]): () => void {
  const sockets = [...addressByServer].flatMap(([server, address]): KeptSocket[] => {
    const { _handle: handle } = server;
    if (handle === null || !ports.includes(address.port)) return [];
    const socket: KeptSocket = { ...address, handle, waiting: [] };
    // Without its handle, the server's `close` only waits for its connections.
    Object.assign(server, { _handle: null });
    handle.onconnection = (_, client) => void (client && socket.waiting.push(client));
    kept.add(socket);
    return [socket];
  });
  return () => {
    for (const { handle, waiting } of sockets.filter((socket) => kept.delete(socket))) {
      for (const each of [handle, ...waiting]) each.close();
    }
  };
}

/** Lends this process's sockets to its host agent on request, and keeps those that the agent offers. */
export function exchangeSocketsWithAgent(): void {
  const send = (message: SocketMessage, handle?: ListeningHandle): void =>
    void process.send?.(message, handle as Server | undefined, {}, () => undefined);
  process.on("message", (received, handle) => {
    const message = received as SocketMessage;
    if (message.kind === "socket") return void kept.add({ ...message, handle: handle as ListeningHandle, waiting: [] });
    if (message.kind === "lend") {
      for (const { host, port, handle: offered } of kept) send({ kind: "socket", host, port }, offered);
      for (const [{ _handle: own }, address] of addressByServer) {
        if (own !== null) send({ kind: "socket", ...address }, own);
      }
    }
    send({ kind: "done" });
  });
  process.channel?.unref();
}

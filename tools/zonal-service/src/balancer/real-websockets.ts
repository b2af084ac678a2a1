// Passes WebSockets through the load balancer unread. A page that is being recorded may need one, as for hot reload.
import type { IncomingMessage, Server } from "node:http";
import { connect } from "node:net";
import { joinSockets, portOf } from "@azimuth/harness/guard/real-listeners.ts";

/** Tells a WebSocket from an offer that the server ignores, such as that of HTTP/2 which Java's client makes. */
export function isWebSocket({ headers }: IncomingMessage): boolean {
  return /websocket/i.test(headers.upgrade ?? "");
}

/** `choose` returns undefined if no instance is in rotation. */
export function passWebSockets(server: Server, choose: (request: IncomingMessage) => URL | undefined): void {
  server.on("upgrade", (request, socket, rest) => {
    socket.unshift(Buffer.concat([headOf(request), rest]));
    const target = choose(request);
    if (target === undefined) socket.end("HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\n\r\n");
    else joinSockets(socket, connect({ host: target.hostname, port: portOf(target), noDelay: true }));
  });
}

function headOf({ method, url, rawHeaders }: IncomingMessage): Buffer {
  const lines = rawHeaders.flatMap((name, position) =>
    position % 2 === 0 ? `${name}: ${rawHeaders[position + 1]}` : [],
  );
  return Buffer.from([`${method} ${url} HTTP/1.1`, ...lines, "", ""].join("\r\n"), "latin1");
}

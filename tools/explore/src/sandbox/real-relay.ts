// The relay between the tests and the user's service. A hook moves a service in Node or Python to a free port and
// writes the host at which it listens into a file; the relay then takes the service's own port. Any other service keeps
// its port, and the relay stays closed. Responses are streamed, and an upgraded connection is passed through.
import { existsSync, readFileSync } from "node:fs";
import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from "node:http";
import { connect, createServer as createTcpServer, type Socket } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import {
  joinSockets,
  listen,
  listenOnLoopback,
  portOf,
  socketOptions,
  type Listener,
} from "@azimuth/harness/guard/real-listeners.ts";
import type { HttpRequest, Reply } from "@azimuth/harness/http-messages.ts";
import type { RelayHandler, ServiceRelay } from "../explore-deps.ts";

interface Address {
  readonly host: string;
  readonly port: number;
}

/** The search keeps this much of a response. */
const keptBytesMax = 64 * 1024;
const maxHeaderSize = 256 * 1024;
const loopback = /^(localhost|127\.0\.0\.1|::1)$/;

export async function openRealRelay(ready: string, folder: string, handle: RelayHandler): Promise<ServiceRelay> {
  const url = new URL(ready);
  const free = await listen(createTcpServer(), "127.0.0.1", 0);
  await free.close();
  const upstream = { host: url.hostname.replace(/^\[|\]$/g, ""), port: free.port };
  const options = { keepAliveTimeout: 0, requestTimeout: 0, maxHeaderSize, shouldUpgradeCallback: lacksBody };
  const server = createServer(options, (incoming, outgoing) => {
    relay(incoming, outgoing, upstream, handle).catch(() => incoming.socket.destroy());
  }).on("upgrade", (incoming, socket, head) => {
    const service = connect({ ...socketOptions, ...upstream });
    service.write(Buffer.concat([Buffer.from(headText(incoming), "latin1"), head]));
    joinSockets(socket, service);
  });
  const accept = (client: Socket): void => void server.emit("connection", client);
  const file = join(folder, "service-host.txt");
  let listeners: readonly Listener[] = [];
  return {
    variables: { AZIMUTH_SERVICE_PORTS: `${portOf(url)}:${free.port}` },
    async takePort() {
      const line = listeners.length === 0 && existsSync(file) ? readFileSync(file, "utf8") : "";
      if (!line.endsWith("\n")) return;
      listeners = loopback.test(line.trim())
        ? await listenOnLoopback(portOf(url), accept)
        : [await listen(createTcpServer(socketOptions, accept), line.trim(), portOf(url))];
    },
    close: async () => void (await Promise.all(listeners.map((listener) => listener.close()))),
  };
}

/** Node consumes the body before it upgrades a connection, so a request that has one is relayed without its offer. */
function lacksBody({ headers }: IncomingMessage): boolean {
  return headers["transfer-encoding"] === undefined && Number(headers["content-length"] ?? 0) === 0;
}

async function relay(incoming: IncomingMessage, outgoing: ServerResponse, upstream: Address, handle: RelayHandler) {
  const { method = "GET", url: path = "/", headers, rawHeaders } = incoming;
  const request = { method, path, headers, body: await buffer(incoming) };
  const send = (to?: ServerResponse): Promise<Reply> => forward(request, rawHeaders, upstream, to);
  await handle(request, { pass: () => send(outgoing), copy: () => send() });
}

/** Resolves when the response has ended, with its beginning. If `outgoing` is given, it receives all of it. */
function forward(
  { method, path, body }: HttpRequest,
  headers: readonly string[],
  upstream: Address,
  outgoing?: ServerResponse,
): Promise<Reply> {
  return new Promise((resolve) => {
    const fail = (): void => {
      outgoing?.destroy();
      resolve("reset");
    };
    // Each request has its own connection, so that a service with one worker is never held by an idle one.
    const own = headers.flatMap((name, at) =>
      at % 2 === 0 && !/^(connection|expect)$/i.test(name) ? [name, headers[at + 1] as string] : [],
    );
    const options = { ...upstream, method, path, headers: own, agent: false, maxHeaderSize };
    const request = httpRequest(options, (response) => {
      const { statusCode: status = 500, statusMessage, rawHeaders } = response;
      let kept = Buffer.alloc(0);
      response
        .on("data", (chunk: Buffer) => {
          if (kept.length < keptBytesMax) kept = Buffer.concat([kept, chunk]).subarray(0, keptBytesMax);
        })
        .on("error", fail)
        .on("end", () => resolve({ status, headers: response.headers, body: kept }));
      if (outgoing === undefined) return;
      try {
        outgoing.writeHead(status, statusMessage, rawHeaders).flushHeaders();
        response.pipe(outgoing);
      } catch {
        // Node parses some statuses and headers that it refuses to send.
        fail();
      }
    }).on("error", fail);
    outgoing?.on("close", () => outgoing.writableFinished || request.destroy());
    request.end(body);
  });
}

function headText({ method, url, httpVersion, rawHeaders }: IncomingMessage): string {
  const fields = rawHeaders.map((text, at) => (at % 2 === 0 ? `${text}: ` : `${text}\r\n`));
  return `${method} ${url} HTTP/${httpVersion}\r\n${fields.join("")}\r\n`;
}

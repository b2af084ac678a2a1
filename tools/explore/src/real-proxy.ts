// The HTTP server that stands between the program under test and the temporary cluster, and the client that forwards
// its requests. It listens on the loopback interface only, and serves neither other users nor foreign web pages.
import { once } from "node:events";
import { Agent, createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { serveOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";
import { createPageFilter } from "@azimuth/harness/guard/real-foreign-pages.ts";
import type { Headers, HttpRequest, HttpResponse, Reply } from "@azimuth/harness/http-messages.ts";
import type { Proxy } from "./explore-deps.ts";

/** These headers describe one connection or one encoding, or are meant for the proxy. They are not forwarded. */
const hopByHop =
  /^(host|connection|keep-alive|content-length|transfer-encoding|accept-encoding|expect|x-azimuth-origin)$/;
/** The cluster closes idle connections later than this, so the proxy never reuses one that is being closed. */
const idleMs = 4_000;
/** A request may carry a stack and the name of its test. */
const maxHeaderSize = 256 * 1024;

export async function startRealProxy(
  upstream: string,
  handle: (request: HttpRequest) => Promise<Reply>,
): Promise<Proxy> {
  const agent = new Agent({ keepAlive: true, timeout: idleMs });
  const respond = async (incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
    const { method = "POST", url: path = "/", headers } = incoming;
    const reply = await handle({ method, path, headers, body: await readBody(incoming) });
    if (reply === "reset") return void incoming.socket.destroy();
    // The response to HEAD, as S3 gives it, has the length of a body that it does not contain.
    const replyHeaders = method === "HEAD" ? reply.headers : forwarded(reply.headers, reply.body);
    // A client that only probes the port may leave the body unread, and cannot exit while its connection is open.
    if (method === "GET" && headers.authorization === undefined) outgoing.setHeader("connection", "close");
    outgoing.writeHead(reply.status, replyHeaders).end(reply.body);
  };
  const refusesPage = createPageFilter();
  // A program may wait in a debugger for any length of time, so no connection times out.
  const server = createServer({ keepAliveTimeout: 0, requestTimeout: 0, maxHeaderSize }, (incoming, outgoing) => {
    if (!refusesPage(incoming, outgoing)) respond(incoming, outgoing).catch(() => incoming.socket.destroy());
  });
  await once(serveOnlyOwner(server).listen(0, "127.0.0.1"), "listening");
  const { hostname, port } = new URL(upstream);
  return {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    send: ({ method, path, headers, body }) =>
      new Promise<HttpResponse>((resolve, reject) => {
        httpRequest({ hostname, port, path, method, agent, headers: forwarded(headers, body) }, (response) => {
          const { statusCode: status = 500 } = response;
          readBody(response).then((content) => resolve({ status, headers: response.headers, body: content }), reject);
        })
          .once("error", reject)
          .end(body);
      }),
    async close() {
      server.close();
      server.closeAllConnections();
      agent.destroy();
      await once(server, "close");
    },
  };
}

function forwarded(headers: Headers, body: Buffer): Headers {
  const kept = Object.entries(headers).filter(([name]) => !hopByHop.test(name));
  return { ...Object.fromEntries(kept), "content-length": String(body.length) };
}

async function readBody(message: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of message) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

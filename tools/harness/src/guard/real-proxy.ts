// The guard's HTTP proxy, for programs without a hook. It refuses AWS hosts before it looks up their names, and passes
// everything else on: directly, or to the user's own proxy. It does not decrypt TLS.
import http, { type ClientRequest, type IncomingMessage, type RequestOptions, type ServerResponse } from "node:http";
import https from "node:https";
import { connect, isIP } from "node:net";
import { unescape } from "node:querystring";
import { pipeline, type Duplex } from "node:stream";
import { serveOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";
import { isRefusedHost, plainHost, refusalMessage } from "../../hooks/node/aws-hosts.cjs";
import { proxyFor, type UserProxies } from "./proxy-settings.ts";
import { joinSockets, listen, portOf, type Listener } from "./real-listeners.ts";

export interface ProxySpec {
  readonly own: UserProxies;
  readonly allowedHosts: readonly string[];
  readonly onRefusal: (host: string) => void;
}

export function startGuardProxy(spec: ProxySpec): Promise<Listener> {
  const server = http.createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (request, response) => {
    const url = admit(spec, request.url ?? "");
    if (typeof url === "string") response.writeHead(403, url).end(`${url}.\n`);
    else forward(request, response, url, proxyFor(spec.own, url));
  });
  server.on("connect", (request, client, head) => {
    const url = admit(spec, `https://${request.url}`);
    client.unshift(head);
    if (typeof url === "string") rejectTunnel(client, `403 ${url}`);
    else tunnel(client, url, proxyFor(spec.own, url));
  });
  return listen(serveOnlyOwner(server), "127.0.0.1", 0);
}

/** Returns the destination, or the reason for its refusal. */
function admit({ allowedHosts, onRefusal }: ProxySpec, target: string): URL | string {
  let url: URL;
  try {
    url = new URL(target);
  } catch {
    return "A request to Azimuth's proxy must name a host";
  }
  if (!isRefusedHost(url.hostname, allowedHosts)) return url;
  onRefusal(plainHost(url.hostname));
  return refusalMessage(url.hostname);
}

/** A failure closes the connection, as it would without a proxy. */
function forward(request: IncomingMessage, response: ServerResponse, url: URL, proxy: URL | undefined): void {
  const { "proxy-authorization": _login, "proxy-connection": _connection, ...headers } = request.headers;
  // A parsed URL has a normalized path, which would invalidate a signature.
  const path = proxy === undefined ? request.url?.replace(/^\w+:\/\/[^/?]*\/?/, "/") : request.url;
  const onward = send(proxy ?? url, { method: request.method, path, headers: { ...headers, ...loginOf(proxy) } });
  onward.on("error", () => response.destroy());
  onward.on("response", (reply) => {
    response.writeHead(reply.statusCode ?? 502, reply.rawHeaders);
    pipeline(reply, response, () => undefined);
  });
  response.on("close", () => onward.destroy());
  request.pipe(onward);
}

function tunnel(client: Duplex, url: URL, proxy: URL | undefined): void {
  const fail = ({ code }: NodeJS.ErrnoException): void => rejectTunnel(client, `502 Bad Gateway (${code})`);
  const establish = (server: Duplex): void => {
    client.write("HTTP/1.1 200 Connection Established\r\n\r\n");
    joinSockets(client, server.off("error", fail));
  };
  if (proxy === undefined) {
    const server = connect({ host: plainHost(url.hostname), port: portOf(url), allowHalfOpen: true, noDelay: true });
    server.on("error", fail).once("connect", () => establish(server));
    client.once("close", () => server.connecting && server.destroy());
    return;
  }
  const path = `${url.hostname}:${portOf(url)}`;
  const onward = send(proxy, { method: "CONNECT", path, headers: { host: path, ...loginOf(proxy) } });
  onward
    .on("error", fail)
    .on("connect", ({ statusCode, statusMessage }, server, head) => {
      server.unshift(head);
      if (statusCode === 200) return establish(server);
      server.destroy();
      rejectTunnel(client, `${statusCode} ${statusMessage}`);
    })
    .end();
  client.once("close", () => onward.destroy());
}

function rejectTunnel(client: Duplex, status: string): void {
  client.resume().end(`HTTP/1.1 ${status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`);
}

function send(server: URL, options: RequestOptions): ClientRequest {
  const host = plainHost(server.hostname);
  const whole = { ...options, host, port: portOf(server), agent: false };
  // Node would take the certificate's name from the Host header, which names the destination and not the proxy.
  const servername = isIP(host) ? "" : host;
  return server.protocol === "https:" ? https.request({ ...whole, servername }) : http.request(whole);
}

function loginOf(proxy: URL | undefined): Readonly<Record<string, string>> {
  if (!proxy?.username) return {};
  const login = Buffer.from(unescape(`${proxy.username}:${proxy.password}`));
  return { "proxy-authorization": `Basic ${login.toString("base64")}` };
}

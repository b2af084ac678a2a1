// The guard's HTTP proxy, for programs without a hook. It refuses AWS hosts before it looks up their names, and at
// times outside hosts. It passes everything else on: directly, or to the user's own proxy. It does not decrypt TLS.
import { lookup } from "node:dns/promises";
import http, {
  type ClientRequest,
  type IncomingMessage,
  type RequestOptions,
  type Server,
  type ServerResponse,
} from "node:http";
import https from "node:https";
import { connect, isIP, type Socket } from "node:net";
import { unescape } from "node:querystring";
import { pipeline, type Duplex } from "node:stream";
import { serveOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";
import {
  isOutsideHost,
  isRefusedHost,
  outsideMessage,
  plainHost,
  refusalMessage,
} from "../../hooks/node/aws-hosts.cjs";
import { proxyFor, type UserProxies } from "./proxy-settings.ts";
import { joinSockets, listen, portOf, type Listener } from "./real-listeners.ts";

export interface ProxySpec {
  readonly own: UserProxies;
  readonly allowedHosts: readonly string[];
  /** Returns whether the client with this address may not reach outside hosts now. */
  refusesOutside(client: string): boolean;
  /** The kind "refused" is that of an AWS host. */
  onRefusal(kind: "refused" | "outside", host: string): void;
}

export function startGuardProxy(spec: ProxySpec): Promise<Listener> {
  return listen(serveOnlyOwner(createGuardProxy(spec)), "127.0.0.1", 0);
}

export function createGuardProxy(spec: ProxySpec): Server {
  const server = http.createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, async (request, response) => {
    const url = await admit(spec, request.url ?? "", request.socket.remoteAddress ?? "");
    if (typeof url === "string") response.writeHead(403, url).end(`${url}.\n`);
    else if (!request.socket.destroyed) forward(request, response, url, proxyFor(spec.own, url));
  });
  return server.on("connect", async (request, client, head) => {
    const from = request.socket.remoteAddress ?? "";
    client.unshift(head);
    const url = await admit(spec, `https://${request.url}`, from);
    if (typeof url === "string") return rejectTunnel(client, `403 ${url}`);
    if (client.destroyed) return;
    const [host, proxy, wasChecked] = [plainHost(url.hostname), proxyFor(spec.own, url), spec.refusesOutside(from)];
    // A tunnel that the program has opened at its start ends when it is used again.
    const isCut = ({ remoteAddress }: Socket): boolean =>
      !wasChecked && refuseOutside(spec, host, proxy === undefined ? remoteAddress : "", from);
    tunnel(client, url, proxy, isCut);
  });
}

/** Returns the destination, or the reason for its refusal. */
async function admit(spec: ProxySpec, target: string, client: string): Promise<URL | string> {
  const url = URL.parse(target);
  if (url === null) return "A request to Azimuth's proxy must name a host";
  const host = plainHost(url.hostname);
  if (isRefusedHost(host, spec.allowedHosts)) {
    spec.onRefusal("refused", host);
    return refusalMessage(url.hostname);
  }
  const isRefused = spec.refusesOutside(client) && refuseOutside(spec, host, await addressOf(spec, url), client);
  return isRefused ? outsideMessage(host) : url;
}

/** If the name does not resolve, it returns "" for a host behind the user's proxy, and otherwise undefined. */
function addressOf({ own }: ProxySpec, url: URL): Promise<string | undefined> {
  return lookup(plainHost(url.hostname)).then(
    ({ address }) => address,
    () => (proxyFor(own, url) === undefined ? undefined : ""),
  );
}

/** Returns whether the host is refused, and reports that. */
function refuseOutside(spec: ProxySpec, host: string, address: string | undefined, client: string): boolean {
  const isRefused =
    address !== undefined && isOutsideHost(host, address, spec.allowedHosts) && spec.refusesOutside(client);
  if (isRefused) spec.onRefusal("outside", host);
  return isRefused;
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

function tunnel(client: Duplex, url: URL, proxy: URL | undefined, isCut: (server: Socket) => boolean): void {
  const fail = ({ code }: NodeJS.ErrnoException): void => rejectTunnel(client, `502 Bad Gateway (${code})`);
  const establish = (server: Socket): void => {
    client.on("data", () => isCut(server) && (server.destroy(), client.destroy()));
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

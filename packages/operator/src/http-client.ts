// Sends JSON requests to the admin APIs of other processes, each with a timeout. A paused process accepts a connection
// and then never responds, so the timeout covers the whole exchange. A body that is not JSON is returned as text.
// By default connections are not reused, because the other side may be killed at any time. A TLS handshake would then
// cost more than the request, so the client certificate is used only for the routes that require it. A caller
// that polls such a route sets `keepAlive`.
import type { Agent as HttpAgent } from "node:http";
import { isIP, type LookupFunction, type Socket } from "node:net";
import { connect } from "node:tls";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { isLoopback } from "@azimuth/foundation/operators-port.ts";
import { Agent, request } from "@azimuth/foundation/real-http.ts";
import { isPlainRoute } from "@azimuth/foundation/tls/plain-routes.ts";
import { canTellCallers } from "@azimuth/foundation/tls/real-caller.ts";
import { type MutualTls, openMutualTls } from "@azimuth/foundation/tls/real-tls.ts";
import type { PortTls } from "@azimuth/foundation/tls/tls-flags.ts";
import type { AddressBook } from "@azimuth/rpc/address-book.ts";
import { timeoutReason, type FetchJson, type FetchOptions, type FetchResult } from "./http.ts";

/** The paths of the endpoint and the console, which require no client certificate. */
const publicPaths = /^\/($|api\/)/;
const replyBytesMax = 16 * 1024 * 1024;
/** Closes an idle connection before any server of the cluster does. */
const keepAliveAgent = new Agent({ keepAlive: true, timeout: 2_000 });
/** It is longer than the console's polling interval, and shorter than the 5 s after which an admin port closes. */
const idleTlsMsMax = 3_500;
/** A container that starts again may get the address of another, so no connection is kept for longer than this. */
const keptMsMax = 10_000;
const openedAtBySocket = new WeakMap<Socket, number>();

/**
 * Creates a client. `tls` holds the settings of the cluster whose agents, nodes and routers it calls. A client that
 * polls needs `addresses`, or the slow lookups of one host name would pile up and delay those of all others.
 */
export function createFetchJson(tls?: PortTls, log?: Logger, addresses?: AddressBook): FetchJson {
  const lookup = addresses && lookupIn(addresses);
  const localCaller = canTellCallers() ? "owner" : "unknown";
  let mutual: MutualTls | undefined;
  let mutualAgent: HttpAgent | undefined;
  const send: FetchJson = async (text, options) => {
    const url = new URL(text);
    const host = url.hostname.replace(/^\[|\]$/g, "");
    const over = (open?: () => Socket, agent?: HttpAgent) =>
      new Promise<FetchResult>((done) => exchange(url, { ...options, open, agent, lookup }, done));
    if (url.protocol === "https:") {
      return over(() => connect({ host, port: Number(url.port || 443), ...(isIP(host) ? {} : { servername: host }) }));
    }
    if (tls?.folder === undefined || options.isPublic === true || publicPaths.test(url.pathname)) return over();
    const caller = isLoopback(host) ? localCaller : "remote";
    if (!tls.isStrict && isPlainRoute(`${options.method ?? "GET"} ${url.pathname}`, caller)) {
      const result = await over();
      if (result.kind !== "reply" || result.status !== 403) return result;
    }
    const { call } = (mutual ??= openMutualTls(tls.folder, log)!);
    if (options.keepAlive === true) return over(undefined, (mutualAgent ??= createMutualAgent(mutual, lookup)));
    return over(() => call(host, Number(url.port || 80), lookup));
  };
  return (url, options) => send(url, options).catch(({ message }: Error) => ({ kind: "unreachable", reason: message }));
}

function createMutualAgent({ call }: MutualTls, lookup: LookupFunction | undefined): HttpAgent {
  const agent = new Agent({ keepAlive: true, timeout: idleTlsMsMax });
  agent.createConnection = ({ host, port }) => call(String(host), Number(port), lookup);
  return agent;
}

function lookupIn(addresses: AddressBook): LookupFunction {
  return (host, { all }, done) =>
    addresses.find(host, (address) =>
      setImmediate(() => {
        if (address === undefined) done(Object.assign(new Error(`${host} is unknown`), { code: "ENOTFOUND" }), "");
        else if (all === true) done(null, [{ address, family: isIP(address) }]);
        else done(null, address, isIP(address));
      }),
    );
}

interface Connecting {
  readonly open: (() => Socket) | undefined;
  readonly agent: HttpAgent | undefined;
  readonly lookup: LookupFunction | undefined;
}

/** Sends one request. `open` or `agent` provides the TLS connection; without them the connection is plain. */
function exchange(url: URL, options: FetchOptions & Connecting, resolve: (result: FetchResult) => void): void {
  const payload = options.body === undefined ? undefined : JSON.stringify(options.body);
  const agent = options.agent ?? (options.keepAlive === true && keepAliveAgent);
  const outgoing = request(url, {
    method: options.method ?? "GET",
    ...(options.open === undefined
      ? { agent, lookup: options.lookup }
      : { protocol: "http:", createConnection: options.open }),
    headers: {
      host: url.host,
      ...(payload === undefined
        ? {}
        : { "content-type": "application/json", "content-length": Buffer.byteLength(payload) }),
      ...options.headers,
    },
    signal: AbortSignal.timeout(options.timeoutMs),
  });
  const fail = (error: Error): void => {
    const isTimeout = error.name === "AbortError" || error.name === "TimeoutError";
    const code = (error as NodeJS.ErrnoException).code;
    // The server has closed a kept connection, perhaps to restart. Each retry uses up one such connection.
    const isStale = outgoing.reusedSocket && (code === "ECONNRESET" || code === "EPIPE");
    if (isStale && outgoing.method === "GET") return exchange(url, options, resolve);
    const reason = isTimeout ? timeoutReason(options.timeoutMs) : (code ?? error.message);
    resolve({ kind: "unreachable", reason });
  };
  outgoing.once("error", fail);
  options.signal?.addEventListener("abort", () => outgoing.destroy());
  outgoing.once("response", (response) => {
    const chunks: Buffer[] = [];
    let length = 0;
    const { socket } = response;
    const openedAt = openedAtBySocket.get(socket) ?? performance.now();
    openedAtBySocket.set(socket, openedAt);
    response.on("data", (chunk: Buffer) => {
      length += chunk.length;
      if (length > replyBytesMax) response.destroy(new Error("the response is too long"));
      else chunks.push(chunk);
    });
    response.once("error", fail);
    response.once("end", () => {
      if (performance.now() - openedAt > keptMsMax) socket.destroy();
      const text = Buffer.concat(chunks).toString("utf8");
      resolve({ kind: "reply", status: response.statusCode ?? 0, body: parsed(text) });
    });
  });
  outgoing.end(payload);
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

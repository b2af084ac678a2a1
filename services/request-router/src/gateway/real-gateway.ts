// The gateway: the usual endpoint of a cluster with several regions. It belongs to no region, and passes each request
// unchanged to the router of the region that it is signed for. It never retries. When a router breaks a connection, the
// gateway breaks the client's; when a router refuses one, the client gets a 503.
//   --listen localhost:8000 --to us-east-1=http://127.0.0.1:8001,us-west-2=http://127.0.0.1:8002 --tls data/tls
import type { ClientRequest, IncomingMessage } from "node:http";
import { forwardedHeader } from "@azimuth/access/authentication/strict-signatures.ts";
import { errorResponse, type HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { parseFlags, parseListen } from "@azimuth/foundation/flags.ts";
import { isLoopback } from "@azimuth/foundation/operators-port.ts";
import { Agent, request } from "@azimuth/foundation/real-http.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { callerOf, otherUserHeader } from "@azimuth/foundation/tls/real-caller.ts";
import { folderSecret, publicCertificates, requireAuthority } from "@azimuth/foundation/tls/real-certificates.ts";
import { certificateFlags, certificateIn, portTlsFlags, portTlsIn } from "@azimuth/foundation/tls/tls-flags.ts";
import type { RawResponse, ReceivedRequest } from "@azimuth/http/exchange.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { ProcessHost } from "@azimuth/operator/hosting/process-host.ts";
import { createLineLogger } from "@azimuth/operator/line-logger.ts";
import { parseRegionEndpoints } from "@azimuth/operator/regions/region-sources.ts";
import { createHttpServer, type HttpServer, type Respond } from "../http-server.ts";
import { openWhenStarted } from "../ports/real-starting-file.ts";
import { chooseRegion } from "./choose-region.ts";
import { forwardingOf, forwardingPurpose } from "./forwarding.ts";

const gatewayFlags = {
  listen: { kind: "text", required: true },
  to: { kind: "text", required: true },
  ...portTlsFlags,
  ...certificateFlags,
  "other-services": { kind: "text" },
  "starting-file": { kind: "text" },
} as const;

/** Closes an idle connection long before a router does. */
const idleMs = 30_000;
/** How often the gateway ends the requests of clients that have disconnected. */
const sweepMs = 50;
/** A request that has waited this long is exempt from the server's timeouts, so that only its client ends the wait. */
const holdAfterMs = 10_000;
/** The time between a truncated response and the reset, as in the router. */
const resetDelayMs = 20;
/** The headers that describe one connection, and those that the gateway sets itself. */
const ownHeaders: ReadonlySet<string> = new Set([
  "connection",
  "keep-alive",
  "transfer-encoding",
  "upgrade",
  "http2-settings",
  ":authority",
  forwardedHeader,
]);

export function runGateway(host: ProcessHost): void {
  try {
    start(host);
  } catch (error) {
    host.exit(64, `gateway: ${(error as Error).message}`);
  }
}

function start(host: ProcessHost): void {
  const { clock, scope } = host;
  const flags = parseFlags(gatewayFlags, host.arguments, host.environment);
  const listen = parseListen("listen", flags.listen);
  const { folder } = portTlsIn(flags);
  if (folder === undefined) throw new Error("--tls must name the folder of the cluster's certificate authority");
  // The routers must derive the same secret, and issued certificates may each have their own key.
  requireAuthority(folder, "The gateway");
  const urlByRegion = new Map(parseRegionEndpoints(flags.to).map(({ name, endpoint }) => [name, new URL(endpoint)]));
  const log = createLineLogger(clock, host.write, { process: "gateway" }, { level: "info" });
  const relay = new Relay(host, urlByRegion, folderSecret(folder, forwardingPurpose));
  clock.every(sweepMs, () => relay.sweep());
  const certificates = publicCertificates({ certificate: certificateIn(flags), folder, hosts: [listen.host] }, log);
  // Only a router knows whether the key is secret, and it would take the gateway's connections for the owner's.
  const callerFor = ({ socket }: ReceivedRequest) => (isLoopback(listen.host) ? callerOf(socket) : "remote");
  let server: HttpServer | undefined;
  openWhenStarted(
    clock,
    flags["starting-file"],
    () =>
      (server = createHttpServer({
        ...listen,
        clock,
        log,
        scope,
        random: createRealRandom(),
        region: "",
        certificates,
        isForwardedBehind: flags["other-services"] !== "",
        gate(exchange) {
          const caller = callerFor(exchange);
          return typeof caller === "string" ? undefined : caller;
        },
        relay: (exchange, respond) => relay.pass(exchange, respond, callerFor(exchange) === "other"),
        handle: (_request, _respond, fail) => fail(new Error("the gateway relays every request")),
      })),
  );
  let isStopping = false;
  host.onStop(() => {
    if (server === undefined) host.exit(0);
    else if (!isStopping) server.drain(() => host.exit(0));
    isStopping = true;
  });
}

interface Pending {
  readonly exchange: ReceivedRequest;
  holdAt: number;
  /** Returns the response so far, once its head has arrived and has announced the length of the body. */
  begun?: () => RawResponse;
}

class Relay {
  readonly #host: ProcessHost;
  readonly #urlByRegion: ReadonlyMap<string, URL>;
  readonly #regions: readonly string[];
  readonly #secret: Uint8Array;
  readonly #agent = new Agent({ keepAlive: true, timeout: idleMs });
  readonly #pending = new Map<ClientRequest, Pending>();

  constructor(host: ProcessHost, urlByRegion: ReadonlyMap<string, URL>, secret: Uint8Array) {
    this.#host = host;
    this.#urlByRegion = urlByRegion;
    this.#regions = [...urlByRegion.keys()];
    this.#secret = secret;
    host.scope.onEnd(() => this.#agent.destroy());
  }

  pass(exchange: ReceivedRequest, respond: Respond, isOfOtherUser: boolean): void {
    const { method, url: path } = exchange.head;
    const region = chooseRegion(this.#regions, exchange.head);
    const { hostname: host, port } = this.#urlByRegion.get(region) as URL;
    const body = exchange.body();
    const { clock, scope } = this.#host;
    const headers = this.#headersOf(exchange, body);
    if (isOfOtherUser) headers.push(otherUserHeader, "1");
    const outgoing = request({ host, port, method, path, headers, agent: this.#agent });
    const pending: Pending = { exchange, holdAt: clock.now() + holdAfterMs };
    this.#pending.set(outgoing, pending);
    const finish = (act: () => void): void => {
      if (this.#pending.delete(outgoing)) scope.run(() => (exchange.isGone ? undefined : act()));
    };
    let received: (() => RawResponse) | undefined;
    const fail = ({ code }: NodeJS.ErrnoException): void =>
      finish(() => {
        if (code === "ECONNREFUSED") return respond(unavailable(region));
        if (received === undefined) return exchange.abort();
        exchange.sendPart(received());
        clock.after(resetDelayMs, () => exchange.reset());
      });
    outgoing.on("error", fail).once("response", (response) => {
      const chunks: Buffer[] = [];
      const raw = (received = () => rawResponseOf(response, Buffer.concat(chunks)));
      if (method === "POST" && response.headers["content-length"] !== undefined) pending.begun = raw;
      response
        .on("data", (chunk: Buffer) => chunks.push(chunk))
        .on("error", fail)
        .once("end", () => finish(() => exchange.respond(raw())));
    });
    outgoing.end(body);
  }

  /**
   * Closes the router's connection when the client has gone, so that its request log shows the missed response. Passes
   * on the part of a stalled or trickling response that has arrived.
   */
  sweep(): void {
    for (const [outgoing, pending] of this.#pending) {
      if (pending.exchange.isGone) outgoing.destroy();
      const part = pending.begun?.();
      if (part !== undefined) pending.exchange.sendUpTo(part, part.bodyBytes);
      if (this.#host.clock.now() < pending.holdAt) continue;
      pending.holdAt = Infinity;
      pending.exchange.hold(() => outgoing.destroy());
    }
  }

  /** Returns names and values alternately. A repeated header stays repeated, because the signature covers it so. */
  #headersOf(exchange: ReceivedRequest, body: Buffer): string[] {
    const { head, remote, isEncrypted } = exchange;
    const origin = { ...head, remote, isEncrypted, connection: exchange };
    const fields = [forwardedHeader, forwardingOf(this.#secret, origin)];
    for (const [name, values = []] of Object.entries(head.repeated ?? head.headers)) {
      if (!ownHeaders.has(name)) for (const value of [values].flat()) fields.push(name, value);
    }
    if (head.headers["content-length"] === undefined) fields.push("content-length", String(body.length));
    if (head.headers["host"] === undefined) fields.push("host", "");
    return fields;
  }
}

function rawResponseOf(response: IncomingMessage, body: Buffer): RawResponse {
  const {
    statusCode = 502,
    statusMessage = "",
    rawHeaders,
    headers: { date },
  } = response;
  let fields = "";
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = (rawHeaders[at] as string).toLowerCase();
    if (!ownHeaders.has(name) && name !== "date") fields += `${rawHeaders[at]}: ${rawHeaders[at + 1]}\r\n`;
  }
  return { status: statusCode, reason: statusMessage, fields, date, body, bodyBytes: body.length };
}

function unavailable(region: string): HttpResponse {
  return errorResponse(new DynamoDbException("ServiceUnavailableException", `The region ${region} is down.`, 503));
}

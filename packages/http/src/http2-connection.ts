// A connection whose client speaks HTTP/2 with prior knowledge, as the JavaScript SDK does with Kinesis. node:http2
// takes over the socket; requests and responses are handled as over HTTP/1.1.
import { createServer, type IncomingHttpHeaders, type ServerHttp2Session, type ServerHttp2Stream } from "node:http2";
import type { Socket } from "node:net";
import type { HttpLimits } from "./http-limits.ts";
import { bytesOfBody, firstHalfOf, type OnClosed, type RawResponse, type ReceivedRequest } from "./exchange.ts";
import type { InFlightRequests } from "./in-flight-requests.ts";

/** The part of the server that an HTTP/2 connection uses; see ConnectionOwner. */
export interface Http2Owner {
  readonly limits: HttpLimits;
  readonly now: number;
  readonly date: string;
  readonly inFlight: InFlightRequests;
  receive(exchange: ReceivedRequest): void;
  rejectOversized(exchange: ReceivedRequest): void;
}

const preface = Buffer.from("PRI * HTTP/2.0\r\n");
/** The size of the largest response: a BatchGetItem of 16 MB plus its JSON overhead. */
const responseMegabytesMax = 32;
const headTooLong = { status: 431, fields: "", body: "" };

/** Returns whether `chunk`, the first chunk of a connection, begins the HTTP/2 preface. */
export function beginsHttp2(chunk: Buffer): boolean {
  return preface.compare(chunk, 0, Math.min(chunk.length, preface.length)) === 0;
}

export class Http2Connection {
  readonly #owner: Http2Owner;
  readonly #socket: Socket;
  readonly #session: ServerHttp2Session;
  /** The exchanges whose requests are being received, with their start times. */
  readonly #arriving = new Map<Http2Exchange, number>();
  /** The exchanges whose streams are open. */
  readonly #open = new Set<Http2Exchange>();
  #hasServed = false;
  /** When data last arrived, or a stream last opened or closed. */
  #activeAt: number;
  /** When GOAWAY was sent. */
  #closingAt: number | undefined;

  /** Takes over the socket, which must have no other reader. */
  constructor(socket: Socket, owner: Http2Owner) {
    this.#owner = owner;
    this.#socket = socket;
    this.#activeAt = owner.now;
    const { pipelinedMax: maxConcurrentStreams, headerBytesMax: maxHeaderListSize } = owner.limits;
    const server = createServer({
      settings: { maxConcurrentStreams, maxHeaderListSize, enablePush: false },
      // Node resets new streams while more response data than this is buffered. The stream limit already bounds it.
      maxSessionMemory: maxConcurrentStreams * responseMegabytesMax,
    });
    let begun: ServerHttp2Session | undefined;
    server.once("session", (session) => (begun = session));
    server.emit("connection", socket);
    this.#session = begun as unknown as ServerHttp2Session;
    this.#session.on("error", () => socket.destroy());
    // A client that half-closes counts as disconnected, as over HTTP/1.1. The session would keep the socket open.
    socket.on("end", () => socket.destroy());
    this.#session.on("stream", (stream, headers) => this.#onStream(stream, headers));
  }

  get isIdle(): boolean {
    return this.#open.size === 0;
  }

  /** Closes the connection if it has timed out. */
  check(now: number): void {
    const { headersTimeoutMs, requestTimeoutMs, keepAliveMs, stalledMs, lingerMs } = this.#owner.limits;
    const isLate = [...this.#arriving.values()].some((since) => now - since >= requestTimeoutMs);
    const quietMs = now - this.#activeAt;
    const idleMs = this.#hasServed ? keepAliveMs : headersTimeoutMs;
    const isStalled = quietMs >= stalledMs && [...this.#open].some(({ onClosed }) => onClosed === undefined);
    if (isLate || isStalled) this.#socket.destroy();
    else if (this.isIdle && now - (this.#closingAt ?? Infinity) >= lingerMs) this.#socket.destroy();
    else if (this.isIdle && quietMs >= idleMs) this.close();
  }

  /** Sends GOAWAY, so the client knows that a request it has just sent was not processed and can be retried. */
  close(): void {
    this.#closingAt ??= this.#owner.now;
    this.#session.close();
    for (const exchange of this.#open) if (exchange.onClosed !== undefined) exchange.reset();
  }

  #onStream(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
    const owner = this.#owner;
    const exchange = new Http2Exchange(owner, stream, headers, this.#socket, !this.#hasServed);
    this.#open.add(exchange);
    this.#hasServed = true;
    const period = owner.inFlight.add();
    this.#arriving.set(exchange, owner.now);
    this.#activeAt = owner.now;
    stream.on("error", () => {});
    // The limit in SETTINGS applies only after the client acknowledges it, which is after its first requests.
    if (bytesOf(headers) > owner.limits.headerBytesMax && !exchange.isGone) exchange.respond(headTooLong);
    stream.on("data", (chunk: Buffer) => {
      this.#activeAt = owner.now;
      if (exchange.take(chunk, owner.limits.bodyBytesMax) || exchange.hasResponded) return;
      this.#arriving.delete(exchange);
      owner.rejectOversized(exchange);
    });
    stream.on("end", () => {
      this.#arriving.delete(exchange);
      if (!exchange.hasResponded) owner.receive(exchange);
    });
    stream.on("close", () => {
      this.#arriving.delete(exchange);
      this.#activeAt = owner.now;
      this.#open.delete(exchange);
      exchange.onClosed?.(true);
      owner.inFlight.remove(period);
    });
  }
}

function bytesOf(headers: IncomingHttpHeaders): number {
  return Object.entries(headers).reduce((sum, [name, value]) => sum + name.length + String(value).length, 0);
}

type Http2Response = Pick<RawResponse, "status" | "fields" | "date" | "body">;

class Http2Exchange implements ReceivedRequest {
  readonly #owner: Http2Owner;
  readonly #stream: ServerHttp2Stream;
  readonly head: ReceivedRequest["head"];
  readonly socket: Socket;
  readonly remote: string;
  readonly isEncrypted: boolean;
  #chunks: Buffer[] = [];
  #bytes = 0;
  hasResponded = false;
  /** How much of the response's body `sendUpTo` has sent. */
  #sentBytes = 0;
  readonly isFirstRequest: boolean;
  /** The listener, while the request is held without a response. */
  onClosed: OnClosed | undefined;

  constructor(
    owner: Http2Owner,
    stream: ServerHttp2Stream,
    received: IncomingHttpHeaders,
    socket: Socket,
    isFirstRequest: boolean,
  ) {
    this.#owner = owner;
    this.#stream = stream;
    this.isFirstRequest = isFirstRequest;
    this.socket = socket;
    this.remote = socket.remoteAddress ?? "";
    this.isEncrypted = "encrypted" in socket;
    const { ":method": method = "", ":path": url = "/", ":authority": authority } = received;
    const headers: Record<string, string> = Object.create(null);
    // Signatures use either name for this header.
    if (authority !== undefined) headers["host"] = headers[":authority"] = String(authority);
    for (const [name, value] of Object.entries(received)) {
      if (!name.startsWith(":") && value !== undefined) headers[name] = String(value);
    }
    this.head = { method: String(method), url: String(url), headers, repeated: undefined };
  }

  get isGone(): boolean {
    return this.#stream.destroyed || this.#stream.closed;
  }

  /** Buffers a chunk of the body. Returns false, and discards the body, once it exceeds `bytesMax`. */
  take(chunk: Buffer, bytesMax: number): boolean {
    this.#bytes += chunk.length;
    if (this.#bytes <= bytesMax) this.#chunks.push(chunk);
    else this.#chunks = [];
    return this.#bytes <= bytesMax;
  }

  body(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  respond(response: Http2Response): void {
    this.onClosed = undefined;
    if (this.hasResponded) return void this.#stream.end(bytesOfBody(response, this.#sentBytes));
    this.#sendHead(response);
    this.#stream.end(this.head.method === "HEAD" ? "" : response.body);
  }

  sendUpTo(response: RawResponse, bodyBytes: number): void {
    if (this.isGone) return;
    if (!this.hasResponded) this.#sendHead(response);
    if (bodyBytes > this.#sentBytes) this.#stream.write(bytesOfBody(response, this.#sentBytes, bodyBytes));
    this.#sentBytes = Math.max(this.#sentBytes, bodyBytes);
  }

  sendPart(response: RawResponse): void {
    if (this.hasResponded) return;
    this.#sendHead(response);
    this.#stream.write(firstHalfOf(response));
  }

  #sendHead({ status, fields, date = this.#owner.date }: Http2Response): void {
    this.hasResponded = true;
    const headers: Record<string, string | number> = { ":status": status, date };
    for (const line of fields.split("\r\n")) {
      const colon = line.indexOf(": ");
      if (colon > 0) headers[line.slice(0, colon).toLowerCase()] = line.slice(colon + 2);
    }
    this.#stream.respond(headers);
  }

  hold(onClosed: OnClosed): void {
    if (this.isGone) onClosed(true);
    else this.onClosed = onClosed;
  }

  reset(): void {
    this.onClosed?.(false);
    this.onClosed = undefined;
    // `close` would end the body first, and so complete the response.
    this.#stream.destroy(new Error("reset"));
  }

  abort(): void {
    this.#stream.session?.destroy();
  }
}

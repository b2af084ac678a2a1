// One client's HTTP/1.1 connection. It buffers each request completely, passes it on as an exchange (a request with its
// response), and sends the responses in request order, whatever order they become ready in.
//
// A client has at most `pipelinedMax` requests in flight, and one that does not read its responses gets backpressure. A
// client that half-closes the connection counts as disconnected, as in node:http: its pending requests get no response.
// Timeouts are checked periodically for all connections (`check`), so a request needs no timer.
import type { Socket } from "node:net";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { STATUS_CODES } from "@azimuth/foundation/real-http.ts";
import { DirectWriter, readDirectly } from "@azimuth/foundation/real-sockets.ts";
import type { HttpLimits } from "./http-limits.ts";
import {
  bytesOfBody,
  Exchange,
  firstHalfOf,
  type ExchangeConnection,
  type OnClosed,
  type RawResponse,
  type ReceivedRequest,
} from "./exchange.ts";
import { beginsHttp2, Http2Connection } from "./http2-connection.ts";
import type { InFlightRequests } from "./in-flight-requests.ts";
import type { Malformed, RequestHead } from "./request-head.ts";
import { RequestParser, type RequestEvents } from "./request-parser.ts";

/** The server to which the connections belong. */
export interface ConnectionOwner {
  readonly limits: HttpLimits;
  readonly log: Logger;
  /** The milliseconds that this process has run, as of the last timeout check. */
  readonly now: number;
  /** Whether connections close after their next response. */
  readonly isDraining: boolean;
  /** The current value of the Date header. */
  readonly date: string;
  /** The final header lines of a response, including the empty line: for keep-alive, and for closing. */
  readonly lastLines: { readonly keeping: string; readonly closing: string };
  readonly inFlight: InFlightRequests;
  /** Called when an exchange has received its complete request. */
  receive(exchange: ReceivedRequest): void;
  /** Returns the limit of a request whose body exceeds `limits.bodyBytesMax`, if it has a higher one. */
  largeBodyBytesMax?(head: ReceivedRequest["head"]): number | undefined;
  /** Rejects a request whose body exceeds the limit, or is announced to. */
  rejectOversized(exchange: ReceivedRequest): void;
  closed(connection: Connection): void;
  /** Takes over a socket whose client begins TLS; absent without a certificate. */
  readonly secure?: ((socket: Socket) => void) | undefined;
}

const withoutBody = { fields: "Content-Length: 0\r\n", body: "", bodyBytes: 0 } as const;
const ignore = (): void => {};
const wantsContinue = /(?:^|\W)100-continue(?:$|\W)/i;
/** A response of at least this size counts as in flight until the socket has accepted all of it. */
const longBytesMin = 16 << 10;

/** The first byte of every TLS connection, and of no HTTP request. */
const tlsHandshake = 0x16;

export class Connection implements ExchangeConnection, RequestEvents {
  readonly #socket: Socket;
  readonly #writer: DirectWriter;
  readonly #owner: ConnectionOwner;
  readonly #parser: RequestParser;
  readonly remote: string;
  readonly isEncrypted: boolean;
  /** The exchanges that have no response yet, or whose response waits for earlier ones. */
  readonly #exchanges: Exchange[] = [];
  /** The exchange whose request is being received. */
  #arriving: Exchange | undefined;
  #inFlight = 0;
  /** The period of the latest request. The owner counts all requests of a pipeline in it. */
  #period = 0;
  #hasServed = false;
  /** The connection that took over, if the client speaks HTTP/2. */
  #http2: Http2Connection | undefined;
  #isClosing = false;
  /** The listeners of the requests that are held without a response. */
  #held: OnClosed[] | undefined;
  /** When data was last sent or received. */
  #activeAt: number;
  /** When the current request began or, before the first one, when the connection opened. */
  #requestAt: number;

  constructor(socket: Socket, owner: ConnectionOwner) {
    this.#socket = socket;
    this.#writer = new DirectWriter(socket);
    this.#owner = owner;
    this.#parser = new RequestParser(this, owner.limits.headerBytesMax);
    this.remote = socket.remoteAddress ?? "";
    this.isEncrypted = "encrypted" in socket;
    this.#activeAt = this.#requestAt = owner.now;
    socket.on("data", (chunk: Buffer) => this.#onData(chunk));
    socket.on("end", () => this.#onHalfClose());
    socket.on("error", () => socket.destroy());
    socket.on("close", () => this.#closed());
    socket.on("drain", () => socket.resume());
    socket.on("timeout", () => this.#stalled());
  }

  get socket(): Socket {
    return this.#socket;
  }

  /** Whether no request or response is in flight. */
  get isIdle(): boolean {
    if (this.#http2 !== undefined) return this.#http2.isIdle;
    return this.#inFlight === 0 && !this.#parser.isMidRequest && this.#socket.writableLength === 0;
  }

  get isGone(): boolean {
    return this.#socket.destroyed || this.#socket.writableEnded;
  }

  destroy(): void {
    this.#releaseHeld(false);
    this.#socket.destroy();
  }

  hold(onClosed: OnClosed): void {
    if (this.isGone) onClosed(true);
    else (this.#held ??= []).push(onClosed);
  }

  release(onClosed: OnClosed): void {
    const others = this.#held?.filter((each) => each !== onClosed);
    this.#held = others?.length ? others : undefined;
  }

  sendUpTo(exchange: Exchange, response: RawResponse, bodyBytes: number): void {
    if (this.#exchanges[0] !== exchange || this.isGone) return;
    if (exchange.sentBytes === undefined) this.#socket.write(this.#headOf(response, false), "latin1");
    const sentBytes = exchange.sentBytes ?? 0;
    if (bodyBytes > sentBytes) this.#socket.write(bytesOfBody(response, sentBytes, bodyBytes));
    exchange.sentBytes = Math.max(sentBytes, bodyBytes);
    this.#activeAt = this.#owner.now;
  }

  #releaseHeld(isByClient: boolean): void {
    for (const onClosed of this.#held?.splice(0) ?? []) onClosed(isByClient);
  }

  /** Sends nothing while other requests are in flight, because the part could be mistaken for one of theirs. */
  sendPart(response: RawResponse): void {
    if (this.#inFlight > 1) return;
    this.#socket.write(this.#headOf(response, false), "latin1");
    this.#socket.write(firstHalfOf(response));
  }

  /** Node cannot reset a TLS socket, which is closed instead. */
  reset(): void {
    this.#releaseHeld(false);
    if (this.isEncrypted || this.isGone) this.#socket.destroy();
    else this.#socket.resetAndDestroy();
  }

  /** Closes the connection as soon as the requests in flight have their responses. */
  drain(): void {
    if (this.#http2 !== undefined) this.#http2.close();
    else if (this.isIdle || this.#held !== undefined) this.destroy();
  }

  /** Closes the connection if it has timed out. The times compared with `now` can be one check interval too early. */
  check(now: number): void {
    if (this.#http2 !== undefined) return this.#http2.check(now);
    if (this.#held !== undefined && !this.#isClosing) return;
    const { headersTimeoutMs, requestTimeoutMs, keepAliveMs, stalledMs, lingerMs, timeoutCheckMs } = this.#owner.limits;
    const quietMs = now - this.#activeAt - timeoutCheckMs;
    const requestMs = now - this.#requestAt - timeoutCheckMs;
    if (this.#isClosing) {
      if (quietMs >= lingerMs && this.#socket.writableLength === 0) this.destroy();
    } else if (this.#arriving !== undefined) {
      if (requestMs >= requestTimeoutMs || quietMs >= stalledMs) this.destroy();
    } else if (this.#parser.isMidRequest || !this.#hasServed) {
      if (quietMs >= stalledMs) this.destroy();
      else if (requestMs >= headersTimeoutMs) this.#reject(408, "a head that does not end");
    } else if (quietMs >= (this.isIdle ? keepAliveMs : stalledMs) && this.#socket.writableLength === 0) {
      this.destroy();
    }
  }

  #onData(chunk: Buffer): void {
    try {
      this.#read(chunk);
    } catch (error) {
      this.#owner.log.unexpected("connection", error, { remote: this.remote });
      this.destroy();
    }
  }

  #read(chunk: Buffer): void {
    if (!this.#hasServed && !this.#parser.isMidRequest && !this.#isClosing) {
      if (chunk[0] === tlsHandshake && !this.isEncrypted && this.#owner.secure) return this.#handOverToTls(chunk);
      // Over TLS, node:http2 accepts only clients that negotiated HTTP/2 by ALPN.
      const mayBeHttp2 = !("alpnProtocol" in this.#socket) || this.#socket.alpnProtocol === "h2";
      if (mayBeHttp2 && beginsHttp2(chunk)) return this.#handOverToHttp2(chunk);
    }
    const { now } = this.#owner;
    if (!this.#isClosing) this.#activeAt = now;
    if (!this.#parser.isMidRequest) this.#requestAt = now;
    this.#parser.write(chunk);
  }

  #handOverToTls(chunk: Buffer): void {
    this.#owner.closed(this);
    this.#owner.secure?.(this.#release(chunk));
  }

  #handOverToHttp2(chunk: Buffer): void {
    this.#http2 = new Http2Connection(this.#release(chunk), this.#owner);
  }

  /** Stops reading, and puts back what was read. */
  #release(chunk: Buffer): Socket {
    const socket = this.#socket;
    for (const event of ["data", "end", "error", "drain", "timeout"]) socket.removeAllListeners(event);
    socket.pause();
    socket.unshift(chunk);
    return socket;
  }

  head(head: RequestHead): void {
    const { limits, log } = this.#owner;
    if (this.#inFlight >= limits.pipelinedMax) {
      log.warn("too many requests on one connection", { remote: this.remote });
      this.#parser.stop();
      this.destroy();
      return;
    }
    // Only now is it certain that the socket will not be handed over to TLS or HTTP/2.
    if (!this.#hasServed) readDirectly(this.#socket, (chunk) => this.#onData(Buffer.from(chunk)));
    const exchange = new Exchange(this, head, !this.#hasServed);
    this.#hasServed = true;
    if (this.#inFlight > 0) this.#owner.inFlight.remove(this.#period, this.#inFlight);
    this.#period = this.#owner.inFlight.add(++this.#inFlight);
    this.#exchanges.push(exchange);
    this.#arriving = exchange;
    const expected = head.headers["expect"];
    if (expected !== undefined && head.isHttp11) this.#expect(exchange, expected);
  }

  /** Handles an Expect header: the client holds back its body until it receives 100 Continue. */
  #expect(exchange: Exchange, expected: string): void {
    if (!wantsContinue.test(expected)) {
      this.#stopReading();
      exchange.respond({ ...withoutBody, status: 417, reason: "Expectation Failed", isLast: true });
    } else if (this.#isOversized(exchange, exchange.head.bodyBytes ?? 0)) {
      this.#stopReading();
      this.#owner.rejectOversized(exchange);
    } else {
      exchange.awaitsContinue = true;
      this.#sendContinue();
    }
  }

  #sendContinue(): void {
    const [first] = this.#exchanges;
    if (first?.awaitsContinue !== true) return;
    first.awaitsContinue = false;
    this.#socket.write("HTTP/1.1 100 Continue\r\n\r\n", "latin1");
  }

  body(bytes: Buffer): void {
    const exchange = this.#arriving as Exchange;
    const isOversized = this.#isOversized(exchange, exchange.bodyBytes + bytes.length);
    exchange.take(bytes, isOversized);
    if (!isOversized || exchange.bodyBytes <= this.#owner.limits.discardedBytesMax) return;
    this.#stopReading();
    this.#owner.rejectOversized(exchange);
  }

  end(): void {
    const exchange = this.#arriving as Exchange;
    this.#arriving = undefined;
    // The next request may have begun in the same chunk.
    this.#requestAt = this.#owner.now;
    exchange.awaitsContinue = false;
    const isTooLong = this.#isOversized(exchange, exchange.bodyBytes);
    if (isTooLong || !exchange.head.keepsAlive) this.#parser.stop();
    if (isTooLong) this.#owner.rejectOversized(exchange);
    else this.#owner.receive(exchange);
  }

  #isOversized({ head }: Exchange, bodyBytes: number): boolean {
    return bodyBytes > this.#owner.limits.bodyBytesMax && bodyBytes > (this.#owner.largeBodyBytesMax?.(head) ?? 0);
  }

  malformed({ status, reason }: Malformed): void {
    this.#reject(status, reason);
  }

  #stopReading(): void {
    this.#parser.stop();
    this.#arriving = undefined;
  }

  /**
   * Rejects malformed or incomplete input. With other requests in flight, the connection closes without a response,
   * which could be mistaken for one of theirs.
   */
  #reject(status: number, reason: string): void {
    this.#owner.log.debug("closing a connection", { remote: this.remote, reason });
    this.#parser.stop();
    if (this.#inFlight > 0 || this.isGone) return this.destroy();
    this.#isClosing = true;
    const head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`;
    this.#socket.end(head, "latin1");
  }

  /** Sends the ready responses at the head of the queue. */
  responded(): void {
    for (let first = this.#exchanges[0]; first?.ready !== undefined; first = this.#exchanges[0]) {
      this.#exchanges.shift();
      const isLast = !first.head.keepsAlive || first.ready.isLast === true || this.#owner.isDraining;
      const response = first.head.method === "HEAD" ? { ...first.ready, body: "", bodyBytes: 0 } : first.ready;
      if (first.sentBytes === undefined) this.#send(this.#headOf(response, isLast), response);
      else this.#sendRest(bytesOfBody(response, first.sentBytes));
      if (isLast) return this.#close();
    }
    this.#sendContinue();
  }

  #headOf({ status, reason, fields, date = this.#owner.date }: RawResponse, isLast: boolean): string {
    const { closing, keeping } = this.#owner.lastLines;
    return `HTTP/1.1 ${status} ${reason}\r\n${fields}Date: ${date}\r\n${isLast ? closing : keeping}`;
  }

  #sendRest(body: Buffer): void {
    this.#send("", { body, bodyBytes: body.length });
  }

  #send(head: string, { body, bodyBytes }: Pick<RawResponse, "body" | "bodyBytes">): void {
    const socket = this.#socket;
    const { limits, now } = this.#owner;
    const isShort = bodyBytes < longBytesMin && socket.writableLength === 0;
    const bytes = bodyBytes === body.length ? body : Buffer.from(body);
    const isFlushed = this.#writer.write(head, bytes, isShort ? ignore : this.#sent);
    this.#activeAt = now;
    if (isShort || isFlushed) this.#reduceInFlight(1);
    if (isFlushed) return;
    if (socket.writableLength > 0) socket.setTimeout(limits.stalledMs);
    if (socket.writableNeedDrain) socket.pause();
  }

  readonly #sent = (): void => {
    this.#activeAt = this.#owner.now;
    this.#reduceInFlight(1);
  };

  #reduceInFlight(count: number): void {
    this.#inFlight -= count;
    this.#owner.inFlight.remove(this.#period, count);
  }

  /** Closes after the last response. Requests that were pipelined behind it get none. */
  #close(): void {
    this.#parser.stop();
    this.#isClosing = true;
    this.#socket.end();
    this.#socket.resume();
  }

  /** Handles a half-close by the client. */
  #onHalfClose(): void {
    if (this.#isClosing) return;
    if (this.#parser.isMidRequest && this.#inFlight === 0) return this.#reject(400, "a request that breaks off");
    this.#parser.stop();
    if (this.#arriving !== undefined) return this.destroy();
    this.#isClosing = true;
    this.#socket.end();
  }

  /** Handles a socket timeout, and closes the connection if the client is not reading its response. */
  #stalled(): void {
    if (this.#socket.writableLength > 0) this.destroy();
    else this.#socket.setTimeout(0);
  }

  #closed(): void {
    this.#releaseHeld(true);
    this.#parser.stop();
    this.#reduceInFlight(this.#inFlight);
    this.#exchanges.length = 0;
    this.#owner.closed(this);
  }
}

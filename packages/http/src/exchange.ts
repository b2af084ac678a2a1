// An exchange: one request of a connection, received in chunks, and its response.
import { assert } from "@azimuth/foundation/assert.ts";
import type { CallerSocket } from "@azimuth/foundation/tls/real-caller.ts";
import type { RequestHead } from "./request-head.ts";

export interface RawResponse {
  readonly status: number;
  readonly reason: string;
  /** The header lines, each with its CR LF, including Content-Length. */
  readonly fields: string;
  /** The Date header of a relayed response. Any other response gets the server's own. */
  readonly date?: string | undefined;
  readonly body: string | Buffer;
  /** The length of the body in UTF-8. */
  readonly bodyBytes: number;
  /** Whether the connection closes after this response, even if the client asked for keep-alive. */
  readonly isLast?: boolean;
}

/** The part of a connection that its exchanges use. */
export interface ExchangeConnection {
  readonly socket: CallerSocket;
  /** The client's IP address. */
  readonly remote: string;
  readonly isEncrypted: boolean;
  readonly isGone: boolean;
  /** Called when an exchange has its response. */
  responded(): void;
  destroy(): void;
  hold(onClosed: OnClosed): void;
  /** Ends a `hold` without calling its listener. */
  release(onClosed: OnClosed): void;
  sendUpTo(exchange: Exchange, response: RawResponse, bodyBytes: number): void;
  sendPart(response: RawResponse): void;
  reset(): void;
}

/** `isByClient` is false if the server closed the connection. */
export type OnClosed = (isByClient: boolean) => void;

/** What fault injection and load shedding need to know of the connection on which a request arrived. */
export interface RequestConnection {
  /** Whether the connection has had no earlier request. */
  readonly isFirstRequest: boolean;
  /** Whether the client has disconnected. */
  readonly isGone: boolean;
  /** Exempts a request that will get no response from the server's timeouts, and reports when it is gone. */
  hold(onClosed: OnClosed): void;
}

/** A complete request and the means to respond to it, for any version of HTTP. */
export interface ReceivedRequest extends RequestConnection {
  readonly head: Pick<RequestHead, "method" | "url" | "headers" | "repeated">;
  /** The connection, only for finding out who the client is. */
  readonly socket: CallerSocket;
  readonly remote: string;
  /** Whether the request arrived over TLS. */
  readonly isEncrypted: boolean;
  body(): Buffer;
  respond(response: RawResponse): void;
  /** Closes the connection without a response. */
  abort(): void;
  /**
   * Sends what is still unsent of a response's head and of the first `bodyBytes` of its body; `respond` sends the rest.
   * It sends nothing while the response to an earlier request of an HTTP/1.1 connection is outstanding.
   */
  sendUpTo(response: RawResponse, bodyBytes: number): void;
  /** Sends the head of a response and half of its body, unless the response has begun. `reset` must follow. */
  sendPart(response: RawResponse): void;
  /** Closes the connection with a TCP reset, or resets the HTTP/2 stream. */
  reset(): void;
}

const nothing = Buffer.alloc(0);

export class Exchange implements ReceivedRequest {
  readonly #connection: ExchangeConnection;
  readonly head: RequestHead;
  readonly isFirstRequest: boolean;
  #chunks: Buffer[] = [];
  bodyBytes = 0;
  /** The response, set once. It is sent after those of earlier requests. */
  ready: RawResponse | undefined;
  /** Whether the client is waiting for 100 Continue. */
  awaitsContinue = false;
  /** How much of the response's body `sendUpTo` has sent; undefined until it has sent the head. */
  sentBytes: number | undefined;
  #onClosed: OnClosed[] | undefined;

  constructor(connection: ExchangeConnection, head: RequestHead, isFirstRequest: boolean) {
    this.#connection = connection;
    this.head = head;
    this.isFirstRequest = isFirstRequest;
  }

  get socket(): CallerSocket {
    return this.#connection.socket;
  }

  get remote(): string {
    return this.#connection.remote;
  }

  get isEncrypted(): boolean {
    return this.#connection.isEncrypted;
  }

  /** Whether the client has disconnected. */
  get isGone(): boolean {
    return this.#connection.isGone;
  }

  /** Buffers a chunk of the body. Discards the whole body once it is oversized. */
  take(chunk: Buffer, isOversized: boolean): void {
    this.bodyBytes += chunk.length;
    if (isOversized) this.#chunks = [];
    else this.#chunks.push(chunk);
  }

  body(): Buffer {
    if (this.#chunks.length > 1) this.#chunks = [Buffer.concat(this.#chunks)];
    return this.#chunks[0] ?? nothing;
  }

  respond(response: RawResponse): void {
    assert(this.ready === undefined, "a request gets one response");
    this.ready = response;
    if (this.#onClosed !== undefined) for (const onClosed of this.#onClosed) this.#connection.release(onClosed);
    this.#connection.responded();
  }

  abort(): void {
    this.#connection.destroy();
  }

  hold(onClosed: OnClosed): void {
    (this.#onClosed ??= []).push(onClosed);
    this.#connection.hold(onClosed);
  }

  sendUpTo(response: RawResponse, bodyBytes: number): void {
    this.#connection.sendUpTo(this, response, bodyBytes);
  }

  sendPart(response: RawResponse): void {
    if (this.sentBytes === undefined) this.#connection.sendPart(response);
  }

  reset(): void {
    this.#connection.reset();
  }
}

/** Returns a range of the bytes of a response's body. */
export function bytesOfBody({ body }: Pick<RawResponse, "body">, from: number, to?: number): Buffer {
  return (typeof body === "string" ? Buffer.from(body) : body).subarray(from, to);
}

export function firstHalfOf({ body, bodyBytes }: RawResponse): Buffer {
  return Buffer.from(body).subarray(0, Math.floor(bodyBytes / 2));
}

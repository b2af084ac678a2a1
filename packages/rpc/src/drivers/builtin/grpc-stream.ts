// A bidirectional gRPC call on its own connection, for the client or the server: metadata first, then length-prefixed
// messages, then a status (gRPC's doc/PROTOCOL-HTTP2.md). The other side may be any gRPC implementation. ../driver.ts
// has the contract.
import type { Socket } from "node:net";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { grpcCode, type GrpcStatus, type ServerStream, type StreamHandlers } from "../driver.ts";
import type { Headers } from "./header-codec.ts";
import { Http2Connection } from "./http2-connection.ts";
import type { TransportLimits } from "../../limits.ts";
import { PieceReader } from "./piece-reader.ts";

export interface GrpcStreamConfig {
  readonly socket: Socket;
  readonly clock: Clock;
  readonly limits: TransportLimits;
  readonly handlers: StreamHandlers;
  /** The call to make, or undefined on the server. */
  readonly call?: GrpcCall | undefined;
}

export interface GrpcCall {
  readonly authority: string;
  readonly metadata: Headers;
}

const path = "/azimuth.Peer/Channel";
const messageHeadBytes = 5;
const contentType = ["content-type", "application/grpc"] as const;

export class GrpcStream implements ServerStream {
  readonly #config: GrpcStreamConfig;
  readonly #connection: Http2Connection;
  readonly #messages: PieceReader;
  #isCalled = false;
  #hasResponded = false;
  #isClosed = false;
  /** The last headers from the server, which contain the status once the stream has ended. */
  #lastHeaders: Headers | undefined;

  constructor(config: GrpcStreamConfig) {
    this.#config = config;
    const { socket, clock, limits, call } = config;
    this.#messages = new PieceReader({
      headBytes: messageHeadBytes,
      pieceBytesMax: messageHeadBytes + limits.frameBytesMax,
      isLent: false,
      lengthAt: (bytes, at) => messageHeadBytes + bytes.readUInt32BE(at + 1),
    });
    this.#connection = new Http2Connection({
      socket,
      clock,
      limits,
      role: call === undefined ? "server" : "client",
      handlers: {
        headers: (headers) => (call === undefined ? this.#takeCall(headers) : this.#takeResponse(headers)),
        data: (bytes) => this.#takeData(bytes),
        ended: () => this.end(call === undefined ? { code: grpcCode.ok, details: "" } : statusIn(this.#lastHeaders)),
        broken: (details) => this.#close({ code: grpcCode.unavailable, details }),
      },
    });
    if (call === undefined) return;
    const { authority, metadata } = call;
    const about = [[":method", "POST"], [":scheme", "http"], [":path", path], [":authority", authority]] as const;
    this.#connection.sendHeaders(new Map([...about, ["te", "trailers"], contentType, ...metadata]));
  }

  respond(metadata: Headers): void {
    if (this.#isClosed) return;
    this.#hasResponded = true;
    this.#connection.sendHeaders(new Map([[":status", "200"], contentType, ...metadata]));
  }

  write(message: Buffer, written: () => void): void {
    const head = Buffer.allocUnsafe(messageHeadBytes);
    head[0] = 0;
    head.writeUInt32BE(message.length, 1);
    this.#connection.sendData(head, message, written);
  }

  pause(): void {
    this.#connection.pause();
  }

  resume(): void {
    this.#connection.resume();
  }

  end(status: GrpcStatus): void {
    if (this.#isClosed) return;
    if (this.#config.call === undefined && this.#isCalled) {
      const opening = this.#hasResponded ? [] : ([[":status", "200"], contentType] as const);
      const trailers = [["grpc-status", String(status.code)], ["grpc-message", status.details]] as const;
      this.#connection.sendHeaders(new Map([...opening, ...trailers]), true);
    }
    this.#connection.close();
    this.#close(status);
  }

  #close(status: GrpcStatus): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#config.clock.defer(() => this.#config.handlers.closed(status));
  }

  #takeCall(headers: Headers): void {
    // A client's trailers are ignored.
    if (this.#isCalled) return;
    this.#isCalled = true;
    if (headers.get(":path") !== path) return this.end({ code: grpcCode.unimplemented, details: "unknown method" });
    this.#config.handlers.opened(headers);
  }

  #takeResponse(headers: Headers): void {
    this.#lastHeaders = headers;
    if (this.#hasResponded || headers.has("grpc-status")) return;
    if (headers.get(":status") !== "200") return this.end(statusIn(headers));
    this.#hasResponded = true;
    this.#config.handlers.opened(headers);
  }

  #takeData(bytes: Buffer): void {
    if (!this.#hasResponded) return;
    if (!this.#messages.push(bytes, this.#takeMessage)) {
      this.end({ code: grpcCode.resourceExhausted, details: "a message is too long" });
    }
  }

  readonly #takeMessage = (message: Buffer): void => {
    if (this.#isClosed) return;
    if (message[0] === 0) this.#config.handlers.message(message.subarray(messageHeadBytes));
    else this.end({ code: grpcCode.unimplemented, details: "messages are not compressed here" });
  };
}

function statusIn(headers: Headers | undefined): GrpcStatus {
  const code = headers?.get("grpc-status");
  if (code !== undefined) return { code: Number(code), details: headers?.get("grpc-message") ?? "" };
  return { code: grpcCode.unknown, details: `no status; HTTP's was ${headers?.get(":status")}` };
}

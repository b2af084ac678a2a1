// One HTTP/2 connection (RFC 9113) with a single stream, for the client or the server. It is hand-written because a
// process sends thousands of small frames per second, and each costs more through node:http2. Here, data that fits the
// flow-control windows leaves in one write, and incoming data is passed on without a copy.
//
// The other side may be any HTTP/2 implementation. A protocol violation closes the connection and has no other effect.
// A connection reports once how it ended. The memory that a peer can make it hold is bounded by the flow-control
// windows, the maximum frame size, and the limit on unsent acknowledgements of pings and settings.
import type { Socket } from "node:net";
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { DirectWriter, readDirectly } from "@azimuth/foundation/real-sockets.ts";
import { encodeHeaders, type Headers, HeaderReader } from "./header-codec.ts";
import {
  controlFrame, errorCode, flag, frameForm, frameHeadBytes, frameType, preface, readSettings, settingsFrame, unpad,
  windowMax, windowUpdates, writeFrameHead,
} from "./http2-frames.ts";
import type { TransportLimits } from "../../limits.ts";
import { PieceReader } from "./piece-reader.ts";

export interface Http2Handlers {
  headers(headers: Headers): void;
  /** Receives the content of a DATA frame. The bytes are valid only during the call. */
  data(bytes: Buffer): void;
  /** Is called when the other side has ended the stream normally. */
  ended(): void;
  /** Is called when the connection is lost, but not after `close`. */
  broken(reason: string): void;
}

export interface Http2Config {
  readonly socket: Socket;
  readonly role: "client" | "server";
  readonly clock: Clock;
  readonly limits: TransportLimits;
  readonly handlers: Http2Handlers;
}

/** The defaults that apply until the peer's settings arrive (RFC 9113, 6.5.2). */
const initialWindow = 65_535;
const initialFrameBytesMax = 16_384;
const noBytes = Buffer.alloc(0);
const ignore = (): void => {};

interface HeaderBlock {
  readonly parts: Buffer[];
  bytes: number;
  readonly flags: number;
  readonly stream: number;
}

interface QueuedData {
  bytes: Buffer;
  readonly written: () => void;
}

export class Http2Connection {
  readonly #config: Http2Config;
  readonly #socket: Socket;
  readonly #writer: DirectWriter;
  readonly #frames: PieceReader;
  readonly #headerReader = new HeaderReader();
  readonly #keepAlive: Timer;
  /** The stream id. It is 1 on a client; a server learns it from the first headers. */
  #stream: number;
  #opening: Timer | undefined;
  #prefaceLeft: Buffer;
  #isOver = false;
  /** The number of ping periods since anything was received. */
  #silentPeriods = 0;
  #pendingAcks = 0;
  /** An incomplete header block that continues in the next frame. */
  #headerBlock: HeaderBlock | undefined;
  readonly #window: number;
  /** The rest of the receive window, and the bytes received since the last window update. */
  #receivable: number;
  #taken = 0;
  #isPaused = false;
  /** The peer's limits: its connection window, its stream window and its maximum frame size. */
  #sendable = initialWindow;
  #sendableOnStream = initialWindow;
  #peerWindow = initialWindow;
  #frameBytesMax = initialFrameBytesMax;
  readonly #queue: QueuedData[] = [];

  constructor(config: Http2Config) {
    const { socket, role, clock, limits } = config;
    this.#config = config;
    this.#socket = socket;
    this.#writer = new DirectWriter(socket);
    this.#window = Math.max(limits.windowBytes, initialWindow);
    this.#receivable = this.#window;
    this.#frames = new PieceReader(frameForm(limits.dataFrameBytesMax));
    this.#stream = role === "client" ? 1 : 0;
    this.#prefaceLeft = role === "client" ? noBytes : preface;
    const read = (chunk: Buffer): void => this.#read(chunk);
    socket.on("data", read);
    socket.once("data", () => readDirectly(socket, read));
    socket.on("error", (error) => this.#break(error.message));
    socket.on("end", () => this.#break("the peer closed the connection"));
    socket.on("close", () => this.#break("the socket is closed"));
    const settings = settingsFrame({ role, window: this.#window, frameBytesMax: limits.dataFrameBytesMax });
    const more = windowUpdates(this.#window - initialWindow, [0]);
    socket.write(Buffer.concat([role === "client" ? preface : noBytes, settings, more]));
    this.#keepAlive = clock.every(limits.pingPeriodMs, () => this.#ping());
    if (role === "server") {
      this.#opening = clock.after(limits.idleMs, () => this.#fail(errorCode.none, "no stream was opened"));
    }
  }

  sendHeaders(headers: Headers, isLast = false): void {
    if (this.#isOver) return;
    const flags = flag.endHeaders | (isLast ? flag.endStream : 0);
    this.#socket.write(controlFrame(frameType.headers, flags, this.#stream, encodeHeaders(headers)));
  }

  /** Sends both parts, in one frame if possible. Calls `written` once the socket has them, possibly synchronously. */
  sendData(head: Buffer, bytes: Buffer, written: () => void): void {
    assert(head.length > 0 && bytes.length > 0, "there is something to send");
    if (this.#isOver) return;
    const length = head.length + bytes.length;
    if (this.#queue.length === 0 && length <= this.#sendableNow()) {
      this.#writeData(length, head, bytes, written);
      return;
    }
    this.#queue.push({ bytes: head, written: ignore }, { bytes, written });
    this.#sendQueued();
  }

  /** Stops window updates, so that the other side blocks once its window is full. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#giveBack();
  }

  /** Cancels the stream if it has not ended, and closes the socket after the pending writes. */
  close(code: number = errorCode.none): void {
    if (this.#isOver) return;
    this.#end();
    const { clock, limits, role } = this.#config;
    const reset = controlFrame(frameType.resetStream, 0, this.#stream, number32(errorCode.cancel));
    const goAway = controlFrame(frameType.goAway, 0, 0, Buffer.concat([number32(this.#stream), number32(code)]));
    this.#socket.end(role === "client" ? Buffer.concat([reset, goAway]) : goAway);
    const timeouts = clock.after(limits.closeTimeoutMs, () => this.#socket.destroy());
    this.#socket.on("close", () => timeouts.cancel());
  }

  #end(): void {
    this.#isOver = true;
    this.#keepAlive.cancel();
    this.#opening?.cancel();
    this.#queue.length = 0;
  }

  #break(reason: string): void {
    if (this.#isOver) return;
    this.#end();
    this.#socket.destroy();
    this.#config.handlers.broken(reason);
  }

  #fail(code: number, reason: string): void {
    if (this.#isOver) return;
    this.close(code);
    this.#config.handlers.broken(reason);
  }

  #ping(): void {
    const { pingTimeoutMs, pingPeriodMs } = this.#config.limits;
    if (this.#silentPeriods++ >= pingTimeoutMs / pingPeriodMs) return this.#break("pings are not acknowledged");
    this.#socket.write(controlFrame(frameType.ping, 0, 0, Buffer.alloc(8)));
  }

  #read(chunk: Buffer): void {
    if (this.#isOver) return;
    this.#silentPeriods = 0;
    let bytes = chunk;
    if (this.#prefaceLeft.length > 0) {
      const length = Math.min(this.#prefaceLeft.length, chunk.length);
      if (!chunk.subarray(0, length).equals(this.#prefaceLeft.subarray(0, length))) {
        return this.#fail(errorCode.protocol, "this is not HTTP/2");
      }
      this.#prefaceLeft = this.#prefaceLeft.subarray(length);
      bytes = chunk.subarray(length);
    }
    if (!this.#frames.push(bytes, this.#take)) this.#fail(errorCode.frameSize, "a frame is too long");
  }

  readonly #take = (frame: Buffer): void => {
    if (this.#isOver) return;
    const type = frame[3] as number;
    const flags = frame[4] as number;
    const stream = frame.readUInt32BE(5) & windowMax;
    const content = frame.subarray(frameHeadBytes);
    if ((this.#headerBlock !== undefined) !== (type === frameType.continuation)) {
      return this.#fail(errorCode.protocol, "headers are interrupted");
    }
    const problem = type === frameType.data
      ? this.#takeData(flags, stream, content)
      : this.#takeOther(type, flags, stream, content);
    if (problem !== undefined) this.#fail(errorCode.protocol, problem);
  };

  /** Handles a DATA frame. Like the other handlers, it returns a description of the protocol error, if any. */
  #takeData(flags: number, stream: number, content: Buffer): string | undefined {
    this.#receivable -= content.length;
    if (this.#receivable < 0) return "more data than the window allows";
    const data = unpad(flags, content);
    if (stream === 0 || this.#stream === 0 || data === undefined) return "data that belongs to no stream";
    if (stream === this.#stream && data.length > 0) this.#config.handlers.data(data);
    this.#taken += content.length;
    if (this.#taken >= this.#window / 2 && !this.#isPaused) this.#giveBack();
    if (stream === this.#stream && (flags & flag.endStream) !== 0 && !this.#isOver) this.#config.handlers.ended();
    return undefined;
  }

  #giveBack(): void {
    if (this.#taken === 0 || this.#isOver) return;
    this.#socket.write(windowUpdates(this.#taken, [0, this.#stream]));
    this.#receivable += this.#taken;
    this.#taken = 0;
  }

  #takeOther(type: number, flags: number, stream: number, content: Buffer): string | undefined {
    switch (type) {
      case frameType.headers: {
        const block = unpad(flags, content);
        const fields = (flags & flag.priority) === 0 ? block : block?.subarray(5);
        if (fields === undefined || stream % 2 === 0) return "malformed headers";
        this.#headerBlock = { parts: [], bytes: 0, flags, stream };
        return this.#takeHeaderPart(flags, fields);
      }
      case frameType.continuation:
        return stream === this.#headerBlock?.stream ? this.#takeHeaderPart(flags, content) : "headers of two streams";
      case frameType.resetStream:
        if (stream === this.#stream && stream !== 0) this.#fail(errorCode.none, "the peer reset the stream");
        return undefined;
      case frameType.settings:
        return (flags & flag.acknowledged) === 0 ? this.#takeSettings(content) : undefined;
      case frameType.pushPromise:
        return "an unexpected push promise";
      case frameType.ping:
        if (content.length !== 8) return "a malformed ping";
        return (flags & flag.acknowledged) === 0 ? this.#acknowledge(frameType.ping, content) : undefined;
      case frameType.windowUpdate:
        return content.length === 4 ? this.#widen(stream, content.readUInt32BE(0) & windowMax) : "a malformed window";
      default:
        // GOAWAY needs no handling, because the connection closes once its stream has ended. Unknown frames are
        // ignored.
        return undefined;
    }
  }

  #takeHeaderPart(flags: number, content: Buffer): string | undefined {
    const block = this.#headerBlock as HeaderBlock;
    block.parts.push(Buffer.from(content));
    block.bytes += frameHeadBytes + content.length;
    if (block.bytes > this.#config.limits.headerBytesMax) return "headers are too long";
    if ((flags & flag.endHeaders) === 0) return undefined;
    this.#headerBlock = undefined;
    const headers = this.#headerReader.read(Buffer.concat(block.parts));
    if (headers === undefined) return "malformed headers";
    if (this.#stream === 0) {
      this.#opening?.cancel();
      this.#stream = block.stream;
    } else if (block.stream !== this.#stream) {
      return this.#acknowledge(frameType.resetStream, number32(errorCode.refusedStream), block.stream);
    }
    this.#config.handlers.headers(headers);
    if ((block.flags & flag.endStream) !== 0 && !this.#isOver) this.#config.handlers.ended();
    return undefined;
  }

  #takeSettings(content: Buffer): string | undefined {
    const settings = readSettings(content);
    if (settings === undefined) return "malformed settings";
    const { window = this.#peerWindow, frameBytesMax = this.#frameBytesMax } = settings;
    this.#sendableOnStream += window - this.#peerWindow;
    this.#peerWindow = window;
    this.#frameBytesMax = frameBytesMax;
    this.#sendQueued();
    return this.#acknowledge(frameType.settings, noBytes);
  }

  #widen(stream: number, bytes: number): string | undefined {
    if (stream === 0) this.#sendable += bytes;
    else if (stream === this.#stream) this.#sendableOnStream += bytes;
    if (bytes === 0 || Math.max(this.#sendable, this.#sendableOnStream) > windowMax) return "an impossible window";
    this.#sendQueued();
    return undefined;
  }

  /**
   * Acknowledges a frame that the peer may send without limit, and fails if the peer does not read the
   * acknowledgements.
   */
  #acknowledge(type: number, content: Buffer, stream = 0): string | undefined {
    if (++this.#pendingAcks > this.#config.limits.pendingAcksMax) return "acknowledgements are not read";
    const flags = stream === 0 ? flag.acknowledged : 0;
    this.#socket.write(controlFrame(type, flags, stream, content), () => this.#pendingAcks--);
    return undefined;
  }

  #sendableNow(): number {
    return Math.min(this.#sendable, this.#sendableOnStream, this.#frameBytesMax);
  }

  #sendQueued(): void {
    for (let first = this.#queue[0]; first !== undefined; first = this.#queue[0]) {
      const length = Math.min(this.#sendableNow(), first.bytes.length);
      if (length <= 0) return;
      const { bytes, written } = first;
      const isWhole = length === bytes.length;
      // The queue is updated before the write, whose callback may send more.
      if (isWhole) this.#queue.shift();
      else first.bytes = bytes.subarray(length);
      this.#writeData(length, noBytes, bytes.subarray(0, length), isWhole ? written : ignore);
    }
  }

  #writeData(length: number, head: Buffer, bytes: Buffer, written: () => void): void {
    this.#sendable -= length;
    this.#sendableOnStream -= length;
    const heads = Buffer.allocUnsafe(frameHeadBytes + head.length);
    writeFrameHead(heads, { type: frameType.data, flags: 0, stream: this.#stream, length });
    heads.set(head, frameHeadBytes);
    if (this.#writer.write(heads, bytes, written)) written();
  }
}

function number32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

// One HTTP/2 connection (RFC 9113) that carries one stream, for either side of it. It is written by hand because a
// process sends thousands of small frames a second, each of which costs twice as much through node:http2: what fits the
// windows leaves in one write, and what arrives is handed on where it lies.
//
// The other side may be any HTTP/2 program. What breaks the protocol ends the connection and no more. A connection says
// once how it ended; bytes that its peer makes it hold are limited: by the windows of flow control, by the longest
// frame, and by how many answers to pings and settings may wait to be taken.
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
  /** The bytes are valid during the call. */
  data(bytes: Buffer): void;
  /** The other side has ended the stream in good order. */
  ended(): void;
  /** The connection is gone. Not called after `close`. */
  broken(reason: string): void;
}

export interface Http2Config {
  readonly socket: Socket;
  readonly role: "client" | "server";
  readonly clock: Clock;
  readonly limits: TransportLimits;
  readonly handlers: Http2Handlers;
}

/** Until the other side says otherwise (RFC 9113, 6.5.2). */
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
  /** The client's stream is the first; a server learns its number. */
  #stream: number;
  #opening: Timer | undefined;
  #prefaceLeft: Buffer;
  #isOver = false;
  /** Periods of pings since something came. */
  #silentPeriods = 0;
  #waitingAnswers = 0;
  /** A block of headers that goes on in the next frame. */
  #headerBlock: HeaderBlock | undefined;
  readonly #window: number;
  /** Bytes that the other side may still send, and those it has sent and not been given back. */
  #receivable: number;
  #taken = 0;
  #isPaused = false;
  /** Bytes that the other side takes: on the connection, on the stream, in one frame. */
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
    socket.on("end", () => this.#break("the other side hung up"));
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

  /** Sends both parts, as one frame if possible; `written` is called once the socket has them, perhaps at once. */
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

  /** The other side is stopped once it has filled its window. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#giveBack();
  }

  /** Gives the stream up if it has not ended, and hangs up when all that was written has left. */
  close(code: number = errorCode.none): void {
    if (this.#isOver) return;
    this.#end();
    const { clock, limits, role } = this.#config;
    const reset = controlFrame(frameType.resetStream, 0, this.#stream, number32(errorCode.cancel));
    const farewell = controlFrame(frameType.goAway, 0, 0, Buffer.concat([number32(this.#stream), number32(code)]));
    this.#socket.end(role === "client" ? Buffer.concat([reset, farewell]) : farewell);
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
    if (this.#silentPeriods++ >= pingTimeoutMs / pingPeriodMs) return this.#break("pings are not answered");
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

  /** As all of these, returns what is wrong with the frame. */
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
        if (stream === this.#stream && stream !== 0) this.#fail(errorCode.none, "the other side gave the stream up");
        return undefined;
      case frameType.settings:
        return (flags & flag.acknowledged) === 0 ? this.#takeSettings(content) : undefined;
      case frameType.pushPromise:
        return "a promise that nobody asked for";
      case frameType.ping:
        if (content.length !== 8) return "a malformed ping";
        return (flags & flag.acknowledged) === 0 ? this.#answer(frameType.ping, content) : undefined;
      case frameType.windowUpdate:
        return content.length === 4 ? this.#widen(stream, content.readUInt32BE(0) & windowMax) : "a malformed window";
      default:
        // A farewell is followed by the end of the connection, if its stream does not go on. Others may be ignored.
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
      return this.#answer(frameType.resetStream, number32(errorCode.refusedStream), block.stream);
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
    return this.#answer(frameType.settings, noBytes);
  }

  #widen(stream: number, bytes: number): string | undefined {
    if (stream === 0) this.#sendable += bytes;
    else if (stream === this.#stream) this.#sendableOnStream += bytes;
    if (bytes === 0 || Math.max(this.#sendable, this.#sendableOnStream) > windowMax) return "an impossible window";
    this.#sendQueued();
    return undefined;
  }

  /** Answers what the other side may send as often as it likes, unless it does not take the answers. */
  #answer(type: number, content: Buffer, stream = 0): string | undefined {
    if (++this.#waitingAnswers > this.#config.limits.waitingAnswersMax) return "answers are not taken";
    const flags = stream === 0 ? flag.acknowledged : 0;
    this.#socket.write(controlFrame(type, flags, stream, content), () => this.#waitingAnswers--);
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
      // Before the write, whose callback may send more.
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

// Reads and writes a socket without Node's streams, which for a short message cost as much as the system call: 64 KB of
// new memory for each read, a native object for each write, and a tick for both.
//
// Node offers direct reads (`onread`) only for sockets that it connects, and direct writes not at all. So this file,
// and no other, uses two private members of a socket. It falls back to the stream on a Node that lacks them or is newer
// than the tested ones, and whenever the stream has buffered data.
import { writeSync } from "node:fs";
import { Socket } from "node:net";

interface SocketInternals {
  readonly _handle?: { readonly fd?: number; useUserBuffer?(buffer: Buffer): void } | null;
  [member: symbol]: unknown;
}

const testedNodeVersionMax = 26;
const isTested = Number.parseInt(process.versions.node, 10) <= testedNodeVersionMax && process.platform !== "win32";
const [bufferMember, callbackMember] = ["kBuffer", "kBufferCb"].map((name) =>
  Object.getOwnPropertySymbols(new Socket()).find(({ description }) => description === name),
);

/** The buffers that all sockets share: data that is read is consumed immediately, and unwritten data is copied. */
const readBuffer = Buffer.allocUnsafeSlow(256 << 10);
const writeBuffer = Buffer.allocUnsafeSlow(256 << 10);
/** The smallest write for which a buffer is reused. Allocating a smaller one is cheap. */
const spareBytesMin = 8 << 10;

/**
 * Lets `onData` receive data without "data" events; it must listen to those too. A chunk is valid only during the call.
 * The socket cannot be handed to another reader afterwards.
 */
export function readDirectly(socket: Socket, onData: (chunk: Buffer) => void): void {
  const internals = socket as unknown as SocketInternals;
  const { _handle: handle } = internals;
  if (!isTested || !bufferMember || !callbackMember || handle?.useUserBuffer === undefined) return;
  if (socket.readableLength > 0 || internals[bufferMember] !== null) return;
  internals[bufferMember] = readBuffer;
  internals[callbackMember] = (length: number): void => onData(readBuffer.subarray(0, length));
  handle.useUserBuffer(readBuffer);
}

/** Writes to one socket, in order with the socket's own `write`. */
export class DirectWriter {
  readonly #socket: Socket;
  readonly #isPlain: boolean;
  /** The buffer of a finished write through the stream, for reuse. With TLS, every write goes through the stream. */
  #spare: Buffer | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#isPlain = isTested && !("encrypted" in socket);
  }

  /**
   * Writes both parts; strings are Latin-1. Returns true if the kernel has taken everything. Otherwise the rest is
   * buffered in the stream, which calls `onWritten` when it has been written.
   */
  write(head: string | Buffer, body: string | Buffer, onWritten: () => void): boolean {
    const socket = this.#socket;
    const length = head.length + body.length;
    if (length > writeBuffer.length) {
      socket.cork();
      socket.write(head, "latin1");
      socket.write(body, "latin1", onWritten);
      socket.uncork();
      return false;
    }
    const descriptor = this.#freeDescriptor();
    const memory = descriptor < 0 ? this.#memoryFor(length) : writeBuffer;
    copyInto(memory, head, 0);
    copyInto(memory, body, head.length);
    if (descriptor < 0) {
      socket.write(memory.subarray(0, length), () => {
        if (length >= spareBytesMin) this.#spare = memory;
        onWritten();
      });
      return false;
    }
    const written = writeWhatFits(descriptor, length);
    if (written === length) return true;
    socket.write(Buffer.from(writeBuffer.subarray(written, length)), onWritten);
    return false;
  }

  #memoryFor(length: number): Buffer {
    if (length < spareBytesMin) return Buffer.allocUnsafe(length);
    const spare = this.#spare;
    this.#spare = undefined;
    return spare !== undefined && spare.length >= length ? spare : Buffer.allocUnsafeSlow(length);
  }

  /**
   * Returns the file descriptor, or -1 if the stream must be used. It is not cached, because a closed one is reused.
   */
  #freeDescriptor(): number {
    const socket = this.#socket;
    if (!this.#isPlain || socket.connecting || !socket.writable || socket.writableLength > 0) return -1;
    const { _handle: handle } = socket as unknown as SocketInternals;
    return handle?.fd ?? -1;
  }
}

function copyInto(joined: Buffer, part: string | Buffer, at: number): void {
  if (typeof part === "string") joined.write(part, at, "latin1");
  else joined.set(part, at);
}

function writeWhatFits(descriptor: number, length: number): number {
  try {
    return writeSync(descriptor, writeBuffer, 0, length);
  } catch {
    // The socket is full or broken: the stream will wait for space, or report the error.
    return 0;
  }
}

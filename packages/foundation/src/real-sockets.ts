// Reads and writes a socket past Node's streams, which cost as much as the system call for a short message: 64 KB of
// new memory for each read, a native object for each write, and a tick for both.
//
// Node offers the one (`onread`) only for sockets that it connects, and the other not at all. So this file, and no
// other, uses two private members of a socket. On a Node that lacks them, or is newer than the tested ones, and
// whenever something waits in the stream, the stream does the work.
import { writeSync } from "node:fs";
import { Socket } from "node:net";

interface Insides {
  readonly _handle?: { readonly fd?: number; useUserBuffer?(buffer: Buffer): void } | null;
  [member: symbol]: unknown;
}

const testedThrough = 24;
const isTested = Number.parseInt(process.versions.node, 10) <= testedThrough && process.platform !== "win32";
const [bufferMember, callbackMember] = ["kBuffer", "kBufferCb"].map((name) =>
  Object.getOwnPropertySymbols(new Socket()).find(({ description }) => description === name));

/** All sockets use these by turns: what is read is taken at once, and what is not written at once is copied. */
const arriving = Buffer.allocUnsafeSlow(256 << 10);
const leaving = Buffer.allocUnsafeSlow(256 << 10);
/** New memory for a shorter write costs little. */
const spareBytesMin = 8 << 10;

/**
 * From now on `take` may get what arrives without a "data" event; it must listen to those, too. A piece is valid
 * only during the call. The socket cannot be given to another reader afterwards.
 */
export function readDirectly(socket: Socket, take: (piece: Buffer) => void): void {
  const insides = socket as unknown as Insides;
  const { _handle: handle } = insides;
  if (!isTested || !bufferMember || !callbackMember || handle?.useUserBuffer === undefined) return;
  if (socket.readableLength > 0 || insides[bufferMember] !== null) return;
  insides[bufferMember] = arriving;
  insides[callbackMember] = (length: number): void => take(arriving.subarray(0, length));
  handle.useUserBuffer(arriving);
}

/** Writes to one socket, in order with the socket's own `write`. */
export class DirectWriter {
  readonly #socket: Socket;
  readonly #isPlain: boolean;
  /** The memory of a write through the stream that has ended, for the next: TLS takes every write that way. */
  #spare: Buffer | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#isPlain = isTested && !("encrypted" in socket);
  }

  /**
   * Writes both parts; texts have one byte for each character. True: the system has taken all of it. False: the rest
   * waits in the stream, which calls `later` when it has left.
   */
  write(head: string | Buffer, body: string | Buffer, later: () => void): boolean {
    const socket = this.#socket;
    const length = head.length + body.length;
    if (length > leaving.length) {
      socket.cork();
      socket.write(head, "latin1");
      socket.write(body, "latin1", later);
      socket.uncork();
      return false;
    }
    const descriptor = this.#freeDescriptor();
    const memory = descriptor < 0 ? this.#memoryFor(length) : leaving;
    place(memory, head, 0);
    place(memory, body, head.length);
    if (descriptor < 0) {
      socket.write(memory.subarray(0, length), () => {
        if (length >= spareBytesMin) this.#spare = memory;
        later();
      });
      return false;
    }
    const written = writeWhatFits(descriptor, length);
    if (written === length) return true;
    socket.write(Buffer.from(leaving.subarray(written, length)), later);
    return false;
  }

  #memoryFor(length: number): Buffer {
    if (length < spareBytesMin) return Buffer.allocUnsafe(length);
    const spare = this.#spare;
    this.#spare = undefined;
    return spare !== undefined && spare.length >= length ? spare : Buffer.allocUnsafeSlow(length);
  }

  /** Asked for each write, because the number of a closed socket goes to another file. Negative: use the stream. */
  #freeDescriptor(): number {
    const socket = this.#socket;
    if (!this.#isPlain || socket.connecting || !socket.writable || socket.writableLength > 0) return -1;
    const { _handle: handle } = socket as unknown as Insides;
    return handle?.fd ?? -1;
  }
}

function place(joined: Buffer, part: string | Buffer, at: number): void {
  if (typeof part === "string") joined.write(part, at, "latin1");
  else joined.set(part, at);
}

function writeWhatFits(descriptor: number, length: number): number {
  try {
    return writeSync(descriptor, leaving, 0, length);
  } catch {
    // Full or broken: the stream waits for room, or reports the error.
    return 0;
  }
}

// One request of a connection, gathered piece by piece, and the place of its answer.
import { assert } from "@azimuth/foundation/assert.ts";
import type { RequestHead } from "./request-head.ts";

export interface Answer {
  readonly status: number;
  readonly reason: string;
  /** Header lines, each with its CR LF; Content-Length among them. */
  readonly fields: string;
  readonly body: string | Buffer;
  /** Of the body in UTF-8. */
  readonly bodyBytes: number;
  /** The connection ends with it, whatever the client has asked for. */
  readonly isLast?: boolean;
}

/** The connection, as far as its exchanges know it. */
export interface Line {
  /** Address of the client. */
  readonly remote: string;
  readonly isEncrypted: boolean;
  readonly isGone: boolean;
  /** An exchange has its answer. */
  answered(): void;
  destroy(): void;
}

/** A request that has arrived, and the place of its answer, whatever version of HTTP the client speaks. */
export interface Exchanged {
  readonly head: Pick<RequestHead, "method" | "url" | "headers" | "repeated">;
  readonly remote: string;
  /** It came over TLS. */
  readonly isEncrypted: boolean;
  /** The client will not see an answer. */
  readonly isGone: boolean;
  body(): Buffer;
  answer(answer: Answer): void;
  /** Ends the connection. */
  breakOff(): void;
}

const nothing = Buffer.alloc(0);

export class Exchange implements Exchanged {
  readonly #line: Line;
  readonly head: RequestHead;
  #pieces: Buffer[] = [];
  bodyBytes = 0;
  /** Set once. It is sent when those before it are. */
  ready: Answer | undefined;
  /** The client sends its body when it is told to. */
  waitsToGoOn = false;

  constructor(line: Line, head: RequestHead) {
    this.#line = line;
    this.head = head;
  }

  get remote(): string {
    return this.#line.remote;
  }

  get isEncrypted(): boolean {
    return this.#line.isEncrypted;
  }

  /** The client will not see an answer. */
  get isGone(): boolean {
    return this.#line.isGone;
  }

  /** Keeps a piece of the body; nothing of one that is longer than `bytesMax`. */
  take(piece: Buffer, bytesMax: number): void {
    this.bodyBytes += piece.length;
    if (this.bodyBytes <= bytesMax) this.#pieces.push(piece);
    else this.#pieces = [];
  }

  body(): Buffer {
    const [first = nothing] = this.#pieces;
    return this.#pieces.length > 1 ? Buffer.concat(this.#pieces) : first;
  }

  answer(answer: Answer): void {
    assert(this.ready === undefined, "a request is answered once");
    this.ready = answer;
    this.#line.answered();
  }

  breakOff(): void {
    this.#line.destroy();
  }
}

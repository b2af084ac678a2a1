// Cuts the bytes of one connection into HTTP/1.1 requests. Pure: bytes go in as they arrive, in pieces of any size, and
// events come out. It keeps what is not whole yet: a head, or a line between the chunks of a body. Bodies are passed on
// piece by piece and not kept.
//
// After the first bytes that are no HTTP it reads nothing more, because nobody can tell where the next request begins.
import { endOfLine, findFields, Malformed, readHead, type RequestHead } from "./request-head.ts";

export interface RequestEvents {
  head(head: RequestHead): void;
  /** A piece of the body; it is the receiver's to keep. */
  body(bytes: Buffer): void;
  /** The request is whole. */
  end(): void;
  malformed(why: Malformed): void;
}

/** What the next byte belongs to. "over": to nothing that is read. */
type Part = "between" | "head" | "body" | "chunk-size" | "chunk" | "chunk-end" | "trailers" | "over";

const carriageReturn = 0x0d;
const lineFeed = 0x0a;
const nothing = Buffer.alloc(0);
const token = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
/** Size and extensions of a chunk. */
const chunkForm = new RegExp(
  `^([0-9a-fA-F]{1,12})((?:;${token}(?:=(?:${token}|"[\\t !#-\\[\\]-~\\x80-\\xff]*"))?)*)$`,
);
/** What may become one. */
const chunkBegun = /^[0-9a-fA-F]{1,12}(?:;[\t\x20-\x7e\x80-\xff]*)?\r?$/;

/** Trailers are not read, but a program before this one may believe them. */
const framing = /^(?:content-length|transfer-encoding):/im;

export class RequestParser {
  readonly #events: RequestEvents;
  readonly #headBytesMax: number;
  #part: Part = "between";
  /** What has come of a head, a line or trailers. */
  #kept: Buffer = nothing;
  /** Of the body or the chunk. */
  #left = 0;
  /** Of extensions and trailers, which nobody reads. */
  #idleBytes = 0;

  /** `headBytesMax`: of the request line and the headers together; and of what comes between and behind chunks. */
  constructor(events: RequestEvents, headBytesMax: number) {
    this.#events = events;
    this.#headBytesMax = headBytesMax;
  }

  /** A request has begun and is not whole. */
  get isWithin(): boolean {
    return this.#part !== "between" && this.#part !== "over";
  }

  /** Nothing of what comes after this is read. */
  stop(): void {
    this.#part = "over";
    this.#kept = nothing;
  }

  write(piece: Buffer): void {
    const bytes = this.#kept.length === 0 ? piece : Buffer.concat([this.#kept, piece]);
    this.#kept = nothing;
    for (let at = 0; at < bytes.length;) {
      const next = this.#read(bytes, at);
      if (next === undefined) {
        this.#kept = at === 0 ? bytes : bytes.subarray(at);
        return;
      }
      at = next;
    }
  }

  /** Returns where it has come to; undefined when it needs more to go on. */
  #read(bytes: Buffer, at: number): number | undefined {
    switch (this.#part) {
      case "between":
        // Some clients send an empty line behind a body.
        if (bytes[at] === carriageReturn || bytes[at] === lineFeed) return at + 1;
        this.#part = "head";
        return at;
      case "head":
        return this.#readHead(bytes, at);
      case "body":
      case "chunk":
        return this.#passOn(bytes, at);
      case "chunk-size":
        return this.#readChunkSize(bytes, at);
      case "chunk-end":
        return this.#goOn(endOfLine(bytes, at), "chunk-size");
      case "trailers":
        return this.#readTrailers(bytes, at);
      case "over":
        return bytes.length;
    }
  }

  #readHead(bytes: Buffer, at: number): number | undefined {
    const head = readHead(bytes, at);
    const length = (head instanceof Malformed ? bytes.length : (head?.end ?? bytes.length)) - at;
    if (length > this.#headBytesMax && !(head instanceof Malformed)) return this.#refuse("the head is too long", 431);
    if (head === undefined) return undefined;
    if (head instanceof Malformed) return this.#end(head);
    this.#left = head.bodyBytes ?? 0;
    this.#idleBytes = 0;
    this.#part = head.bodyBytes === undefined ? "chunk-size" : "body";
    this.#events.head(head);
    if (head.bodyBytes === 0) this.#finish();
    return head.end;
  }

  #passOn(bytes: Buffer, at: number): number {
    const end = Math.min(bytes.length, at + this.#left);
    this.#left -= end - at;
    this.#events.body(at === 0 && end === bytes.length ? bytes : bytes.subarray(at, end));
    if (this.#left > 0) return end;
    if (this.#part === "chunk") this.#part = "chunk-end";
    else if (this.#part === "body") this.#finish();
    return end;
  }

  #readChunkSize(bytes: Buffer, at: number): number | undefined {
    const lineFeedAt = bytes.indexOf(lineFeed, at);
    const idleMax = this.#headBytesMax - this.#idleBytes;
    const line = bytes.toString("latin1", at, Math.min(lineFeedAt < 0 ? bytes.length : lineFeedAt, at + idleMax + 1));
    if (line.length > idleMax) return this.#refuse("the extensions of its chunks are too long", 413);
    if (lineFeedAt < 0) return chunkBegun.test(line) ? undefined : this.#refuse("no size of a chunk");
    const [, size, extensions = ""] = (line.endsWith("\r") ? chunkForm.exec(line.slice(0, -1)) : null) ?? [];
    if (size === undefined) return this.#refuse("no size of a chunk");
    this.#idleBytes += extensions.length;
    this.#left = Number.parseInt(size, 16);
    this.#part = this.#left === 0 ? "trailers" : "chunk";
    return lineFeedAt + 1;
  }

  #readTrailers(bytes: Buffer, at: number): number | undefined {
    const found = findFields(bytes, at);
    const end = found instanceof Malformed ? found : found?.end;
    if (!(end instanceof Malformed) && (end ?? bytes.length) - at + this.#idleBytes > this.#headBytesMax) {
      return this.#refuse("its trailers are too long", 431);
    }
    if (end instanceof Malformed) return this.#end(end);
    if (end === undefined) return undefined;
    if (framing.test(bytes.toString("latin1", at, end))) return this.#refuse("a length behind the body");
    this.#finish();
    return end;
  }

  #goOn(end: number | Malformed | undefined, part: Part): number | undefined {
    if (end instanceof Malformed) return this.#end(end);
    if (end !== undefined) this.#part = part;
    return end;
  }

  #finish(): void {
    // The receiver of the head may have stopped it.
    if (this.#part === "over") return;
    this.#part = "between";
    this.#events.end();
  }

  #refuse(reason: string, status?: Malformed["status"]): number {
    return this.#end(new Malformed(reason, status));
  }

  #end(why: Malformed): number {
    this.stop();
    this.#events.malformed(why);
    return Number.MAX_SAFE_INTEGER;
  }
}

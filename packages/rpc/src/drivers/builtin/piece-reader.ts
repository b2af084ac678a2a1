// Reassembles length-prefixed pieces from chunks of any size: HTTP/2 frames, and the gRPC messages within them. Chunks
// and frames are only borrowed, so the only allocation for incoming data is that of the message. Each further one would
// make V8 run a major garbage collection sooner.

export interface PieceForm {
  /** The number of bytes needed to determine the length. */
  readonly headBytes: number;
  readonly pieceBytesMax: number;
  /** True if a piece is valid only during the callback, and false if it gets its own memory. */
  readonly isLent: boolean;
  /** Returns the length, including the head, of the piece that begins at `at`. */
  lengthAt(bytes: Buffer, at: number): number;
}

export class PieceReader {
  readonly #form: PieceForm;
  /** A piece, or only its head, of which the first `#filled` bytes have arrived. */
  #unfinished: Buffer | undefined;
  #filled = 0;
  #isHead = false;
  /** The reusable buffer in which borrowed pieces are assembled. */
  #spare = Buffer.alloc(0);

  constructor(form: PieceForm) {
    this.#form = form;
  }

  /** Calls `take` for every piece that the chunk completes. Returns false if a piece is too long. */
  push(chunk: Buffer, take: (piece: Buffer) => void): boolean {
    const { headBytes, pieceBytesMax, isLent } = this.#form;
    let at = 0;
    while (at < chunk.length) {
      if (this.#unfinished !== undefined) {
        at += this.#fill(chunk, at);
        if (this.#filled < this.#unfinished.length) return true;
        if (this.#isHead && !this.#growToPiece()) return false;
        if (this.#filled < this.#unfinished.length) continue;
        const piece = this.#unfinished;
        this.#unfinished = undefined;
        take(piece);
        continue;
      }
      const isHead = chunk.length - at < headBytes;
      const length = isHead ? headBytes : this.#form.lengthAt(chunk, at);
      if (length > pieceBytesMax) return false;
      if (isLent && !isHead && at + length <= chunk.length) {
        take(chunk.subarray(at, at + length));
        at += length;
      } else this.#begin(length, isHead);
    }
    return true;
  }

  #begin(length: number, isHead: boolean): void {
    const { isLent } = this.#form;
    if (isLent && length > this.#spare.length) this.#spare = Buffer.allocUnsafeSlow(length);
    this.#unfinished = isLent ? this.#spare.subarray(0, length) : Buffer.allocUnsafe(length);
    this.#filled = 0;
    this.#isHead = isHead;
  }

  #fill(chunk: Buffer, at: number): number {
    const copied = chunk.copy(this.#unfinished as Buffer, this.#filled, at);
    this.#filled += copied;
    return copied;
  }

  /** Allocates the whole piece once its head is complete. */
  #growToPiece(): boolean {
    const head = this.#unfinished as Buffer;
    const length = this.#form.lengthAt(head, 0);
    if (length > this.#form.pieceBytesMax) return false;
    this.#begin(length, false);
    this.#fill(head, 0);
    return true;
  }
}

// Cuts bytes that arrive in chunks of any size into pieces that tell their own length in their first bytes: the frames
// of HTTP/2, and the messages of gRPC within them. Chunks are only lent to it, and frames only lent on. So the one
// new buffer for what arrives is that of the message: each further one makes V8 collect its whole heap sooner.

export interface PieceForm {
  /** Bytes that are needed to know the length. */
  readonly headBytes: number;
  readonly pieceBytesMax: number;
  /** True: a piece is valid only while it is being taken. False: it has memory of its own. */
  readonly isLent: boolean;
  /** Length of the whole piece, its head included, that begins at `at`. */
  lengthAt(bytes: Buffer, at: number): number;
}

export class PieceReader {
  readonly #form: PieceForm;
  /** A piece, or only its head, of which the first `#filled` bytes have arrived. */
  #unfinished: Buffer | undefined;
  #filled = 0;
  #isHead = false;
  /** In which lent pieces are put together. */
  #spare = Buffer.alloc(0);

  constructor(form: PieceForm) {
    this.#form = form;
  }

  /** Calls `take` for every piece that the chunk completes. False when a piece is longer than allowed. */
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

  /** The head is complete: makes room for the rest. */
  #growToPiece(): boolean {
    const head = this.#unfinished as Buffer;
    const length = this.#form.lengthAt(head, 0);
    if (length > this.#form.pieceBytesMax) return false;
    this.#begin(length, false);
    this.#fill(head, 0);
    return true;
  }
}

// Tracks, on one replica, the retries that its partition has executed. A first attempt can be a duplicate only when a
// retry overtook it, so all other first attempts skip the lookup of an idempotency record (write-path.ts).
//
// Invariant: each record of a retry in the replica's state has its request token here, or is of a generation (age
// group) up to `#unknownThrough`.
import { toHex } from "@azimuth/foundation/bytes.ts";

export class RetriedRequests {
  #generationByToken = new Map<string, number>();
  /** The last generation of records that came with a loaded state; 0 when those have expired. */
  #unknownThrough = 0;

  /** Notes that a retry was proposed or applied. */
  note(requestToken: Uint8Array, generation: number): void {
    this.#generationByToken.set(toHex(requestToken), generation);
  }

  has(requestToken: Uint8Array): boolean {
    return this.#generationByToken.size > 0 && this.#generationByToken.has(toHex(requestToken));
  }

  /** Returns whether a retry may have left a record. `generations` are those that have records, ascending. */
  mayHave(requestToken: Uint8Array, generations: readonly number[]): boolean {
    return (generations[0] ?? Infinity) <= this.#unknownThrough || this.has(requestToken);
  }

  /** Notes that the state was loaded from disk or a snapshot, with records of these generations. */
  loaded(generations: readonly number[]): void {
    this.#unknownThrough = generations.at(-1) ?? 0;
  }

  forgetThrough(generation: number): void {
    for (const [token, from] of this.#generationByToken) if (from <= generation) this.#generationByToken.delete(token);
    if (generation >= this.#unknownThrough) this.#unknownThrough = 0;
  }

  /** Returns a copy for the child of a split, whose records are a subset of the parent's. */
  copy(): RetriedRequests {
    const copy = new RetriedRequests();
    copy.#generationByToken = new Map(this.#generationByToken);
    copy.#unknownThrough = this.#unknownThrough;
    return copy;
  }
}

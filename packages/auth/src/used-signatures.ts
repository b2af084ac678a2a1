// Replay protection: remembers the signatures that a router has accepted, so that none is accepted twice. It is pure:
// times are arguments, in milliseconds since 1970.
//
// Invariants:
// - a signature is accepted only once its time has come, so all that an earlier process accepted predate this one's
//   start;
// - a signature that predates the start, or an evicted signature, is not accepted.
import { clockSkewMs } from "./verify-request.ts";

export interface Moment {
  readonly now: number;
  /** When the process started, according to the clock's current setting. */
  readonly startedAt: number;
}

export type UseVerdict =
  | { readonly kind: "new" }
  /**
   * The signature may be used already. The client may be honest: equal requests in one second have equal signatures.
   */
  | { readonly kind: "sign-again" }
  /** The signature's time has not come yet. Check again after `waitMs`. */
  | { readonly kind: "early"; readonly waitMs: number }
  | { readonly kind: "expired" | "not-yet-current"; readonly limit: number };

/** The maximum number of stored signatures. Beyond it, those of the oldest second are evicted. */
const defaultSignaturesMax = 500_000;
/** Within this distance from the current time, a signature is neither evicted nor rejected for its time. */
const toleranceMs = 5_000;
/** The number of a signature's hex digits that are stored; 52 bits fit in a number. */
const keptDigits = 13;

export class UsedSignatures {
  readonly #signaturesMax: number;
  readonly #bySignedAt = new Map<number, Set<number>>();
  #count = 0;
  /** Nothing is known of signatures before this time. */
  #forgottenBefore = 0;

  constructor(signaturesMax = defaultSignaturesMax) {
    this.#signaturesMax = signaturesMax;
  }

  /** The signature is in hex, and verified. Its time has whole seconds. */
  use(signature: string, signedAt: number, { now, startedAt }: Moment): UseVerdict {
    if (!this.#bySignedAt.has(signedAt)) this.#forgetExpired(now);
    if (signedAt > now + toleranceMs) {
      // The client gets an error, so the signature must not be accepted later. Such signatures may fill only half of
      // the store.
      if (this.#count < this.#signaturesMax / 2) this.#add(signature, signedAt);
      return { kind: "not-yet-current", limit: now + toleranceMs };
    }
    if (signedAt > now) return { kind: "early", waitMs: signedAt - now };
    if (!this.#evictIfFull(now)) return { kind: "sign-again" };
    // The current time is before the eviction mark only if the clock was set back.
    this.#forgottenBefore = Math.min(this.#forgottenBefore, now);
    const limit = Math.max(this.#forgottenBefore, startedAt, now - clockSkewMs);
    if (signedAt < limit) return signedAt > now - toleranceMs ? { kind: "sign-again" } : { kind: "expired", limit };
    return { kind: this.#add(signature, signedAt) ? "new" : "sign-again" };
  }

  /** Adds a signature, and returns false if it was already present. */
  #add(signature: string, signedAt: number): boolean {
    const prefix = Number.parseInt(signature.slice(0, keptDigits), 16);
    const prefixes = this.#bySignedAt.get(signedAt) ?? new Set();
    if (prefixes.has(prefix)) return false;
    this.#bySignedAt.set(signedAt, prefixes.add(prefix));
    this.#count++;
    return true;
  }

  #forgetExpired(now: number): void {
    for (const signedAt of this.#bySignedAt.keys()) if (signedAt < now - clockSkewMs) this.#forget(signedAt);
  }

  /** Evicts signatures if necessary. Returns false if all are too recent to evict. */
  #evictIfFull(now: number): boolean {
    if (this.#count < this.#signaturesMax) return true;
    const oldest = Math.min(...this.#bySignedAt.keys());
    if (oldest > now - toleranceMs) return false;
    this.#forget(oldest);
    return true;
  }

  #forget(signedAt: number): void {
    this.#count -= this.#bySignedAt.get(signedAt)!.size;
    this.#bySignedAt.delete(signedAt);
    this.#forgottenBefore = Math.max(this.#forgottenBefore, signedAt + 1000);
  }
}

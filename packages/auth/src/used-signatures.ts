// Remembers the signatures that a router has let in, so that none is let in twice. It is pure: times are arguments, in
// milliseconds since 1970.
//
// Invariants:
// - a signature is let in only when its time has come, so all that an earlier process let in are older than the start;
// - a signature that is older than the start, or than one that was forgotten, is not let in.
import { clockSkewMs } from "./verify-request.ts";

export interface Moment {
  readonly now: number;
  /** By the clock as it is set now. */
  readonly startedAt: number;
}

export type UseVerdict =
  | { readonly kind: "new" }
  /** It is used, or may be. Its client may be honest, because equal calls of one second have equal signatures. */
  | { readonly kind: "sign-again" }
  /** To be asked again after so long. */
  | { readonly kind: "early"; readonly waitMs: number }
  | { readonly kind: "expired" | "not-yet-current"; readonly limit: number };

/** Beyond so many, the oldest second is forgotten. */
const defaultSignaturesMax = 500_000;
/** So near to the present a signature is neither forgotten nor refused for its time. */
const toleranceMs = 5_000;
/** Of a signature's hex digits; 52 bits fit a number. */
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
      // Its client is told that it has failed, so it is used up. Such signatures must not crowd out the others.
      if (this.#count < this.#signaturesMax / 2) this.#add(signature, signedAt);
      return { kind: "not-yet-current", limit: now + toleranceMs };
    }
    if (signedAt > now) return { kind: "early", waitMs: signedAt - now };
    if (!this.#makeRoom(now)) return { kind: "sign-again" };
    // Only a clock that was set back is behind what was forgotten.
    this.#forgottenBefore = Math.min(this.#forgottenBefore, now);
    const limit = Math.max(this.#forgottenBefore, startedAt, now - clockSkewMs);
    if (signedAt < limit) return signedAt > now - toleranceMs ? { kind: "sign-again" } : { kind: "expired", limit };
    return { kind: this.#add(signature, signedAt) ? "new" : "sign-again" };
  }

  /** False: it was there. */
  #add(signature: string, signedAt: number): boolean {
    const name = Number.parseInt(signature.slice(0, keptDigits), 16);
    const names = this.#bySignedAt.get(signedAt) ?? new Set();
    if (names.has(name)) return false;
    this.#bySignedAt.set(signedAt, names.add(name));
    this.#count++;
    return true;
  }

  #forgetExpired(now: number): void {
    for (const signedAt of this.#bySignedAt.keys()) if (signedAt < now - clockSkewMs) this.#forget(signedAt);
  }

  /** False: all that it holds is too fresh to be forgotten. */
  #makeRoom(now: number): boolean {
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

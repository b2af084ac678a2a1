// Remembers the signatures that a router has let in, so that a captured request cannot be sent again. It is pure: the
// times are arguments. A signature that is older than what it remembers counts as expired, so forgetting lets
// nothing in.
//
// A signature's time has whole seconds. Two honest requests of one second therefore have the same signature, unless
// the client signs a name for each call, and most SDKs send that name unsigned. Such a twin is let in if it comes soon
// after the first, from the same address, under a name of its own.
import { clockSkewMs } from "./verify-request.ts";

export interface SignatureUse {
  /** In hex, and verified. */
  readonly signature: string;
  /** When it was signed, in milliseconds since 1970. */
  readonly signedAt: number;
  readonly remote: string | undefined;
  /** The client's name for this attempt, if the signature does not cover one. */
  readonly attempt: string | undefined;
}

export interface Moment {
  readonly wallNow: number;
  /** By the wall clock as it is now. */
  readonly startedAt: number;
  /** Of a clock that stands still while the process does. */
  readonly awakeNow: number;
}

export type UseVerdict =
  | { readonly kind: "new" }
  | { readonly kind: "used" }
  /** May be honest: the client is to sign again in another second. */
  | { readonly kind: "sign-again" }
  | { readonly kind: "expired"; readonly limit: number };

/** Each takes about 50 bytes. Beyond them, the oldest are forgotten. */
const defaultSignaturesMax = 500_000;
/** So long after its time a signature is neither forgotten nor called expired. */
const freshMs = 5_000;
/** From the arrival of a request to that of its last twin. */
const twinMs = 2_000;
/** Of a signature's hex digits; 52 bits fit a number. */
const keptDigits = 13;
const signAgain = { kind: "sign-again" } as const;

interface FirstUse {
  readonly at: number;
  readonly remote: string | undefined;
  /** Undefined: it can have no twins. */
  readonly attempts: Set<string> | undefined;
}

export class UsedSignatures {
  readonly #signaturesMax: number;
  readonly #bySignedAt = new Map<number, Set<number>>();
  #count = 0;
  /** Nothing is known of signatures before this time. */
  #forgottenBefore = 0;
  /** The first uses since `#turnedAt`, and those of the span before. */
  #recent = new Map<number, FirstUse>();
  #lessRecent = new Map<number, FirstUse>();
  #turnedAt = -Infinity;

  constructor(signaturesMax = defaultSignaturesMax) {
    this.#signaturesMax = signaturesMax;
  }

  use(use: SignatureUse, { wallNow, startedAt, awakeNow }: Moment): UseVerdict {
    if (awakeNow - this.#turnedAt >= twinMs) this.#turn(wallNow, awakeNow);
    while (this.#count >= this.#signaturesMax) {
      const oldest = Math.min(...this.#bySignedAt.keys());
      if (oldest > wallNow - freshMs) return signAgain;
      this.#forget(oldest);
    }
    // Only a clock that was set back is behind what was forgotten.
    this.#forgottenBefore = Math.min(this.#forgottenBefore, wallNow);
    const limit = Math.max(this.#forgottenBefore, startedAt, wallNow - clockSkewMs);
    if (use.signedAt < limit) return use.signedAt > wallNow - freshMs ? signAgain : { kind: "expired", limit };
    const name = Number.parseInt(use.signature.slice(0, keptDigits), 16);
    let names = this.#bySignedAt.get(use.signedAt);
    if (names === undefined) this.#bySignedAt.set(use.signedAt, (names = new Set()));
    if (names.has(name)) return judgeRepeat(use, this.#recent.get(name) ?? this.#lessRecent.get(name), awakeNow);
    names.add(name);
    this.#count++;
    const attempts = use.attempt === undefined ? undefined : new Set([use.attempt]);
    this.#recent.set(name, { at: awakeNow, remote: use.remote, attempts });
    return { kind: "new" };
  }

  #turn(wallNow: number, awakeNow: number): void {
    this.#lessRecent = this.#recent;
    this.#recent = new Map();
    this.#turnedAt = awakeNow;
    for (const signedAt of this.#bySignedAt.keys()) if (signedAt < wallNow - clockSkewMs) this.#forget(signedAt);
  }

  #forget(signedAt: number): void {
    this.#count -= this.#bySignedAt.get(signedAt)!.size;
    this.#bySignedAt.delete(signedAt);
    this.#forgottenBefore = Math.max(this.#forgottenBefore, signedAt + 1000);
  }
}

function judgeRepeat({ remote, attempt }: SignatureUse, first: FirstUse | undefined, awakeNow: number): UseVerdict {
  if (first === undefined || awakeNow - first.at > twinMs) return { kind: "used" };
  if (remote !== first.remote || attempt === undefined || first.attempts?.has(attempt) !== false) return signAgain;
  first.attempts.add(attempt);
  return { kind: "new" };
}

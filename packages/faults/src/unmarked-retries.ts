// Recognises the retries of clients that send no invocation id, such as the SDKs for JavaScript v2 and Go v1. A request
// is a retry if the same client sent an identical one that failed shortly before. Routers use this to count calls for a
// fault, and verdicts apply the same time limit to the request log.

export interface Attempt {
  /** Stands for the invocation id. */
  readonly call: string;
  /** The number of the attempt, from 1. */
  readonly number: number;
}

/** Both SDKs retry a call to DynamoDB ten times by default. */
export const attemptsMax = 11;
/** Their pause doubles with each attempt, and is at most this long after the first. */
const firstPauseMs = 100;
/** The margin for a busy machine, and for a pause that the application has configured. */
const slackMs = 5_000;
/** The number of failed attempts that are remembered. */
const failuresMax = 1_000;

/** Returns the latest time at which a retry of this attempt may begin. */
export function retryDeadline(attempt: number, failedAt: number): number {
  return attempt >= attemptsMax ? -Infinity : failedAt + slackMs + firstPauseMs * 2 ** (attempt - 1);
}

export class UnmarkedRetries {
  /** The attempts that a retry may follow, oldest first. */
  readonly #failures = new Map<Attempt, { readonly fingerprint: string; readonly deadline: number }>();
  readonly #retried = new WeakSet<Attempt>();
  readonly #prefix: string;
  #calls = 0;

  /** `prefix` begins the id of each call. */
  constructor(prefix = "unmarked") {
    this.#prefix = prefix;
  }

  /** Identifies a request. Its `fingerprint` covers the client, the operation and the body. */
  begin(fingerprint: string, now: number): Attempt {
    for (const [failed, failure] of this.#failures) {
      if (failure.deadline < now) {
        this.#failures.delete(failed);
      } else if (failure.fingerprint === fingerprint) {
        this.#failures.delete(failed);
        this.#retried.add(failed);
        return { call: failed.call, number: failed.number + 1 };
      }
    }
    return { call: `${this.#prefix} ${++this.#calls}`, number: 1 };
  }

  /** Notes that a retry may follow. `at` is Infinity while a response is held back, because the client may time out. */
  failed(attempt: Attempt, fingerprint: string, at: number): void {
    if (this.#retried.has(attempt)) return;
    this.#failures.set(attempt, { fingerprint, deadline: retryDeadline(attempt.number, at) });
    const [oldest = attempt] = this.#failures.keys();
    if (this.#failures.size > failuresMax) this.#failures.delete(oldest);
  }

  succeeded(attempt: Attempt): void {
    this.#failures.delete(attempt);
  }
}

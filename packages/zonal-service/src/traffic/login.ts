// A user's login: the requests that made it, and what they returned. A refusal may mean that it has expired, which is
// not the service's fault, or that the service has mistaken a failed call for a bad login, or has lost the session.
// A login has expired if the service accepts a new one and still refuses the old one, unless a fault has hit a process
// that may have kept the session in its memory.
import type { InstancePeriod, UserRequest } from "../evidence.ts";
import type { RequestSpec } from "../spec.ts";
import { cookiesSetBy, mergeCookies, type Cookie } from "./cookies.ts";
import type { Exchange } from "./exchange.ts";
import { isObject, parseJson } from "./json.ts";
import type { Value, Values } from "./placeholders.ts";
import { readValue, redirectOf } from "./responses.ts";

/** A request that has succeeded, with the values that it was sent with and those that it saved. */
export interface LoginRequest {
  readonly request: RequestSpec;
  readonly values: Values;
  readonly saved: Values;
  readonly exchange: Exchange;
}

export interface Renewal {
  /** Sends the login's requests again. Returns them, or the one that failed. */
  logIn(): Promise<readonly LoginRequest[] | UserRequest>;
  /** Sends the refused request again, with the old login. */
  isStillRefused(): Promise<boolean>;
  readonly periods: readonly InstancePeriod[];
}

/** Laravel uses 419 for an expired session, and IIS 440. */
const refusals = [401, 403, 419, 440];
/** No login expires sooner, and no user tries to log in more often. */
const intervalMsMin = 1_000;
/** A stated expiry is rounded to seconds. */
const expiryErrorMs = 1_000;
const undecidedMax = 10_000;

export class Login {
  /** The requests that log in again. */
  readonly requests: (Pick<LoginRequest, "request" | "values"> & { readonly path: string })[] = [];
  readonly saved = new Map<string, Value>();
  cookies: readonly Cookie[] = [];
  /** The number of renewals, and the names of the values that they have replaced. */
  generation = 0;
  readonly renewedNames = new Set<string>();
  #issued = { at: 0, instance: null as string | null };
  #expiresAt = Infinity;
  #triedAt = 0;
  #pending: Promise<void> | undefined;
  #hasExpired = false;
  /** Why the user could not log in again, and the refusals since then. */
  #failure: UserRequest | undefined;
  #undecided: UserRequest[] = [];

  /** Keeps what a request has returned. `isRepeated` says whether it is among those that log in again. */
  add(sent: LoginRequest, isRepeated: boolean): void {
    const { request, values, exchange } = sent;
    this.#keep(sent);
    if (isRepeated) this.requests.push({ request, values, path: exchange.message.path.replace(/\?.*/s, "") });
  }

  /** Whether the response refuses the user, or redirects them to a page of the login. */
  isAskedFor(exchange: Exchange): boolean {
    const target = redirectOf(exchange)?.pathname;
    return this.requests.some(({ path }) => path === target || refusals.includes(exchange.outcome.status));
  }

  /** Logs in again after a refusal of that generation, once for all requests. Returns whether it had expired. */
  async renew(generation: number, now: number, renewal: Renewal): Promise<boolean> {
    if (generation === this.generation && this.#pending === undefined && now - this.#triedAt >= intervalMsMin) {
      this.#triedAt = now;
      this.#pending = this.#renew(now, renewal).finally(() => (this.#pending = undefined));
    }
    await this.#pending;
    return generation !== this.generation && this.#hasExpired;
  }

  /** While the user cannot log in, it is unknown whether refusals are due to an expiry. A later success says no. */
  note(record: UserRequest, isRefused: boolean): void {
    if (this.#failure === undefined) return;
    if (isRefused) {
      if (this.#undecided.length < undecidedMax) this.#undecided.push(record);
    } else if (record.failure === null &&
      this.#undecided.some(({ name, ended }) => name === record.name && ended <= record.began)) {
      [this.#failure, this.#undecided] = [undefined, []];
    }
  }

  async #renew(now: number, { logIn, isStillRefused, periods }: Renewal): Promise<void> {
    const result = await logIn();
    if ("failure" in result) return void (this.#failure = result);
    const isInvalid = await isStillRefused();
    const [failed, undecided, ageMs] = [this.#failure, this.#undecided, now - this.#issued.at];
    [this.#failure, this.#undecided] = [undefined, []];
    if (!isInvalid) return;
    this.#hasExpired = now >= this.#expiresAt - expiryErrorMs || !this.#mayBeLost(periods);
    if (this.#hasExpired && failed !== undefined) {
      // What these users lacked was a working login.
      const { status, failure, body } = failed;
      for (const record of undecided) Object.assign(record, { status, failure, body, result: "failed" });
    }
    this.#expiresAt = this.#hasExpired ? now + ageMs : Infinity;
    this.generation++;
    for (const each of result) this.#keep(each);
    for (const name of result.flatMap(({ saved }) => [...saved.keys()])) this.renewedNames.add(name);
  }

  /** A session may live in the instance that issued it, or in a dependency such as a cache. */
  #mayBeLost(periods: readonly InstancePeriod[]): boolean {
    const keepers = new Set([this.#issued.instance, ...periods.map(({ peer }) => peer)]);
    return periods.some(({ instance, peer, began }) =>
      peer === undefined && keepers.has(instance) && began > this.#issued.at);
  }

  #keep({ saved, exchange }: LoginRequest): void {
    const { ended, outcome } = exchange;
    const cookies = cookiesSetBy(exchange);
    for (const [name, value] of saved) this.saved.set(name, value);
    this.cookies = mergeCookies(this.cookies, cookies);
    this.#issued = { at: ended, instance: outcome.instance };
    this.#triedAt = ended;
    const stated = [
      ended + 1_000 * Number(readValue("expires_in", outcome)), ...cookies.map(({ expiresAt }) => expiresAt),
      ...[...saved.values(), ...cookies.map(({ value }) => value)].map(expiryOfToken),
    ];
    this.#expiresAt = Math.min(this.#expiresAt, ...stated.filter((at) => at > ended));
  }
}

/** Returns NaN unless the value contains a JSON Web Token with `exp`. */
function expiryOfToken(value: Value): number {
  const claims = parseJson(Buffer.from(/\.(eyJ[\w-]+)\./.exec(String(value))?.[1] ?? "", "base64url").toString());
  return isObject(claims) ? 1_000 * Number(claims["exp"]) : NaN;
}

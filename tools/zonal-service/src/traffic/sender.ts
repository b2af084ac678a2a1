// Sends one request of a user, decides whether it has succeeded, saves the values of its response, and records it. A
// user whose login has expired logs in again (login.ts), and that refusal is not recorded.
import type { ServiceEvidence, UserRequest } from "../evidence.ts";
import { isReadingRequest, type GeneratedTraffic, type MessageSpec, type RequestSpec } from "../spec.ts";
import { cookiesSetBy } from "./cookies.ts";
import type { Exchange, SendRequest } from "./exchange.ts";
import type { LoginRequest } from "./login.ts";
import { failureOf, identifierLengthMin, OperationRecorder, sampleOf, type Intent } from "./operations.ts";
import {
  arrivalNames,
  environmentPrefix,
  fillJson,
  placeholdersIn,
  placeholdersOf,
  type Value,
  type Values,
} from "./placeholders.ts";
import { bodyContains, hasGraphqlErrors, hasJsonRpcError, isRedirectTo, readValue, redirectOf } from "./responses.ts";
import { isCredentialName, type Secrets } from "./secrets.ts";
import type { SendOptions, Session } from "./session.ts";
import { credentialsOf, isPlainPath } from "./traffic-credentials.ts";

export interface SenderDeps {
  readonly evidence: ServiceEvidence;
  readonly send: SendRequest;
  readonly secrets: Secrets;
}

export interface Step {
  /** Its route, which no other step of the traffic has. */
  readonly name: string;
  readonly request: RequestSpec;
}

export interface StepOptions {
  /** By default that of the traffic. */
  readonly timeoutMs?: number | undefined;
  /** The instance that should get the request, if it is in rotation. */
  readonly instance?: string | undefined;
  /** Whether the evidence gets the request; true by default. */
  readonly isRecorded?: boolean;
  /** Whether a refused user logs in and sends the step again (login.ts). By default exactly one request is sent. */
  readonly mayLogIn?: boolean;
  /** Whether the record says that the step's `verify` will be sent. */
  readonly isVerified?: boolean;
}

/** A request with `verify`, whether or not it was sent. `values` are those that its verification needs. */
export interface Verifiable extends Step {
  readonly values: Values;
  readonly session: Session;
  /** The placeholders whose values are unique to this user. */
  readonly freshNames: readonly string[];
  /** Sends the verification, and logs in again if necessary. */
  verify(values: Values, options: Pick<StepOptions, "timeoutMs" | "instance">): Promise<Exchange>;
}

/** `exchange` has the whole response, with any credentials. `record` is what the evidence keeps. */
export interface Attempt extends LoginRequest {
  readonly isOk: boolean;
  /** Whether the response unexpectedly asks the user to log in. */
  readonly isLoggedOut?: boolean;
  readonly record: UserRequest;
}

interface Sending extends Step {
  readonly values: Values;
  /** These two are absent for a request of `before` or of a repeated login. */
  readonly arrival?: number;
  readonly nextAttempt?: () => number;
  readonly journey?: { readonly number: number; readonly fresh: Values } | undefined;
}

/** HTTP defines these headers to describe the sender or the content, so none of them identifies a request. */
const describingHeaders =
  /^(cookie|(proxy-)?authorization|from|host|origin|referer|user-agent|forwarded|(x-forwarded|content)-.+)$/;
/** A cookie with such a value is a setting, such as a language. */
const plainWord = /^[A-Z]?[a-z]{1,11}$/;

export class Sender {
  /** The placeholders whose saved values are credentials. */
  readonly secretNames: ReadonlySet<string>;
  readonly #deps: SenderDeps;
  readonly #timeoutMs: number;
  readonly #recorder: OperationRecorder;
  /** The requests that have succeeded without a redirect to the login. For a logout, that redirect is the success. */
  readonly #served = new Set<MessageSpec>();
  #count = 0;

  constructor(deps: SenderDeps, traffic: GeneratedTraffic) {
    const { literals, savedNames } = credentialsOf(traffic);
    this.#deps = deps;
    this.#timeoutMs = traffic.timeoutMs;
    this.#recorder = new OperationRecorder(deps.secrets);
    this.secretNames = savedNames;
    for (const literal of literals) deps.secrets.addConfigured(literal);
  }

  nextArrival(): number {
    return ++this.#count;
  }

  async send(session: Session, sending: Sending, options: StepOptions): Promise<Attempt> {
    const { timeoutMs = this.#timeoutMs, instance, isRecorded = true, mayLogIn = false, isVerified = false } = options;
    const { request, values } = sending;
    const exchanges =
      mayLogIn && request.isLogin !== true
        ? await this.#exchange(session, request, sending, { timeoutMs, instance })
        : [await session.send(request, session.withLogin(values), { timeoutMs, instance })];
    return exchanges
      .map((exchange) => {
        const attempt = this.#judge(session, { ...sending, values: session.withLogin(values) }, exchange);
        const record: UserRequest = isVerified ? { ...attempt.record, hasVerification: true } : attempt.record;
        for (const [name, value] of attempt.saved) session.save(name, value, exchange.message.path);
        if (attempt.isOk && !session.login.isAskedFor(exchange)) this.#served.add(request);
        const isLoggedOut = this.#isRefused(session, request, values, exchange);
        session.login.note(record, isLoggedOut);
        // A service rightly refuses the CSRF token of a session that has expired.
        const isOutdated =
          record.status >= 400 &&
          record.status < 500 &&
          placeholdersOf(request).some((name) => this.secretNames.has(name) && session.isOutdated(name));
        if (isRecorded && !isOutdated) this.#deps.evidence.addRequest(record);
        return { ...attempt, record, isLoggedOut };
      })
      .at(-1) as Attempt;
  }

  verifiable(session: Session, step: Step, { values, fresh }: { values: Values; fresh: Values }): Verifiable {
    const spec = step.request.verify as MessageSpec;
    this.#served.add(spec);
    return {
      ...step,
      session,
      values,
      freshNames: [...fresh.keys()],
      verify: async (all, { timeoutMs = this.#timeoutMs, instance }) =>
        (await this.#exchange(session, spec, { ...step, values: all }, { timeoutMs, instance })).at(-1) as Exchange,
    };
  }

  /** Returns the exchanges that count. There are two if the old login was refused only once. */
  async #exchange(
    session: Session,
    spec: MessageSpec,
    { name, values }: Sending,
    options: SendOptions,
  ): Promise<readonly Exchange[]> {
    const { generation } = session.login;
    const send = (): Promise<Exchange> => session.send(spec, session.withLogin(values), options);
    const first = await send();
    const counted = [first];
    if (!this.#isRefused(session, spec, values, first)) return counted;
    const hasExpired = await session.login.renew({
      name,
      generation,
      began: first.began,
      ended: first.ended,
      evidence: this.#deps.evidence,
      logIn: () => this.#logIn(session),
      isStillRefused: async () => {
        const second = await session.sendFilled(first.message, options.timeoutMs);
        if (this.#isRefused(session, spec, values, second)) return true;
        counted.push(second);
        const {
          outcome: { status, failure, instance },
          ended,
        } = second;
        return (
          (failure !== null || status >= 500 || status === 429) && {
            status,
            instance,
            ended,
            failure: failure ?? "status",
          }
        );
      },
    });
    return hasExpired ? [await send()] : counted;
  }

  #isRefused({ login }: Session, spec: MessageSpec, values: Values, exchange: Exchange): boolean {
    if (!login.isAskedFor(exchange)) return false;
    if (spec.redirect !== undefined) return !isRedirectTo(exchange, spec.redirect, values);
    return (
      failureOf(exchange.outcome, spec.statuses) !== null ||
      (redirectOf(exchange) !== undefined && this.#served.has(spec))
    );
  }

  async #logIn(user: Session): Promise<readonly Attempt[] | UserRequest> {
    const [session, attempts] = [user.loggedOut(), [] as Attempt[]];
    const { requests } = user.login;
    for (const [position, { request, values }] of requests.entries()) {
      const attempt = await this.send(
        session,
        { name: "", request, values: new Map([...values, ...session.saved]) },
        { isRecorded: false },
      );
      if (attempt.isOk) attempts.push(attempt);
      // A service refuses a second sign-up, and the login after it still works.
      else if (
        attempt.record.result !== "failed" ||
        requests.slice(position + 1).every((later) => isReadingRequest(later.request))
      )
        return attempt.record;
    }
    return attempts;
  }

  #judge(session: Session, sending: Sending, exchange: Exchange): Attempt {
    const { name, request, values, arrival = 0, journey } = sending;
    for (const cookie of session.cookies === undefined ? [] : cookiesSetBy(exchange)) {
      const isSecret = isCredentialName(cookie.name) || !plainWord.test(cookie.value);
      if (isSecret && cookie.expiresAt > exchange.ended) this.#deps.secrets.add(cookie.value);
    }
    const { saved = new Map<string, Value>(), problem } =
      failureOf(exchange.outcome, request.statuses) === null ? this.#readResponse(sending, exchange) : {};
    const identifiersOf = (names: readonly string[]) =>
      new Map(
        names
          .filter((each) => !each.startsWith(environmentPrefix) && values.has(each))
          .map((each) => [String(values.get(each)), `{${each}}`] as const)
          .filter(([value]) => value.length >= identifierLengthMin),
      );
    const names = placeholdersOf(request);
    // The token of a journey was stored before the step, and says nothing about the step's items.
    const carried = identifiersOf(journey ? names.filter((each) => !this.secretNames.has(each)) : names);
    const older = [...session.login.saved.values(), ...session.inherited.values()].map(String);
    const common = [...carried]
      .filter(([value, each]) => each === "{shared}" || older.includes(value))
      .map(([value]) => value);
    const idempotencyHeader = idempotencyHeaderOf(request, journey ? [...journey.fresh.keys()] : arrivalNames);
    const record = {
      ...this.#recorder.record(exchange, {
        name,
        arrival,
        attempt: sending.nextAttempt?.() ?? 1,
        user: session.user,
        statuses: request.statuses,
        problem,
        placeholderByValue: carried,
        isRead: isReadingRequest(request),
        isIdempotent: idempotencyHeader !== undefined,
        // A response may show what an earlier step has sent.
        knownByValue: journey && identifiersOf([...journey.fresh.keys(), ...names]),
      }),
      ...(common.length > 0 && { common }),
      ...(journey && { journey: journey.number }),
      ...(idempotencyHeader !== undefined && { idempotencyHeader }),
    };
    return { request, values, saved, exchange, record, isOk: record.failure === null };
  }

  #readResponse({ request, values }: Sending, exchange: Exchange): Pick<Intent, "problem"> & { saved?: Values } {
    const [{ secrets }, { outcome }] = [this.#deps, exchange];
    const wrong = (text: string) =>
      ({ problem: { failure: "wrong content", text: sampleOf(text, secrets) ?? "" } }) as const;
    const saved = new Map<string, Value>();
    for (const [name, source] of Object.entries(request.save)) {
      const value = readValue(source, outcome, values);
      if (value !== undefined) saved.set(name, value);
      if (this.secretNames.has(name) && !isPlainPath([name, String(value)])) secrets.add(String(value ?? ""));
    }
    const all = new Map([...values, ...saved]);
    if (request.redirect !== undefined && !isRedirectTo(exchange, request.redirect, all)) {
      const target = redirectOf(exchange)?.pathname;
      const found = target === undefined ? "does not redirect" : `redirects to ${target}, and not`;
      const { problem } = wrong(`it ${found} to ${request.redirect.replace(/\?.*/s, "?…")}`);
      return { problem: { ...problem, lacksRedirect: true } };
    }
    if (request.graphql !== undefined && request.contains === undefined && hasGraphqlErrors(outcome.body)) {
      return wrong(`it has the error ${String(readValue("errors.0.message", outcome) ?? "of GraphQL")}`);
    }
    // A request that expects the status of an error expects its body too.
    if (request.contains === undefined && outcome.status < 400 && hasJsonRpcError(outcome.body)) {
      return wrong(`it has the error ${String(readValue("error.message", outcome) ?? "of JSON-RPC")}`);
    }
    const missing = Object.keys(request.save).find((name) => !saved.has(name));
    // This response is a success for the service, so it may hold a credential that was not saved.
    if (missing !== undefined) {
      // With `contains`, the user has said that a failure may have a status of success.
      const failure = request.contains === undefined ? "missing value" : "wrong content";
      return { problem: { failure, text: `it has no ${request.save[missing]}` } };
    }
    const expected = fillJson(request.contains, all);
    return expected === undefined || bodyContains(outcome.body, expected) ? { saved } : wrong(outcome.body);
  }
}

/** Finds a header that can be an idempotency key, and has a value that is unique to the request. */
function idempotencyHeaderOf({ headers }: RequestSpec, freshNames: readonly string[]): string | undefined {
  return Object.entries(headers).find(
    ([header, value]) =>
      !describingHeaders.test(header) && placeholdersIn(value).some((name) => freshNames.includes(name)),
  )?.[0];
}

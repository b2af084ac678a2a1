// Sends a service's traffic. The schedule says when a user arrives, the arrivals say with which request, and the user's
// session sends it. The generator records each attempt, repeats a failed one if the traffic has `retries`, and reports
// the acknowledged requests for their verification.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import type { Environment } from "@azimuth/harness/programs/program.ts";
import type { ServiceEvidence, UserRequest } from "../evidence.ts";
import { routeNamesOf, ServiceError, type GeneratedTraffic, type RequestSpec } from "../spec.ts";
import { Arrivals, type Arrival } from "./arrivals.ts";
import { outcomeText, type HttpOutcome, type SendRequest } from "./exchange.ts";
import { failureOf, identifierLengthMin, OperationRecorder, sampleOf, type Intent } from "./operations.ts";
import {
  arrivalNames, environmentPrefix, fillJson, placeholdersIn, placeholdersOf, type Value, type Values,
} from "./placeholders.ts";
import { bodyContains, readValue } from "./responses.ts";
import { Schedule } from "./schedule.ts";
import type { Secrets } from "./secrets.ts";
import { Session } from "./session.ts";
import { credentialsOf } from "./traffic-credentials.ts";

export interface GeneratorDeps {
  readonly clock: Clock;
  readonly evidence: ServiceEvidence;
  readonly send: SendRequest;
  readonly secrets: Secrets;
  /** The source of placeholders such as {env.TOKEN}. */
  readonly environment: Environment;
  /** Whether the load balancer has sticky sessions. */
  readonly isSticky?: boolean | undefined;
  /** Is told of each acknowledged request with `verify`. The generator's stop waits for the result. */
  readonly onAcknowledged?: (acknowledged: Acknowledged) => Promise<void> | undefined;
}

/** A request with `verify`, whether or not it was sent. `values` are those that its verification needs. */
export interface Verifiable extends Arrival {
  readonly name: string;
  readonly session: Session;
}

export interface Acknowledged extends Verifiable, Pick<UserRequest, "arrival" | "instance"> {}

/** The requests of `before` are often slow, because they are the first. */
const beforeTimeoutMsMin = 15_000;
/** A user waits this long before the first repetition, and twice as long before each further one. */
const retryPauseMs = 250;
/** With sticky sessions, one user would use one instance only. */
const stickyUsersDefault = 12;
/** HTTP defines these headers to describe the sender or the content, so none of them identifies a request. */
const describingHeaders =
  /^(cookie|(proxy-)?authorization|from|host|origin|referer|user-agent|forwarded|(x-forwarded|content)-.+)$/;

export class Generator {
  readonly #deps: GeneratorDeps;
  readonly #traffic: GeneratedTraffic;
  readonly #arrivals: Arrivals;
  readonly #schedule: Schedule;
  readonly #sessions: readonly Session[];
  readonly #recorder: OperationRecorder;
  readonly #nameByRequest: ReadonlyMap<RequestSpec, string>;
  /** The placeholders whose saved values are credentials. */
  readonly #secretNames: ReadonlySet<string>;
  readonly #pending = new Set<Promise<unknown>>();
  readonly #ending = new Ending();
  /** The values that the requests of `before` have saved. */
  #loginValues: ReadonlySet<string> = new Set();
  #count = 0;
  /** No request is repeated meanwhile, because that would multiply the load on a service that is still slow. */
  isWarmingUp = false;

  constructor(deps: GeneratorDeps, traffic: GeneratedTraffic, seed: number) {
    const { isSticky = false } = deps;
    const { literals, savedNames } = credentialsOf(traffic);
    this.#deps = deps;
    this.#traffic = traffic;
    this.#arrivals = new Arrivals(traffic, seed);
    this.#schedule = new Schedule(deps.clock, traffic.rate);
    this.#sessions = Array.from({ length: traffic.users ?? (isSticky ? stickyUsersDefault : 1) },
      (_, position) => new Session(deps, position + 1, isSticky));
    this.#recorder = new OperationRecorder(deps.secrets);
    this.#nameByRequest = new Map([...routeNamesOf(traffic.before), ...routeNamesOf(traffic.requests)]);
    this.#secretNames = savedNames;
    for (const literal of literals) deps.secrets.add(literal);
  }

  /** The number of arrivals that were not sent, because this process was stalled. */
  get skipped(): number {
    return this.#schedule.skipped;
  }

  /**
   * Sends each user's requests of `before`, and returns the values that each has saved. With the `logins` of an earlier
   * call it sends nothing. Throws a ServiceError if a request fails, or if a variable is not set.
   */
  async prepare(logins?: readonly Values[]): Promise<readonly Values[]> {
    const { before, requests, timeoutMs } = this.#traffic;
    for (const name of placeholdersIn([before, requests]).filter((each) => each.startsWith(environmentPrefix))) {
      const value = this.#deps.environment[name.slice(environmentPrefix.length)];
      if (value === undefined) throw new ServiceError(`The traffic uses {${name}}, but that variable is not set.`);
      for (const { saved } of this.#sessions) saved.set(name, value);
      this.#deps.secrets.add(value);
    }
    for (const [position, session] of this.#sessions.entries()) {
      for (const [name, value] of logins?.[position] ?? []) session.saved.set(name, value);
      for (const [nth, request] of logins === undefined ? before.entries() : []) {
        const values = this.#arrivals.valuesOf(-1, position * before.length + nth, session.saved);
        const [result] = await this.#attempt(session, { request, values }, { arrival: 0, attempt: 1 },
          Math.max(timeoutMs, beforeTimeoutMsMin));
        if (result.failure === null) continue;
        throw new ServiceError(`${result.name} of \`traffic.before\` got ${outcomeText(result)}` +
          `${result.body ? `: ${result.body}` : "."}`);
      }
    }
    this.#loginValues = new Set(this.#sessions.flatMap(({ saved }) => [...saved.values()].map(String)));
    return this.#sessions.map(({ saved }) => new Map(saved));
  }

  /** Returns the first arrival of each request with `verify`, which has not been sent yet. */
  firstArrivals(): readonly Verifiable[] {
    const session = this.#sessions[0] as Session;
    return this.#traffic.requests.flatMap((request, position) => (request.verify === undefined ? []
      : [{ request, session, name: this.#nameOf(request), values: this.#arrivals.valuesOf(position, 0, new Map()) }]));
  }

  start(): void {
    this.#schedule.start(() => {
      const session = this.#sessions[this.#count % this.#sessions.length] as Session;
      const arrival = this.#arrivals.next(session.saved);
      if (arrival === undefined) return;
      const pending: Promise<unknown> = this.#serve(session, arrival, ++this.#count)
        .then(() => this.#pending.delete(pending));
      this.#pending.add(pending);
    });
  }

  /** Resolves when the last request has ended. */
  async stop(): Promise<void> {
    this.#schedule.stop();
    this.#ending.end();
    await Promise.all(this.#pending);
  }

  async #serve(session: Session, given: Arrival, arrival: number): Promise<void> {
    const { clock, evidence, onAcknowledged } = this.#deps;
    const { timeoutMs, retries = 0 } = this.#traffic;
    const { request } = given;
    for (let attempt = 1; ; attempt++) {
      const [result, values] = await this.#attempt(session, given, { arrival, attempt }, timeoutMs);
      evidence.addRequest(request.verify === undefined ? result : { ...result, hasVerification: true });
      if (result.result === "ok" && request.verify !== undefined) {
        const needed = placeholdersOf(request.verify);
        const kept = new Map([...values].filter(([name]) => needed.includes(name)));
        const { name, instance } = result;
        await onAcknowledged?.({ request, session, name, arrival, instance, values: kept });
      }
      if (attempt > retries || this.isWarmingUp || !isWorthRepeating(result)) return;
      await sleep(clock, retryPauseMs * 2 ** (attempt - 1), this.#ending);
      if (this.#ending.isOver) return;
    }
  }

  /** Returns the record, and the request's values with those that its response has set. */
  async #attempt(
    session: Session, { request, values }: Arrival, position: Pick<Intent, "arrival" | "attempt">, timeoutMs: number,
  ): Promise<readonly [UserRequest, Values]> {
    const exchange = await session.send(request, values, { timeoutMs });
    const { own, problem } = failureOf(exchange.outcome, request.statuses) === null
      ? this.#readResponse({ request, values }, exchange.outcome) : { own: [], problem: undefined };
    for (const [name, value] of own) session.saved.set(name, value);
    const carried = placeholdersOf(request).filter((name) => !name.startsWith(environmentPrefix))
      .map((name) => [String(values.get(name)), `{${name}}`] as const)
      .filter(([value]) => value.length >= identifierLengthMin);
    const record = this.#recorder.record(exchange, {
      ...position, name: this.#nameOf(request), user: session.user, statuses: request.statuses, problem,
      placeholderByValue: new Map(carried), isIdempotent: hasIdempotencyKey(request),
    });
    const common = carried.filter(([value, name]) => name === "{shared}" || this.#loginValues.has(value))
      .map(([value]) => value);
    return [common.length === 0 ? record : { ...record, common }, new Map([...values, ...own])];
  }

  #readResponse(
    { request, values }: Arrival, outcome: HttpOutcome,
  ): Pick<Intent, "problem"> & { readonly own: readonly (readonly [string, Value])[] } {
    const { secrets } = this.#deps;
    const found = Object.entries(request.save).map(([name, source]) => [name, readValue(source, outcome)] as const);
    for (const [name, value] of found) if (this.#secretNames.has(name)) secrets.add(String(value ?? ""));
    const missing = found.find(([, value]) => value === undefined)?.[0];
    // This response is a success for the service, so it may hold a credential that was not saved.
    if (missing !== undefined) {
      // With `contains`, the user has said that a failure may have a status of success.
      const failure = request.contains === undefined ? "missing value" : "wrong content";
      return { own: [], problem: { failure, text: `it has no ${request.save[missing]}` } };
    }
    const own = found as readonly (readonly [string, Value])[];
    const expected = fillJson(request.contains, new Map([...values, ...own]));
    return expected === undefined || bodyContains(outcome.body, expected) ? { own }
      : { own: [], problem: { failure: "wrong content", text: sampleOf(outcome.body, secrets) ?? "" } };
  }

  #nameOf(request: RequestSpec): string {
    return this.#nameByRequest.get(request) as string;
  }
}

/** Whether a header that can be an idempotency key has a value that is unique to the request. */
function hasIdempotencyKey({ headers }: RequestSpec): boolean {
  return Object.entries(headers).some(([header, value]) =>
    !describingHeaders.test(header) && placeholdersIn(value).some((name) => arrivalNames.includes(name)));
}

/** A user repeats a request that may succeed next time, and not one that the service has refused. */
function isWorthRepeating({ failure, status }: UserRequest): boolean {
  if (failure === null || failure === "missing value" || failure === "wrong content") return false;
  return failure !== "status" || status >= 500 || status === 408 || status === 429;
}

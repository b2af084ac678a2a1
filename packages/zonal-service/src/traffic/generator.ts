// Sends a service's traffic at a fixed arrival rate. An arrival does not wait for earlier responses, as users do not,
// so a slow service gets no less load. The generator records what each user saw, and remembers the acknowledged
// requests for their verification.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { shortened } from "@azimuth/harness/data/item.ts";
import type { Environment } from "@azimuth/harness/programs/program.ts";
import { bodyCharactersMax, type ServiceEvidence, type UserRequest } from "../evidence.ts";
import {
  isExpectedStatus, requestName, ServiceError, userRequestsMax, type GeneratedTraffic, type RequestSpec,
} from "../spec.ts";
import { Arrivals, type Arrival } from "./arrivals.ts";
import { outcomeText, type SendRequest } from "./exchange.ts";
import {
  environmentPrefix, fillMessage, placeholdersIn, placeholdersOf, readValue, type Value,
} from "./placeholders.ts";
import type { Secrets } from "./secrets.ts";

export interface GeneratorDeps {
  readonly clock: Clock;
  readonly evidence: ServiceEvidence;
  readonly send: SendRequest;
  readonly secrets: Secrets;
  /** The source of placeholders such as {env.TOKEN}. */
  readonly environment: Environment;
}

/** A request with `verify` that got an expected status. `values` are those that its verification needs. */
export interface Acknowledged extends Arrival {
  readonly at: number;
  readonly instance: string | null;
}

/** The requests of `before` are often slow, because they are the first. */
const beforeTimeoutMsMin = 15_000;
/** After a stall of this process, arrivals that are later than this are skipped instead of being sent in a burst. */
const latenessMsMax = 250;

export class Generator {
  readonly #deps: GeneratorDeps;
  readonly #traffic: GeneratedTraffic;
  readonly #arrivals: Arrivals;
  /** The latest value of each placeholder that a response or the environment has set. */
  readonly saved = new Map<string, Value>();
  readonly acknowledged: Acknowledged[] = [];
  readonly #pending = new Set<Promise<unknown>>();
  #timer: Timer | undefined;

  constructor(deps: GeneratorDeps, traffic: GeneratedTraffic, seed: number) {
    this.#deps = deps;
    this.#traffic = traffic;
    this.#arrivals = new Arrivals(traffic.requests, seed);
  }

  /** Sends the requests of `before`. Throws a ServiceError if one fails, or if a variable is not set. */
  async prepare(): Promise<void> {
    const { before, requests, timeoutMs } = this.#traffic;
    for (const name of placeholdersIn([before, requests]).filter((each) => each.startsWith(environmentPrefix))) {
      const value = this.#deps.environment[name.slice(environmentPrefix.length)];
      if (value === undefined) throw new ServiceError(`The traffic uses {${name}}, but that variable is not set.`);
      this.saved.set(name, value);
      this.#deps.secrets.add(value);
    }
    for (const [nth, request] of before.entries()) {
      const values = new Map([...this.saved, ...this.#arrivals.valuesOf(-1, nth)]);
      const result = await this.#exchange({ request, values }, Math.max(timeoutMs, beforeTimeoutMsMin));
      if (result.failure === null) continue;
      throw new ServiceError(`${result.name} of \`traffic.before\` got ${outcomeText(result)}` +
        `${result.body ? `: ${result.body}` : "."}`);
    }
  }

  /** Returns the first arrival of each request, which has not been sent yet. */
  firstArrivals(): readonly Arrival[] {
    return this.#traffic.requests.map((request, position) =>
      ({ request, values: this.#arrivals.valuesOf(position, 0) }));
  }

  start(): void {
    const { clock } = this.#deps;
    const periodMs = 1_000 / this.#traffic.rate;
    const began = clock.now();
    let count = 0;
    const tick = (): void => {
      const elapsedMs = clock.now() - began;
      count = Math.max(count, Math.floor((elapsedMs - latenessMsMax) / periodMs));
      for (; count * periodMs <= elapsedMs; count++) this.#arrive();
      this.#timer = clock.after(Math.max(1, began + count * periodMs - clock.now()), tick);
    };
    tick();
  }

  /** Resolves when the last request has ended. */
  async stop(): Promise<void> {
    this.#timer?.cancel();
    await Promise.all(this.#pending);
  }

  #arrive(): void {
    const arrival = this.#arrivals.next(this.saved);
    if (arrival === undefined) return;
    const pending = this.#exchange(arrival, this.#traffic.timeoutMs).then((request) => {
      this.#pending.delete(pending);
      this.#deps.evidence.addRequest(request);
    });
    this.#pending.add(pending);
  }

  async #exchange({ request, values }: Arrival, timeoutMs: number): Promise<UserRequest> {
    const { evidence, send, secrets } = this.#deps;
    const message = fillMessage(request, values);
    secrets.addHeaders(message.headers);
    const began = evidence.now();
    const outcome = await send(message, timeoutMs);
    const { instance, status } = outcome;
    const result = { name: requestName(request), began, ended: evidence.now(), instance, status };
    const found = Object.entries(request.save).map(([name, source]) => [name, readValue(source, outcome)] as const);
    const missing = found.find(([, value]) => value === undefined)?.[0];
    const failure = outcome.failure ?? (isExpectedStatus(status, request.statuses) ? null : "status");
    if (failure !== null) return { ...result, failure, body: sampleOf(outcome.body, secrets) };
    // This response is a success for the service, so it may hold a credential that was not saved.
    if (missing !== undefined) {
      return { ...result, failure: "missing value", body: `it has no ${request.save[missing]}` };
    }
    const own = new Map(found as readonly (readonly [string, Value])[]);
    for (const [name, value] of own) this.saved.set(name, value);
    this.#acknowledge(request, new Map([...values, ...own]), result);
    return { ...result, failure: null };
  }

  #acknowledge(request: RequestSpec, values: Arrival["values"], { ended, instance }: Omit<UserRequest, "failure">) {
    if (request.verify === undefined || this.acknowledged.length >= userRequestsMax) return;
    const needed = placeholdersOf(request.verify);
    const kept = new Map([...values].filter(([name]) => needed.includes(name)));
    this.acknowledged.push({ request, values: kept, at: ended, instance });
  }
}

/** Returns the start of a body on one line, without credentials. */
export function sampleOf(body: string, secrets: Secrets): string | undefined {
  // The copy lets go of the rest of a long body.
  const start = structuredClone(secrets.removeFrom(body.slice(0, 20 * bodyCharactersMax)).replaceAll(/\s+/g, " "));
  return structuredClone(shortened(start.trim(), bodyCharactersMax)) || undefined;
}

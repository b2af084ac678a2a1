// Lists the journeys of a generated traffic, logs its users in, and begins journeys with fresh values. It has no
// schedule: the generator plays journeys at a rate, and other callers one step at a time.
import type { Environment } from "@azimuth/harness/programs/program.ts";
import {
  allRequestsOf,
  isReadingRequest,
  routeNamesOf,
  ServiceError,
  type GeneratedTraffic,
  type RequestSpec,
} from "../spec.ts";
import { Arrivals } from "./arrivals.ts";
import { cookiesSetBy } from "./cookies.ts";
import { outcomeText } from "./exchange.ts";
import { freshValueOf } from "./fresh-values.ts";
import { Journey, type JourneyPlan } from "./journey.ts";
import { Lifetime, Login } from "./login.ts";
import { arrivalNames, environmentPrefix, placeholdersNeededBy, placeholdersOf, type Values } from "./placeholders.ts";
import { Sender, type Attempt, type SenderDeps, type Verifiable } from "./sender.ts";
import { Session } from "./session.ts";

export interface PlayerDeps extends SenderDeps {
  /** The source of placeholders such as {env.TOKEN}. */
  readonly environment: Environment;
  /** Whether the load balancer has sticky sessions. */
  readonly isSticky?: boolean | undefined;
}

/** The requests of `before` are often slow, because they are the first. */
const beforeTimeoutMsMin = 15_000;
/** With sticky sessions, one user would use one instance only. */
const stickyUsersDefault = 12;

export class Player {
  /** Those of `requests`, and then those of `journeys`. */
  readonly journeys: readonly JourneyPlan[];
  readonly #deps: PlayerDeps;
  readonly #traffic: GeneratedTraffic;
  readonly #arrivals: Arrivals;
  readonly #sender: Sender;
  readonly #sessions: readonly Session[];
  readonly #lifetimeByPlan: ReadonlyMap<JourneyPlan, Lifetime>;
  readonly #lifetimeOfBefore = new Lifetime();
  #count = 0;

  /** The seed determines all fresh values, so two players on the same tables need different seeds. */
  constructor(deps: PlayerDeps, traffic: GeneratedTraffic, seed: number) {
    const { isSticky = false } = deps;
    this.journeys = journeysOf(traffic);
    this.#lifetimeByPlan = new Map(this.journeys.map((plan) => [plan, new Lifetime()]));
    this.#deps = deps;
    this.#traffic = traffic;
    this.#arrivals = new Arrivals(traffic, seed);
    this.#sender = new Sender(deps, traffic);
    this.#sessions = Array.from(
      { length: traffic.users ?? (isSticky ? stickyUsersDefault : 1) },
      (_, position) => new Session(deps, position + 1, isSticky),
    );
    if (traffic.journeys !== undefined) for (const session of this.#sessions) session.cookies = [];
  }

  /**
   * Sends each user's requests of `before`, and returns their logins. With the `logins` of an earlier call it sends
   * nothing. Throws a ServiceError if a request fails, or if a variable is not set.
   */
  async prepare(logins?: readonly Login[]): Promise<readonly Login[]> {
    const names = [...this.#traffic.before, ...allRequestsOf(this.#traffic)].flatMap((request) => [
      ...placeholdersNeededBy(request),
      ...(request.verify ? placeholdersOf(request.verify) : []),
    ]);
    for (const name of names.filter((each) => each.startsWith(environmentPrefix))) {
      const value = this.#deps.environment[name.slice(environmentPrefix.length)];
      if (value === undefined)
        throw new ServiceError(`The traffic uses {${name}}, but that variable is not set. Export it first.`);
      for (const { saved } of this.#sessions) saved.set(name, value);
      this.#deps.secrets.addConfigured(value);
    }
    for (const [position, session] of this.#sessions.entries()) {
      session.adopt(logins?.[position] ?? (await this.#sendBefore(session)));
    }
    return this.#sessions.map(({ login }) => login);
  }

  /**
   * Begins a journey for the first user. `pinned` replaces values such as {shared}. A plain request may need a value
   * from `providersOf` first.
   */
  begin(plan: JourneyPlan, pinned: Values = new Map()): Journey {
    const session = this.#sessions[0] as Session;
    const values = this.#arrivals.take(this.journeys.indexOf(plan), session.saved);
    return this.#begin(plan, session, new Map([...values, ...pinned]));
  }

  /** Returns the plain requests that save what this one uses, in an order in which they can be sent. */
  providersOf(plan: JourneyPlan): readonly JourneyPlan[] {
    return this.#arrivals
      .providersOf(this.journeys.indexOf(plan), (this.#sessions[0] as Session).login.saved)
      .map((position) => this.journeys[position] as JourneyPlan);
  }

  /** Begins a journey that is chosen by weight, for the next user in turn. Returns undefined if none can begin. */
  beginAny(): Journey | undefined {
    const session = this.#sessions[this.#count % this.#sessions.length] as Session;
    const arrival = this.#arrivals.next(session.saved);
    if (arrival === undefined) return undefined;
    this.#count++;
    return this.#begin(this.journeys[arrival.position] as JourneyPlan, session, arrival.values);
  }

  /** Returns the first arrival of each step with `verify`, which has not been sent yet. */
  firstArrivals(): readonly Verifiable[] {
    return this.journeys.flatMap((plan, position) =>
      plan.steps
        .filter(({ request }) => request.verify)
        .map((step) => {
          const given = this.#arrivals.valuesOf(position, 0, new Map());
          const fresh = this.#freshOf(plan, given);
          const values = new Map([...given, ...fresh]);
          return this.#sender.verifiable(this.#sessions[0] as Session, step, { values, fresh });
        }),
    );
  }

  #begin(plan: JourneyPlan, user: Session, given: Values): Journey {
    const fresh = this.#freshOf(plan, given);
    const hasOwnLogin = plan.steps.some(({ request }) => request.isLogin);
    const session = plan.isPlain
      ? user
      : user.fork(hasOwnLogin ? new Login(this.#lifetimeByPlan.get(plan)) : user.login);
    return new Journey(this.#sender, plan, { session, fresh, values: new Map([...user.withLogin(given), ...fresh]) });
  }

  #freshOf(plan: JourneyPlan, given: Values): Values {
    const fresh = new Map([...given].filter(([name]) => arrivalNames.includes(name)));
    for (const [name, spec] of Object.entries(plan.fresh)) {
      const value = freshValueOf(spec, {
        user: String(given.get("id")),
        ordinal: this.#arrivals.ordinalOf(given),
        name,
      });
      if (this.#sender.secretNames.has(name)) this.#deps.secrets.add(String(value));
      fresh.set(name, value);
    }
    return fresh;
  }

  async #sendBefore(session: Session): Promise<Login> {
    const { before, timeoutMs } = this.#traffic;
    const [nameByRequest, attempts, login] = [routeNamesOf(before), [] as Attempt[], new Login(this.#lifetimeOfBefore)];
    for (const [nth, request] of before.entries()) {
      const values = this.#arrivals.valuesOf(-1, (session.user - 1) * before.length + nth, session.saved);
      const name = nameByRequest.get(request) as string;
      const attempt = await this.#sender.send(
        session,
        { name, request, values },
        { timeoutMs: Math.max(timeoutMs, beforeTimeoutMsMin), isRecorded: false },
      );
      const { record } = attempt;
      if (!attempt.isOk) {
        throw new ServiceError(
          `${name} of \`traffic.before\` got ${outcomeText(record)}` + `${record.body ? `: ${record.body}` : "."}`,
        );
      }
      attempts.push(attempt);
    }
    const repeated = this.#loginAmong(attempts);
    for (const attempt of attempts) login.add(attempt, repeated.includes(attempt));
    return login;
  }

  /** Unless the file says which requests log in, they are those that got a credential, except a sign-up before them. */
  #loginAmong(attempts: readonly Attempt[]): readonly Attempt[] {
    const marked = attempts.filter(({ request }) => request.isLogin);
    if (marked.length > 0) return marked;
    const credentialsOf = ({ saved, exchange }: Attempt): readonly string[] => [
      ...[...saved.keys()].filter((name) => this.#sender.secretNames.has(name)),
      ...cookiesSetBy(exchange).map(({ name }) => `cookie ${name}`),
    ];
    // A form may log in the session whose cookie an earlier page has set, and then returns nothing new.
    const sendsPassword = ({ request: { form, json } }: Attempt): boolean =>
      [form ?? json]
        .flat()
        .flatMap((each) => Object.keys(each ?? {}))
        .some((name) => /pass(word|wd)?$/i.test(name));
    const withPassword = attempts.filter(sendsPassword);
    return attempts
      .filter((attempt, position) => {
        if (isReadingRequest(attempt.request)) return credentialsOf(attempt).length > 0;
        if (attempt === withPassword.at(-1)) return true;
        const others = [...attempts.slice(position + 1), ...withPassword.slice(-1)]
          .filter(({ request }) => !isReadingRequest(request))
          .flatMap(credentialsOf);
        return credentialsOf(attempt).some((name) => !others.includes(name));
      })
      .filter(({ request }) => request.isLogin !== false);
  }
}

export function journeysOf(traffic: GeneratedTraffic): readonly JourneyPlan[] {
  const nameByRequest = routeNamesOf(allRequestsOf(traffic));
  const stepOf = (request: RequestSpec) => ({ request, name: nameByRequest.get(request) as string });
  return [
    ...traffic.requests.map(stepOf).map((step) => ({
      name: step.name,
      weight: step.request.weight,
      fresh: {},
      pauseMs: 0,
      isPlain: true,
      steps: [step],
    })),
    ...(traffic.journeys ?? []).map((journey) => ({ ...journey, isPlain: false, steps: journey.steps.map(stepOf) })),
  ];
}

// Turns the requests and the journeys of a traffic into the steps of the scenario `calls`. A plain request follows
// those that save the values which it uses, so that each sample has its own items.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import { isReadingRequest, requestName, type MessageSpec } from "@azimuth/zonal-service/spec.ts";
import type { Journey, JourneyPlan } from "@azimuth/zonal-service/traffic/journey.ts";
import { failureOf, identifierLengthMin } from "@azimuth/zonal-service/traffic/operations.ts";
import {
  arrivalNames,
  fillJson,
  placeholdersNeededBy,
  type Values,
} from "@azimuth/zonal-service/traffic/placeholders.ts";
import type { Player } from "@azimuth/zonal-service/traffic/player.ts";
import { bodyContains } from "@azimuth/zonal-service/traffic/responses.ts";
import type { Attempt, StepOptions, Verifiable } from "@azimuth/zonal-service/traffic/sender.ts";
import { rivalPlaceholder, type Answer, type Step, type Visit } from "../../evidence/samples/sample.ts";

export interface TrafficDeps {
  readonly clock: Clock;
  readonly player: Player;
  /** Returns the instances of a service, by default of the one that gets the traffic. */
  instancesOf(service: string | undefined): readonly string[];
}

interface Location {
  readonly plan: JourneyPlan;
  readonly position: number;
  readonly isVerification: boolean;
}

export class TrafficSteps {
  readonly #deps: TrafficDeps;
  readonly #locationByStep = new Map<Step, Location>();
  /** The steps that have failed without a fault. They get their journey's pause, which a worker may need. */
  readonly #hurried = new Set<Step>();
  /** All samples use one {shared}, so that each finds its item as the one before has left it. */
  #pinned: Values | undefined;
  readonly steps: readonly Step[];

  constructor(deps: TrafficDeps) {
    const { player } = deps;
    this.#deps = deps;
    const earlierByStep = new Map<Step, Step[]>();
    const stepsByPlan = new Map(
      player.journeys.map((plan) => [
        plan,
        plan.steps.map((_, position) => {
          const earlier: Step[] = [];
          const step = this.#stepAt({ plan, position, isVerification: false }, earlier);
          earlierByStep.set(step, earlier);
          return step;
        }),
      ]),
    );
    this.steps = [...stepsByPlan].flatMap(([plan, own]) =>
      own.flatMap((step, position) => {
        const providers = player.providersOf(plan).flatMap((each) => stepsByPlan.get(each) ?? []);
        earlierByStep.get(step)?.push(...providers, ...own.slice(0, position));
        if (plan.steps[position]?.request.verify === undefined) return [step];
        step.verification = this.#stepAt({ plan, position, isVerification: true }, [...step.earlier, step]);
        return [step, step.verification];
      }),
    );
  }

  #stepAt(location: Location, earlier: readonly Step[]): Step {
    const { name, request } = location.plan.steps[location.position] as JourneyPlan["steps"][number];
    const verify = location.isVerification ? request.verify : undefined;
    const neededNames = placeholdersNeededBy(request);
    const used = location.plan.steps.slice(0, location.position).flatMap((each) => placeholdersNeededBy(each.request));
    const fresh = [...arrivalNames, ...Object.keys(location.plan.fresh)].filter((each) => !used.includes(each));
    const step: Step = {
      neededNames,
      ownNames: neededNames.filter((each) => fresh.includes(each)),
      savedNames: Object.keys(request.save),
      route: name,
      label: verify ? `${requestName(verify)} (after ${name})` : name,
      earlier,
      isRead: verify !== undefined || isReadingRequest(request),
      isInJourney: !location.plan.isPlain && !verify,
      hasExpectedStatus: (request.statuses ?? request.redirect) !== undefined,
      hasExpectedContent: (verify ?? request).contains !== undefined,
      isUncheckedForm:
        !verify &&
        (request.form ?? request.multipart) !== undefined &&
        (request.statuses ?? request.redirect ?? request.contains ?? request.verify) === undefined,
      instances: this.#deps.instancesOf((verify ?? request).to),
      begin: () => this.#begin(),
    };
    this.#locationByStep.set(step, location);
    return step;
  }

  #begin(): Visit {
    const { clock, player } = this.#deps;
    let journey: Journey;
    const known = new Map<string, string>();
    return {
      reach: async (step) => {
        const { plan, position } = this.#locationByStep.get(step) as Location;
        if (journey?.plan !== plan) journey = player.begin(plan, this.#pinned);
        this.#pinned ??= new Map([...journey.values].filter(([name]) => name === "shared"));
        if (journey.position < position && journey.advance()) {
          await sleep(clock, this.#hurried.has(step) ? journey.pauseMs : (journey.step?.request.pauseMs ?? 0));
        }
        for (const [name, value] of journey.values) known.set(String(value), known.get(String(value)) ?? `{${name}}`);
        return new Map(
          [...known]
            .filter(([{ length }]) => length >= identifierLengthMin)
            .sort(([one], [other]) => other.length - one.length),
        );
      },
      send: async (step, options) => {
        if (this.#locationByStep.get(step)?.isVerification) return verify(journey.verifiable() as Verifiable, options);
        const attempt = await journey.send(options);
        if (!attempt.isOk && options.mayLogIn) this.#hurried.add(step);
        return answerOf(attempt);
      },
      values: () => journey.values,
      copy: (step, varied, source) => {
        const { plan, position } = this.#locationByStep.get(step) as Location;
        const others = [...(source ?? player.begin(plan).fresh)].filter(([name]) => varied.includes(name));
        const own = plan.steps[position] as JourneyPlan["steps"][number];
        return {
          placeholders: new Map(
            others
              .map(([name, value]) => [String(value), rivalPlaceholder(`{${name}}`)] as const)
              .filter(([{ length }]) => length >= identifierLengthMin),
          ),
          send: async (options) => answerOf(await journey.sendCopy(own, new Map(others), options)),
        };
      },
    };
  }
}

function answerOf({ record, exchange: { outcome }, isLoggedOut = false }: Attempt): Answer {
  return { ...record, ...outcome, failure: record.failure, excerpt: record.body, isLoggedOut };
}

async function verify(verifiable: Verifiable, options: StepOptions & { timeoutMs: number }): Promise<Answer> {
  const { request, session, values } = verifiable;
  const spec = request.verify as MessageSpec;
  const exchange = await (options.mayLogIn
    ? verifiable.verify(values, options)
    : session.send(spec, session.withLogin(values), options));
  const { began, ended, outcome } = exchange;
  const isLoggedOut = session.login.isAskedFor(exchange) && spec.statuses?.includes(outcome.status) !== true;
  const hasContent = spec.contains === undefined || bodyContains(outcome.body, fillJson(spec.contains, values));
  const isRedirect = spec.statuses === undefined && outcome.status >= 300;
  // A redirect or an empty list in place of the item claims that there is none, like a response without its value.
  const failure = failureOf(outcome, spec.statuses) ?? (hasContent && !isRedirect ? null : "missing value");
  return { ...outcome, began, ended, failure, isLoggedOut };
}

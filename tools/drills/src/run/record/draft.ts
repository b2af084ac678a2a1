// Chooses the requests of a recording that become steps, and divides them into journeys. It keeps those that add a
// route or a DynamoDB call, and those on which they depend, in the recorded order.
import { isObject, parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { journeysMax, stepsMax } from "../../spec/file/journey-fields.ts";
import { Bindings, optionOf, withUnderlying, type Binding } from "./bindings.ts";
import { effectsOf } from "./effects.ts";
import { addCredentials } from "./implied-headers.ts";
import { RecordingIndex, type Visit } from "./recording-index.ts";
import { isRedirect, RecordingError, type Recorded, type Recording } from "./recording.ts";
import { keyOf, type Field } from "./request-template.ts";
import { bindingsOf, type Draft, type DraftStep } from "./steps.ts";
import { isKeyword, isOpaque, looksInvented } from "./value-forms.ts";

/** A recording with at most this many writes is one person's, and any write may prepare a later one. */
const handWritesMax = 50;
const repeatsMax = 4;
const handVariantsMax = 20;
const keptMax = 400;
/** The number of earlier requests with the same cookies or the same id that are considered for a step. */
const relatedMax = 50;

/** Throws a RecordingError if the service has accepted no request. No value with one of `given` stays as recorded. */
export function draftJourneys(
  requests: readonly Recorded[],
  otherCalls?: Recording["otherCalls"],
  given?: Secrets,
): Draft {
  const index = new RecordingIndex(requests, given);
  if (index.visits.length === 0) {
    const [route, refusal] = [...index.refusalByRoute][0] ?? [];
    throw new RecordingError(
      route === undefined
        ? "The service got no request, apart from assets."
        : `The service accepted none of the recorded requests; ${route} got ${refusal}.`,
    );
  }
  const bindings = new Bindings(index);
  const stepByVisit = new Map<Visit, DraftStep>();
  for (const chosen of withAllCalls(index, chooseVisits(index))) {
    const pending = stepByVisit.size < keptMax ? [chosen] : [];
    for (const visit of pending) {
      if (stepByVisit.has(visit) || stepByVisit.size >= 2 * keptMax) continue;
      const partsByField = new Map(
        visit.fields
          .filter(({ place }) => place !== "file")
          .map((field) => [keyOf(field), bindings.partsOf(visit, field)]),
      );
      const step = {
        visit,
        partsByField,
        implied: [],
        browser: { chosen: 0 },
        pause: { chosen: 0 },
        wholeFiles: { chosen: 0 },
      };
      stepByVisit.set(visit, step);
      pending.push(...providersOf(step), ...preparationsOf(index, step));
    }
  }
  const steps = [...stepByVisit.values()].sort((one, other) => one.visit.position - other.visit.position);
  // Chrome leaves out cookies and the Authorization header, unless it is told otherwise.
  const mayBeSanitized = index.visits.every(
    ({ cookies, setCookies, headers }) =>
      cookies.length + setCookies.length === 0 && headers["authorization"] === undefined,
  );
  const hasBrowser = index.visits.some(({ headers }) => headers["user-agent"]?.startsWith("Mozilla/"));
  const journeys = (mayBeSanitized && hasBrowser ? [steps] : divide(steps)).map((own) => own.slice(0, stepsMax));
  for (const own of journeys) addCredentials(index, own, mayBeSanitized);
  return { index, journeys: journeys.slice(0, journeysMax), sticky: { chosen: 0 }, otherCalls };
}

/** A link that redirects often writes, like one that logs out. */
function mayWrite({ isRead, response, setCookies }: Visit): boolean {
  return !isRead || isRedirect(response) || setCookies.some(({ value }) => value === "");
}

function chooseVisits({ visits, usesByText, inputNames }: RecordingIndex): readonly Visit[] {
  const isByHand = visits.filter(mayWrite).length <= handWritesMax;
  const isChoice = (field: Field): boolean =>
    /^[a-z_]+$/i.test(field.text) &&
    !looksInvented(field) &&
    (isByHand || (usesByText.get(field.text)?.length ?? 0) > 1);
  // The choices in a write, such as BUY or SELL, and the parameters of a read select what the route does.
  const variantOf = ({ fields, isRead, calls, response }: Visit): string => {
    if (!isRead)
      return fields
        .filter(isChoice)
        .map(({ text }) => text)
        .join();
    const query = fields.filter(({ place }) => place === "query");
    if (calls !== undefined || fields.length === 0) return query.map(({ name }) => name).join();
    // Without calls, another handler shows in a word of the query or in the members of the response.
    const json = parseJson(response.body);
    return [
      query.map(({ name, text }) => (isByHand && isKeyword(text) && !inputNames.has(name) ? `${name}=${text}` : name)),
      isObject(json) ? Object.keys(json).filter(isKeyword).sort() : [],
    ].join();
  };
  const fullest = (own: readonly Visit[]): Visit =>
    own.reduce((best, each) => (each.response.body.length > best.response.body.length ? each : best));
  return [...Map.groupBy(visits, (each) => `${each.route} ${mayWrite(each)}`).values()].flatMap((own) => {
    const variants = [...Map.groupBy(own, variantOf).values()].slice(
      0,
      isByHand && own[0]?.calls === undefined ? handVariantsMax : repeatsMax,
    );
    if (!isByHand) return variants.map(([first]) => first as Visit);
    return own.some(mayWrite)
      ? [...own.slice(0, repeatsMax), ...variants.map(([first]) => first as Visit)]
      : variants.map(fullest);
  });
}

/** Adds the first request with each call that no chosen one makes, or all that may have made that call. */
function withAllCalls({ visits }: RecordingIndex, chosen: readonly Visit[]): readonly Visit[] {
  const made = new Set(chosen.flatMap(({ calls = [] }) => calls.map(({ signature }) => signature)));
  const calls = [...visits.flatMap((each) => each.calls ?? []), ...visits.flatMap((each) => each.sharedCalls ?? [])];
  const missing = new Set(
    [...Map.groupBy(calls, ({ signature }) => signature)].flatMap(([signature, own]) =>
      made.has(signature) ? [] : own.slice(0, 1),
    ),
  );
  return [
    ...chosen,
    ...visits.filter((each) => [...(each.calls ?? []), ...(each.sharedCalls ?? [])].some((call) => missing.has(call))),
  ];
}

function providersOf(step: DraftStep): readonly Visit[] {
  return bindingsOf(step)
    .flatMap(withUnderlying)
    .flatMap((binding) => {
      const option = optionOf(binding);
      return option?.kind === "saved"
        ? [option.visit]
        : option?.kind === "fresh" && isKey(binding)
          ? [binding.use.visit]
          : [];
    });
}

/** Many users of a test suite have one password, or the same "Test user" as their name. */
function isKey({ isPassword, use }: Binding): boolean {
  return !isPassword && !use.text.includes(" ");
}

/**
 * Returns the start of the step's session, its login, the requests that created its items, and the first write of each
 * route with its cookies or ids.
 */
function preparationsOf(index: RecordingIndex, step: DraftStep): readonly Visit[] {
  const { client, position, route } = step.visit;
  const sharing = bindingsOf(step)
    .filter(({ isCreated, use }) => isCreated && isOpaque(use.text))
    .map(({ use }) => (index.usesByText.get(use.text) ?? []).slice(0, relatedMax).map(({ visit }) => visit));
  const firstOfEach = (visits: readonly Visit[]): readonly Visit[] => [
    ...new Map(
      visits
        .filter((each) => each.position < position && each.route !== route && mayWrite(each))
        .reverse()
        .map((each) => [each.route, each]),
    ).values(),
  ];
  const login = client.findLast((each) => each.position < position && each.fields.some((own) => index.isPassword(own)));
  const creators = effectsOf(step.visit.calls)
    .flatMap(({ item }) => index.creatorByItem.get(item) ?? [])
    .filter((each) => each.position < position)
    .slice(0, repeatsMax);
  return [
    ...client.slice(0, 1),
    ...(login ? [login] : []),
    ...creators,
    ...[client.slice(0, relatedMax), ...sharing].flatMap(firstOfEach),
  ];
}

/** A journey ends where no later step needs its cookies or its values. Each journey has a write. */
function divide(steps: readonly DraftStep[]): readonly (readonly DraftStep[])[] {
  const parts: DraftStep[][] = [[]];
  let needed = Infinity;
  for (const step of steps.toReversed()) {
    const { position, client } = step.visit;
    const part = parts[0] as DraftStep[];
    part.unshift(step);
    const own = bindingsOf(step).flatMap(withUnderlying);
    // A login needs its sign-up, also if only the rehearsal finds that the account's name must be fresh.
    const isOfSignUp = ({ use: { visit } }: Binding): boolean =>
      visit.route !== step.visit.route && own.some(({ isPassword, use }) => isPassword && use.visit === visit);
    const named = own
      .filter((each) => !each.isPassword && (optionOf(each)?.kind === "fresh" || isOfSignUp(each)))
      .map(({ use }) => use.visit);
    needed = Math.min(needed, ...[...providersOf(step), ...named, ...client.slice(0, 1)].map((each) => each.position));
    const writesBefore = steps.some(({ visit }) => visit.position < position && !visit.isRead);
    const isSelfContained = needed >= position && named.length + step.visit.setCookies.length > 0;
    if (isSelfContained && writesBefore && part.some(({ visit }) => !visit.isRead)) parts.unshift([]);
  }
  return parts;
}

// Reads a recording once, and keeps for each value who sent it and which responses offered it. It also gives each
// request its route and its client. The time is linear in the size of the recording.
import { unescape } from "node:querystring";
import { isReadingRequest, stickyCookie } from "@azimuth/zonal-service/spec.ts";
import { parseCookies, type Cookie } from "@azimuth/zonal-service/traffic/cookies.ts";
import { secretsInCommand, secretsInOutput } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import { hasGraphqlErrors, hasJsonRpcError } from "@azimuth/zonal-service/traffic/responses.ts";
import { isOrdinary, Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { Credentials } from "./credentials.ts";
import { effectsOf } from "./effects.ts";
import { offersOf, type Offer } from "./offers.ts";
import { isRedirect, mediaTypeOf, type Recorded } from "./recording.ts";
import { fieldsOf, graphqlOf, type Field } from "./request-template.ts";
import { isCredential, isIdentifierName, isOpaque } from "./value-forms.ts";

/** A request that the service has accepted. */
export interface Visit extends Recorded {
  readonly position: number;
  /** Such as "GET /orders/*". */
  readonly route: string;
  /** For GraphQL, such as "mutation addOrder". */
  readonly operation: string | undefined;
  readonly isRead: boolean;
  /** Its values, without the fixed segments of the path. */
  readonly fields: readonly Field[];
  /** The requests that were sent with the same cookie jar, in order. */
  readonly client: readonly Visit[];
  /** The cookies that it sends, each as NAME=VALUE, and those that its response sets. */
  readonly cookies: readonly string[];
  readonly setCookies: readonly Cookie[];
}

export type Use = Field & { readonly visit: Visit };
export type Offered = Offer & { readonly visit: Visit };

/** A value that every page repeats needs only its first offers. */
const offersMax = 200;
const recentMax = 50;
/** A name in camel case has no capitals so close together. */
const codeLike = /[\d@ ]|^(?=\w{1,8}$).*[A-Z]([a-z]?[A-Z]|$)/;
const pathStart = /^\/((api|rest|v\d+)\/)*$/;

export class RecordingIndex {
  readonly visits: Visit[] = [];
  /** Why the service has not accepted a request of the route. */
  readonly refusalByRoute = new Map<string, string>();
  /** The routes of which a request got a server error or no response. */
  readonly failedRoutes = new Set<string>();
  readonly usesByText = new Map<string, Use[]>();
  readonly offersByText = new Map<string, Offered[]>();
  /** The hidden fields and the members of JSON that hold a credential. */
  readonly tokens: Offered[] = [];
  /** The names of the fields of pages into which a user types. */
  readonly inputNames = new Set<string>();
  readonly secrets = new Secrets();
  /** The values that have a credential within them, which the service parses. */
  readonly compoundSecrets = new Set<string>();
  readonly clientByCookie = new Map<string, Visit[]>();
  /** The request that has created each item, and the values in those items' keys, in lower case. */
  readonly creatorByItem = new Map<string | undefined, Visit>();
  readonly createdKeys = new Set<string>();
  readonly credentials: Credentials;
  /** The words that users have sent in bodies, in lower case, and those that responses gave as ids. */
  readonly #words = new Set<string>();
  readonly #recentSlugs: string[] = [];
  readonly #fixedPaths = new Set<string>();
  readonly #given: Secrets;

  constructor(recorded: readonly Recorded[], given = new Secrets()) {
    this.#given = given;
    const requests = withCachedBodies(recorded).map((request) => ({ request, fields: fieldsOf(request) }));
    this.credentials = new Credentials(requests);
    const wanted = new Set(requests.flatMap(({ fields }) => fields.flatMap(({ text }) => [text, ...partsOf(text)])));
    const writes = recorded.filter(({ method }) => method !== "GET");
    const nextByWrite = new Map(writes.map((each, position) => [each, writes[position + 1]]));
    for (const { request, fields } of requests) {
      const offers = offersOf(request.response, this.isParameter);
      this.#learn(fields, offers);
      const visit = this.#visitOf(request, fields);
      const refusal = findRefusal(visit, nextByWrite.get(request));
      if (refusal === undefined) this.#add(visit, offers, wanted);
      else this.refusalByRoute.set(visit.route, refusal);
      if (request.response.status < 200 || request.response.status >= 500) this.failedRoutes.add(visit.route);
    }
  }

  isPassword(field: Field): boolean {
    return this.credentials.isPassword(field);
  }

  hasSecret(text: string): boolean {
    return this.secrets.removeFrom(text) !== text || this.#hasGiven(text);
  }

  /** A password that is a plain word counts only as a whole value. */
  #hasGiven(text: string): boolean {
    return this.#given.removeFrom(text, (found, secret) => (secret.isOrdinary && found !== text ? found : "")) !== text;
  }

  #isValue(text: string): boolean {
    if (/^(v[\d.]+|oauth2|2fa|s3|i18n)$/.test(text)) return false;
    if (codeLike.test(text) || isOpaque(text) || this.#words.has(text.toLowerCase())) return true;
    const slug = `${slugOf(text)}-`;
    return this.#recentSlugs.some((each) => slug.startsWith(each));
  }

  /** Returns the path with a * for each parameter. */
  patternOf(target: string): string {
    const path = target.replace(/[?#].*/s, "");
    return path.replaceAll(/[^/]+/g, (raw, offset: number) =>
      this.isParameter({ name: path.slice(0, offset), text: unescape(raw) })
        ? "*"
        : raw.replaceAll(/[{}\s]/g, encodeURIComponent),
    );
  }

  /** Whether a part of a path may differ between users. A user may be called "admin", like a part of the service. */
  readonly isParameter = ({ name, text }: Pick<Field, "name" | "text">): boolean => {
    if (!isOrdinary(text) && this.#hasGiven(text)) return true;
    const isFirstWord = pathStart.test(name) && /^[a-z_-]{1,19}$/.test(text);
    const followsVerb = /(delete|remove|edit|update)[\w-]*\/$/i.test(name) && !/^[a-z_-]+$/.test(text);
    return !isFirstWord && !this.#fixedPaths.has(name + text) && (followsVerb || this.#isValue(text));
  };

  #learn(fields: readonly Field[], offers: readonly Offer[]): void {
    // The removal of a password such as "password" would damage paths and messages.
    const addSecret = (text: string): void => void (/^[A-Z]?[a-z]{1,10}$/.test(text) || this.secrets.add(text));
    for (const field of fields) {
      // A URL or a connection string may have a credential within it, which may be too short to be found by itself.
      const within =
        field.place === "file"
          ? []
          : (/^\S+:\/\/\S+$/.test(field.text) ? secretsInCommand : secretsInOutput)(field.text);
      if (within.length > 0 || this.#hasGiven(field.text)) this.compoundSecrets.add(field.text);
      within.forEach(addSecret);
      if (within.length > 0 && !this.hasSecret(field.text)) addSecret(field.text);
      if (this.isPassword(field) || isCredential(field)) addSecret(field.text);
      else if (field.place === "body" && field.text.length <= 200) {
        this.#words.add(field.text.toLowerCase());
        const slug = slugOf(field.text);
        if (slug.length > 3 && this.#recentSlugs.push(`${slug}-`) > recentMax) this.#recentSlugs.shift();
      }
    }
    for (const { kind, name, text } of offers) {
      if (kind === "input") this.inputNames.add(name);
      if (kind === "json" && isIdentifierName(name) && !/\d/.test(text)) this.#words.add(text.toLowerCase());
      if (kind === "cookie" ? isOpaque(text) : isToken({ kind, name, text })) addSecret(text);
    }
  }

  #visitOf(request: Recorded, all: readonly Field[]): Visit {
    const { method, path, headers, response, body } = request;
    const query = body.includes('"query"') ? graphqlOf(parseJson(body.toString())) : undefined;
    const isRead = isReadingRequest({ method, path, headers, graphql: query === undefined ? undefined : { query } });
    const operation = query && `${isRead ? "query" : "mutation"} ${/\{\s*(\w+)/.exec(query)?.[1] ?? ""}`;
    const { fields = [], fixed = [] } = Object.groupBy(all, (field) =>
      field.place !== "path" || this.isParameter(field) ? "fields" : "fixed",
    );
    for (const { name, text } of fixed) this.#fixedPaths.add(name + text);
    const cookies = (headers["cookie"] ?? "").split(/;\s*/).filter((each) => each && !each.startsWith(stickyCookie));
    const setCookies = parseCookies(response.headers["set-cookie"], path, 0);
    // The longest cookie is the session, and a short one may be a setting that all users have.
    const client =
      cookies
        .toSorted((one, other) => other.length - one.length)
        .map((each) => this.clientByCookie.get(each))
        .find(Boolean) ?? [];
    for (const { name, value } of setCookies) this.clientByCookie.set(`${name}=${value}`, client);
    return {
      ...request,
      position: this.visits.length,
      operation,
      isRead,
      fields,
      client,
      cookies,
      setCookies,
      route: [method, this.patternOf(path), operation ?? []].flat().join(" "),
    };
  }

  #add(visit: Visit, offers: readonly Offer[], wanted: ReadonlySet<string>): void {
    this.visits.push(visit);
    (visit.client as Visit[]).push(visit);
    const calls = [...(visit.calls ?? []), ...(visit.sharedCalls ?? [])];
    for (const { action, outcome, item, keyValues = [] } of effectsOf(calls)) {
      if (outcome !== "absent" || !/^(Put|Update)$/.test(action) || this.creatorByItem.has(item)) continue;
      this.creatorByItem.set(item, visit);
      for (const value of keyValues) this.createdKeys.add(value).add(value.replace(/^.*[#:|/]/s, ""));
    }
    for (const field of visit.fields) {
      for (const text of new Set([field.text, ...partsOf(field.text)])) {
        listIn(this.usesByText, text).push({ ...field, text, visit });
      }
    }
    for (const offer of new Map(offers.filter(isToken).map((each) => [each.name, each])).values()) {
      this.tokens.push({ ...offer, visit });
    }
    for (const offer of offers.filter(({ text }) => wanted.has(text))) {
      const known = listIn(this.offersByText, offer.text);
      const isAmount = offer.kind === "json" && /^\d{1,3}$/.test(offer.text) && !isIdentifierName(offer.name);
      if (known.length < (isAmount ? offersMax / 2 : offersMax)) known.push({ ...offer, visit });
    }
  }
}

/** Returns the ids within a longer value, such as a list or a path. */
export function partsOf(text: string): readonly string[] {
  return text.length > 2_000 ? [] : (text.match(/[\w-]{8,}/g) ?? []).filter(isOpaque);
}

/** Returns the path to which the response redirects. */
export function redirectPathOf({ path, response }: Recorded): string | undefined {
  const [location, base] = [response.headers["location"]?.toString(), `http://localhost${path}`];
  return isRedirect(response) && location !== undefined && URL.canParse(location, base)
    ? new URL(location, base).pathname
    : undefined;
}

function isToken({ kind, name, text }: Pick<Offer, "kind" | "name" | "text">): boolean {
  return kind !== "link" && isOpaque(text) && isCredential({ place: "body", name, text });
}

function slugOf(text: string): string {
  return (
    text
      .toLowerCase()
      .match(/[\p{L}\d]+/gu)
      ?.join("-") ?? ""
  );
}

function listIn<Item>(lists: Map<string, Item[]>, key: string): Item[] {
  if (!lists.has(key)) lists.set(key, []);
  return lists.get(key) as Item[];
}

/** A replay has no cache, so it gets the whole response where the browser got a 304. */
function withCachedBodies(requests: readonly Recorded[]): readonly Recorded[] {
  const responseByPath = new Map<string, Recorded["response"]>();
  return requests.map((request) => {
    const { method, path, response } = request;
    if (method === "GET" && response.status === 200) responseByPath.set(path, response);
    if (response.status !== 304) return request;
    const body = response.body || (responseByPath.get(path)?.body ?? "");
    return { ...request, lacksBody: body === "", response: { ...response, status: 200, body } };
  });
}

/** A rejected form shows itself again, and the user's next write is the same form, which then leads elsewhere. */
function findRefusal(visit: Visit, next: Recorded | undefined): string | undefined {
  const { response, path, operation } = visit;
  if (response.status < 200) return "no response";
  if (response.status >= 400) return `HTTP ${response.status}`;
  if (operation !== undefined && hasGraphqlErrors(response.body)) return "an error of GraphQL";
  if (hasJsonRpcError(response.body)) return "an error of JSON-RPC";
  const own = path.replace(/\?.*/s, "");
  const stays = isRedirect(response) ? redirectPathOf(visit) === own : mediaTypeOf(response) === "text/html";
  const namesOf = (request: Recorded): string =>
    fieldsOf(request)
      .map(({ name }) => name)
      .join();
  return stays && next?.path === path && (redirectPathOf(next) ?? own) !== own && namesOf(next) === namesOf(visit)
    ? "its form again"
    : undefined;
}

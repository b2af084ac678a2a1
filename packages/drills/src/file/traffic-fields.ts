// Reads `traffic` of a drill file, and the short form of its requests that the command line takes too
// (docs/reference/services.md).
import { isJson } from "@azimuth/harness/data/item.ts";
import {
  rateDefault, rateMax, timeoutMsDefault, type GeneratedTraffic, type MessageSpec, type RequestSpec,
  type TrafficSpec,
} from "@azimuth/zonal-service/spec.ts";
import { numberOf, parseExactly } from "@azimuth/zonal-service/traffic/json.ts";
import {
  arrivalNames, builtInNames, environmentPrefix, placeholdersIn, placeholdersOf,
} from "@azimuth/zonal-service/traffic/placeholders.ts";
import { isValidSource } from "@azimuth/zonal-service/traffic/responses.ts";
import { isMap, isScalar, isSeq, type Node } from "yaml";
import { readPositiveDuration } from "./service-fields.ts";
import { DrillFileError, readAmount, readCommandLine, readPercent, readText, type Fields } from "./yaml-fields.ts";

type Headers = MessageSpec["headers"];

export const requestExample = "a method and a path, such as GET /products";
const requestsMax = 50;
const timeoutMsMax = 60_000;
const retriesMax = 5;
const usersMax = 1_000;
const settleMsMax = 600_000;

export function readTraffic(fields: Fields): TrafficSpec {
  const run = readCommandLine(fields, "run");
  // services-fields.ts reads it.
  fields.node("to");
  const settleMs = fields.read("settle", "a duration of up to 10min", (value) =>
    ((readPositiveDuration(value) ?? Infinity) <= settleMsMax ? readPositiveDuration(value) : undefined));
  if (run !== undefined) {
    const statuses = readStatuses(fields);
    fields.end();
    return { run, statuses, ...(settleMs && { settleMs }) };
  }
  const headers = readHeaders(fields, {});
  const known = new Set(builtInNames);
  const before = fields.list("before")
    .map((node) => requireValues(fields, node, readRequest(fields, node, headers), known));
  const requests = fields.list("requests").map((node) => readRequest(fields, node, headers));
  const rate = fields.read("rate", `a number of requests per second, up to ${rateMax}`, readRate);
  const traffic = {
    rate: rate ?? rateDefault, ...(rate === undefined && { isRateDefault: true as const }),
    timeoutMs: fields.read("timeout", "a duration of up to 60s", (value) =>
      ((readPositiveDuration(value) ?? Infinity) <= timeoutMsMax ? readPositiveDuration(value) : undefined)) ??
      timeoutMsDefault,
    before, requests, ...readUsers(fields), ...(settleMs && { settleMs }),
  };
  fields.end();
  if (traffic.readAfterWritePercent && requests.every(({ verify }) => verify === undefined)) {
    throw fields.error("readAfterWrite", '"readAfterWrite" needs a request with "verify"');
  }
  if (requests.length === 0 || requests.length > requestsMax) {
    throw fields.error("requests", `traffic has "run", or 1 to ${requestsMax} "requests"`);
  }
  if (before.some(({ verify }) => verify !== undefined)) {
    throw fields.error("before", 'a request of "before" has no "verify"');
  }
  // A request may use what any other saves, if that one can be sent without it.
  const nodes = fields.list("requests");
  for (const _round of requests) {
    for (const request of requests.filter((each) => findUnknownPlaceholder(each, known) === undefined)) {
      for (const name of Object.keys(request.save)) known.add(name);
    }
  }
  for (const [position, request] of requests.entries()) requireValues(fields, nodes[position], request, known);
  return traffic;
}

function readUsers(fields: Fields): Pick<GeneratedTraffic, "retries" | "users" | "readAfterWritePercent"> {
  return Object.fromEntries(Object.entries({
    retries: fields.whole("retries", 0, retriesMax), users: fields.whole("users", 1, usersMax),
    readAfterWritePercent: fields.read("readAfterWrite", "a percentage like 10%", readPercent),
  }).filter(([, value]) => value !== undefined));
}

export function readRate(value: unknown): number | undefined {
  const rate = readAmount(value) ?? 0;
  return rate > 0 && rate <= rateMax ? rate : undefined;
}

/** Parses "METHOD PATH", which a JSON body may follow. Returns undefined if the text has another form. */
export function parseMessage(value: unknown): MessageSpec | undefined {
  const [, method, path, body] = /^([A-Za-z]+)\s+([/{]\S*)(?:\s+(.+))?$/s.exec(readText(value) ?? "") ?? [];
  if (method === undefined || path === undefined || method.toUpperCase() === "CONNECT") return undefined;
  try {
    return { method: method.toUpperCase(), path, headers: {}, ...(body && { json: parseExactly(body) }) };
  } catch {
    return undefined;
  }
}

/** Returns a placeholder of the request or its verification that nothing sets. */
export function findUnknownPlaceholder(request: RequestSpec, known: ReadonlySet<string>): string | undefined {
  const later = [...placeholdersIn(request.contains), ...request.verify ? placeholdersOf(request.verify) : []];
  return [...placeholdersOf({ ...request, contains: undefined }),
    ...later.filter((name) => !Object.hasOwn(request.save, name))]
    .find((name) => !known.has(name) && !name.startsWith(environmentPrefix));
}

/** Adds the values that the request saves to `known`. */
function requireValues(traffic: Fields, node: unknown, request: RequestSpec, known: Set<string>): RequestSpec {
  const unknown = findUnknownPlaceholder(request, known);
  if (unknown !== undefined) {
    throw new DrillFileError(traffic.lineOf(node), `no earlier request saves {${unknown}}; there are ` +
      `${[...known].filter((name) => name !== "lbrace").map((name) => `{${name}}`).join(", ")} and {env.NAME}. ` +
      `For a literal brace, write {lbrace}${unknown}}`);
  }
  for (const name of Object.keys(request.save)) known.add(name);
  return request;
}

function readRequest(traffic: Fields, node: unknown, headers: Headers): RequestSpec {
  if (isScalar(node)) return { ...readShortMessage(traffic, node, headers), weight: 1, save: {} };
  const fields = traffic.member(node, "a request");
  const request = {
    ...readMessage(fields, headers), save: readSave(fields), verify: readVerify(fields, headers),
    weight: fields.read("weight", "a number above 0", (value) => readAmount(value) || undefined) ?? 1,
    ...(fields.node("name") && { name: fields.read("name", "a name for the route", readText) }),
  };
  fields.end();
  return request;
}

function readShortMessage(parent: Fields, node: { readonly value: unknown }, headers: Headers): MessageSpec {
  const message = parseMessage(node.value);
  if (message !== undefined) return { ...message, headers };
  throw new DrillFileError(parent.lineOf(node),
    `a request must be ${requestExample}, not ${JSON.stringify(node.value)}`);
}

function readMessage(fields: Fields, headers: Headers): MessageSpec {
  const message = fields.require("send", requestExample, parseMessage);
  const json = exactValue(fields.node("json")) ?? message.json;
  const body = fields.read("body", "text", (value) => (typeof value === "string" ? value : undefined));
  for (const name of ["json", "form", "contains"]) requireQuotes(fields, name);
  const form = readForm(fields);
  if ([json, body, form].filter((each) => each !== undefined).length > 1) {
    throw fields.error(body === undefined ? "form" : "body", 'a request has "json" or "body" or "form", not several');
  }
  const contains = exactValue(fields.node("contains")) ?? undefined;
  return {
    ...message, json, body, headers: readHeaders(fields, headers), statuses: readStatuses(fields),
    ...(form && { form }), ...(contains !== undefined && { contains }),
  };
}

/** Returns the plain value of a node, in which a number keeps all its digits. */
function exactValue(node: unknown): unknown {
  if (isSeq(node)) return node.items.map((item) => exactValue(item) ?? null);
  if (isMap(node)) return Object.fromEntries(node.items.map(({ key, value }) =>
    [String(key), exactValue(value) ?? null]));
  const isDecimal = isScalar(node) && typeof node.value === "number" &&
    /^-?(0|[1-9]\d*)(\.\d+)?$/.test(node.source ?? "");
  return isDecimal ? numberOf(node.source as string)
    : (node as (Node & { toJSON(): unknown }) | null | undefined)?.toJSON();
}

function readForm(parent: Fields): MessageSpec["form"] {
  const fields = parent.nested("form");
  return fields && Object.fromEntries(fields.names().map((name) => {
    const node = fields.node(name);
    if (!isScalar(node)) throw fields.error(name,
      `the field ${JSON.stringify(name)} of a form must be text or a number`);
    return [name, node.source ?? String(node.value ?? "")];
  }));
}

function readVerify(request: Fields, headers: Headers): MessageSpec | undefined {
  const node = request.node("verify");
  if (node === undefined) return undefined;
  // A verification identifies its sender as the request does, but has no body of that type.
  const { "content-type": _type, ...own } = readHeaders(request, headers);
  const inherited = { ...headers, ...own };
  if (isScalar(node)) return readShortMessage(request, node, inherited);
  const fields = request.member(node, "verify");
  const verify = readMessage(fields, inherited);
  fields.end();
  return verify;
}

/** YAML reads an unquoted {id} as a mapping with one key and no value. */
function requireQuotes(fields: Fields, name: string): void {
  const bare = fields.findBareKey(name);
  if (bare !== undefined) throw fields.error(name, `put the placeholder in quotes: "{${bare}}"`);
}

function readHeaders(parent: Fields, inherited: Headers): Headers {
  requireQuotes(parent, "headers");
  const fields = parent.nested("headers");
  const own = fields?.names().map((name) => {
    const value = fields.value(name);
    // The message leaves out the value, which may be a credential.
    if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name) || typeof value === "object" ||
      /[^\t -~\u00a0-\u00ff]/.test(String(value))) {
      throw fields.error(name, `the header ${JSON.stringify(name)} needs a valid name and one line of Latin-1`);
    }
    return [name.toLowerCase(), String(value)];
  });
  return { ...inherited, ...Object.fromEntries(own ?? []) as Headers };
}

function readStatuses(fields: Fields): readonly number[] | undefined {
  return fields.read("status", "an HTTP status, or a list such as [200, 404]", (value) => {
    const statuses: readonly unknown[] = [value].flat();
    const isStatus = (each: unknown): each is number =>
      Number.isInteger(each) && Number(each) >= 200 && Number(each) < 600;
    return statuses.length > 0 && statuses.every(isStatus) ? statuses : undefined;
  });
}

function readSave(fields: Fields): RequestSpec["save"] {
  const sources = 'a path in the JSON, "header NAME", "cookie NAME" or "html SELECTOR"';
  return fields.read("save", `names other than id and number, each with ${sources}`,
    (value) => (isJson(value) && Object.entries(value).every(([name, source]) =>
      /^[A-Za-z_]\w*$/.test(name) && !arrivalNames.includes(name) && readText(source) !== undefined &&
      isValidSource(source as string))
      ? value as RequestSpec["save"] : undefined)) ?? {};
}

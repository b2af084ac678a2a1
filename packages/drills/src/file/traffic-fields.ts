// Reads `traffic` of a drill file, and the short form of its requests that the command line takes too
// (docs/reference/services.md).
import { isJson } from "@azimuth/harness/data/item.ts";
import {
  rateDefault, rateMax, timeoutMsDefault, type MessageSpec, type RequestSpec, type TrafficSpec, type VerifySpec,
} from "@azimuth/zonal-service/spec.ts";
import { arrivalNames, environmentPrefix, placeholdersOf } from "@azimuth/zonal-service/traffic/placeholders.ts";
import { isScalar } from "yaml";
import { readPositiveDuration } from "./service-fields.ts";
import { DrillFileError, readAmount, readCommandLine, readText, type Fields } from "./yaml-fields.ts";

type Headers = MessageSpec["headers"];

export const requestExample = "a method and a path, such as GET /products";
const requestsMax = 50;
const timeoutMsMax = 60_000;

export function readTraffic(fields: Fields): TrafficSpec {
  const run = readCommandLine(fields, "run");
  if (run !== undefined) {
    const statuses = readStatuses(fields);
    fields.end();
    return { run, statuses };
  }
  const headers = readHeaders(fields, {});
  const known = new Set(arrivalNames);
  const before = fields.list("before")
    .map((node) => requireValues(fields, node, readRequest(fields, node, headers), known));
  const requests = fields.list("requests").map((node) => readRequest(fields, node, headers));
  const traffic = {
    rate: fields.read("rate", `a number of requests per second, up to ${rateMax}`, readRate) ?? rateDefault,
    timeoutMs: fields.read("timeout", "a duration of up to 60s", (value) =>
      ((readPositiveDuration(value) ?? Infinity) <= timeoutMsMax ? readPositiveDuration(value) : undefined)) ??
      timeoutMsDefault,
    before, requests,
  };
  fields.end();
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

export function readRate(value: unknown): number | undefined {
  const rate = readAmount(value) ?? 0;
  return rate > 0 && rate <= rateMax ? rate : undefined;
}

/** Parses "METHOD PATH", which a JSON body may follow. Returns undefined if the text has another form. */
export function parseMessage(value: unknown): MessageSpec | undefined {
  const [, method, path, body] = /^([A-Za-z]+)\s+([/{]\S*)(?:\s+(.+))?$/s.exec(readText(value) ?? "") ?? [];
  if (method === undefined || path === undefined || method.toUpperCase() === "CONNECT") return undefined;
  try {
    return { method: method.toUpperCase(), path, headers: {}, ...(body && { json: JSON.parse(body) as unknown }) };
  } catch {
    return undefined;
  }
}

/** Returns a placeholder of the request or its verification that nothing sets. */
export function findUnknownPlaceholder(request: RequestSpec, known: ReadonlySet<string>): string | undefined {
  const verified = request.verify === undefined ? [] : placeholdersOf(request.verify);
  return [...placeholdersOf(request), ...verified.filter((name) => !Object.hasOwn(request.save, name))]
    .find((name) => !known.has(name) && !name.startsWith(environmentPrefix));
}

/** Adds the values that the request saves to `known`. */
function requireValues(traffic: Fields, node: unknown, request: RequestSpec, known: Set<string>): RequestSpec {
  const unknown = findUnknownPlaceholder(request, known);
  if (unknown !== undefined) {
    throw new DrillFileError(traffic.lineOf(node), `no earlier request saves {${unknown}}; there are ` +
      `${[...known].map((name) => `{${name}}`).join(", ")} and {env.NAME}`);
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
  const json = fields.value("json") ?? message.json;
  const body = fields.read("body", "text", (value) => (typeof value === "string" ? value : undefined));
  if (json !== undefined && body !== undefined) throw fields.error("body", 'a request has "json" or "body", not both');
  requireQuotes(fields, "json");
  return { ...message, json, body, headers: readHeaders(fields, headers), statuses: readStatuses(fields) };
}

function readVerify(request: Fields, headers: Headers): VerifySpec | undefined {
  const node = request.node("verify");
  if (node === undefined) return undefined;
  // A verification identifies its sender as the request does, but has no body of that type.
  const { "content-type": _type, ...inherited } = readHeaders(request, headers);
  if (isScalar(node)) return readShortMessage(request, node, inherited);
  const fields = request.member(node, "verify");
  const verify = { ...readMessage(fields, inherited), contains: fields.value("contains") ?? undefined };
  requireQuotes(fields, "contains");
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
  return fields.read("save", 'names other than id and number, each with a path in the JSON or "header NAME"',
    (value) => (isJson(value) && Object.entries(value).every(([name, source]) =>
      /^[A-Za-z_]\w*$/.test(name) && !arrivalNames.includes(name) && readText(source) !== undefined)
      ? value as RequestSpec["save"] : undefined)) ?? {};
}

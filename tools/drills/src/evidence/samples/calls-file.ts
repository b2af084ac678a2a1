// Writes the history of the scenario `calls` as lines of JSON, and reads it again (docs/reference/verdicts.md). Many
// trials share their tables, calls and samples, so each has one line, and later lines refer to it by its position.
//
// Of a response's headers only the names and the target of a redirect are saved, because no rule needs more.
import type { Table } from "@azimuth/harness/data/database.ts";
import { secretsInOutput } from "@azimuth/zonal-service/traffic/find-secrets.ts";
import { stringsIn } from "@azimuth/zonal-service/traffic/json.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { concealed } from "../conceal.ts";
import { jsonWithInfinity } from "../json-infinity.ts";
import { Pseudonyms } from "../pseudonyms.ts";
import { secretsInItems, withoutOwnValues } from "../stored-secrets.ts";
import type { CallsHistory } from "./calls-history.ts";
import type { Answer, Sample, SeenCall } from "./sample.ts";

type Tree = Readonly<Record<string, unknown>>;
type Entry = readonly [type: string, content: Tree];
type Shared = "table" | "call" | "sample";
/** Converts a shared object to its position, or the reverse. */
type Convert = (type: Shared, value: unknown) => unknown;

/** The members that refer to shared objects, and those that contain such members. */
const typeByMember: Readonly<Record<string, Shared | "nested">> = {
  table: "table",
  tables: "table",
  example: "call",
  calls: "call",
  awaited: "call",
  writes: "call",
  sample: "sample",
  references: "sample",
  call: "nested",
  changes: "nested",
  followUp: "nested",
  requests: "nested",
};

const requiredByType = new Map([
  ["table", ["name", "keyNames", "definition"]],
  ["call", ["call", "instance", "signature", "changes"]],
  ["sample", ["attempts", "calls", "awaited"]],
  ["trial", ["step", "fault", "example", "sample", "references"]],
  ["late writes", ["step", "requests", "ofEarlierSteps", "unawaited"]],
]);

export function* callsHistoryLines(history: CallsHistory, secrets: Secrets): Generator<string> {
  const entries = entriesOf(history);
  // A secret that only a late response names may be in any earlier line.
  const { inResponses, inCalls } = secretsInEntries(entries);
  secrets.addSeen(inResponses);
  const pseudonyms = new Pseudonyms(secrets, inCalls);
  const { service, progress, lostInstance, interference } = history;
  const masked = concealed({ service, progress, lostInstance, interference }, secrets);
  const head = { ...history, ...masked, trials: [], lateWrites: [] };
  yield pseudonyms.applyToJson(JSON.stringify(head));
  for (const [type, entry] of entries) yield `["${type}",${pseudonyms.applyToJson(jsonWithInfinity(entry))}]`;
  yield '["end"]';
}

function secretsInEntries(entries: readonly Entry[]): Record<"inResponses" | "inCalls", readonly string[]> {
  const ofType = (wanted: Shared) => entries.filter(([type]) => type === wanted).map(([, entry]) => entry);
  const strings = stringsIn(ofType("sample"));
  const textsOf = (...names: string[]) => strings.filter(([name]) => names.includes(name)).map(([, text]) => text);
  const inResponses = textsOf("body", "url", "output").flatMap(secretsInOutput);
  const inCalls = ofType("call").flatMap((call) => secretsInItems(JSON.stringify(call)));
  const ids = textsOf("sent");
  return { inResponses: withoutOwnValues(inResponses, ids), inCalls: withoutOwnValues(inCalls, ids) };
}

function entriesOf({ trials, lateWrites }: CallsHistory): readonly Entry[] {
  const entries: Entry[] = [];
  const positionsByType: Record<Shared, Map<unknown, number>> = {
    table: new Map(),
    call: new Map(),
    sample: new Map(),
  };
  const positionOf: Convert = (type, value) => {
    const positions = positionsByType[type];
    if (!positions.has(value)) {
      entries.push([type, withReferences(savedFormOf(type, value), positionOf)]);
      positions.set(value, positions.size);
    }
    return positions.get(value);
  };
  for (const [type, list] of [
    ["trial", trials],
    ["late writes", lateWrites],
  ] as const) {
    for (const trial of list) {
      const { route, label, isRead, hasExpectedContent } = trial.step;
      const step = { route, label, isRead, hasExpectedContent };
      entries.push([type, withReferences({ ...trial, step }, positionOf)]);
    }
  }
  return entries;
}

function withReferences(tree: object, convert: Convert): Tree {
  return Object.fromEntries(
    Object.entries(tree).map(([name, value]: [string, unknown]) => {
      const type = typeByMember[name];
      if (type === undefined || value === undefined) return [name, value];
      const one = (each: unknown) =>
        type === "nested" ? withReferences(each as object, convert) : convert(type, each);
      return [name, Array.isArray(value) ? value.map(one) : one(value)];
    }),
  );
}

function savedFormOf(type: Shared, value: unknown): object {
  if (type === "table") return value as Table;
  if (type === "sample") return savedSample(value as Sample);
  const seen = value as SeenCall;
  return { ...seen, call: { ...seen.call, overlaps: undefined } };
}

/** The names `sent`, `text` and `url` mark the application's data for pseudonyms.ts. */
function savedSample({ attempts, rival, verification, values, placeholders, crash, ...rest }: Sample) {
  return {
    ...rest,
    attempts: attempts.map(savedAnswer),
    rival: rival && savedAnswer(rival),
    verification: verification && savedAnswer(verification),
    sent: values,
    placeholders: [...placeholders].map(([text, placeholder]) => ({ text, placeholder })),
    crash: crash && { name: crash.name, output: crash.output },
  };
}

function savedAnswer(answer: Answer) {
  const { began, ended, instance, status, failure, isIdempotent, returned, lacksRedirect, isCut, isLoggedOut } = answer;
  return {
    began,
    ended,
    instance,
    status,
    failure,
    isIdempotent,
    returned,
    lacksRedirect,
    isCut,
    isLoggedOut,
    idempotencyHeader: answer.idempotencyHeader,
    body: answer.body,
    headerNames: Object.keys(answer.headers),
    url: answer.headers["location"],
  };
}

/** Returns a function that adds one further line to the history. That throws a TypeError for a damaged line. */
export function callsLineReader(history: CallsHistory): (type: string, entry: object) => void {
  const listByType: Record<Shared, unknown[]> = { table: [], call: [], sample: [] };
  const lookUp: Convert = (type, position) => {
    const found = listByType[type][Number(position)];
    if (found === undefined) throw new TypeError(`the history lacks the ${type} ${String(position)}`);
    return found;
  };
  return (type, entry) => {
    if (requiredByType.get(type)?.some((name) => !(name in entry))) throw new TypeError(`a ${type} is incomplete`);
    const value: unknown = withReferences(entry, lookUp);
    if (type === "table" || type === "call") listByType[type].push(value);
    if (type === "sample") listByType.sample.push(restoredSample(value as ReturnType<typeof savedSample>));
    if (type === "trial") (history.trials as unknown[]).push(value);
    if (type === "late writes") (history.lateWrites as unknown[]).push(value);
  };
}

function restoredSample(saved: ReturnType<typeof savedSample>): Sample {
  const { attempts, rival, verification, sent, placeholders, ...rest } = saved;
  return {
    ...rest,
    attempts: attempts.map(restoredAnswer) as [Answer, ...Answer[]],
    rival: rival && restoredAnswer(rival),
    verification: verification && restoredAnswer(verification),
    values: sent,
    placeholders: new Map(placeholders.map(({ text, placeholder }) => [text, placeholder])),
  };
}

function restoredAnswer({ headerNames, url = "", ...rest }: ReturnType<typeof savedAnswer>): Answer {
  return { ...rest, headers: Object.fromEntries(headerNames.map((name) => [name, name === "location" ? url : ""])) };
}

// Explains why a user's program failed or made no call, and names the flag that helps. Every sentence rests on what the
// guard or the cluster saw; the program's output is never read.
import { shortListText } from "@azimuth/foundation/text/words.ts";
import type { GuardEvents } from "./guard.ts";

export interface Evidence {
  /** Replaces the advice for a run without requests, for a program that the guard has not started. */
  readonly noRequestText?: string | undefined;
  readonly hasFailed: boolean;
  /** Whether a service did not become ready. That has been reported, and explains the absence of requests. */
  readonly hasFailedStart?: boolean;
  /** Whether a service has served requests, so that nothing in its start explains the failure. */
  readonly hasStarted?: boolean;
  /** Whether it is a system of several programs, which need not use DynamoDB. Its verdict says if it did not. */
  readonly isSystem?: boolean;
  /** Whether a service got no request, for a reason that the verdict gives. */
  readonly hasNoTraffic?: boolean;
  readonly events: GuardEvents;
  /** The requests that the cluster received; undefined if they are not known. */
  readonly calls: readonly SeenCall[] | undefined;
  /** The flags with which this command creates tables. */
  readonly tableFlags?: string;
  /** Whether the program ran with --redirect. */
  readonly redirect?: boolean | undefined;
}

export interface SeenCall {
  readonly operation: string;
  readonly tables: readonly string[];
  /** An exception's name, such as "ResourceNotFoundException". */
  readonly error: string | null | undefined;
  /** What --lenient-tables has corrected in its table definition, or would correct. */
  readonly problems?: readonly string[] | undefined;
}

const namesMax = 5;
const keyErrors = new Set(["UnrecognizedClientException", "MissingAuthenticationTokenException"]);
/** Programs call these to learn whether a table exists, or to make sure that it does not. */
const probes = new Set(["DescribeTable", "DeleteTable"]);

/** Returns the messages for the user. Refused hosts and the absence of calls are reported after a success too. */
export function diagnose(evidence: Evidence): string[] {
  const { hasFailed, events, calls, tableFlags = "--tables FILE" } = evidence;
  const { refusedHosts, closedPorts, nonEmulators = [] } = events;
  const messages = refusedHosts.length > 0 ? [refusalText(refusedHosts)] : [];
  const isExplained = evidence.hasFailedStart
    ? evidence.noRequestText === undefined
    : evidence.isSystem || evidence.hasNoTraffic;
  if (calls?.length === 0 && isExplained) {
    return closedPorts.length > 0 ? [...messages, closedPortText(closedPorts)] : messages;
  }
  if (calls?.length === 0) return [...messages, evidence.noRequestText ?? noRequestText(evidence)];
  if (!hasFailed) return messages;
  messages.push(...leniencyAdvice(calls ?? []));
  if (closedPorts.length > 0) messages.push(closedPortText(closedPorts));
  if (evidence.redirect === true && nonEmulators.length > 0) messages.push(nonEmulatorText(nonEmulators));
  if (calls?.some(({ error }) => keyErrors.has(error ?? ""))) {
    messages.push(
      "The cluster rejected requests that were not signed with one of its keys. " +
        "If the program has a dummy key of its own, start the cluster with --no-auth.",
    );
  }
  const existing = calls?.find(
    ({ operation, tables, error }, index) =>
      operation === "CreateTable" &&
      error === "ResourceInUseException" &&
      !calls.slice(0, index).some((call) => call.tables.includes(tables[0] ?? "")),
  );
  if (existing !== undefined && !evidence.hasStarted) {
    messages.push(
      `The program tried to create ${namesText(existing.tables)}, which existed before it started. ` +
        "If that made it fail, remove the table from --tables.",
    );
  }
  const missing = missingTables(calls ?? []);
  const rejected = calls?.find(
    ({ operation, tables: [table = ""], error }) =>
      operation === "CreateTable" && error === "ValidationException" && missing.includes(table),
  );
  if (rejected?.problems !== undefined) return messages;
  if (rejected !== undefined) {
    messages.push(
      `CreateTable for ${namesText(rejected.tables)} was rejected with a ValidationException. Some ` +
        "emulators accept definitions that DynamoDB does not.",
    );
  } else if (missing.length > 0) {
    messages.push(
      `The program used ${missing.length === 1 ? "a table that does" : "tables that do"} not exist: ` +
        `${namesText(missing)}. Unless a test expects that, create the tables with ${tableFlags}.`,
    );
  }
  return messages;
}

/** Returns a message about the first rejected table definition that --lenient-tables would accept, if there is one. */
export function leniencyAdvice(calls: readonly SeenCall[]): readonly string[] {
  const call = calls.find(({ problems, error }) => problems !== undefined && error === "ValidationException");
  if (call === undefined) return [];
  return [
    `${definitionText(call)} was rejected as on DynamoDB: ${problemsText(call)}. Some emulators accept that, ` +
      "and so does Azimuth with `lenient-tables: true` in azimuth.yaml, or with --lenient-tables.",
  ];
}

/** Returns a warning for each distinct problem in the table definitions that --lenient-tables has accepted. */
export function leniencyWarnings(calls: readonly SeenCall[]): readonly string[] {
  const accepted = calls.filter(({ problems, error }) => problems !== undefined && !error);
  // Tests often create the same table under many names.
  return [...Map.groupBy(accepted, problemsText)].map(
    ([problems, [first]]) =>
      `${definitionText(first as SeenCall)} was accepted by --lenient-tables, but DynamoDB rejects it: ${problems}.`,
  );
}

function definitionText({ operation, tables }: SeenCall): string {
  return `${operation} for ${namesText(tables)}`;
}

function problemsText({ problems = [] }: SeenCall): string {
  return problems.join("; ");
}

export function refusalText(hosts: readonly string[]): string {
  return (
    `Azimuth refused the program's connections to AWS: ${namesText(hosts)}. Give the client the endpoint in ` +
    "AWS_ENDPOINT_URL, or in a variable of its own with --env 'NAME={endpoint}'. An older SDK reads no such " +
    "variable, so the code must pass it as the client's endpoint. --allow-aws permits calls to AWS."
  );
}

function noRequestText({ events: { refusedHosts, closedPorts }, hasFailed, redirect }: Evidence): string {
  const fact = "The cluster received no DynamoDB request.";
  const emulator =
    redirect === true
      ? "--redirect does not reach an emulator that is called without HTTP, or a program without one of its hooks."
      : "If the program starts an emulator of its own, add --redirect.";
  if (closedPorts.length > 0) return `${fact} ${closedPortText(closedPorts)} ${emulator}`;
  if (refusedHosts.length > 0) return fact;
  const early = hasFailed
    ? " The program may have failed before its first call; see its output."
    : " Tests are often skipped unless a variable is set; --env sets one.";
  return (
    `${fact}${early} ${emulator} If the program has a port in its code, add --port PORT; if it reads a ` +
    "variable of its own, add --env 'NAME={endpoint}'. If a wrapper removed the environment, the program may have " +
    "called AWS."
  );
}

function closedPortText(ports: readonly number[]): string {
  const [noun, value] = ports.length === 1 ? ["port", ports[0]] : ["ports", "PORT"];
  return (
    `The program tried to connect to the local ${noun} ${namesText(ports)}, where nothing listened. ` +
    `If it expects DynamoDB there, add --port ${value}.`
  );
}

function nonEmulatorText(endpoints: readonly string[]): string {
  return (
    `--redirect sent the calls for ${namesText(endpoints)} to the cluster, although no emulator answered there. ` +
    "If a test expects a refused connection or the response of its own stub server, leave that test out, or " +
    "replace `redirect` with `port` in azimuth.yaml or on the command line."
  );
}

/** Returns the tables that were not found, and that no successful call shows to have existed at some time. */
function missingTables(calls: readonly SeenCall[]): readonly string[] {
  const existing = new Set(calls.filter(({ error }) => !error).flatMap(({ tables }) => tables));
  const failed = calls.filter(
    ({ operation, error }, index) =>
      error === "ResourceNotFoundException" &&
      (!probes.has(operation) || (operation === "DescribeTable" && index === calls.length - 1)),
  );
  const candidates = failed.map(({ tables }) => tables.filter((table) => !existing.has(table)));
  // The error of a batch or a transaction does not say which of its tables is missing.
  return [...new Set(candidates.filter(({ length }) => length > 0).map((tables) => tables.join(" or ")))];
}

function namesText(names: readonly (string | number)[]): string {
  return shortListText(names, namesMax);
}

// Searches the routers' request logs: validates a query, asks every router, and merges their results.
import { failure, type FetchJson, type Reply } from "@azimuth/operator/http.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import type { RecordSources } from "@azimuth/operator/collect-requests.ts";
import { filterValuesMax, listedDefault, listedMax } from "./limits.ts";
import { outcomes, type RequestLog, type RequestLogQuery } from "./trace-types.ts";

/**
 * Returns whether a body of POST /api/request-log is a search, which the routers execute. Any other body asks for the
 * requests themselves with their bodies, as a test does.
 */
export function isSearch(body: unknown): boolean {
  return (
    typeof body === "object" &&
    body !== null &&
    !("observation" in body) &&
    ["from", "to", "outcome", "client", "order"].some((member) => member in body)
  );
}

/** Returns 200 with a RequestLog, or 400 for an invalid query. */
export async function collectRequestLog(
  fetchJson: FetchJson,
  { routers, timeoutMs }: RecordSources,
  body: unknown,
): Promise<Reply<RequestLog>> {
  const query = parseRequestLogQuery(body);
  if (typeof query === "string") return failure(400, query);
  const problems: string[] = [];
  const logs = (
    await Promise.all(
      routers.map(async ({ name, http }): Promise<RequestLog[]> => {
        const reply = await fetchJson(`http://${http}/request-log`, { method: "POST", body: query, timeoutMs });
        if (reply.kind === "reply" && reply.status === 200) return [reply.body as RequestLog];
        const reason = reply.kind === "reply" ? (stringAt(reply.body, "error") ?? reply.status) : reply.reason;
        problems.push(`The requests of ${name} are missing: ${reason}.`);
        return [];
      }),
    )
  ).flat();
  const valuesOf = (member: "tables" | "operations" | "clients"): string[] =>
    [...new Set(logs.flatMap((log) => log[member]))].sort().slice(0, filterValuesMax);
  const since = logs.flatMap(({ completeSince }) => completeSince ?? []);
  const merged: RequestLog = {
    requests: firstInOrder(
      logs.flatMap(({ requests }) => requests),
      query,
    ),
    total: logs.reduce((sum, { total }) => sum + total, 0),
    tables: valuesOf("tables"),
    operations: valuesOf("operations"),
    clients: valuesOf("clients"),
    completeSince: since.length === 0 ? null : Math.max(...since),
    problems: [...problems, ...logs.flatMap((log) => log.problems)],
  };
  return { status: 200, body: merged };
}

const choicesByMember: Readonly<Record<string, readonly unknown[]>> = {
  outcome: [...outcomes, "retried", "unauthenticated"],
  order: ["newest", "slowest"],
};

/** Returns the query, or a sentence that says what is wrong with it. Null and "" count as absent. */
export function parseRequestLogQuery(body: unknown = {}): RequestLogQuery | string {
  if (typeof body !== "object" || body === null || Array.isArray(body)) return "The query must be a JSON object.";
  const members = Object.entries(body).filter(([, value]) => (value ?? "") !== "");
  return (
    members.map(([name, value]) => problemOf(name, value)).find((problem) => problem !== undefined) ??
    Object.fromEntries(members)
  );
}

function problemOf(name: string, value: unknown): string | undefined {
  const unless = (isValid: boolean, what: string) => (isValid ? undefined : `"${name}" must be ${what}.`);
  switch (name) {
    case "from":
    case "to":
      return unless(Number.isFinite(value), "a time in milliseconds since 1970");
    case "table":
    case "operation":
    case "client":
      return unless(typeof value === "string" && value.length <= 4096, "a string of at most 4096 characters");
    case "outcome":
    case "order":
      return unless(choicesByMember[name]!.includes(value), `one of ${choicesByMember[name]!.join(", ")}`);
    case "limit":
      return unless(
        Number.isInteger(value) && Number(value) >= 0 && Number(value) <= listedMax,
        `a whole number from 0 to ${listedMax}`,
      );
    default:
      return "The members of a query are from, to, table, operation, outcome, client, order and limit.";
  }
}

/** Sorts the requests in place in the query's order, and returns as many as it asks for. */
export function firstInOrder<Request extends { readonly began: number; readonly ended: number }>(
  requests: Request[],
  { order, limit = listedDefault }: RequestLogQuery,
): Request[] {
  const rank = ({ began, ended }: Request): number => (order === "slowest" ? ended - began : ended);
  return requests.sort((left, right) => rank(right) - rank(left)).slice(0, limit);
}

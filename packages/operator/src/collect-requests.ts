// Reads the records that all routers of a cluster keep of the requests they answered, for drills. It can also ask the
// routers to keep whole requests for a while and not only outlines (request-record.ts).
import type { FetchJson } from "./http.ts";
import { stringAt } from "./json-fields.ts";
import type { Member } from "./members.ts";
import type { RecordDetail, RecordedRequests } from "./request-record.ts";

export interface RecordSources {
  readonly routers: readonly Pick<Member, "name" | "http">[];
  readonly timeoutMs: number;
}

/** A router may leave the rest for the next question. */
const requestsMax = 10_000;

/** `after`: by the router's name, the last request that is known. Routers that do not answer are left out. */
export async function collectRequests(
  fetchJson: FetchJson, { routers, timeoutMs }: RecordSources, after: Readonly<Record<string, number>>,
): Promise<readonly RecordedRequests[]> {
  const replies = await Promise.all(routers.map(({ name, http }) =>
    fetchJson(`http://${http}/requests?after=${after[name] ?? 0}&limit=${requestsMax}`, { timeoutMs })));
  return replies.flatMap((reply) =>
    reply.kind === "reply" && reply.status === 200 ? [reply.body as RecordedRequests] : []);
}

/** Sentences on the routers that did not do it. */
export async function keepRequests(
  fetchJson: FetchJson, { routers, timeoutMs }: RecordSources, detail: RecordDetail, forMs: number,
): Promise<readonly string[]> {
  const problems = await Promise.all(routers.map(async ({ name, http }) => {
    const url = `http://${http}/requests?detail=${detail}&forMs=${Math.round(forMs)}`;
    const reply = await fetchJson(url, { method: "POST", body: {}, timeoutMs });
    if (reply.kind === "unreachable") return `${name} does not answer: ${reply.reason}.`;
    return reply.status === 200 ? undefined : `${name}: ${stringAt(reply.body, "error") ?? reply.status}`;
  }));
  return problems.filter((problem) => problem !== undefined);
}

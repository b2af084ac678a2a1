// Sends one request to every host agent (the supervisor of a machine's processes). All fault routes use it, because the
// processes of one zone can belong to several agents: under Docker Compose, every container has its own.
import type { FetchJson, FetchOptions } from "./http.ts";
import { stringAt } from "./json-fields.ts";

export interface AgentResponses {
  /** The bodies of the successful responses. */
  readonly replies: readonly unknown[];
  /** One message for each agent that was unreachable or returned an error. */
  readonly problems: readonly string[];
}

/** Collects the responses. An agent that owns none of the affected processes returns 404, which is ignored. */
export async function askAgents(
  fetchJson: FetchJson,
  { agents, timeoutMs }: { readonly agents: readonly string[]; readonly timeoutMs: number },
  {
    path,
    ...request
  }: Pick<FetchOptions, "body" | "headers"> & { readonly method: "GET" | "POST"; readonly path: string },
): Promise<AgentResponses> {
  const replies: unknown[] = [];
  const problems: string[] = [];
  await Promise.all(
    agents.map(async (agent) => {
      const result = await fetchJson(`http://${agent}${path}`, { ...request, timeoutMs });
      if (result.kind === "unreachable") problems.push(`The agent at ${agent} does not respond: ${result.reason}.`);
      else if (result.status === 200) replies.push(result.body);
      else if (result.status !== 404) {
        problems.push(`The agent at ${agent}: ${stringAt(result.body, "error") ?? result.status}`);
      }
    }),
  );
  return { replies, problems };
}

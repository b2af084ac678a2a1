// Finds a storage node to which an operator's wish can be handed. Any of them passes it on, so it goes to the first
// that says it is well, and to no other after that: one that falls silent may have passed the wish on already.
import type { FetchJson } from "./http.ts";
import type { Member } from "./members.ts";

export async function firstHealthy(
  fetchJson: FetchJson, { nodes, healthTimeoutMs }: {
    readonly nodes: readonly Member[];
    /** Time limit for a node to say that it is well. */
    readonly healthTimeoutMs: number;
  },
): Promise<Member | undefined> {
  const checks = nodes.map(async (node) => {
    const result = await fetchJson(`http://${node.http}/health`, { timeoutMs: healthTimeoutMs });
    if (result.kind === "reply" && result.status === 200) return node;
    throw new Error(`${node.name} is not well`);
  });
  return Promise.any(checks).catch(() => undefined);
}

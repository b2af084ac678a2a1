// Asks the leader of a partition to hand over to another node, as a drill does before it takes that node's zone away.
// The request only starts the transfer, and the status shows whether it has succeeded.
import { failure, relayed, type FetchJson, type Reply } from "../http.ts";
import type { Member } from "../members.ts";

export interface LeaderMove {
  readonly partition: number;
  /** The name of the node that leads it. */
  readonly from: string;
  /** The number of the node that is to lead it. */
  readonly to: number;
}

export async function moveLeader(
  fetchJson: FetchJson,
  { nodes, timeoutMs }: { readonly nodes: readonly Member[]; readonly timeoutMs: number },
  { partition, from, to }: LeaderMove,
): Promise<Reply<Readonly<Record<string, never>>>> {
  const leader = nodes.find(({ name }) => name === from);
  if (leader === undefined) return failure(400, `There is no node ${from}.`);
  const url = `http://${leader.http}/move-leader?partition=${partition}&to=${to}`;
  const result = await fetchJson(url, { method: "POST", timeoutMs });
  if (result.kind === "reply") return relayed(result);
  return failure(502, `${leader.name} does not respond: ${result.reason}.`);
}

// Asks the leader of a partition to hand over to another node, as a drill does before it takes that node's zone away.
// The request only starts the transfer, and the status shows whether it has succeeded.
import { failure, type FetchJson, type HttpReply } from "../http.ts";
import { numberAt, stringAt } from "../json-fields.ts";
import type { Member } from "../members.ts";

export interface LeaderMove {
  readonly partition: number;
  /** The name of the node that leads it. */
  readonly from: string;
  /** The number of the node that is to lead it. */
  readonly to: number;
}

/** `body` is a `LeaderMove`. */
export async function moveLeader(
  fetchJson: FetchJson,
  { nodes, timeoutMs }: { readonly nodes: readonly Member[]; readonly timeoutMs: number },
  body: unknown,
): Promise<HttpReply> {
  const [partition, to] = [numberAt(body, "partition"), numberAt(body, "to")];
  const leader = nodes.find(({ name }) => name === stringAt(body, "from"));
  if (partition === null || to === null || leader === undefined) {
    return failure(400, 'The body must be like { "partition": 3, "from": "node-1", "to": 2 }.');
  }
  const url = `http://${leader.http}/move-leader?partition=${partition}&to=${to}`;
  const result = await fetchJson(url, { method: "POST", timeoutMs });
  if (result.kind === "reply") return { status: result.status, body: result.body };
  return failure(502, `${leader.name} does not respond: ${result.reason}.`);
}

// Asks the cluster to drain a node, to use it again or to forget it, and how many copies each node has. The storage
// nodes' routes are described in services/storage-node/src/ask-for-node.ts.
import { firstHealthy } from "./first-healthy.ts";
import { failure, type FetchJson, type HttpReply } from "./http.ts";
import type { Member } from "./members.ts";

export interface NodeSources {
  readonly nodes: readonly Member[];
  readonly healthTimeoutMs: number;
  /** Longer than a node waits for the control plane. */
  readonly timeoutMs: number;
}

export interface NodeActionBody {
  readonly name?: unknown;
  readonly wish?: unknown;
}

const silence = failure(502, "No storage node answers.");

/** 200 with the node's name and state, or one sentence. */
export async function requestNodeAction(
  fetchJson: FetchJson, sources: NodeSources, { name, wish }: NodeActionBody,
): Promise<HttpReply> {
  if (typeof name !== "string" || typeof wish !== "string") {
    return failure(400, 'Say { "name": "node-2", "wish": "drain" }.');
  }
  const query = new URLSearchParams({ name, wish });
  const others = sources.nodes.filter((node) => node.name !== name);
  // One that is to be removed may not live to answer.
  const node = await firstHealthy(fetchJson, { ...sources, nodes: others }) ?? await firstHealthy(fetchJson, sources);
  if (node === undefined) return silence;
  const { timeoutMs } = sources;
  const result = await fetchJson(`http://${node.http}/nodes?${query.toString()}`, { method: "POST", timeoutMs });
  if (result.kind === "reply") return { status: result.status, body: result.body };
  return failure(502, `${node.name} fell silent (${result.reason}); it may have passed the wish on.`);
}

/** 200 with `{ nodes: [{ name, zone, state, copies, moving, holdsControl }] }`, by the map of some node. */
export async function listCopies(fetchJson: FetchJson, sources: NodeSources): Promise<HttpReply> {
  const node = await firstHealthy(fetchJson, sources);
  if (node === undefined) return silence;
  const result = await fetchJson(`http://${node.http}/nodes`, { timeoutMs: sources.timeoutMs });
  if (result.kind === "reply") return { status: result.status, body: result.body };
  return failure(502, `${node.name} fell silent: ${result.reason}.`);
}

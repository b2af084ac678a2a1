// Asks the cluster to split a partition. It asks through one storage node only: one that falls silent may have passed
// the request on already, and through a second node the partition would be split again.
import { firstHealthy } from "./first-healthy.ts";
import { failure, type FetchJson, type HttpReply } from "./http.ts";
import type { Member } from "./members.ts";

export interface SplitOptions {
  readonly nodes: readonly Member[];
  readonly partition: unknown;
  /** First token of the second half, or its beginning; the middle of the partition when null or undefined. */
  readonly at: unknown;
  /** Time limit for a node to say that it is well. */
  readonly healthTimeoutMs: number;
  /** Time limit for the split itself, longer than a node waits for the control plane. */
  readonly timeoutMs: number;
}

/** 200 with the numbers of both halves and the token between, or one sentence. */
export async function splitPartition(fetchJson: FetchJson, options: SplitOptions): Promise<HttpReply> {
  const { partition, at, timeoutMs } = options;
  if (!Number.isSafeInteger(partition)) return failure(400, 'Say which partition: { "partition": 7 }.');
  if (at !== undefined && at !== null && typeof at !== "string") return failure(400, "A token is a text.");
  const node = await firstHealthy(fetchJson, options);
  if (node === undefined) return failure(502, "No storage node answers.");
  const where = typeof at === "string" ? `&at=${encodeURIComponent(at)}` : "";
  const url = `http://${node.http}/split?partition=${partition}${where}`;
  const result = await fetchJson(url, { method: "POST", timeoutMs });
  if (result.kind === "reply") return { status: result.status, body: result.body };
  return failure(502, `${node.name} fell silent (${result.reason}); the status tells whether it passed that on.`);
}

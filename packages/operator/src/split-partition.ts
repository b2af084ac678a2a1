// Asks the cluster to split a partition. The request goes to one storage node only: one that stops responding may have
// forwarded it already, and a retry through a second node would split the partition again.
import { firstHealthy } from "./first-healthy.ts";
import { failure, relayed, type FetchJson, type Reply } from "./http.ts";
import type { Member } from "./members.ts";

export interface SplitOptions {
  readonly nodes: readonly Member[];
  readonly partition: number;
  /** The first token (key hash) of the second half, or a prefix of it. The default is the middle of the partition. */
  readonly at?: string | undefined;
  /** The timeout of a node's health check. */
  readonly healthTimeoutMs: number;
  /** The timeout of the split. It must be longer than a node waits for the control plane. */
  readonly timeoutMs: number;
}

export interface SplitReply {
  readonly partition: number;
  readonly child: number;
  readonly at: string;
  /** Whether a split was in progress before, perhaps at another token. */
  readonly already: boolean;
}

/** Returns 200 with the numbers of both halves and the token between them, or an error message. */
export async function splitPartition(fetchJson: FetchJson, options: SplitOptions): Promise<Reply<SplitReply>> {
  const { partition, at, timeoutMs } = options;
  const node = await firstHealthy(fetchJson, options);
  if (node === undefined) return failure(502, "No storage node responds.");
  const where = at === undefined ? "" : `&at=${encodeURIComponent(at)}`;
  const url = `http://${node.http}/split?partition=${partition}${where}`;
  const result = await fetchJson(url, { method: "POST", timeoutMs });
  if (result.kind === "reply") return relayed(result);
  return failure(502, `${node.name} stopped responding (${result.reason}); the status shows whether it was split.`);
}

// Assigns a shard to one of several workers by rendezvous hashing: each worker has a hash for the shard, and the
// highest wins. All workers agree without communicating. When a worker joins or leaves, only the shards that it wins or
// held move.
import { hash } from "node:crypto";

/** Returns undefined if there is no worker. */
export function chooseWorker(workers: readonly string[], shard: string): string | undefined {
  let [best, highest]: [string | undefined, string] = [undefined, ""];
  for (const worker of workers) {
    const weight = hash("sha1", `${worker}\n${shard}`, "hex");
    if (best === undefined || weight > highest) [best, highest] = [worker, weight];
  }
  return best;
}

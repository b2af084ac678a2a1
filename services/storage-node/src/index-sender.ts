// Sends changes from the partitions on this node to the partitions of global secondary indexes. It finds them in this
// node's copy of the cluster map, and their leaders as for all commands (packages/cluster, dispatch.ts). A batch
// without a response times out; the index queue then consults the map again and retries it (packages/partition,
// index-queue.ts).
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { BatchDispatcher } from "@azimuth/cluster/delivery/dispatch.ts";
import { hasOutdatedNode, packedQueueVersion } from "@azimuth/cluster/map/key-splits.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { IndexDeps } from "@azimuth/partition/deps.ts";
import { indexWriteMethod } from "@azimuth/partition/indexes/index-writes.ts";
import { encodeBody } from "@azimuth/rpc/body-codec.ts";
import type { IndexLag } from "./index-lag.ts";

/** The time for a batch. It doubles after each failure, because a busy partition would otherwise get only copies. */
const deadlineMs = 1500;
const deadlineMsMax = 12_000;

export interface IndexSenderDeps {
  readonly clock: Clock;
  readonly dispatcher: BatchDispatcher;
  /** The map that the dispatcher follows. */
  readonly routes: MapFollower;
  /** Delays batches for fault injection; nothing is delayed if absent. */
  readonly lag?: IndexLag | undefined;
}

export function createIndexSender({ clock, dispatcher, routes, lag }: IndexSenderDeps): IndexDeps {
  const longerMsByPartition = new Map<number, number>();
  return {
    locate: (indexId, token, key) => routes.partitionFor(indexId, token, key)?.partition,
    mayPack: () => !hasOutdatedNode(routes.nodes(), packedQueueVersion),
    deliver(partition, command, done) {
      const batch = { partition, method: indexWriteMethod, body: encodeBody(command) };
      const withinMs = longerMsByPartition.get(partition) ?? deadlineMs;
      const send = (): void =>
        dispatcher.batch(batch, clock.now() + withinMs, (result) => {
          if (result.kind === "unavailable") longerMsByPartition.set(partition, Math.min(deadlineMsMax, 2 * withinMs));
          else longerMsByPartition.delete(partition);
          if (result.kind === "ok") done(true, Number(result.outcome["pauseMs"] ?? 0));
          else done(false);
        });
      if (lag === undefined) send();
      else lag.hold(send);
    },
  };
}

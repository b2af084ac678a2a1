// The protocol that distributes the cluster map to all processes, and its server; map-watch-client.ts is the client. A
// watcher sends a request (method "watch", body WatchRequest) to any process that holds a replica of the control plane
// (Raft group 0). It receives a MapDelta with everything above its revision, and from then on a notice (topic "map",
// body MapDelta) whenever the map changes there. A broken connection ends the watch, and so does inactivity: the
// watcher repeats its request every few seconds, there or elsewhere. A replica that lags behind the watcher sends
// nothing until it has caught up.
//
// Any other process that has a map responds "elsewhere", with its whole map if that is newer than the watcher's. So a
// process that knows only the cluster's initial nodes finds group 0 even if none of them holds it any more.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { AccountEntry, ClusterMap, CredentialRecord, NodeRecord, PartitionRecord } from "./cluster-map.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { decodeShaped, expectShape } from "@azimuth/rpc/body-codec.ts";

export const watchMethod = "watch";
export const mapTopic = "map";

export interface WatchRequest {
  /** The revision that the watcher has, or 0 if it has no map. */
  readonly since: number;
}

export interface MapDelta {
  readonly clusterId: string;
  /** The map's revision once this delta is applied. */
  readonly revision: number;
  /** The base revision: the delta applies to any map at this revision or above. It is 0 when `full` is set. */
  readonly since: number;
  /** True if the delta is the whole map, so that anything not listed does not exist. */
  readonly full: boolean;
  readonly nextTable: number;
  readonly nextPartition: number;
  readonly isArchiveEncrypted?: boolean;
  readonly control: PartitionRecord | undefined;
  readonly nodes: readonly NodeRecord[];
  readonly tables: readonly TableDefinition[];
  readonly partitions: readonly PartitionRecord[];
  readonly credentials: readonly CredentialRecord[];
  readonly account?: readonly AccountEntry[];
  readonly deleted: {
    readonly nodes: readonly number[];
    readonly tables: readonly number[];
    readonly partitions: readonly number[];
    readonly credentials: readonly string[];
    readonly account?: readonly string[];
  };
}

/** Throws unless the body, which is forwarded unchanged, has the shape of a MapDelta. */
export function expectMapDelta(body: Uint8Array): void {
  const lists = { nodes: "list", tables: "list", partitions: "list", credentials: "list" } as const;
  const shape = { clusterId: "string", revision: "number", since: "number", deleted: "object", ...lists } as const;
  expectShape(decodeShaped<MapDelta>(body, shape).deleted, lists);
}

/** Returns the map as a delta that applies to any older copy. */
export function wholeMap(map: ClusterMap): MapDelta {
  return { ...map, since: 0, full: true, deleted: { nodes: [], tables: [], partitions: [], credentials: [] } };
}

export interface MapSource {
  map(): ClusterMap;
  /** Returns the changes above `revision`, or undefined if there are none. */
  changesSince(revision: number): MapDelta | undefined;
  subscribe(listener: () => void): () => void;
}

export interface WatchServer {
  /** Registers or renews a watcher, and returns the changes that it lacks, if any. */
  add(watcher: string, since: number): MapDelta | undefined;
  remove(watcher: string): void;
  close(): void;
}

/** The time after its last request at which a watcher is assumed to have moved to another process. */
const watchLastsMs = 10_000;

interface Watcher {
  /** The revision up to which the watcher has been sent the map. */
  sent: number;
  askedAt: number;
}

/** Creates the server, which tracks what each watcher has been sent and sends the rest on every change. */
export function createWatchServer(
  clock: Pick<Clock, "now">,
  source: MapSource,
  send: (watcher: string, delta: MapDelta) => void,
): WatchServer {
  const watcherByName = new Map<string, Watcher>();
  const unsubscribe = source.subscribe(() => {
    for (const [name, watcher] of watcherByName) {
      if (clock.now() - watcher.askedAt >= watchLastsMs) {
        watcherByName.delete(name);
        continue;
      }
      const delta = source.changesSince(watcher.sent);
      if (delta === undefined) continue;
      watcher.sent = delta.revision;
      send(name, delta);
    }
  });
  return {
    add(name, since) {
      const delta = source.changesSince(since);
      watcherByName.set(name, { sent: delta?.revision ?? since, askedAt: clock.now() });
      return delta;
    },
    remove: (name) => void watcherByName.delete(name),
    close() {
      unsubscribe();
      watcherByName.clear();
    },
  };
}

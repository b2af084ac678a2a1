// The protocol by which the cluster map reaches all processes, and its serving side; map-watch-client.ts is the other
// side. A watcher sends a request (method "watch", body WatchRequest) to any process that holds a replica of group 0,
// gets a MapDelta with everything above the revision it has, and from then on a notice (topic "map", body MapDelta)
// whenever the map changes there. A broken connection ends the watch, and so does silence: the watcher asks again
// every few seconds, there or elsewhere. A replica that lags behind the watcher has nothing to say yet.
//
// Any other process that has a map answers "elsewhere" with all of it, if it is newer than the watcher's. So a
// process that knows only the founding nodes finds group 0 even if none of them holds it any more.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { AccountEntry, ClusterMap, CredentialRecord, NodeRecord, PartitionRecord } from "./cluster-map.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { decodeShaped, expectShape } from "@azimuth/rpc/body-codec.ts";

export const watchMethod = "watch";
export const mapTopic = "map";

export interface WatchRequest {
  /** Revision that the watcher has; 0 when it has nothing. */
  readonly since: number;
}

export interface MapDelta {
  readonly clusterId: string;
  /** The map's revision once this is applied. */
  readonly revision: number;
  /** What the delta starts from: it applies to any map at this revision or above. 0 when `full`. */
  readonly since: number;
  /** Everything: what is not listed does not exist. */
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

/** Throws unless the body, which travels on as it is, looks like a change of the map. */
export function expectMapDelta(body: Uint8Array): void {
  const lists = { nodes: "list", tables: "list", partitions: "list", credentials: "list" } as const;
  const shape = { clusterId: "string", revision: "number", since: "number", deleted: "object", ...lists } as const;
  expectShape(decodeShaped<MapDelta>(body, shape).deleted, lists);
}

/** A copy of the map as a delta that applies to any older one. */
export function wholeMap(map: ClusterMap): MapDelta {
  return { ...map, since: 0, full: true, deleted: { nodes: [], tables: [], partitions: [], credentials: [] } };
}

export interface MapSource {
  map(): ClusterMap;
  /** Undefined when there is nothing above `revision`. */
  changesSince(revision: number): MapDelta | undefined;
  subscribe(listener: () => void): () => void;
}

export interface WatchServer {
  /** Registers a watcher (again) and returns what it lacks, if anything. */
  add(watcher: string, since: number): MapDelta | undefined;
  remove(watcher: string): void;
  close(): void;
}

/** A watcher that has not asked for so long watches another process by now. */
const watchLastsMs = 10_000;

interface Watcher {
  /** Revision up to which it has been sent the map. */
  sent: number;
  askedAt: number;
}

/** Remembers what each watcher has been sent and sends the rest on every change. */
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

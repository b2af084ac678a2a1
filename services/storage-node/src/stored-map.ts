// The last cluster map this node has seen, on its disk: with it a restarted node serves its partitions while the
// control plane is unavailable.
import { fromUtf8, utf8 } from "@azimuth/foundation/bytes.ts";
import type { ClusterMap } from "@azimuth/cluster/map/cluster-map.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { wholeMap } from "@azimuth/cluster/map/watch.ts";
import type { Files } from "@azimuth/storage/files.ts";

const fileName = "map.json";

export function saveMap(files: Files, map: ClusterMap): void {
  files.writeAtomically(fileName, utf8(JSON.stringify(map)));
}

/** Loads the stored map, if there is one, into an empty follower. */
export function loadMap(files: Files, follower: MapFollower): void {
  const stored = files.readWhole(fileName);
  if (stored === undefined) return;
  follower.applyDelta(wholeMap(JSON.parse(fromUtf8(stored)) as ClusterMap));
}

// The last cluster map this node has seen, on its disk: with it a restarted node serves its partitions while the
// control plane is unavailable.
//
// The map changes every few seconds while a table is archived, and a sync on a busy disk can outlast an election
// timeout. It is therefore saved in the background, and a crash may lose the last changes, as if they had not arrived.
// Only the node's set of replicas must never be ahead of the stored map: `flush` precedes each change of that set.
import { fromUtf8, utf8 } from "@azimuth/foundation/bytes.ts";
import type { ClusterMap } from "@azimuth/cluster/map/cluster-map.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { wholeMap } from "@azimuth/cluster/map/watch.ts";
import type { Files } from "@azimuth/storage/files.ts";

const fileName = "map.json";

export class StoredMap {
  readonly #files: Files;
  readonly #follower: MapFollower;
  #durableRevision = 0;
  #isWriting = false;
  readonly #waiting: (() => void)[] = [];

  constructor(files: Files, follower: MapFollower) {
    this.#files = files;
    this.#follower = follower;
  }

  /** Loads the stored map, if there is one, into the empty follower. */
  load(): void {
    const stored = this.#files.readWhole(fileName);
    if (stored === undefined) return;
    this.#follower.applyDelta(wholeMap(JSON.parse(fromUtf8(stored)) as ClusterMap));
    this.#durableRevision = this.#follower.revision;
  }

  /** Saves the follower's map in the background. The changes during one write are saved together by the next. */
  saveSoon(): void {
    const { revision } = this.#follower;
    if (this.#isWriting || revision <= this.#durableRevision) return;
    this.#isWriting = true;
    this.#files.writeInBackground(fileName, this.#encode(), (error) => {
      this.#isWriting = false;
      // After an error, `Files` ends the process.
      if (error === undefined) {
        this.#durableRevision = Math.max(this.#durableRevision, revision);
        this.saveSoon();
      }
      if (!this.#isWriting) for (const done of this.#waiting.splice(0)) done();
    });
  }

  /** Returns when the follower's map is durable. It blocks the event loop unless the map already is. */
  flush(): void {
    const { revision } = this.#follower;
    if (revision <= this.#durableRevision) return;
    this.#files.writeAtomically(fileName, this.#encode());
    this.#durableRevision = revision;
  }

  /** Calls `done` when no write is in flight. */
  whenIdle(done: () => void): void {
    if (this.#isWriting) this.#waiting.push(done);
    else done();
  }

  #encode(): Uint8Array {
    return utf8(JSON.stringify(this.#follower.map()));
  }
}

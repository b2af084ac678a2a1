// Keeps the routers' metrics in the archive while the table $metrics does not exist. That table is a partition of its
// own, with elections and events, which should not appear in the middle of a user's first experiments.
//
// An object is deleted only after its minutes are in the table. Any router may move it, also at the same time as
// another, because both write the same items. An object that the cluster key does not open is left where it is,
// because the fault may be in this router's key.
import { clusterOfMetricsKey, metricsKey, metricsPrefix } from "@azimuth/archive/metrics-names.ts";
import { ArchiveDamage, readWhole, type ObjectStore } from "@azimuth/archive/object-store.ts";
import { fromUtf8, utf8 } from "@azimuth/foundation/bytes.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";

/** One minute of one process, as the texts of its items. One without parts is the mark of an open minute. */
export interface PackedMinute {
  readonly minute: number;
  readonly process: string;
  readonly parts: readonly string[];
}

interface Deps {
  readonly store: ObjectStore;
  readonly log: Logger;
  /** Several clusters can use one archive. */
  readonly clusterId: () => string;
}

/** The first CloudWatch request waits until this many objects have been moved. */
export const objectsMax = 180;
const objectsAtOnce = 8;

export class ArchivedMinutes {
  readonly #deps: Deps;
  readonly #unreadableKeys = new Set<string>();
  #mayHaveObjects = true;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Writes minutes of one process as one object. Returns false, and writes nothing, if there are too many objects. */
  async add(minutes: readonly PackedMinute[]): Promise<boolean> {
    const last = minutes.at(-1);
    if (last === undefined) return true;
    if ((await this.#keys()).length >= objectsMax) return false;
    // A process has one object for its latest mark, which must not replace data.
    const key = metricsKey(this.#deps.clusterId(), last.parts.length === 0 ? 0 : last.minute, last.process);
    await this.#deps.store.put(key, utf8(JSON.stringify(minutes)));
    this.#mayHaveObjects = true;
    return true;
  }

  /** Passes the minutes of all processes to `write`, and deletes them. After a success, later calls cost nothing. */
  async moveTo(write: (minute: PackedMinute) => Promise<void>): Promise<void> {
    if (!this.#mayHaveObjects) return;
    const keys = await this.#keys();
    const move = async (key: string): Promise<void> => {
      try {
        for (const minute of await this.#read(key)) await write(minute);
        await this.#deps.store.delete(key);
      } catch (error) {
        if (!(error instanceof ArchiveDamage)) throw error;
        this.#unreadableKeys.add(key);
        this.#deps.log.warn("a file of metrics is skipped", { error: error.message });
      }
    };
    for (let at = 0; at < keys.length; at += objectsAtOnce) {
      await Promise.all(keys.slice(at, at + objectsAtOnce).map(move));
    }
    this.#mayHaveObjects = keys.length > 0;
  }

  async #read(key: string): Promise<readonly PackedMinute[]> {
    const content = await readWhole(this.#deps.store, key);
    if (content === undefined) return [];
    try {
      const minutes = JSON.parse(fromUtf8(content)) as readonly PackedMinute[];
      for (const { parts } of minutes) for (const part of parts) JSON.parse(part);
      return minutes;
    } catch {
      this.#deps.log.warn("a damaged file of metrics is dropped", { key });
      return [];
    }
  }

  async #keys(): Promise<readonly string[]> {
    const keys: string[] = [];
    for await (const { key } of this.#deps.store.list(metricsPrefix(this.#deps.clusterId()))) {
      if (clusterOfMetricsKey(key) !== undefined && !this.#unreadableKeys.has(key)) keys.push(key);
    }
    return keys;
  }
}

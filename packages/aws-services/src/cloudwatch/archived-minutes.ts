// Keeps the routers' metrics in the archive while the table $metrics does not exist. That table is a partition of its
// own, with elections and events, which should not appear in the middle of a user's first experiments.
//
// An object is deleted only after its minutes are in the table. Any router may move it, also at the same time as
// another, because both write the same items.
import { readWhole, type ObjectStore } from "@azimuth/archive/object-store.ts";
import { fromUtf8, utf8 } from "@azimuth/foundation/bytes.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";

/** One minute of one process, as the texts of its items. */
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
  #mayHaveObjects = true;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Writes minutes of one process as one object. Returns false, and writes nothing, if there are too many objects. */
  async add(minutes: readonly PackedMinute[]): Promise<boolean> {
    const last = minutes.at(-1);
    if (last === undefined) return true;
    if ((await this.#keys()).length >= objectsMax) return false;
    const name = `${last.minute}-${last.process.replaceAll(/[^\w.-]/g, "-")}.json`;
    await this.#deps.store.put(this.#prefix() + name, utf8(JSON.stringify(minutes)));
    this.#mayHaveObjects = true;
    return true;
  }

  /** Passes the minutes of all processes to `write`, and deletes them. After a success, later calls cost nothing. */
  async moveTo(write: (minute: PackedMinute) => Promise<void>): Promise<void> {
    if (!this.#mayHaveObjects) return;
    const keys = await this.#keys();
    const move = async (key: string): Promise<void> => {
      for (const minute of await this.#read(key)) await write(minute);
      await this.#deps.store.delete(key);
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
    for await (const { key } of this.#deps.store.list(this.#prefix())) {
      if (/\/\d+-[\w.-]+\.json$/.test(key)) keys.push(key);
    }
    return keys;
  }

  #prefix(): string {
    return `metrics/${this.#deps.clusterId()}/`;
  }
}

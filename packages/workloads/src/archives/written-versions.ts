// Records when versions of items were written, and computes which of them a strongly consistent read at a given time
// could have returned. Each key has one writer, which waits for each response before its next write. A write takes
// effect between its call and its response; one without a response at any time after its call. Rejected writes are
// ignored.
//
// Wall clocks may be wrong, so the cluster knows a point in time only within their error.

/** An item's version; undefined if the item is absent. */
export type Version = number | undefined;

interface Write {
  readonly version: Version;
  readonly calledAt: number;
  /** The time of the response; Infinity if there was none. */
  respondedAt: number;
}

/** The largest offsets of any clock, ahead and behind. */
export interface ClockError {
  readonly aheadMs: number;
  readonly behindMs: number;
}

export class WrittenVersions {
  readonly #writesByKey = new Map<string, Write[]>();

  /**
   * Records a write. Call the result with the time of the response, if one comes. Times are milliseconds since 1970.
   */
  begin(key: string, version: Version, calledAt: number): (respondedAt: number | "refused") => void {
    const writes = this.#writesByKey.get(key) ?? [];
    this.#writesByKey.set(key, writes);
    const write: Write = { version, calledAt, respondedAt: Infinity };
    writes.push(write);
    return (respondedAt) => {
      if (respondedAt === "refused") writes.splice(writes.indexOf(write), 1);
      else write.respondedAt = respondedAt;
    };
  }

  /** Returns the versions that a strongly consistent read at `timestamp` could have returned. */
  possibleAt(key: string, timestamp: number, { aheadMs, behindMs }: ClockError): readonly Version[] {
    const begun = (this.#writesByKey.get(key) ?? []).filter(({ calledAt }) => calledAt - behindMs <= timestamp);
    const last = begun.findLastIndex(({ respondedAt }) => respondedAt + aheadMs <= timestamp);
    const possible = begun.filter(({ respondedAt }, position) => position >= last || respondedAt === Infinity);
    return [...new Set([...(last < 0 ? [undefined] : []), ...possible.map(({ version }) => version)])];
  }

  /** Returns a message for each item whose version is impossible at `timestamp`. */
  problemsAt(timestamp: number, found: ReadonlyMap<string, Version>, error: ClockError): readonly string[] {
    const keys = new Set([...this.#writesByKey.keys(), ...found.keys()]);
    return [...keys].flatMap((key) => {
      const possible = this.possibleAt(key, timestamp, error);
      if (possible.includes(found.get(key))) return [];
      const expected = possible.map(versionText).join(" or ");
      return [`as of ${timestamp} ${key} has ${versionText(found.get(key))}, and not ${expected}`];
    });
  }
}

function versionText(version: Version): string {
  return version === undefined ? "nothing" : `version ${version}`;
}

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
  answeredAt: number;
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
  begin(key: string, version: Version, calledAt: number): (answeredAt: number | "refused") => void {
    const writes = this.#writesByKey.get(key) ?? [];
    this.#writesByKey.set(key, writes);
    const write: Write = { version, calledAt, answeredAt: Infinity };
    writes.push(write);
    return (answeredAt) => {
      if (answeredAt === "refused") writes.splice(writes.indexOf(write), 1);
      else write.answeredAt = answeredAt;
    };
  }

  /** Returns the versions that a strongly consistent read at `moment` could have returned. */
  possibleAt(key: string, moment: number, { aheadMs, behindMs }: ClockError): readonly Version[] {
    const begun = (this.#writesByKey.get(key) ?? []).filter(({ calledAt }) => calledAt - behindMs <= moment);
    const last = begun.findLastIndex(({ answeredAt }) => answeredAt + aheadMs <= moment);
    const possible = begun.filter(({ answeredAt }, position) => position >= last || answeredAt === Infinity);
    return [...new Set([...(last < 0 ? [undefined] : []), ...possible.map(({ version }) => version)])];
  }

  /** Returns a message for each item whose version is impossible at `moment`. */
  problemsAt(moment: number, found: ReadonlyMap<string, Version>, error: ClockError): readonly string[] {
    const keys = new Set([...this.#writesByKey.keys(), ...found.keys()]);
    return [...keys].flatMap((key) => {
      const possible = this.possibleAt(key, moment, error);
      if (possible.includes(found.get(key))) return [];
      return [`as of ${moment} ${key} has ${told(found.get(key))}, and not ${possible.map(told).join(" or ")}`];
    });
  }
}

function told(version: Version): string {
  return version === undefined ? "nothing" : `version ${version}`;
}

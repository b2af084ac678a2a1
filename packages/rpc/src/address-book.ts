// A DNS cache for connections that are reopened often. The system's lookup blocks one of the few threads that also
// write and sync files, for ten seconds or more during a network partition. So the whole process runs one lookup at a
// time, and one more for the names that failed last, so that hosts that are gone do not delay the others. A name that
// was resolved before is served from the cache, while a new lookup is queued. A caller may wait a moment for that
// lookup, because the old address of a host that moved can be silent, and cost a whole timeout.
import { lookup as systemLookup } from "node:dns";
import { isIP } from "node:net";
import type { Clock } from "@azimuth/foundation/clock.ts";

/**
 * Resolves a host name. It calls `done` once and asynchronously, with undefined if the name is unknown or the lookup
 * fails.
 */
export type Lookup = (host: string, done: (address: string | undefined) => void) => void;

export interface AddressBook {
  /** Calls `done` once: immediately for a known address, otherwise after a lookup. */
  find(host: string, done: (address: string | undefined) => void): void;
  /** Calls `done` once, after a lookup. It gets the known address if that fails or takes longer than `waitMs`. */
  findCurrent(
    host: string,
    options: { readonly clock: Clock; readonly waitMs: number },
    done: (address: string | undefined) => void,
  ): void;
}

/** The hosts to look up, each with its waiting callbacks. The lookup of the first is in progress. */
type Queue = Map<string, Set<(address: string | undefined) => void>>;

const lookupBySystem: Lookup = (host, done) =>
  systemLookup(host, { order: "ipv4first" }, (error, address) => done(error === null ? address : undefined));

export function createAddressBook(lookup: Lookup = lookupBySystem): AddressBook {
  const known = new Map<string, string>();
  /** The hosts whose last lookup failed. */
  const failed = new Set<string>();
  const [ordinary, repeated]: readonly [Queue, Queue] = [new Map(), new Map()];
  // A host changes its queue only at the end of its lookup, when it is in neither.
  const queueOf = (host: string): Queue => (failed.has(host) ? repeated : ordinary);

  const lookUpFirst = (queue: Queue): void => {
    const [host] = queue.keys();
    if (host === undefined) return;
    lookup(host, (address) => {
      if (address === undefined) failed.add(host);
      else {
        failed.delete(host);
        known.set(host, address);
      }
      const waiting = queue.get(host) ?? [];
      queue.delete(host);
      lookUpFirst(queue);
      for (const done of waiting) done(address);
    });
  };

  const lookUp = (host: string, done?: (address: string | undefined) => void): void => {
    const queue = queueOf(host);
    const isIdle = queue.size === 0;
    const waiting = queue.get(host) ?? new Set();
    if (done !== undefined) waiting.add(done);
    queue.set(host, waiting);
    if (isIdle) lookUpFirst(queue);
  };

  return {
    find(host, done) {
      if (isIP(host) !== 0) return done(host);
      const address = known.get(host);
      if (address === undefined) return lookUp(host, (found) => done(found));
      lookUp(host);
      done(address);
    },
    findCurrent(host, { clock, waitMs }, done) {
      if (!known.has(host)) return this.find(host, done);
      const finish = (): void => {
        timer.cancel();
        queueOf(host).get(host)?.delete(finish);
        done(known.get(host));
      };
      const timer = clock.after(waitMs, finish);
      lookUp(host, finish);
    },
  };
}

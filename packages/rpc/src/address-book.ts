// A DNS cache for connections that are reopened often. The system's lookup blocks one of the few threads that also
// write and sync files, for ten seconds or more during a network partition. So the whole process runs one lookup at a
// time. A name that was resolved before is served immediately from the cache, while a new lookup is queued. A host that
// moved is therefore found at the first attempt after that lookup.
import { lookup as systemLookup } from "node:dns";
import { isIP } from "node:net";

/**
 * Resolves a host name. It calls `done` once and asynchronously, with undefined if the name is unknown or the lookup
 * fails.
 */
export type Lookup = (host: string, done: (address: string | undefined) => void) => void;

export interface AddressBook {
  /** Calls `done` once: immediately for a known address, otherwise after a lookup. */
  find(host: string, done: (address: string | undefined) => void): void;
}

const lookupBySystem: Lookup = (host, done) =>
  systemLookup(host, { order: "ipv4first" }, (error, address) => done(error === null ? address : undefined));

export function createAddressBook(lookup: Lookup = lookupBySystem): AddressBook {
  const known = new Map<string, string>();
  /** The hosts to look up, each with its waiting callbacks. The lookup of the first is in progress. */
  const queue = new Map<string, ((address: string | undefined) => void)[]>();

  const lookUpFirst = (): void => {
    const [host] = queue.keys();
    if (host === undefined) return;
    lookup(host, (address) => {
      if (address !== undefined) known.set(host, address);
      const waiting = queue.get(host) ?? [];
      queue.delete(host);
      lookUpFirst();
      for (const done of waiting) done(address);
    });
  };

  return {
    find(host, done) {
      if (isIP(host) !== 0) return done(host);
      const address = known.get(host);
      const isIdle = queue.size === 0;
      const waiting = queue.get(host) ?? [];
      if (address === undefined) waiting.push(done);
      queue.set(host, waiting);
      if (isIdle) lookUpFirst();
      if (address !== undefined) done(address);
    },
  };
}

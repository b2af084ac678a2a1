// Gives the transport the address of each node. A node that only the cluster map names is reached at the map's address.
// A node that the command line also names may have two: the command line's is tried first, and after every three
// failures the transport is switched to the other one.
//
// Either can be wrong. The map's is wrong after a restart at other addresses, until the nodes have registered again;
// another cluster may be listening there by then. The command line's is wrong when a node has moved since this process
// started.
//
// A node that was removed from the cluster loses its route, because dials for it would never end, and its address may
// belong to another node by then.
import type { Member } from "@azimuth/foundation/members.ts";
import type { Transport } from "@azimuth/rpc/transport.ts";
import type { NodeRecord } from "./cluster-map.ts";

/** The number of failed dials at one address before the other is tried. */
const failuresPerAddress = 3;

interface Addresses {
  /** The address from the command line. */
  readonly given: string;
  /** The address from the cluster map. */
  recorded: string;
  useRecorded: boolean;
  failures: number;
}

export class Routes {
  readonly #transport: Pick<Transport, "setRoute" | "isConnected">;
  /** The addresses of the nodes that the command line names. */
  readonly #addressesByName = new Map<string, Addresses>();
  /** The nodes of the last map. */
  #mapped: ReadonlySet<string> = new Set();
  readonly #removed = new Set<string>();

  constructor(transport: Pick<Transport, "setRoute" | "isConnected">, members: readonly Member[]) {
    this.#transport = transport;
    for (const { name, endpoint } of members) {
      this.#addressesByName.set(name, { given: endpoint, recorded: endpoint, useRecorded: false, failures: 0 });
      transport.setRoute(name, endpoint);
    }
  }

  /** Takes the nodes' addresses from the map. */
  follow(nodes: Iterable<NodeRecord>): void {
    const records = [...nodes];
    this.#dropRemoved(records);
    for (const { name, endpoint, retired } of records) {
      if (retired === true || endpoint === "") continue;
      const addresses = this.#addressesByName.get(name);
      const hasReturned = this.#removed.delete(name);
      if (addresses === undefined) {
        this.#transport.setRoute(name, endpoint);
        continue;
      }
      addresses.recorded = endpoint;
      if (addresses.useRecorded) this.#transport.setRoute(name, endpoint);
      else if (hasReturned) this.#transport.setRoute(name, addresses.given);
    }
  }

  #dropRemoved(records: readonly NodeRecord[]): void {
    const mapped = new Set(records.map(({ name }) => name));
    // A member that was never in this copy of the map keeps its route, because the copy may be older than it.
    for (const name of this.#mapped) {
      if (mapped.has(name)) continue;
      this.#removed.add(name);
      this.#transport.setRoute(name, "");
    }
    this.#mapped = mapped;
  }

  /** Records that a connection broke or could not be made. */
  peerDown(name: string): void {
    const addresses = this.#addressesByName.get(name);
    if (this.#removed.has(name)) return;
    if (addresses === undefined || addresses.recorded === addresses.given || this.#transport.isConnected(name)) return;
    if (++addresses.failures % failuresPerAddress !== 0) return;
    addresses.useRecorded = !addresses.useRecorded;
    this.#transport.setRoute(name, addresses.useRecorded ? addresses.recorded : addresses.given);
  }
}

// The leases of one consumer: for each shard of its stream who reads it, and from where the next reader goes on. Each
// is an item of a table, changed only under a condition:
//
//   - a worker takes a lease from the owner that it has seen there, so of two that try only one succeeds;
//   - only the owner moves the checkpoint, and never back. `moves` tells a late write from a newer one.
//
// So whatever a worker does that has lost its lease without knowing, it repeats at most one batch.
import { conditionPassed, numberOf, textOf, type Attributes, type StateTable } from "./state-table.ts";
import { oldest, type SourceShard, type StreamSource } from "./stream-source.ts";

export interface Lease {
  readonly shard: string;
  readonly parent: string | undefined;
  /** A worker; empty: nobody. */
  readonly owner: string;
  /** Undefined: the shard was read to its end. */
  readonly position: string | undefined;
  readonly moves: number;
}

const nobody = "";

export class Leases {
  readonly #table: StateTable;
  readonly #of: string;

  constructor(table: StateTable, consumer: string) {
    this.#table = table;
    this.#of = `leases/${consumer}`;
  }

  async all(): Promise<readonly Lease[]> {
    return (await this.#table.read(this.#of)).map(readLease);
  }

  /** For the shards that have none: they are read from their beginning. */
  async add(shards: readonly SourceShard[], known: readonly Lease[]): Promise<void> {
    const has = new Set(known.map(({ shard }) => shard));
    for (const { id, parent } of shards) {
      if (!has.has(id)) await this.#begin({ shard: id, parent, position: oldest });
    }
  }

  /** For a consumer that wants only what comes from now on. */
  async beginNewest(source: StreamSource): Promise<void> {
    for (const { id, parent, isClosed } of await source.shards() ?? []) {
      await this.#begin({ shard: id, parent, position: isClosed ? undefined : await source.newest(id) });
    }
  }

  /** False: somebody else has it by now. */
  async take(lease: Lease, worker: string): Promise<boolean> {
    return this.#put({ ...lease, owner: worker }, {
      ConditionExpression: "#owner = :seen AND moves = :moves", ExpressionAttributeNames: { "#owner": "owner" },
      ExpressionAttributeValues: { ":seen": { S: lease.owner }, ":moves": { N: String(lease.moves) } },
    });
  }

  /** Notes how far the owner is. May be repeated after a failure. False: the lease is lost. */
  async move(lease: Lease): Promise<boolean> {
    return this.#put(lease, whileOwned(lease));
  }

  async release(lease: Lease): Promise<void> {
    await this.#put({ ...lease, owner: nobody, moves: lease.moves + 1 }, whileOwned(lease));
  }

  async drop(shard: string): Promise<void> {
    await this.#table.delete(this.#of, shard);
  }

  async dropAll(): Promise<void> {
    for (const { shard } of await this.all()) await this.drop(shard);
  }

  async #begin(lease: Omit<Lease, "owner" | "moves">): Promise<void> {
    await this.#put({ ...lease, owner: nobody, moves: 0 }, { ConditionExpression: "attribute_not_exists(#of)",
      ExpressionAttributeNames: { "#of": "of" } });
  }

  /** False when the condition did not hold. */
  async #put({ shard, parent, owner, position, moves }: Lease, condition: object): Promise<boolean> {
    const attributes: Attributes = {
      owner: { S: owner }, moves: { N: String(moves) },
      ...(position === undefined ? {} : { position: { S: position } }),
      ...(parent === undefined ? {} : { parent: { S: parent } }),
    };
    return conditionPassed(this.#table.put(this.#of, shard, attributes, condition));
  }
}

function whileOwned({ owner, moves }: Lease): object {
  return {
    ConditionExpression: "#owner = :owner AND moves <= :moves", ExpressionAttributeNames: { "#owner": "owner" },
    ExpressionAttributeValues: { ":owner": { S: owner }, ":moves": { N: String(moves) } },
  };
}

function readLease(item: Attributes): Lease {
  const [parent, position] = [textOf(item, "parent"), textOf(item, "position")];
  return {
    shard: textOf(item, "at"), parent: parent === "" ? undefined : parent, owner: textOf(item, "owner"),
    position: position === "" ? undefined : position, moves: numberOf(item, "moves"),
  };
}

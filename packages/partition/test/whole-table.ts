// A table with its indexes, whole: its partitions and theirs are stored in one engine in memory, and operations that
// read ranges go from partition to partition as a router takes them. Where partitions end is the test's choice, at any
// time.
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import { BackgroundScheduler } from "@azimuth/foundation/background/scheduler.ts";
import { bytesName, concatBytes } from "@azimuth/foundation/bytes.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { parseItem, type JsonObject } from "@azimuth/model/attribute-json.ts";
import { encodeItem } from "@azimuth/model/item-codec.ts";
import { keyOfItem, type Key } from "@azimuth/model/key.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { maintainIndexes } from "@azimuth/operations/index-entries.ts";
import type { Outcome } from "@azimuth/operations/operation.ts";
import { positionOf } from "@azimuth/operations/request/position.ts";
import { routerOperations } from "@azimuth/operations/registry.ts";
import { firstToken, lastToken, nextToken } from "@azimuth/placement/token.ts";
import { emptyConfig } from "@azimuth/raft/membership/configuration.ts";
import type { GroupStatus, ReplicationHost } from "@azimuth/replication/host-api.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";
import type { Plain } from "@azimuth/rpc/messages.ts";
import type { Engine, EngineSnapshot, WriteOperation } from "@azimuth/storage/engine.ts";
import { tablePrefix } from "@azimuth/storage/keys/item-key.ts";
import { createMemoryEngine } from "@azimuth/storage/memory-engine.ts";
import type { PartitionDeps } from "../src/deps.ts";
import { Partition } from "../src/partition.ts";
import { pendingLedger } from "./partition-bench.ts";

/** The fields of a page that show where it ends. */
export interface Page {
  readonly Items: readonly JsonObject[];
  readonly ScannedCount: number;
  readonly LastEvaluatedKey?: JsonObject;
  readonly NextToken?: string;
}

export class WholeTable {
  readonly #table: TableDefinition;
  readonly #deferred: (() => void)[] = [];
  readonly #engine;
  readonly #deps: PartitionDeps;
  readonly #partitions = new Map<number, readonly Partition[]>();
  /** The tokens that have data, by the id of the table or global index. */
  readonly tokens = new Map<number, string[]>();
  /** Runs before each partition that a page is read from: the partitions may be others then. */
  beforePartition: () => void = () => {};
  /** Runs before each step of whatever is in progress: other requests may come between. */
  beforeStep: () => void = () => {};
  /** The most items that were fetched at a time. */
  mostFetched = 0;
  readonly #stored = new Map<string, Uint8Array>();

  constructor(table: TableDefinition) {
    this.#table = table;
    const clock: Clock = {
      now: () => 0,
      wallNow: () => 0,
      after: () => ({ cancel() {} }),
      every: () => ({ cancel() {} }),
      defer: (callback) => void this.#deferred.push(callback),
    };
    this.#engine = createMemoryEngine({ clock });
    const engine: Engine = { ...this.#engine, snapshot: () => this.#watched(this.#engine.snapshot()) };
    const status = { initialised: true, replaying: false, applied: 0, config: emptyConfig } as unknown as GroupStatus;
    const host = {
      readIndex: (_group: number, done: (result: object) => void) => done({ kind: "confirmed", index: 0 }),
      status: () => status,
    } as unknown as ReplicationHost;
    this.#deps = {
      clock,
      log: silentLogger,
      background: new BackgroundScheduler(clock),
      engine,
      host,
      mapRevision: () => 1,
      findTable: () => table,
      isUpgraded: () => true,
      send: (_command, done) => done(undefined),
      indexes: { locate: () => undefined, deliver: () => {} },
      transactions: pendingLedger,
      changed() {},
      childCreated() {},
      rangeReplaced() {},
    };
    for (const id of this.#ids()) this.cut(id, []);
  }

  #watched(snapshot: EngineSnapshot): EngineSnapshot {
    return {
      ...snapshot,
      get: (keys, done) => {
        this.mostFetched = Math.max(this.mostFetched, keys.length);
        snapshot.get(keys, done);
      },
    };
  }

  /** Returns the ids of the table and its global indexes, which have partitions of their own. */
  #ids(): readonly number[] {
    const global = (this.#table.indexes ?? []).filter(({ kind }) => kind === "global");
    return [this.#table.tableId, ...global.map(({ indexId }) => indexId)];
  }

  /** From now on the partitions of a table or index end at these tokens. */
  cut(id: number, ends: readonly string[]): void {
    const sorted = [...new Set([...ends, lastToken])].sort();
    const partitions = sorted.map((end, position) => {
      const first = position === 0 ? firstToken : nextToken(sorted[position - 1]!)!;
      const descriptor = { partition: position + 1, tableId: id, firstToken: first, lastToken: end, epoch: 1 };
      const partition = new Partition(this.#deps, descriptor);
      partition.roleChanged("leader", 4097, 2);
      partition.leaderReady(2);
      return partition;
    });
    this.#partitions.set(id, partitions);
    this.settle();
  }

  /** Puts an item in the place of the one with its key, and into the indexes, all at once. */
  put(json: JsonObject): void {
    const item = parseItem(json);
    this.#replace(keyOfItem(this.#table.key, item), encodeItem(item));
  }

  delete(key: JsonObject): void {
    this.#replace(keyOfItem(this.#table.key, parseItem(key)), undefined);
  }

  #replace(key: Key, after: Uint8Array | undefined): void {
    const { tableId } = this.#table;
    const position = positionOf(key);
    const name = bytesName(position.key);
    const { changes } = maintainIndexes(this.#table, this.#stored.get(name), after);
    if (after === undefined) this.#stored.delete(name);
    else this.#stored.set(name, after);
    this.#note(tableId, position.token);
    for (const { index, token } of changes) if (index.kind === "global") this.#note(index.indexId, token);
    const written = [
      { id: tableId, key: position.key, value: after },
      ...changes.map(({ index, key: at, value }) => ({ id: index.indexId, key: at, value })),
    ];
    this.#engine.write(
      written.map(({ id, key: at, value }): WriteOperation => {
        const whole = concatBytes(tablePrefix(id), at);
        return value === undefined ? { kind: "delete", key: whole } : { kind: "put", key: whole, value };
      }),
      () => {},
    );
  }

  /** Executes a Query, a Scan or a SELECT. */
  call(operation: string, input: object): Page {
    const context = { findTable: () => this.#table, region: "us-east-1", accountId: "000000000000" };
    const plan = routerOperations.get(operation)!.parse(JSON.parse(JSON.stringify(input)), context);
    assert(plan.kind === "range-read", "only ranges are read here");
    const outcomes: Outcome[] = [];
    let next: typeof plan.command | undefined = plan.command;
    while (next !== undefined) {
      this.beforePartition();
      const command: typeof plan.command = next;
      const { token, tableId } = command;
      const partition: Partition = this.#partitions
        .get(tableId)!
        .find(({ descriptor }) => token <= descriptor.lastToken)!;
      let answer: Outcome | undefined;
      partition.read({ command: overTheWire(command), epoch: 1 }, (reply) => {
        assert(reply.status === "ok", `a read was answered with ${reply.status}`);
        answer = overTheWire(reply.outcome);
      });
      this.settle();
      assert(answer !== undefined, "a read was not answered");
      outcomes.push(answer);
      next = plan.next(outcomes, partition.descriptor.lastToken);
    }
    return JSON.parse(plan.reply(outcomes)) as Page;
  }

  #note(id: number, token: string): void {
    const tokens = this.tokens.get(id) ?? [];
    this.tokens.set(id, tokens);
    tokens.push(token);
  }

  /** Runs whatever is in progress to its end. */
  settle(): void {
    for (let next = this.#deferred.shift(); next !== undefined; next = this.#deferred.shift()) {
      this.beforeStep();
      next();
    }
  }
}

function overTheWire<T>(value: T): T {
  return decodeBody<T>(encodeBody(value as unknown as Plain));
}

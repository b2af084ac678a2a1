// The built-in load `kv`: single reads and writes of whole items in the table Items. Drills and simulations share it.
// It checks that no strongly consistent read is stale, and at the end that no acknowledged write is lost.
import { toHex } from "@azimuth/foundation/bytes.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import { isThrottling } from "@azimuth/operator/signed-client.ts";
import type { ItemKey } from "../../record/recorded-request.ts";
import { keyChooser } from "../kv-distributions.ts";
import { kvReaders, readKvLoad } from "../kv-fields.ts";
import { kvKeyPrefix } from "../kv-table.ts";
import { KvVersions } from "../kv-versions.ts";
import type { KvOptions } from "../load-spec.ts";
import { defaultTable, defineLoad, type Load, type LoadAudit, type LoadDeps } from "../load.ts";
import { RetryQuota } from "../retry-quota.ts";
import type { ServiceClient } from "../service-client.ts";

const kvTable = defaultTable;

defineLoad({
  name: "kv",
  tables: { [kvTable]: ["id"] },
  options: { readers: kvReaders, read: readKvLoad },
  profile({ kv }) {
    const { rate, readPercent, itemBytes, consistency, table = kvTable } = kv as KvOptions;
    return {
      tables: { [table]: ["id"] },
      rate,
      arrivals: "random",
      writtenBytes: (1 - readPercent / 100) * itemBytes,
      hasEventualReads: consistency === "eventual",
      tracksStaleness: true,
      operations: ["GetItem", "PutItem"],
      notes: readPercent === 100 ? ['The load only read an empty table. With "reads: 99%", it also writes items.'] : [],
    };
  },
  create: (deps, _plan, { kv }) => new KvLoad(deps, kv as KvOptions),
});

/** The counts of the final check. Only keys with an acknowledged write are read. */
interface KvCheck {
  readonly checkedKeys: number;
  readonly lostKeys: number;
  /** The keys that the cluster did not return in time. */
  readonly unreadKeys: number;
  readonly staleStrongReads: number;
}

type Item = Readonly<Partial<Record<"id" | "run" | "version", { readonly S: string }>>>;

interface BatchResponse {
  readonly Responses?: Readonly<Record<string, readonly Item[]>>;
  readonly UnprocessedKeys?: Readonly<Record<string, { readonly Keys: readonly Item[] }>>;
}

const batchKeysMax = 100;
const readBackPauseMs = 1_000;
/** The final check ends when it has read no key for this long. */
const readBackStallMs = 60_000;

export class KvLoad implements Load {
  readonly #deps: LoadDeps;
  readonly #options: KvOptions;
  readonly #table: string;
  readonly #chooseKey: ReturnType<typeof keyChooser>;
  readonly #versions = new KvVersions();
  readonly #quotaByClient = new Map<ServiceClient, RetryQuota>();
  /** The id that tells this load's items from those of an earlier drill. */
  readonly #run: string;
  #staleStrongReads = 0;

  constructor(deps: LoadDeps, options: KvOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#table = options.table ?? kvTable;
    this.#chooseKey = keyChooser(options, deps.random);
    this.#run = toHex(deps.random.bytes(4));
  }

  act(client: ServiceClient): Promise<void> {
    const { readPercent, retries, backoffMs, throttledBackoffMs } = this.#options;
    const kind = this.#deps.random.chance(readPercent / 100) ? "read" : "write";
    const key = this.#chooseKey(kind);
    const failures: string[] = [];
    const quota = this.#quotaByClient.get(client) ?? new RetryQuota();
    this.#quotaByClient.set(client, quota);
    const onFailure = (reason: string): void => void failures.push(reason);
    const own = client.withRetries({ retries, backoffMs, throttledBackoffMs, quota, onFailure });
    return kind === "read" ? this.#read(own, key) : this.#write(own, key, failures);
  }

  async #read(client: ServiceClient, key: number) {
    const began = this.#deps.clock.now();
    const ConsistentRead = this.#options.consistency === "strong";
    const response = await client.call("GetItem", { TableName: this.#table, Key: keyOf(key), ConsistentRead });
    if (response.kind !== "ok") return;
    const stalenessMs = this.#stalenessMs(key, response.body["Item"] as Item | undefined, began);
    if (ConsistentRead && stalenessMs > 0) this.#staleStrongReads++;
    if (response.request !== undefined) response.request.stalenessMs = stalenessMs;
  }

  async #write(client: ServiceClient, key: number, failures: readonly string[]) {
    const { clock } = this.#deps;
    const version = this.#versions.begin(key, clock.now());
    const item = { ...keyOf(key), run: { S: this.#run }, version: { S: String(version) }, data: { S: "" } };
    const usedBytes = Object.entries(item).reduce((sum, [name, { S }]) => sum + name.length + S.length, 0);
    item.data.S = "x".repeat(this.#options.itemBytes - usedBytes);
    const hasSucceeded = (await client.call("PutItem", { TableName: this.#table, Item: item })).kind === "ok";
    const mayRecur = !failures.every(isThrottling);
    if (hasSucceeded) this.#versions.acknowledge(version, { now: clock.now(), mayRecur });
  }

  #stalenessMs(key: number, item: Item | undefined, began: number): number {
    const version = item?.run?.S === this.#run ? Number(item.version?.S) : undefined;
    return this.#versions.stalenessMs({ key, version, began });
  }

  async audit(client: ServiceClient, isDestroyed?: (item: ItemKey) => boolean): Promise<LoadAudit> {
    const written = this.#versions.keys();
    const keys = written.filter((key) => !isDestroyed?.({ table: this.#table, key: idOf(key) }));
    const check = await this.#check(client, keys);
    const { failures, gaps } = judgeKvCheck(check, written.length);
    return {
      passed: failures.length + gaps.length === 0,
      isUntested: failures.length === 0 && gaps.length > 0,
      problems: [...failures, ...gaps],
      checkedKeys: check.checkedKeys,
      destroyedItems: written.length - keys.length,
      message:
        `${check.checkedKeys} keys were read back, and ${check.unreadKeys} could not be read; ` +
        `${check.lostKeys} lost an acknowledged write, and ${check.staleStrongReads} strong reads were stale`,
    };
  }

  /** Reads the keys back. Call it after the last request has ended. */
  async #check(client: ServiceClient, keys: readonly number[]): Promise<KvCheck> {
    const { clock } = this.#deps;
    const waiting = [...keys];
    let lostKeys = 0;
    for (let readAt = clock.now(); waiting.length > 0 && clock.now() - readAt < readBackStallMs;) {
      const batch = waiting.splice(-batchKeysMax);
      const itemByKey = await readBatch(client, this.#table, batch);
      for (const [key, item] of itemByKey) if (this.#stalenessMs(key, item, Number.MAX_VALUE) > 0) lostKeys++;
      if (itemByKey.size > 0) readAt = clock.now();
      if (itemByKey.size === batch.length) continue;
      waiting.unshift(...batch.filter((key) => !itemByKey.has(key)));
      await sleep(clock, readBackPauseMs);
    }
    const unreadKeys = waiting.length;
    return { checkedKeys: keys.length - unreadKeys, lostKeys, unreadKeys, staleStrongReads: this.#staleStrongReads };
  }
}

/** Returns a sentence for each violation, and for each lack of evidence. The load has passed if there is neither. */
function judgeKvCheck(
  { checkedKeys, lostKeys, unreadKeys, staleStrongReads }: KvCheck,
  writtenKeys: number,
): Readonly<Record<"failures" | "gaps", readonly string[]>> {
  return {
    failures: [
      lostKeys > 0 && `${lostKeys} keys lost an acknowledged write.`,
      staleStrongReads > 0 && `${staleStrongReads} strongly consistent reads were stale.`,
    ].flatMap((sentence) => sentence || []),
    gaps: [
      unreadKeys > 0 && `${unreadKeys} written keys could not be read back.`,
      writtenKeys === 0 && "There was no acknowledged write to read back.",
      writtenKeys > 0 &&
        checkedKeys + unreadKeys === 0 &&
        "The steps destroyed every written item, which left no acknowledged write to read back.",
    ].flatMap((sentence) => sentence || []),
  };
}

/** Returns the item, or its absence, for each key that could be read. */
async function readBatch(
  client: ServiceClient,
  table: string,
  keys: readonly number[],
): Promise<Map<number, Item | undefined>> {
  const request = { Keys: keys.map(keyOf), ConsistentRead: true, AttributesToGet: ["id", "run", "version"] };
  const response = await client.call("BatchGetItem", { RequestItems: { [table]: request } });
  if (response.kind !== "ok") return new Map();
  const { Responses, UnprocessedKeys } = response.body as BatchResponse;
  const itemById = new Map(Responses?.[table]?.map((item) => [item.id?.S, item]));
  const unprocessed = new Set(UnprocessedKeys?.[table]?.Keys.map(({ id }) => id?.S));
  return new Map(keys.filter((key) => !unprocessed.has(idOf(key))).map((key) => [key, itemById.get(idOf(key))]));
}

/** Returns the partition key of an item. */
function idOf(key: number): string {
  return `${kvKeyPrefix}${key}`;
}

function keyOf(key: number): { readonly id: { readonly S: string } } {
  return { id: { S: idOf(key) } };
}

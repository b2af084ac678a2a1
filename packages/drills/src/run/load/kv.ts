// The built-in load `kv`: single reads and writes of whole items in the table Items. Drills and simulations share it.
// It checks that no strongly consistent read is stale, and at the end that no acknowledged write is lost.
import { toHex } from "@azimuth/foundation/bytes.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import { isThrottling } from "@azimuth/operator/signed-client.ts";
import type { LoadAudit } from "../../evidence/history.ts";
import type { KvOptions } from "../../spec/drill.ts";
import { keyChooser } from "./kv-distributions.ts";
import { KvVersions } from "./kv-versions.ts";
import { makeTable, type Load } from "./load.ts";
import type { ServiceClient, ServiceDeps } from "./service-client.ts";

export const kvTable = "Items";

/** One request as its client saw it, with all its attempts. The times are those of the monotonic clock. */
export interface KvRequest {
  readonly kind: "read" | "write";
  readonly key: number;
  readonly began: number;
  readonly ended: number;
  readonly hasSucceeded: boolean;
  readonly attempts: number;
  /** Whether any attempt was throttled. */
  readonly wasThrottled: boolean;
  /** The time for which the item that a read returned had been outdated; 0 if it was current. */
  readonly stalenessMs: number;
}

/** The counts of the final check. Only keys with an acknowledged write are read. */
export interface KvCheck {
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
  readonly #deps: Omit<ServiceDeps, "fetchJson">;
  readonly #options: KvOptions;
  readonly #chooseKey: ReturnType<typeof keyChooser>;
  readonly #versions = new KvVersions();
  /** The id that tells this load's items from those of an earlier drill. */
  readonly #run: string;
  #staleStrongReads = 0;

  constructor(deps: Omit<ServiceDeps, "fetchJson">, options: KvOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#chooseKey = keyChooser(options, deps.random);
    this.#run = toHex(deps.random.bytes(4));
  }

  setUp(client: ServiceClient): Promise<void> {
    return makeTable(this.#deps.clock, client, kvTable, ["id"]);
  }

  async act(client: ServiceClient): Promise<void> {
    await this.request(client);
  }

  async request(client: ServiceClient): Promise<KvRequest> {
    const { clock, random } = this.#deps;
    const kind = random.chance(this.#options.readPercent / 100) ? "read" : "write";
    const key = this.#chooseKey(kind);
    const began = clock.now();
    const failures: string[] = [];
    const { retries, backoffMs } = this.#options;
    const own = client.withRetries({ retries, backoffMs, onFailure: (reason) => void failures.push(reason) });
    const { hasSucceeded, stalenessMs } =
      await (kind === "read" ? this.#read(own, key) : this.#write(own, key, failures));
    const attempts = Math.min(failures.length, retries) + 1;
    const wasThrottled = failures.some(isThrottling);
    return { kind, key, began, ended: clock.now(), hasSucceeded, attempts, wasThrottled, stalenessMs };
  }

  async #read(client: ServiceClient, key: number) {
    const began = this.#deps.clock.now();
    const ConsistentRead = this.#options.consistency === "strong";
    const response = await client.call("GetItem", { TableName: kvTable, Key: keyOf(key), ConsistentRead });
    if (response.kind !== "ok") return { hasSucceeded: false, stalenessMs: 0 };
    const stalenessMs = this.#stalenessMs(key, response.body["Item"] as Item | undefined, began);
    if (ConsistentRead && stalenessMs > 0) this.#staleStrongReads++;
    return { hasSucceeded: true, stalenessMs };
  }

  async #write(client: ServiceClient, key: number, failures: readonly string[]) {
    const { clock } = this.#deps;
    const version = this.#versions.begin(key, clock.now());
    const item = { ...keyOf(key), run: { S: this.#run }, version: { S: String(version) }, data: { S: "" } };
    const usedBytes = Object.entries(item).reduce((sum, [name, { S }]) => sum + name.length + S.length, 0);
    item.data.S = "x".repeat(this.#options.itemBytes - usedBytes);
    const hasSucceeded = (await client.call("PutItem", { TableName: kvTable, Item: item })).kind === "ok";
    const mayRecur = !failures.every(isThrottling);
    if (hasSucceeded) this.#versions.acknowledge(version, { now: clock.now(), mayRecur });
    return { hasSucceeded, stalenessMs: 0 };
  }

  #stalenessMs(key: number, item: Item | undefined, began: number): number {
    const version = item?.run?.S === this.#run ? Number(item.version?.S) : undefined;
    return this.#versions.stalenessMs({ key, version, began });
  }

  /** Returns the keys that have an acknowledged write. */
  writtenKeys(): readonly number[] {
    return this.#versions.keys();
  }

  async audit(client: ServiceClient): Promise<LoadAudit> {
    const check = await this.check(client, this.writtenKeys());
    const { failures, gaps } = judgeKvCheck(check);
    return {
      passed: failures.length + gaps.length === 0,
      isUntested: failures.length === 0 && gaps.length > 0,
      message: `${check.checkedKeys} keys were read back, and ${check.unreadKeys} could not be read; ` +
        `${check.lostKeys} lost an acknowledged write, and ${check.staleStrongReads} strong reads were stale`,
    };
  }

  /** Reads the keys back. Call it after the last request has ended. */
  async check(client: ServiceClient, keys: readonly number[]): Promise<KvCheck> {
    const { clock } = this.#deps;
    const waiting = [...keys];
    let lostKeys = 0;
    for (let readAt = clock.now(); waiting.length > 0 && clock.now() - readAt < readBackStallMs;) {
      const batch = waiting.splice(-batchKeysMax);
      const itemByKey = await readBatch(client, batch);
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

/** Returns a clause for each violation, and for each lack of evidence. The load has passed if there is neither. */
export function judgeKvCheck(
  { checkedKeys, lostKeys, unreadKeys, staleStrongReads }: KvCheck,
): Readonly<Record<"failures" | "gaps", readonly string[]>> {
  return {
    failures: [
      lostKeys > 0 && `${lostKeys} keys lost an acknowledged write`,
      staleStrongReads > 0 && `${staleStrongReads} strongly consistent reads were stale`,
    ].filter((clause) => clause !== false),
    gaps: [
      unreadKeys > 0 && `${unreadKeys} written keys could not be read back`,
      checkedKeys + unreadKeys === 0 && "there was no acknowledged write to read back",
    ].filter((clause) => clause !== false),
  };
}

/** Returns the item, or its absence, for each key that could be read. */
async function readBatch(client: ServiceClient, keys: readonly number[]): Promise<Map<number, Item | undefined>> {
  const request = { Keys: keys.map(keyOf), ConsistentRead: true, AttributesToGet: ["id", "run", "version"] };
  const response = await client.call("BatchGetItem", { RequestItems: { [kvTable]: request } });
  if (response.kind !== "ok") return new Map();
  const { Responses, UnprocessedKeys } = response.body as BatchResponse;
  const itemById = new Map(Responses?.[kvTable]?.map((item) => [item.id?.S, item]));
  const unprocessed = new Set(UnprocessedKeys?.[kvTable]?.Keys.map(({ id }) => id?.S));
  return new Map(keys.filter((key) => !unprocessed.has(idOf(key))).map((key) => [key, itemById.get(idOf(key))]));
}

/** Returns the partition key of an item. */
export function idOf(key: number): string {
  return `drill-kv-${key}`;
}

function keyOf(key: number): { readonly id: { readonly S: string } } {
  return { id: { S: idOf(key) } };
}

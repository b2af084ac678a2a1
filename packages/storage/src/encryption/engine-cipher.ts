// Turns the engine's operations into what is stored, and that back into pairs. Keys go through key-cipher.ts. A value
// goes through pair-cipher.ts, unless it is a record's short outcome (outcome-cipher.ts), which came with form 3. Those
// are one block, and pairs are longer.
import type { Random } from "@azimuth/foundation/random.ts";
import type { KeyValue, WriteOperation } from "../engine.ts";
import type { GatheredWrites } from "../gather/gathered-writes.ts";
import { blockBytes, free } from "./blocks.ts";
import { subkey } from "./envelope.ts";
import { assertBounds, KeyCipher, type Form } from "./key-cipher.ts";
import { outcomeBytesMax, OutcomeCipher, type Outcome } from "./outcome-cipher.ts";
import { packKeys, type PackedKeys } from "./packed-keys.ts";
import { PairCipher } from "./pair-cipher.ts";

/** The memory for the encrypted values of a batch, which the next one uses again. Larger batches get their own. */
const keptBytes = 2 << 20;
const noKey = new Uint8Array(0);

export interface EncryptedWrites {
  readonly operations: readonly WriteOperation[];
  /** To be called when they are stored. */
  release(): void;
}

export class EngineCipher {
  readonly #ofKeys: KeyCipher;
  readonly #ofPairs: PairCipher;
  readonly #ofOutcomes: OutcomeCipher;
  #spare: Uint8Array | undefined;

  constructor(dataKey: Uint8Array, form: Form, random: Random) {
    this.#ofKeys = new KeyCipher(dataKey, form);
    this.#ofPairs = new PairCipher(subkey(dataKey, "values"), random);
    this.#ofOutcomes = new OutcomeCipher(subkey(dataKey, "outcomes"));
  }

  encryptKeys(keys: readonly Uint8Array[]): readonly Uint8Array[] {
    return this.#ofKeys.encrypt(packKeys(keys));
  }

  encryptWrites(writes: GatheredWrites): EncryptedWrites {
    const { memory } = writes;
    const places = writes.condensedPlaces();
    const keys = this.#ofKeys.encrypt(keysOf(writes, places));
    const isOutcome = (place: number): boolean => writes.endOf(place) - writes.valueAt(place) <= outcomeBytesMax &&
      this.#ofKeys.isShort(memory, writes.keyAt(place), writes.valueAt(place));
    const [outcomes, pairs]: [Outcome[], number[]] = [[], []];
    let nextKey = 0;
    for (const place of places) {
      const [kind, key] = [writes.kindOf(place), keys[nextKey++]!];
      if (kind === "delete-range") nextKey++;
      if (kind !== "put") continue;
      if (isOutcome(place)) outcomes.push({ key, start: writes.valueAt(place), end: writes.endOf(place) });
      else pairs.push(place);
    }
    const into = this.#memoryFor(memory.length);
    const values = this.#ofPairs.encrypt(writes, pairs, into);
    const blocks = this.#ofOutcomes.encrypt(memory, outcomes);
    const { buffer, byteOffset } = blocks;
    let [nextPair, nextOutcome] = [0, 0];
    nextKey = 0;
    const operations = places.map((place): WriteOperation => {
      const [kind, key] = [writes.kindOf(place), keys[nextKey++]!];
      if (kind === "delete") return { kind, key };
      if (kind === "delete-range") return { kind, start: key, end: keys[nextKey++]! };
      if (place === pairs[nextPair]) return { kind, key, value: values[nextPair++]! };
      return { kind, key, value: new Uint8Array(buffer, byteOffset + blockBytes * nextOutcome++, blockBytes) };
    });
    const release = (): void => {
      free(blocks);
      if (into.length === keptBytes) this.#spare = into;
    };
    return { operations, release };
  }

  /** What a get found under these encrypted keys. */
  decryptValues(
    keys: readonly Uint8Array[], stored: readonly (Uint8Array | undefined)[],
  ): readonly (Uint8Array | undefined)[] {
    const pairs = this.#ofPairs.decrypt(stored.filter((value) => value !== undefined).filter(isPair));
    let next = 0;
    return stored.map((value, place) =>
      value && (isPair(value) ? pairs[next++]!.value : this.#ofOutcomes.decrypt({ key: keys[place]!, value })));
  }

  decryptPairs(stored: readonly KeyValue[]): readonly KeyValue[] {
    const decrypted = this.#ofPairs.decrypt(stored.map(({ value }) => value).filter(isPair));
    let next = 0;
    const pairs = stored.map((pair) =>
      (isPair(pair.value) ? decrypted[next++]! : { key: noKey, value: this.#ofOutcomes.decrypt(pair) }));
    // A value that carries no key has a short one, unless its key is the empty one.
    const short = stored.filter(({ key }, place) => pairs[place]!.key.length === 0 && key.length > 0);
    if (short.length === 0) return pairs;
    const keys = this.#ofKeys.decrypt(short.map(({ key }) => key));
    next = 0;
    return pairs.map((pair, place) => (stored[place] === short[next] ? { ...pair, key: keys[next++]! } : pair));
  }

  #memoryFor(bytes: number): Uint8Array {
    const spare = this.#spare;
    if (bytes > keptBytes || spare === undefined) return Buffer.allocUnsafeSlow(Math.max(bytes, keptBytes));
    this.#spare = undefined;
    return spare;
  }
}

function isPair(value: Uint8Array): boolean {
  return value.length !== blockBytes;
}

/** The deletion of a range has two. */
function keysOf(writes: GatheredWrites, places: readonly number[]): PackedKeys {
  const { memory } = writes;
  const [starts, ends]: [number[], number[]] = [[], []];
  for (const place of places) {
    const [keyAt, valueAt] = [writes.keyAt(place), writes.valueAt(place)];
    starts.push(keyAt);
    ends.push(valueAt);
    if (writes.kindOf(place) !== "delete-range") continue;
    assertBounds(memory.subarray(keyAt, valueAt), memory.subarray(valueAt, writes.endOf(place)));
    starts.push(valueAt);
    ends.push(writes.endOf(place));
  }
  return { memory, starts, ends };
}

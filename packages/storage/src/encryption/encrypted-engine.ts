// An engine that shows the engine behind it neither keys nor values. It stands directly in front of RocksDB, behind the
// gathering and recalling engines, so writes arrive in large batches and items in memory cost nothing.
//
// The engine behind has to keep and give out copies, as RocksDB does: values are freed when they are written, and
// decrypted in place.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { Engine, EngineReader, KeyValue, WriteOperation } from "../engine.ts";
import { free } from "./blocks.ts";
import { subkey } from "./envelope.ts";
import { assertBounds, KeyCipher, type Form } from "./key-cipher.ts";
import { PairCipher } from "./pair-cipher.ts";

export interface EngineEncryption {
  readonly form: Form;
  readonly clock: Clock;
  readonly random: Random;
}

const noKey = new Uint8Array(0);

export function encryptEngine(engine: Engine, dataKey: Uint8Array, { form, clock, random }: EngineEncryption): Engine {
  const ofKeys = new KeyCipher(dataKey, form);
  const ofPairs = new PairCipher(subkey(dataKey, "values"), random);
  const range = (start: Uint8Array, end: Uint8Array) => {
    assertBounds(start, end);
    return ofKeys.encrypt([start, end]) as [Uint8Array, Uint8Array];
  };
  const decrypt = (stored: readonly KeyValue[]): readonly KeyValue[] => {
    const pairs = ofPairs.decrypt(stored.map(({ value }) => value));
    // A value that carries no key has a short one, unless its key is the empty one.
    const short = stored.filter(({ key }, place) => pairs[place]!.key.length === 0 && key.length > 0);
    if (short.length === 0) return pairs;
    const keys = ofKeys.decrypt(short.map(({ key }) => key));
    let next = 0;
    return pairs.map((pair, place) => (stored[place] === short[next] ? { ...pair, key: keys[next++]! } : pair));
  };

  const readerOf = (reader: EngineReader): EngineReader & JoinedGets => ({
    ...joinGets(clock, (keys, done) => reader.get(ofKeys.encrypt(keys), (stored) => {
      const pairs = ofPairs.decrypt(stored.filter((value) => value !== undefined));
      let next = 0;
      done(stored.map((value) => value && pairs[next++]!.value));
    })),
    iterate(options) {
      const [start, end] = range(options.start, options.end);
      const iterator = reader.iterate({ ...options, start, end });
      return {
        next: (bytesMax, done) => iterator.next(bytesMax, (pairs, isLast) => done(decrypt(pairs), isLast)),
        close: () => iterator.close(),
      };
    },
  });

  const latest = readerOf(engine);
  return {
    ...latest,
    write(operations, done) {
      const keys = ofKeys.encrypt(keysIn(operations));
      const { values, pieces } = ofPairs.encrypt(operations.filter((operation) => operation.kind === "put")
        .map((put) => (ofKeys.isShort(put.key) ? { key: noKey, value: put.value } : put)));
      let [nextKey, nextValue] = [0, 0];
      engine.write(operations.map(({ kind }): WriteOperation => {
        const key = keys[nextKey++]!;
        if (kind === "put") return { kind, key, value: values[nextValue++]! };
        return kind === "delete" ? { kind, key } : { kind, start: key, end: keys[nextKey++]! };
      }), () => {
        for (const piece of pieces) free(piece);
        done();
      });
    },
    snapshot() {
      const snapshot = engine.snapshot();
      const reader = readerOf(snapshot);
      let isClosed = false;
      return {
        ...reader,
        get(keys, done) {
          assert(!isClosed, "the snapshot is closed");
          reader.get(keys, done);
        },
        close() {
          isClosed = true;
          reader.submit();
          snapshot.close();
        },
      };
    },
    flush: (done) => engine.flush(done),
    approximateBytes: (start, end, done) => engine.approximateBytes(...range(start, end), done),
    compact: (start, end, done) => engine.compact(...range(start, end), done),
    close(done) {
      latest.submit();
      engine.close(done);
    },
  };
}

interface JoinedGets extends Pick<EngineReader, "get"> {
  /** Passes on at once the gets that wait. */
  submit(): void;
}

/** Makes one get of all of a turn, because a call of a cipher costs more than the bytes of one item do. */
function joinGets(clock: Clock, get: EngineReader["get"]): JoinedGets {
  let keys: Uint8Array[] = [];
  let waiting: { readonly from: number; readonly to: number; readonly done: Parameters<typeof get>[1] }[] = [];
  const submit = (): void => {
    if (waiting.length === 0) return;
    const [asked, callers] = [keys, waiting];
    keys = [];
    waiting = [];
    get(asked, (values) => {
      for (const { from, to, done } of callers) done(values.slice(from, to));
    });
  };
  return {
    submit,
    get(more, done) {
      if (waiting.push({ from: keys.length, to: keys.length + more.length, done }) === 1) clock.defer(submit);
      for (const key of more) keys.push(key);
    },
  };
}

function keysIn(operations: readonly WriteOperation[]): readonly Uint8Array[] {
  const keys: Uint8Array[] = [];
  for (const operation of operations) {
    if (operation.kind === "delete-range") {
      assertBounds(operation.start, operation.end);
      keys.push(operation.start, operation.end);
    } else keys.push(operation.key);
  }
  return keys;
}

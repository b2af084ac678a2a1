// A node's real database, with or without encryption, for tests that make it fail. Its folder's name has the words of
// every kind of error, so that a classification which reads the path is wrong.
import assert from "node:assert/strict";
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { openNodeData } from "../src/encryption/real-node-data.ts";
import type { Engine } from "../src/engine.ts";
import { openRocksDbEngine, type RocksDbEngine } from "../src/rocksdb-engine.ts";
import { flush, put, write } from "./engine-helpers.ts";

const misleadingName = "7.sst ENOSPC No space left on device EIO EACCES lock block checksum mismatch may be corrupted";

export const keys = Array.from({ length: 500 }, (_, at) => `k${1000 + at}`);
export const everything = { start: Buffer.from("a"), end: Buffer.from("z") };

export class FailingDatabase {
  readonly directory: string;
  isEncrypted: boolean;
  clock = createRealClock();

  constructor(parent: string, isEncrypted: boolean) {
    this.directory = join(parent, misleadingName);
    this.isEncrypted = isEncrypted;
    mkdirSync(this.directory);
  }

  get path(): string {
    return join(this.directory, this.isEncrypted ? "rocksdb-encrypted" : "rocksdb");
  }

  /** Returns the path of the oldest file whose name matches. */
  file(pattern: RegExp): string {
    const names = readdirSync(this.path).toSorted();
    return join(this.path, names.find((name) => pattern.test(name)) ?? assert.fail(`no file matches ${pattern}`));
  }

  /** Opens the database, uses it, and releases it without a flush. Returns the fatal error, if there was one. */
  async run(use: (engine: Engine) => Promise<unknown> = async () => {}): Promise<Error | undefined> {
    const failure = Promise.withResolvers<Error>();
    const opened: RocksDbEngine[] = [];
    const engine = new Promise<Engine>((resolve) =>
      openNodeData(
        {
          directory: this.directory,
          clusterKey: this.isEncrypted ? { file: "key", key: Buffer.alloc(32, 7) } : undefined,
          clock: this.clock,
          random: createSeededRandom("nonces"),
          log: silentLogger,
          onFatal: failure.resolve,
          openEngine: (options, done) =>
            openRocksDbEngine(options, (each) => {
              opened.push(each);
              done(each);
            }),
        },
        ({ database }) => resolve(database),
      ),
    );
    try {
      return await Promise.race([failure.promise, engine.then(use).then(() => undefined)]);
    } finally {
      for (const each of opened) await new Promise<void>((resolve) => each.abandon(resolve));
    }
  }

  async succeed(use: (engine: Engine) => Promise<unknown>): Promise<void> {
    assert.ifError(await this.run(use));
  }

  async fail(use?: (engine: Engine) => Promise<unknown>): Promise<Error> {
    return (await this.run(use)) ?? assert.fail("the database reported no error");
  }
}

export function writeKeys(engine: Engine, valueBytes = 200): Promise<void> {
  return write(engine, ...keys.map((key) => put(key, "v".repeat(valueBytes))));
}

/** Adds a table file that has every key. */
export async function addFile(engine: Engine): Promise<void> {
  await writeKeys(engine);
  await flush(engine);
}

export function compact(engine: Engine): Promise<void> {
  return new Promise((resolve) => engine.compact(everything.start, everything.end, resolve));
}

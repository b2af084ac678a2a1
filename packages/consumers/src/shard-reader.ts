// Reads one shard for one consumer, as long as this worker has the lease: reads on, hands over, notes how far that
// went, and only then hands over more. So whoever takes over begins at most one batch too early, and never too late.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { Backoff } from "@azimuth/foundation/errors/backoff.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { recordsPerReadMax } from "@azimuth/streams/limits.ts";
import type { Consumer, ShardHandler } from "./consumer.ts";
import { logJobFailure } from "./job-failure.ts";
import type { Lease, Leases } from "./leases.ts";
import { pollMs, retryMs } from "./limits.ts";
import { oldest, type Entry } from "./stream-source.ts";

export interface ShardReaderDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly leases: Leases;
  /** Whether the other workers know that this one lives. */
  isValid(): boolean;
}

export class ShardReader {
  readonly #deps: ShardReaderDeps;
  readonly #consumer: Consumer;
  readonly #handler: ShardHandler;
  #lease: Lease;
  /** Read and not done with. */
  #waiting: Entry[] = [];
  /** Where to read on; undefined: nothing comes after what is waiting. */
  #next: string | undefined;
  #isStopped = false;
  #isLost = false;

  constructor(deps: ShardReaderDeps, consumer: Consumer, lease: Lease) {
    this.#deps = deps;
    this.#consumer = consumer;
    this.#lease = lease;
    this.#next = lease.position;
    this.#handler = consumer.open(lease.shard);
  }

  /** Settles when the shard is read to its end, or belongs to another worker, or `stop` was called. */
  run(): Promise<void> {
    return this.#readWhileHeld().finally(() => this.#handler.close?.());
  }

  async #readWhileHeld(): Promise<void> {
    const backoff = new Backoff();
    while (!this.#isStopped && this.#isHeld()) {
      const moves = this.#lease.moves;
      const pauseMs = await this.#step().catch((error: unknown) => {
        const fields = { consumer: this.#consumer.id, shard: this.#lease.shard };
        logJobFailure(this.#deps.log, error, { source: "consumer", warning: "a shard is not read on", fields });
        return error instanceof DynamoDbException ? retryMs : backoff.next();
      });
      if (this.#lease.moves > moves) backoff.reset();
      if (this.#lease.position === undefined) return;
      if (pauseMs > 0) await new Promise<void>((resolve) => void this.#deps.clock.after(pauseMs, resolve));
    }
    if (!this.#isLost && this.#deps.isValid()) await this.#deps.leases.release(this.#lease).catch(ignoreRefusal);
  }

  /** After what is being handed over. */
  stop(): void {
    this.#isStopped = true;
  }

  #isHeld(): boolean {
    return !this.#isLost && this.#deps.isValid();
  }

  /** Gives how long to wait before the next one. */
  async #step(): Promise<number> {
    const isNew = this.#next !== undefined && this.#waiting.length < this.#handler.wanted && await this.#readOn();
    if (this.#waiting.length === 0) {
      if (this.#next === undefined) await this.#note(undefined);
      return isNew ? 0 : pollMs;
    }
    if (!this.#isHeld()) return 0;
    const isEnd = this.#next === undefined;
    const done = await this.#handler.take(this.#waiting, { isEnd, isHeld: () => this.#isHeld() });
    const last = this.#waiting[done - 1];
    if (last === undefined) return isNew ? 0 : pollMs;
    this.#waiting.splice(0, done);
    await this.#note(isEnd && this.#waiting.length === 0 ? undefined : last.next);
    return 0;
  }

  /** True when there was something. */
  async #readOn(): Promise<boolean> {
    const { source, id } = this.#consumer;
    const { shard } = this.#lease;
    const page = await source.read(shard, this.#next as string, recordsPerReadMax);
    if (page.kind === "records") {
      this.#waiting.push(...page.entries);
      this.#next = page.next;
      return page.entries.length > 0;
    }
    this.#deps.log.warn("records were dropped for their age before they were read", { consumer: id, shard });
    this.#next = page.kind === "gone" ? undefined : oldest;
    return page.kind === "trimmed";
  }

  /** Until the note is kept nothing more is handed over. */
  async #note(position: string | undefined): Promise<void> {
    const lease = { ...this.#lease, position, moves: this.#lease.moves + 1 };
    for (;;) {
      try {
        if (await this.#deps.leases.move(lease)) this.#lease = lease;
        else this.#isLost = true;
        return;
      } catch (error) {
        if (!(error instanceof DynamoDbException)) throw error;
        if (!this.#isHeld()) return void (this.#isLost = true);
        await new Promise<void>((resolve) => void this.#deps.clock.after(retryMs, resolve));
      }
    }
  }
}

/** Whoever comes next finds out by itself that nobody has the lease. */
function ignoreRefusal(error: unknown): void {
  if (!(error instanceof DynamoDbException)) throw error;
}

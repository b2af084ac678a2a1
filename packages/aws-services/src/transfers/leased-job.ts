// A job that this router carries out. The work reports how far it is, and that is saved with the next beat. When no
// save has succeeded for a while, another router may have taken the job: then the work must stop, and every step asks
// first.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { Job, JobStore, StoredJob } from "./job-store.ts";

export const beatMs = 2000;
/** Standing still for so long, a job is taken by another router; its holder has stopped by then. */
export const abandonedMs = 12_000;
const heldMs = 8000;

/** Another router goes on with the job. */
export class JobLost extends Error {}

export class HeldJob<Kind extends Job = Job> {
  readonly #clock: Clock;
  readonly #store: JobStore;
  readonly #beats: Timer;
  #stored: StoredJob;
  #savedAt: number;
  #saving: Promise<void> = Promise.resolve();
  #isLost = false;

  /** `stored` was saved just now. The clock goes on while this process stands still. */
  constructor(clock: Clock, store: JobStore, stored: StoredJob) {
    this.#clock = clock;
    this.#store = store;
    this.#stored = stored;
    this.#savedAt = clock.now();
    this.#beats = clock.every(beatMs, () => void this.save(this.job).catch(() => undefined));
  }

  get job(): Kind {
    return this.#stored.job as Kind;
  }

  /** What is saved with the next beat. */
  note(job: Kind): void {
    this.#stored = { ...this.#stored, job };
  }

  check(): void {
    if (this.#isLost || this.#clock.now() - this.#savedAt > heldMs) throw new JobLost();
  }

  /** Resolves when it is saved; throws JobLost, or why it cannot be saved now. */
  save(job: Kind): Promise<void> {
    this.note(job);
    const saved = this.#saving.then(() => this.#saveNow());
    this.#saving = saved.catch(() => undefined);
    return saved;
  }

  /** Nobody holds it any more. */
  stop(): void {
    this.#beats.cancel();
  }

  async #saveNow(): Promise<void> {
    if (this.#isLost) throw new JobLost();
    const before = this.#stored;
    const next = { ...before, beat: before.beat + 1 };
    const began = this.#clock.now();
    if (await this.#store.save(next, before)) {
      this.#stored = { ...this.#stored, beat: next.beat };
      this.#savedAt = began;
      return;
    }
    this.#isLost = true;
    throw new JobLost();
  }
}

export function isPassing(error: unknown): boolean {
  return error instanceof DynamoDbException && error.status >= 500;
}

// The lease on a job that this router runs. The job's progress is saved with each heartbeat. If no save has succeeded
// for some time, another router may have taken the job over, so every step of the work calls `check` first.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { Job, JobStore, StoredJob } from "./job-store.ts";

/** The heartbeat interval. */
export const beatMs = 2000;
/** A job without a heartbeat for this long is taken over. Its holder has stopped working by then. */
export const abandonedMs = 12_000;
/** How long the holder may work after its last successful save. */
const leaseMs = 8000;

/** Thrown when the lease is lost, and another router continues the job. */
export class JobLost extends Error {}

export class LeasedJob<Kind extends Job = Job> {
  readonly #clock: Clock;
  readonly #store: JobStore;
  readonly #beats: Timer;
  #stored: StoredJob;
  #savedAt: number;
  #saving: Promise<void> = Promise.resolve();
  #isLost = false;

  /** `stored` must have just been saved. `clock` must keep advancing while this process is paused. */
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

  /** Sets the state that the next heartbeat saves. */
  note(job: Kind): void {
    this.#stored = { ...this.#stored, job };
  }

  /** Throws JobLost if the lease is lost or has expired. */
  check(): void {
    if (this.#isLost || this.#clock.now() - this.#savedAt > leaseMs) throw new JobLost();
  }

  /** Saves the job now. Throws JobLost, or the error that prevented the save. */
  save(job: Kind): Promise<void> {
    this.note(job);
    const saved = this.#saving.then(() => this.#saveNow());
    this.#saving = saved.catch(() => undefined);
    return saved;
  }

  /** Stops the heartbeat. */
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

export function isTransient(error: unknown): boolean {
  return error instanceof DynamoDbException && error.status >= 500;
}

// Keeps the states that a node's storage engine had within the last second, to serve stale reads. Routers request this
// when an application should see the oldest data that DynamoDB may return for an eventually consistent read (`--reads
// worst`, the fault `stale-reads`). A node keeps past states only while routers request them.
//
// A state is an engine snapshot. It stays open until the reads that use it have ended.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Engine, EngineSnapshot } from "@azimuth/storage/engine.ts";

/** A router's request to keep past states for the next `keptForMs`. */
export const keepPastMethod = "keep-past";
export const keptForMs = 3_000;

/** "Usually within one second or less" a read is up to date: the developer guide on read consistency. */
export const readAgeMsMax = 1_000;
const periodMs = 100;

interface PastState {
  readonly takenAt: number;
  readonly snapshot: EngineSnapshot;
  readers: number;
  /** Whether the state is too old to be opened. Its snapshot closes when the last reader ends. */
  isOver: boolean;
}

export class PastStates {
  readonly #engine: Engine;
  readonly #clock: Clock;
  /** The states, oldest first. */
  #states: PastState[] = [];
  #keptUntil = 0;
  #timer: Timer | undefined;

  constructor(engine: Engine, clock: Clock) {
    this.#engine = engine;
    this.#clock = clock;
  }

  keep(): void {
    this.#keptUntil = this.#clock.now() + keptForMs;
    if (this.#timer === undefined) this.#takeSnapshot();
  }

  /** Releases all states. Call it before the engine closes. */
  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#forgetBefore(Infinity);
  }

  /**
   * Opens the state of `ageMs` ago, or else the oldest one kept, unless it was taken before `since`. Returns undefined
   * if only the current state can be used.
   */
  open(ageMs: number, since: number): EngineSnapshot | undefined {
    const now = this.#clock.now();
    const isOldEnough = ({ takenAt }: PastState): boolean => takenAt <= now - ageMs;
    const state = this.#states.findLast(isOldEnough) ?? this.#states[0];
    if (state === undefined || state.takenAt < since) return undefined;
    const { snapshot } = state;
    state.readers++;
    return {
      get: (keys, done) => snapshot.get(keys, done),
      iterate: (options) => snapshot.iterate(options),
      close() {
        state.readers--;
        if (state.isOver && state.readers === 0) snapshot.close();
      },
    };
  }

  #takeSnapshot = (): void => {
    const now = this.#clock.now();
    this.#forgetBefore(now - readAgeMsMax);
    if (now >= this.#keptUntil) {
      this.#timer = undefined;
      this.#forgetBefore(Infinity);
      return;
    }
    this.#states.push({ takenAt: now, snapshot: this.#engine.snapshot(), readers: 0, isOver: false });
    this.#timer = this.#clock.after(periodMs, this.#takeSnapshot);
  };

  #forgetBefore(time: number): void {
    const expired = this.#states.filter(({ takenAt }) => takenAt < time);
    this.#states = this.#states.slice(expired.length);
    for (const state of expired) {
      state.isOver = true;
      if (state.readers === 0) state.snapshot.close();
    }
  }
}

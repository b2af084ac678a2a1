// Watches whether this machine keeps up with a drill. The load balancer and the generator run in this process, so a
// late timer means late users, and a result that is the machine's and not the service's.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";

export interface MachineLoad {
  /** The share of the time in which this process was stalled, from 0 to 100. */
  readonly stalledPercent: number;
  readonly longestStallMs: number;
  /** The share of the CPU time that was in use, without processes of low priority; null if it is unknown. */
  readonly busyPercent: number | null;
}

/** The CPU time of all cores since the machine started, in milliseconds. */
export interface CpuTimes {
  readonly busyMs: number;
  readonly totalMs: number;
}

const tickMs = 50;
/** A timer that is less late than this is no stall. */
const stallMsMin = 100;

export class MachineWatch {
  readonly #clock: Clock;
  readonly #readCpu: () => CpuTimes;
  readonly #began: number;
  readonly #cpuBefore: CpuTimes;
  readonly #timer: Timer;
  #stalledMs = 0;
  #longestStallMs = 0;

  constructor(clock: Clock, readCpu: () => CpuTimes) {
    this.#clock = clock;
    this.#readCpu = readCpu;
    this.#cpuBefore = readCpu();
    let last = (this.#began = clock.now());
    this.#timer = clock.every(tickMs, () => {
      const lateMs = clock.now() - last - tickMs;
      last = clock.now();
      if (lateMs < stallMsMin) return;
      this.#stalledMs += lateMs;
      this.#longestStallMs = Math.max(this.#longestStallMs, lateMs);
    });
  }

  /** Returns the load since the watch began. */
  read(): MachineLoad {
    const { busyMs, totalMs } = this.#readCpu();
    const elapsedMs = totalMs - this.#cpuBefore.totalMs;
    return {
      stalledPercent: (100 * this.#stalledMs) / Math.max(1, this.#clock.now() - this.#began),
      longestStallMs: this.#longestStallMs,
      busyPercent: elapsedMs > 0 ? (100 * (busyMs - this.#cpuBefore.busyMs)) / elapsedMs : null,
    };
  }

  stop(): void {
    this.#timer.cancel();
  }
}

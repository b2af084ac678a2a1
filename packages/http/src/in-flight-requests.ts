// Counts a server's requests that have no response yet, and those of them that began recently. It needs no timestamp
// for a request, only the number of the period in which the request began.

const periodMsMin = 50;

export class InFlightRequests {
  #total = 0;
  #period = 0;
  #periodBeganAt = -Infinity;
  #ofCurrentPeriod = 0;
  #ofPreviousPeriod = 0;

  get total(): number {
    return this.#total;
  }

  /** The number of requests that began in the current or the previous period. */
  get recent(): number {
    return this.#ofCurrentPeriod + this.#ofPreviousPeriod;
  }

  /** Counts new requests, and returns their period. */
  add(count = 1): number {
    this.#total += count;
    this.#ofCurrentPeriod += count;
    return this.#period;
  }

  remove(period: number, count = 1): void {
    this.#total -= count;
    if (period === this.#period) this.#ofCurrentPeriod -= count;
    else if (period === this.#period - 1) this.#ofPreviousPeriod -= count;
  }

  maybeBeginPeriod(now: number): void {
    if (now - this.#periodBeganAt < periodMsMin) return;
    this.#periodBeganAt = now;
    this.#period++;
    this.#ofPreviousPeriod = this.#ofCurrentPeriod;
    this.#ofCurrentPeriod = 0;
  }
}

// Starts requests in batches. A batch passes through each pipeline stage together, which keeps that stage's code in the
// CPU cache, and shares its messages, wake-ups and disk syncs.
//
// At low concurrency a batch is what arrived in one turn of the event loop, and nothing waits. At high concurrency a
// batch fills to half of the observed concurrency, so one half of the clients is served while the other reads its
// responses. A batch that does not fill in time shows that concurrency has dropped. Only recent requests count: the
// client of one that waits for an unavailable table will send nothing that could fill a batch.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { InFlightRequests } from "./in-flight-requests.ts";

/** The number of concurrent requests from which new ones wait for a batch to fill. */
const concurrencyMin = 16;
/** Larger batches are no cheaper per request. */
const batchSizeMax = 32;
/** The longest wait for a batch to fill, from its first request. */
const waitMsMax = 3;

export interface RequestBatcherDeps<Request> {
  readonly clock: Clock;
  /** The requests without a response, including those waiting here. */
  readonly inFlight: InFlightRequests;
  begin(request: Request): void;
}

export class RequestBatcher<Request> {
  readonly #deps: RequestBatcherDeps<Request>;
  #pending: Request[] = [];
  /** The peak number of concurrent requests since a batch last failed to fill. */
  #concurrency = 0;
  #isFlushing = false;
  #timer: Timer | undefined;

  constructor(deps: RequestBatcherDeps<Request>) {
    this.#deps = deps;
  }

  add(request: Request): void {
    const pending = this.#pending.push(request);
    this.#concurrency = Math.max(this.#concurrency, this.#deps.inFlight.recent);
    if (this.#isFlushing) return;
    if (this.#concurrency < concurrencyMin || pending >= Math.min(batchSizeMax, this.#concurrency >> 1)) {
      return this.#flush();
    }
    this.#timer ??= this.#deps.clock.after(waitMsMax, () => {
      this.#concurrency = this.#deps.inFlight.recent;
      this.#flush();
    });
  }

  #flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#isFlushing = true;
    if (this.#deps.inFlight.total >= concurrencyMin) this.#deps.inFlight.maybeBeginPeriod(this.#deps.clock.now());
    this.#deps.clock.defer(() => {
      const batch = this.#pending;
      this.#pending = [];
      this.#isFlushing = false;
      for (const request of batch) this.#deps.begin(request);
    });
  }
}

// Starts requests in batches. A batch passes through each pipeline stage together, which keeps that stage's code in the
// CPU cache, and shares its messages, wake-ups and disk syncs.
//
// At low concurrency a batch is what arrived in one turn of the event loop, and nothing waits. At high concurrency a
// batch fills to half of the observed concurrency, so one half of the clients is served while the other reads its
// responses. A batch that does not fill in time shows that concurrency has dropped.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";

/** The number of concurrent requests from which new ones wait for a batch to fill. */
const crowdMin = 16;
/** Larger batches are no cheaper per request. */
const batchSizeMax = 32;
/** The longest wait for a batch to fill, from its first request. */
const gatherMsMax = 3;

export interface RequestBatcherDeps<Request> {
  readonly clock: Clock;
  /** Returns the number of requests without a response, including those waiting here. */
  unanswered(): number;
  begin(request: Request): void;
}

export class RequestBatcher<Request> {
  readonly #deps: RequestBatcherDeps<Request>;
  #gathered: Request[] = [];
  /** The peak number of concurrent requests since a batch last failed to fill. */
  #crowd = 0;
  #isLeaving = false;
  #timeouts: Timer | undefined;

  constructor(deps: RequestBatcherDeps<Request>) {
    this.#deps = deps;
  }

  add(request: Request): void {
    const gathered = this.#gathered.push(request);
    this.#crowd = Math.max(this.#crowd, this.#deps.unanswered());
    if (this.#isLeaving) return;
    if (this.#crowd < crowdMin || gathered >= Math.min(batchSizeMax, this.#crowd >> 1)) return this.#leave();
    this.#timeouts ??= this.#deps.clock.after(gatherMsMax, () => {
      this.#crowd = this.#deps.unanswered();
      this.#leave();
    });
  }

  #leave(): void {
    this.#timeouts?.cancel();
    this.#timeouts = undefined;
    this.#isLeaving = true;
    this.#deps.clock.defer(() => {
      const batch = this.#gathered;
      this.#gathered = [];
      this.#isLeaving = false;
      for (const request of batch) this.#deps.begin(request);
    });
  }
}

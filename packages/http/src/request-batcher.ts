// Lets requests begin in waves. A wave passes each step of the pipeline together, while the processor has that step's
// code at hand, and shares its messages, wake-ups and disk syncs.
//
// With few clients at work a wave is what arrived in one turn of the event loop, and nothing waits. With a crowd of
// them a wave gathers until it has half of the crowd, so one half is served while the other reads its answers. A wave
// that does not fill in time shows that the crowd has shrunk.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";

/** Requests without an answer at one time, from which on new ones gather. */
const crowdMin = 16;
/** More make a wave no cheaper. */
const batchSizeMax = 32;
/** From the first request of a wave. */
const gatherMsMax = 3;

export interface RequestBatcherDeps<Request> {
  readonly clock: Clock;
  /** Requests that have arrived and have no answer, those that gather here among them. */
  unanswered(): number;
  begin(request: Request): void;
}

export class RequestBatcher<Request> {
  readonly #deps: RequestBatcherDeps<Request>;
  #gathered: Request[] = [];
  /** The most requests without an answer since a wave last did not fill. */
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

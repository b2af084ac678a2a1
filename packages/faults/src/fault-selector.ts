// Decides which of the requests that match a `responses` fault are affected. Calls are counted by their SDK invocation
// id (the header amz-sdk-invocation-id), so a retry is another attempt of the same call and not another call. With a
// seed, the same sequence of requests gets the same decisions. Each router counts on its own.
import type { DeliveredFault } from "./active-faults.ts";
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";

/** The number of recent calls whose attempts are counted. */
const callsMax = 10_000;

export class FaultSelector {
  /** "answers" is the legacy name of the kind `responses`. */
  readonly #fault: DeliveredFault<"answers">["fault"];
  readonly #random: Random;
  readonly #callByInvocation = new Map<string, { readonly isChosen: boolean; attempts: number }>();
  #calls = 0;
  #chosen = 0;

  /** Uses `random` if the fault has no seed. */
  constructor(fault: DeliveredFault<"answers">["fault"], random: Random) {
    this.#fault = fault;
    this.#random = fault.seed === undefined ? random : createSeededRandom(fault.seed);
  }

  /** Must be called once for each request that matches the fault. */
  selects(invocation: string | undefined): boolean {
    const { nth, times, attempts } = this.#fault;
    if (nth === undefined && times === undefined && attempts === undefined) return this.#isSampled();
    const known = invocation === undefined ? undefined : this.#callByInvocation.get(invocation);
    const call = known ?? { isChosen: this.#choosesNextCall(), attempts: 0 };
    if (known === undefined && invocation !== undefined) {
      this.#callByInvocation.set(invocation, call);
      const [oldest = ""] = this.#callByInvocation.keys();
      if (this.#callByInvocation.size > callsMax) this.#callByInvocation.delete(oldest);
    }
    return call.isChosen && ++call.attempts <= (attempts ?? 1);
  }

  #choosesNextCall(): boolean {
    const { nth, times = nth === undefined ? Infinity : 1 } = this.#fault;
    if (++this.#calls < (nth ?? 1) || this.#chosen >= times || !this.#isSampled()) return false;
    this.#chosen++;
    return true;
  }

  #isSampled(): boolean {
    return this.#random.next() * 100 < (this.#fault.percent ?? 100);
  }
}

// Decides which of the requests that match a `responses` or `endpoint` fault are affected. Calls are counted by their
// SDK invocation id (the header amz-sdk-invocation-id), so a retry is another attempt of the same call and not another
// call. unmarked-retries.ts supplies an id for clients that send none. With a seed, the same sequence of requests gets
// the same decisions. Several routers count in a table instead (the router's shared-counts.ts).
//
// A share of keys is the same in all routers, and a larger share contains a smaller one, so during a ramp keys join
// and leave one by one.
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import type { DeliveredFault } from "./active-faults.ts";
import type { Selection } from "./describe-response-fault.ts";
import type { Fault } from "./fault.ts";

/** The inputs of the selection by share. */
export interface Share {
  /** The fault's current share, which a ramp changes. */
  readonly percent: number | undefined;
  /** The request is selected if any of these keys is. Without keys it is selected at random. */
  readonly partitionKeys: readonly string[];
}

/** The number of recent calls whose attempts are counted. */
const callsMax = 10_000;

export class FaultSelector {
  readonly #fault: Selection;
  readonly #random: Random;
  readonly #callByInvocation = new Map<string, { readonly isChosen: boolean; attempts: number }>();
  #calls = 0;
  #chosen = 0;

  /** Uses `random` if the fault has no seed. */
  constructor(fault: DeliveredFault<"responses" | "endpoint">["fault"], random: Random) {
    this.#fault = fault;
    this.#random = fault.seed === undefined ? random : createSeededRandom(fault.seed);
  }

  /** Must be called once for each request that matches the fault. */
  selects(invocation: string | undefined, share: Share = { percent: this.#fault.percent, partitionKeys: [] }): boolean {
    const { attempts } = this.#fault;
    if (!countsCalls(this.#fault)) return this.isSampled(share);
    const known = invocation === undefined ? undefined : this.#callByInvocation.get(invocation);
    const call = known ?? { isChosen: this.#choosesNextCall(share), attempts: 0 };
    if (known === undefined && invocation !== undefined) {
      this.#callByInvocation.set(invocation, call);
      const [oldest = ""] = this.#callByInvocation.keys();
      if (this.#callByInvocation.size > callsMax) this.#callByInvocation.delete(oldest);
    }
    return call.isChosen && ++call.attempts <= (attempts ?? 1);
  }

  #choosesNextCall(share: Share): boolean {
    const { first, times } = callsOf(this.#fault);
    if (++this.#calls < first || this.#chosen >= times || !this.isSampled(share)) return false;
    this.#chosen++;
    return true;
  }

  /** Draws whether a request is in the share. */
  isSampled({ percent = 100, partitionKeys }: Share): boolean {
    if (partitionKeys.length === 0) return this.#random.next() * 100 < percent;
    return partitionKeys.some((key) => createSeededRandom(`${this.#fault.seed ?? 0} ${key}`).next() * 100 < percent);
  }
}

/** Returns the number of the first call that the fault may choose, and how many it chooses. */
export function callsOf({ nth, times }: Selection): { readonly first: number; readonly times: number } {
  return { first: nth ?? 1, times: times ?? (nth === undefined ? Infinity : 1) };
}

/** Whether the routers that inject the fault must count its calls together. */
export function needsSharedCount(fault: Fault): boolean {
  return ("nth" in fault && fault.nth !== undefined) || ("times" in fault && fault.times !== undefined);
}

/** Whether the fault must tell a retry from a new call. */
export function countsCalls({ nth, times, attempts }: Selection): boolean {
  return (nth ?? times ?? attempts) !== undefined;
}

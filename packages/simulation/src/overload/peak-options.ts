// Generates a run of the scenario `overload`, in which nothing fails, but peaks of load exceed the nodes' capacity.
import type { Random } from "@azimuth/foundation/random.ts";
import { lastingOptions } from "../lasting/lasting-options.ts";

export const overloadScenario = "overload";

export const peakRequests = ["put", "strong read", "eventual read", "query", "batch", "transaction"] as const;

export interface Peak {
  readonly request: (typeof peakRequests)[number];
  /** The load as a multiple of the capacity of all nodes. */
  readonly factor: number;
  readonly forMs: number;
  /** The number of distinct keys. One key makes its partition hot. */
  readonly keys: number;
}

export interface PeakPlan {
  /** The time that a node needs for each request to a partition. */
  readonly serviceMs: number;
  readonly peaks: readonly Peak[];
}

/** Returns the options that differ from those of a run without faults. As in `lasting`, the limits are production's. */
export function overloadOptions(random: Random) {
  const { lasting: _fault, ...options } = lastingOptions(random.split("cluster"));
  const peaks = Array.from({ length: 2 }, (): Peak => ({
    request: random.pick(peakRequests), factor: random.pick([1.5, 2, 4]), forMs: random.between(4000, 6000),
    keys: random.pick([1, 1000, 1000]),
  }));
  return {
    ...options, nodesPerZone: 1, partitionsPerTable: random.pick([1, 3, 12]), thinkMeanMs: 2000, splitMeanMs: 0,
    capacity: undefined, buggifyShare: 0, overload: { serviceMs: random.pick([5, 10]), peaks },
  };
}

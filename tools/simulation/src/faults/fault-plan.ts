// Lists the kinds of faults and their scenarios, and generates a run's plan from its seed. This is swarm testing: a run
// with few kinds of faults explores their effects more deeply than one with all. A kind that is also in the fault
// catalog (packages/faults) has the same name there, here followed by its target.
import type { Random } from "@azimuth/foundation/random.ts";

/** A `cut` is a network partition. A `swizzle` stalls the links of several nodes, then frees them in another order. */
export const faultKinds = [
  "kill-node",
  "kill-zone",
  "kill-router",
  "pause",
  "cut-zone",
  "cut-node",
  "cut-one-way",
  "delay",
  "swizzle",
  "reset",
  "loss",
  "lost-responses",
  "slow-disk",
  "full-disk",
  "failed-sync",
  "full-engine-disk",
  "failed-engine-write",
  "clock-jump",
  "clock-drift",
  "rolling-restart",
  "kill-all",
  "lose-disk",
  "damage-log",
  "add-node",
  "drain-node",
  "remove-node",
  "control-outage",
] as const;

/**
 * A kind of fault. `sleep` occurs only in its own scenario, because a client with an open request would wait for days.
 */
export type FaultKind =
  | (typeof faultKinds)[number]
  | "sleep"
  | "clock-ahead"
  | "wrong-clock"
  | (typeof repairKinds)[number];

/** The kinds of the scenario `repair`. They are not in `faultKinds`, which would change the plan of every seed. */
const repairKinds = ["wipe-zone", "corrupt-value", "corrupt-database"] as const;

/** The kinds that every run of a scenario has. */
const requiredKinds: Readonly<Record<string, readonly FaultKind[]>> = {
  repair: ["wipe-zone", "corrupt-value"],
  timestamps: ["clock-ahead"],
  "one-clock": ["wrong-clock"],
};

const clockJumpsMsMax = [5000, 5000, 240_000];

export interface FaultPlan<Kind = FaultKind> {
  readonly kinds: readonly Kind[];
  /** The mean time from the end of one fault to the start of the next. */
  readonly pauseMeanMs: number;
  readonly lengthMeanMs: number;
  /** The largest clock jump, in either direction. */
  readonly clockJumpMsMax: number;
  /** The most faults that are active concurrently. */
  readonly concurrentMax: number;
  /** The mean time between membership changes, independent of other faults. With 0, they occur only as faults. */
  readonly turnoverMeanMs: number;
}

export function randomFaultPlan(random: Random, scenario: string): FaultPlan {
  const plan = swarmPlan(random, scenarios[scenario] ?? faultKinds);
  return {
    ...plan,
    kinds: [...plan.kinds, ...(requiredKinds[scenario] ?? [])],
    turnoverMeanMs: scenario === "nodes" ? random.split("turnover").pick([500, 2000]) : 0,
  };
}

/** Returns a plan with a random subset of the kinds. */
export function swarmPlan<Kind>(random: Random, from: readonly Kind[]): FaultPlan<Kind> {
  const count = Math.min(from.length, random.between(1, from.length));
  return {
    kinds: random.shuffle(from).slice(0, count),
    pauseMeanMs: random.pick([200, 500, 1500, 4000]),
    lengthMeanMs: random.pick([100, 500, 2000, 6000]),
    clockJumpMsMax: random.split("clock-jumps").pick(clockJumpsMsMax),
    concurrentMax: random.between(1, 3),
    turnoverMeanMs: 0,
  };
}

/** The groups of related kinds, for `--scenario`. */
export const scenarios: Readonly<Record<string, readonly FaultKind[]>> = {
  swarm: faultKinds,
  calm: [],
  // One fault of the catalog, which never ends (lasting/lasting-options.ts).
  lasting: [],
  // The same beside milder and recurring faults (lasting/compound-options.ts).
  compound: [],
  // A peak of load, with a fault of its own (overload/peak-options.ts).
  overload: [],
  // One node is wiped or returns, under a steady load (healing/healing-options.ts).
  healing: [],
  // Planned operations beside faults that the cluster survives (operations/operations-plan.ts).
  operations: [],
  crashes: ["kill-node", "kill-zone", "kill-all", "kill-router", "rolling-restart", "pause"],
  network: ["cut-zone", "cut-node", "cut-one-way", "delay", "swizzle", "reset", "loss", "lost-responses"],
  // Nodes lack pre-vote or check-quorum, and choose anew at each start (election-rules.ts).
  elections: [
    "cut-zone",
    "cut-node",
    "cut-one-way",
    "delay",
    "swizzle",
    "reset",
    "loss",
    "pause",
    "clock-drift",
    "slow-disk",
    "kill-node",
    "rolling-restart",
    "lose-disk",
    "drain-node",
  ],
  disks: [
    "slow-disk",
    "full-disk",
    "failed-sync",
    "full-engine-disk",
    "failed-engine-write",
    "lose-disk",
    "damage-log",
    "kill-node",
    "kill-all",
  ],
  // Includes faults that make clients retry, because clock skew could break the deduplication of retries.
  clocks: ["clock-jump", "clock-drift", "pause", "lost-responses", "reset", "kill-node"],
  // The clocks of storage nodes are hours or weeks ahead for a moment, while tables are backed up and restored.
  timestamps: ["clock-ahead", "clock-jump", "kill-node", "pause"],
  // One node's clock is wrong in every way (faulty-clock.ts), while tables are restored.
  "one-clock": ["wrong-clock", "kill-node", "pause", "lost-responses", "control-outage"],
  // Time jumps across midnights, months and years, with no other faults.
  days: ["sleep"],
  splits: ["kill-node", "kill-all", "pause", "cut-node", "loss", "lose-disk", "add-node", "control-outage"],
  // Partitions split within partition keys. Some seeds have the faults of `repair` instead (random-options.ts).
  "key-splits": [
    "kill-node",
    "kill-zone",
    "kill-all",
    "kill-router",
    "pause",
    "cut-node",
    "cut-one-way",
    "delay",
    "reset",
    "loss",
    "lost-responses",
    "slow-disk",
    "clock-jump",
    "lose-disk",
    "add-node",
    "control-outage",
  ],
  // Nodes are constantly added and removed while zones fail.
  nodes: [
    "kill-zone",
    "cut-zone",
    "kill-node",
    "kill-router",
    "pause",
    "loss",
    "lose-disk",
    "control-outage",
    "drain-node",
  ],
  // Data is destroyed and corrupted while scrubs run in the background.
  repair: [...repairKinds, "lose-disk", "damage-log", "kill-node", "pause", "cut-node", "loss", "add-node"],
  membership: ["lose-disk", "damage-log", "add-node", "drain-node", "remove-node", "control-outage", "kill-node"],
};

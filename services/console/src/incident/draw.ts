// Decides which built-in incident a seed gives, and draws a seed whose incident has not been played.
import { seedMax } from "@azimuth/faults/catalog.ts";
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";

/** Classes have noted their seeds, so neither the members nor the order of these three lists may change. */
const ofLowSeeds = [
  "broken-link",
  "dead-node",
  "full-disk",
  "hot-key",
  "hung-node",
  "isolated-node",
  "lost-responses",
  "overload",
  "packet-loss",
  "router-errors",
  "slow-disk",
  "slow-network",
  "two-at-once",
  "zone-without-power",
];
const ofHighSeeds = [
  "broken-link",
  "hot-key",
  "lost-quorum",
  "lost-responses",
  "no-room-for-writes",
  "overload",
  "packet-loss",
  "router-errors",
  "slow-disk",
  "slow-quorum",
];
const ofDrawnSeeds = [...ofHighSeeds, "gray-zone"].toSorted();
/** Only a shift of traffic to other routers mitigates these. */
const needingBalancer = ["lost-responses", "router-errors"];

export const incidentSeedMax = 9_999_999_999;
/** A drawn seed is above those of the first two lists, and has few enough other digits to be read out to a class. */
export const drawnSeeds = { first: 6_600_000_001, count: 99_990 } as const;

/** Of N incidents, the seeds 1 to N give each once, and so do the next N in another order. */
export function incidentOf(seed: number): string {
  const names = seed <= seedMax ? ofLowSeeds : seed < drawnSeeds.first ? ofHighSeeds : ofDrawnSeeds;
  const round = Math.ceil(seed / names.length);
  return createSeededRandom(`incidents ${round}`).shuffle([...names])[seed % names.length] as string;
}

/** Returns the incidents of the random draw. */
export function drawnIncidents(hasBalancer: boolean): readonly string[] {
  return ofDrawnSeeds.filter((name) => hasBalancer || !needingBalancer.includes(name));
}

/** `played` has the incidents of the current round, oldest first. A new round does not begin with the latest one. */
export function drawSeed(random: Random, names: readonly string[], played: readonly string[]): number {
  const excluded = isComplete(names, played) ? played.slice(-1) : played;
  for (let offset = random.integer(drawnSeeds.count); ; offset = random.integer(drawnSeeds.count)) {
    const name = incidentOf(drawnSeeds.first + offset);
    if (names.includes(name) && !excluded.includes(name)) return drawnSeeds.first + offset;
  }
}

/** Returns the round after one more incident has started. */
export function withPlayed(names: readonly string[], played: readonly string[], name: string): readonly string[] {
  if (!names.includes(name)) return played;
  return isComplete(names, played) ? [name] : [...played.filter((other) => other !== name), name];
}

function isComplete(names: readonly string[], played: readonly string[]): boolean {
  return names.every((name) => played.includes(name));
}

// Checks a healed cluster at the end of a run. Once nothing is wrong with it any more, it must finish and clear away
// what the load has left (orphans.ts), drop the records of answered writes when their time is over, take writes
// everywhere at the first attempt, and go on soon after the loss of a node. Each check is told what it may take; what
// takes longer is a violation.
//
// The rare and long checks run with some seeds only, because each costs minutes in which nothing else happens.
import type { Random } from "@azimuth/foundation/random.ts";
import { recordsKeptMs } from "@azimuth/partition/limits.ts";
import type { Operator } from "../world/operator.ts";
import type { SimulatedClient } from "../world/simulated-client.ts";
import { findOrphans } from "../judges/orphans.ts";
import { within } from "../judges/within.ts";
import type { World } from "../world/world.ts";
import { writeEverywhere } from "../judges/write-probes.ts";

/**
 * From the end of load and faults until nothing unfinished is left. An abandoned transaction takes longest: the first
 * ledger sweep that finds it older than 30 s settles it.
 */
const orphanLimitMs = 120_000;
const lookPeriodMs = 1000;
const lookLimitMs = 10_000;
/** Added to the lifetime of records: the time until the next sweep, and that of the deletion. */
const recordSlackMs = 30_000;
const calmWriteLimitMs = 20_000;
const failoverLimitMs = 12_000;

export interface ConvergenceOptions {
  readonly world: World;
  readonly operator: Operator;
  readonly random: Random;
  readonly client: SimulatedClient;
  /** A zone is down for good. */
  readonly zoneIsDown: boolean;
  /** Writes need only be taken in the end, perhaps at a later attempt. */
  readonly mayFail: boolean;
}

export async function checkConvergence(options: ConvergenceOptions): Promise<readonly string[]> {
  const { world, operator, random, client, zoneIsDown, mayFail } = options;
  const orphans = await waitForNoOrphans(world, operator, orphanLimitMs, false);
  if (orphans.length > 0) return orphans;
  if (random.split("records").chance(0.05)) {
    await world.advance(world.time.now() + recordsKeptMs);
    const records = await waitForNoOrphans(world, operator, recordSlackMs, true);
    if (records.length > 0) return records;
  }
  const failed: string[] = [];
  if (!mayFail) client.onFailedAttempt = (what) => failed.push(`failed though nothing is wrong: ${what}`);
  const refused = await write(options, calmWriteLimitMs);
  client.onFailedAttempt = () => {};
  if (failed.length > 0 || refused.length > 0) return [...failed, ...refused];
  return zoneIsDown || !random.split("failover").chance(0.5) ? [] : checkFailover(options);
}

async function waitForNoOrphans(
  world: World, operator: Operator, limitMs: number, withRecords: boolean,
): Promise<readonly string[]> {
  const deadline = world.time.now() + limitMs;
  for (;;) {
    const looking = findOrphans(world, operator.map(), withRecords);
    const orphans = await within(world, lookLimitMs, looking, "reading what the nodes hold ended not");
    if (orphans.length === 0) return [];
    if (world.time.now() >= deadline) return orphans.map((stray) => `after ${limitMs} ms of peace ${stray}`);
    await world.advance(world.time.now() + lookPeriodMs);
  }
}

function write({ world, operator, client }: ConvergenceOptions, limitMs: number): Promise<readonly string[]> {
  const writing = writeEverywhere(world, operator, client, limitMs);
  return within(world, 4 * limitMs, writing, "a write was not answered");
}

/** A node that leads falls silent and its connections stay, so that only time tells. */
function checkFailover(options: ConvergenceOptions): Promise<readonly string[]> {
  const { world, random } = options;
  const leading = [...world.nodes].filter(([, { life }]) =>
    life?.node.status().groups.some(({ group, role }) => group !== 0 && role === "leader"));
  if (leading.length > 0) world.pause(random.pick(leading)[0]);
  return write(options, failoverLimitMs);
}

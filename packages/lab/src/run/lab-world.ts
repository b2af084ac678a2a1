// Creates the simulator's world (a cluster with its clock, network and disks) for the lab, and runs it until the table
// exists and leadership is stable.
//
// Messages and syncs take several times longer than in a data centre, so that they are visible at a hundredth of real
// time. Their durations are whole milliseconds, generated without Math.log, whose last digit may differ between
// browsers.
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { within } from "@azimuth/simulation/checks/within.ts";
import type { Operator } from "@azimuth/simulation/world/operator.ts";
import { calmNetwork } from "@azimuth/simulation/world/simulated-network.ts";
import { World } from "@azimuth/simulation/world/world.ts";
import { defaultZones as zones } from "@azimuth/model/topology.ts";
import { defaultSettings, type Settings } from "./experiment.ts";
import { processesOf } from "./processes.ts";
import { createThings, get } from "./requests.ts";
import { sendCall } from "./send-call.ts";

const readyWithinMs = 60_000;
const settleMs = 5000;

export async function startWorld(settings: Settings): Promise<{ world: World; operator: Operator }> {
  const { seed, nodes, partitions, writeUnits } = settings;
  const random = createSeededRandom(seed);
  // As in a real cluster, throttling is off unless it is requested.
  const capacity = writeUnits < defaultSettings.writeUnits ? "enforce" : "count";
  const world = new World({
    random, zones: zones.length, nodesPerZone: nodes / zones.length, routers: zones.length,
    partitionsPerTable: partitions, acceptsFaults: true, ttlSweepMs: 5000,
    syncLatencyMs: (draws) => draws.between(3, 5),
    capacity: { capacity, partitionUnits: { writeUnits, readUnits: 3 * writeUnits }, heatWindowMs: 60_000 },
  });
  world.network.conditions = { ...calmNetwork, delayMinMs: 3, delayMeanMs: 0 };
  const distances = random.split("distances");
  const processes = processesOf(nodes);
  for (const from of processes) {
    for (const to of processes) {
      if (from.zone !== to.zone) world.network.slow(from.name, to.name, () => distances.between(2, 4));
    }
  }
  const operator = world.startOperator();
  world.startAll();
  await within(world, readyWithinMs, setUp(world, operator), "the lab's table is not usable");
  await world.advance(Math.ceil(world.now()));
  return { world, operator };
}

async function setUp(world: World, operator: Operator): Promise<void> {
  while (operator.map().nodes.filter(({ state }) => state === "up").length < world.nodes.size) await world.sleep(100);
  await sendCall(world, "router-1", createThings, "set-up");
  await world.sleep(settleMs);
  // Let each router learn the leaders, so that its first request goes directly to one.
  for (const router of world.routers.keys()) {
    while ((await sendCall(world, router, get("cart", "strongly"), "set-up")).outcome !== "ok") await world.sleep(100);
  }
}

// Measures `npm run bench -- --agreement MB`: the manual's table of agreement. Failover and latency come from `azimuth
// simulate --check`. Healing has its own real cluster, because a file can only declare its data.
import { setTimeout as wait } from "node:timers/promises";
import { differenceTable } from "@azimuth/experiments/report/real-results.ts";
import type { MeasureName } from "@azimuth/runs/measures/all-measures.ts";
import type { Results } from "@azimuth/experiments/report/results.ts";
import { valueText } from "@azimuth/runs/measures/units.ts";
import { startTestCluster } from "../../../test/cluster/test-cluster.ts";
import { cost, fill, isRebuilt, post, settings } from "../repair.ts";
import { simulateDrill, type ExperimentOptions } from "./experiment-time.ts";

interface Options extends ExperimentOptions {
  readonly megabytes: number;
  readonly rounds: number;
}

const common = { cluster: { routers: 1, partitions: 6 }, load: { kv: 50 }, steady: "3s" };
/** The links between zones. The router is in the zone of node-1. */
const links = [{ target: "node-2" }, { target: "node-3", from: "node-1" }, { target: "node-3", from: "router-1" }];

const failover = {
  ...common, recovery: "1s", measures: ["failoverMs"],
  steps: [{ target: "leader of Items", for: "2s" }],
  vary: { "steps.0.fault": ["pause", "kill"] },
};
const latency = {
  ...common, recovery: "0s", measures: ["writeP50Ms", "readP50Ms"],
  steps: links.map((link) => ({ at: "0s", fault: "delay", ms: 10, for: "8s", ...link })),
  variants: [10, 50].map((ms) => ({ name: `${ms} ms between zones`, steps: links.map(() => ({ ms })) })),
};

export async function measureAgreement(options: Options): Promise<void> {
  for (const [file, repeat] of [[failover, options.rounds], [latency, 2]] as const) {
    const { results } = await simulateDrill(file, options, ["--check", "--repeat", String(repeat)]);
    for (const row of differenceTable(results)) options.say(`| ${row.join(" | ")} |`);
  }
  await compareHealing(options);
}

async function compareHealing(options: Options): Promise<void> {
  const { megabytes, isInterrupted } = options;
  const cluster = await startTestCluster({ ...settings, scrubSeconds: 0 });
  try {
    await fill(cluster, megabytes * 1024, isInterrupted);
    const isCompacting = async (): Promise<boolean> => (await cost(cluster, () => wait(1_000))).cpuSeconds >= 0.2;
    while (!isInterrupted() && await isCompacting());
    const began = performance.now();
    await post(cluster, "faults", { kind: "wipe", target: "node-2" });
    while (!isInterrupted() && !await isRebuilt(cluster)) await wait(100);
    const realMs = performance.now() - began;
    const declared = { routers: 1, partitions: 1, partitionSize: `${megabytes}MB` };
    const steps = [{ fault: "wipe", target: "node-2" }];
    const { results } = await simulateDrill({ cluster: declared, steps }, options);
    options.say(comparison(`healing ${megabytes} MB`, realMs, results, "fullReplicationMs"));
  } finally {
    await cluster.stop();
  }
}

function comparison(label: string, realMs: number, { points }: Results, measure: MeasureName): string {
  const simulatedMs = points[0]?.spreads[measure]?.median ?? NaN;
  return `${label}: real ${valueText("ms", realMs)}, simulated ${valueText("ms", simulatedMs)}, ` +
    `a difference of ${Math.round(100 * (simulatedMs / realMs - 1))}%`;
}

// States for a report what its runs have executed, and what they have only modelled, with the settings of the model.
import type { ClusterSettings } from "@azimuth/runs/cluster/cluster-settings.ts";
import { valueText } from "@azimuth/runs/measures/units.ts";
import { readShares, writeShares } from "../run/work-costs.ts";
import type { Results } from "./results.ts";

export const executedText =
  "The runs executed Azimuth's routers, Raft, log, partitions and control plane, on " +
  "virtual time. The figures describe that design on the machines below, and are no forecast of DynamoDB's.";

export function modelledLines({ points }: Results): readonly string[] {
  const setting = (name: keyof ClusterSettings, textOf: (value: number) => string): string =>
    `${[...new Set(points.map(({ cluster }) => textOf(Number(cluster[name]))))].join(" or ")} (${name})`;
  const time = (ms: number): string => valueText("ms", ms);
  const percent = (share: number): string => `${Math.round(100 * share)}%`;
  const size = (bytes: number): string => valueText("bytes", bytes);
  const rate = (bytes: number): string => `${size(bytes)}/s`;
  const bitRate = (bytes: number): string => `${valueText("number", (8 * bytes) / 1e6)} Mbit/s`;
  return [
    `A message takes ${setting("zoneLatency", time)} between zones and ${setting("localLatency", time)} within one, ` +
      `plus a random time with a mean of ${setting("jitter", time)}.`,
    `Each process has a link of ${setting("bandwidth", bitRate)} in each direction.`,
    `A sync of the log takes ${setting("syncTime", time)}, and writes at ${setting("diskRate", rate)}. Its p99 is ` +
      `${setting("syncTail", String)} times its median.`,
    `A node does one thing at a time. It needs ${setting("serviceTime", time)} for a write of 1 KB, ` +
      `${setting("readTime", time)} for a read, and ${setting("messageTime", time)} for each message. The p99 of a ` +
      `request's work is ${setting("serviceTail", String)} times its median.`,
    `Each further KB adds ${percent(writeShares.furtherKilobyte)} to a write and ` +
      `${percent(readShares.furtherKilobyte)} to a read, and each further item ${percent(readShares.furtherItem)}. ` +
      `A follower needs ${percent(writeShares.follower)} of a write's time, and a throttled request at most ` +
      `${percent(writeShares.throttled)}.`,
    `A node stores snapshots at ${setting("restoreRate", rate)}, and sends them at up to ` +
      `${setting("snapshotRate", rate)}. Its peers notice a crash after ${setting("crashDelay", time)}.`,
    `The table has ${setting("tableSize", size)} of declared data, which only lengthens its snapshots.`,
    "A load balancer sends each attempt to a random healthy router, and checks their health once a second. It " +
      "avoids a router that is shifted or that reports a slow zone. The clients of a script prefer their own zone.",
    "Clients, routers, reads from the disk and the start of a process take no time. There are no compactions, " +
      "garbage collections or scrubs.",
    "An election costs only its messages and syncs, so a real failover takes longer. AWS's load balancers need ten " +
      "seconds or more to remove a silent router.",
  ];
}

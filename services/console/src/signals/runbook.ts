// What an operator does about each alert. The console shows an entry beside its alert, and `npm run docs` generates
// docs/guides/runbook.md from them.
import { slowPercent, slowRequestMs } from "@azimuth/operator/availability/slow-requests.ts";
import { failingPercent, type AlertName } from "./alert-rules.ts";
import type { PanelId } from "./panels.ts";
import { rateWindowMs } from "./query.ts";

export interface RunbookEntry {
  readonly meaning: string;
  /** The panels that tell the causes apart. */
  readonly panels: readonly PanelId[];
  readonly cases: readonly { readonly sign: string; readonly cause: string; readonly action: string }[];
}

export const windowNote =
  `For a rate, a mean or a percentile, "Now" covers the last ${rateWindowMs / 1_000} s, so ` +
  "it needs that long to show a change in full.";

const shiftZone = "Shift away from the zone, which moves its leaders, its reads and the traffic of its routers.";
const drain = "Drain the node if its zone has another one. Otherwise only a repair of the node helps.";
const shift = "Shift traffic from the zone, if other zones have routers.";
const twoZones = "Find the cause in each zone, and repair one. A restart repairs only a process that is down.";

export const runbook: Readonly<Record<AlertName, RunbookEntry>> = {
  RequestsFailing: {
    meaning: `Over ${failingPercent}% of a router's requests get a server error or no response.`,
    panels: ["server-errors", "lost", "partitions", "down", "disk-free"],
    cases: [
      {
        sign: "One router has server errors, and no node is down.",
        cause: "That router is faulty, or cut off.",
        action: shift,
      },
      {
        sign: "One router has lost responses.",
        action: shift,
        cause: "That router loses responses. The writes may have been applied.",
      },
      {
        sign: "All routers have failures, and partitions lack a leader.",
        action: twoZones,
        cause: "Nodes of two zones are down or cut off, so these partitions have no majority.",
      },
      {
        sign: "All routers have failures, and a disk has no free space.",
        action: twoZones,
        cause: "A write needs two replicas that can store it, and a second zone is impaired too.",
      },
    ],
  },
  RequestsThrottled: {
    meaning: `Over ${failingPercent}% of a router's requests are throttled, or its queues do not empty.`,
    panels: ["throttled", "hot-key", "partition-load", "queues"],
    cases: [
      {
        sign: "One key has a large share, and one partition is at its limit.",
        cause: "That partition's table has a hot key. The Partitions page names it.",
        action: "Pause the client, or spread its keys. More capacity does not help.",
      },
      {
        sign: "The table or account limit throttles, and no key stands out.",
        cause: "The table with the busiest partitions is overloaded.",
        action: "Raise its throughput, or pause the client.",
      },
      {
        sign: "Requests are queued, or shed with an unnamed limit.",
        cause: "The cluster is overloaded.",
        action: "Reduce the load, or add nodes.",
      },
    ],
  },
  RequestsSlow: {
    meaning:
      `Over ${slowPercent}% of a router's successful requests for a single item take more than ${slowRequestMs} ms. ` +
      "Queries, scans, batches, transactions and reads of streams do not count.",
    panels: ["latency", "round-trip", "sync", "leaders", "down", "queues"],
    cases: [
      {
        sign: "The round trips of one zone's nodes stand out, and the other zones are healthy.",
        cause: "The zone's links are slow, and it still has leaders or traffic.",
        action: shiftZone,
      },
      {
        sign: "Only one router is slow, and no node stands out.",
        cause: "That router or its network is slow.",
        action: shift,
      },
      {
        sign: "A node is slow, and a second zone is down or slow too.",
        cause: "Every quorum includes a slow node, so moving the leaders does not help.",
        action: twoZones,
      },
      { sign: "Requests are queued.", cause: "The cluster is overloaded.", action: "Reduce the load, or add nodes." },
    ],
  },
  ProcessDown: {
    meaning:
      "A node, a router or the endpoint does not respond to the console. Check each one, because their " +
      "causes can differ. If one zone is down and clients still suffer, a second zone is impaired too.",
    panels: ["down", "leaders", "requests", "latency", "sync"],
    cases: [
      { sign: "One process refuses connections.", cause: "It is dead, but its machine runs.", action: "Restart it." },
      { sign: "One process is silent.", cause: "It hangs, or its machine is down.", action: "Restart it." },
      { sign: "All processes of a zone refuse connections.", cause: "They are dead.", action: "Restart the zone." },
      {
        sign: "All processes of a zone are silent.",
        cause: "The zone has lost power, or its processes hang.",
        action: "Restart the zone. Until then, a stop or a restart in another zone is not safe, so do not force one.",
      },
      {
        sign: "Latency stays high, and the sync time of a running node stands out.",
        action: "Restart what is down.",
        cause: "Writes now wait for that node's slow disk. With few running peers, NodeSlow may not fire.",
      },
      {
        sign: "The endpoint is down, but routers respond.",
        cause: "The load balancer is down, so all clients fail.",
        action: "Restart the load balancer.",
      },
    ],
  },
  LinkDown: {
    meaning:
      "Two processes respond to the console, but not to each other. Both ends report it, so look for what the " +
      "links have in common.",
    panels: ["links", "relays", "partitions"],
    cases: [
      { sign: "All links of one node are down.", cause: "That node is isolated.", action: drain },
      {
        sign: "Only the link between two nodes is down.",
        cause: "That link is broken, and a third node relays it.",
        action: "Clients are served. If it lasts, drain an end whose zone has another node.",
      },
      { sign: "All links out of a zone are down.", cause: "The zone is cut off.", action: shift },
    ],
  },
  NodeSlow: {
    meaning: "A node's syncs or round trips take much longer than those of its peers. A restart does not help.",
    panels: ["sync", "round-trip", "fastest-round-trip", "leaders", "latency"],
    cases: [
      { sign: "Its sync time stands out.", cause: "Its disk is slow.", action: drain },
      { sign: "Its mean and its fastest round trip both stand out.", cause: "Its network is slow.", action: drain },
      {
        sign: "Its mean round trip stands out, but not its fastest.",
        action: drain,
        cause: "It loses packets, which can also cause relayed links.",
      },
      { sign: "All nodes of a zone are slow.", cause: "The zone's links are slow.", action: shiftZone },
      {
        sign: "The clients' latency stays high after the leaders have left the node.",
        cause: "A second zone is impaired, so each write waits for the slow node.",
        action:
          "Repair the other zone. A drain of the slow node helps too if its zone has a healthy node, but takes " +
          "longer, and waits if the disk has stalled. Do not force it.",
      },
    ],
  },
  DiskFailing: {
    meaning: "A node's disk is full, or holds a damaged replica. Clients notice only when a second zone fails too.",
    panels: ["disk-free", "damage"],
    cases: [
      {
        sign: "It has almost no free space.",
        cause: "Its disk is full.",
        action:
          "Free space, or drain the node if its zone has another one. If another zone is down, a restart of " +
          "that zone restores the writes sooner.",
      },
      {
        sign: "No node of its zone has free space.",
        cause: "The zone's disks are full, so a drain would wait for a node with free space.",
        action: "Free space, or add a node to the zone. If writes fail, first repair the other impaired zone.",
      },
      {
        sign: "It has damaged replicas.",
        cause: "Its disk returned wrong data.",
        action: "The cluster replaces them. If it recurs, drain the node, which needs another one in its zone.",
      },
    ],
  },
  PartitionsImpaired: {
    meaning: "Partitions have no leader, or too few working replicas. Another alert usually names the place.",
    panels: ["partitions", "down", "leaders", "elections"],
    cases: [
      {
        sign: "They lack only a replica.",
        cause: "A node or zone is down or isolated. Clients are served.",
        action: "Follow ProcessDown or LinkDown.",
      },
      {
        sign: "They lack a leader.",
        cause: "Two zones have failures, so writes and consistent reads fail.",
        action: "Restart or reconnect the nodes. A drain cannot help, because a replica moves only under a leader.",
      },
    ],
  },
};

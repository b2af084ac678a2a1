// What the guest login gets of the cluster's status, its capacity, its heat map and its ring: names, counts and hashes,
// but no keys of items.
import type { CapacityReading } from "@azimuth/drills/evidence/consumed-capacity.ts";
import type { CapacityReport, TableOrIndexUsage, Usage } from "@azimuth/operator/capacity-report.ts";
import type {
  ClusterStatus,
  NodeView,
  PartitionView,
  ProcessView,
  RouterView,
  ServiceView,
  ZoneView,
} from "@azimuth/operator/cluster-status.ts";
import type { HeatMap } from "@azimuth/operator/heat/heat-map.ts";
import type { KeyLocation, LocatedPartition } from "@azimuth/operator/locate/key-location.ts";
import type { BackgroundView } from "@azimuth/operator/status/background-work.ts";
import { isWithinKey, tokenOfBoundary } from "@azimuth/placement/boundary.ts";
import { dictionary, hidden, only, type Projection } from "./projection.ts";

/** The rules for a partition's range. */
const range = { firstToken: hashOf, lastToken: hashOf, keyRange: hiddenRange };

const background: Projection<BackgroundView> = only("kind tables running bytes text", { waiting: dictionary });
const processNames = "name zone kind state since pid keepsPorts controllable cutOffFrom isPartlyCutOff isCut";
const processRules = {
  // The problem of a process that has exited quotes its output.
  problem: (problem: string, { state }: ProcessView) => (state === "exited" ? "exited unexpectedly" : problem),
  background,
};
const node: Projection<NodeView> = only(
  [processNames, "isDraining number revision replicas leading logBytes isReachedByRouters isDiskFull"],
  { ...processRules, degraded: only("cause ms peersMs reason"), relayed: only("peer via") },
);
const router: Projection<RouterView> = only(
  [processNames, "endpoint region revision isReachedByNodes isReady reached rejectsSignatures"],
  processRules,
);
const zone: Projection<ZoneView> = only("name state nodes cutOffFrom");
const partition: Projection<PartitionView> = only(
  "group table cannotSplit leader term commit items bytes indexBacklog quorum voters",
  {
    ...range,
    splitting: only("child", { at: hashOf }),
    replicas: only("node role term commit applied firstIndex lastIndex quiet initialised"),
    impaired: only("node state behind isExtra", {
      healing: only("source copiedBytes totalBytes remainingEntries remainingMs isLowerBound text"),
    }),
  },
);
const regionRules = { zones: zone, nodes: node, routers: router, partitions: partition };

export const guestService: Projection<ServiceView> = only("", { members: only("name zone state isRemoved") });

export const guestStatus: Projection<ClusterStatus> = only(
  "at cluster endpoint tables deletedTables deletedGroups problems",
  {
    ...regionRules,
    others: only(processNames, processRules),
    damage: only("node sentence group table reason foundAt isRemoved"),
    lost: only("group table region"),
    waiting: only("operation target reason"),
    regions: only("name endpoint state tables deletedGroups", {
      ...regionRules,
      backlogs: only("table destination unsent oldestAgeMs isCopying isComplete arrivedThrough"),
      strongTables: only("table peers"),
    }),
    links: only("regions state roundTripMs faults"),
    service: guestService,
    brokenLinks: only("ends lostMs"),
    availability: only("state isSlow sentence"),
  },
);

const usage: Projection<Usage> = only("readUnits writeUnits", { throttled: dictionary, over: dictionary });
const tableUsage: Projection<TableOrIndexUsage> = only("table index since", {
  sinceStart: usage,
  lastHour: usage,
  lastMinute: only("readUnits writeUnits"),
  busiestMinute: only("readUnits writeUnits"),
});
const partitionUsage: Projection<CapacityReport["partitions"][number]> = only(
  "partition table readUnits writeUnits readsOver writesOver refused",
);
const capacityRules = { tables: tableUsage, keys: { instead: [] }, partitions: partitionUsage };

export const guestCapacity: Projection<CapacityReport & { readonly sentences: readonly string[] }> = only(
  "problems sentences",
  capacityRules,
);

export const guestCapacityReading: Projection<CapacityReading> = only("", {
  tables: tableUsage,
  sources: only("name", { report: only("problems", capacityRules) }),
});

export const guestHeat: Projection<HeatMap> = only("minutes from to stepMs now leftOut tables table problems", {
  rows: only("partition", { ...range, firstKey: hidden }),
  blocks: only("partition top rows epoch since until", {
    ...range,
    firstKey: hidden,
    fields: only("from to level load readUnits writeUnits tooMany refused"),
  }),
  splits: only("at partition child top rows", {
    firstToken: hashOf,
    lastToken: hashOf,
    childFrom: hashOf,
    before: only("units tooMany"),
    after: only("units tooMany"),
  }),
  hot: only("at sentence tone"),
  notes: only("at sentence tone"),
  ceiling: only("readUnits writeUnits"),
});

const located: Projection<LocatedPartition> = only("partition cannotSplit position leader term items bytes", range);

/** The key and its hash are those that the guest has sent. */
export const guestLocation: Projection<KeyLocation> = only("table key hash holders", {
  keyAttribute: only("name type"),
  moreKeys: only("name type value"),
  partition: located,
  partitions: located,
  walk: only("node zone role lag reason"),
  ring: only("node zone points"),
  join: only("node zone sentence", { moves: only("partition from") }),
});

/** A boundary within a partition key has the key's bytes after its hash. */
export function hashOf(boundary: string): string {
  return isWithinKey(boundary) ? `${tokenOfBoundary(boundary)}…` : boundary;
}

export function hiddenRange(): string {
  return "a part of a hidden key";
}

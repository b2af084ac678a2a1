// The view model: all that the page shows about the cluster, derived in one place from one response of /api/now, so
// that header, zones, ring and partitions cannot contradict each other. Nothing here changes the page.
import type { ClusterStatus, PartitionView, ProcessView } from "@azimuth/operator/cluster-status.ts";
import type { ClusterNow } from "../../src/cluster-watch.ts";
import { zoneColour } from "../marks.ts";
import { replicationOf } from "./replication.ts";
import { summaryOf, summaryOfIncident, summaryOfRegions, withAvailability, withUsers } from "./summary.ts";

export type Picture = ReturnType<typeof pictureOf>;
export type RegionPicture = ReturnType<typeof regionPictureOf>;
export type ShownZone = RegionPicture["zones"][number];

export interface ShownPartition extends PartitionView {
  readonly index: string | null;
  readonly accent: string;
  readonly isUnderReplicated?: boolean;
}

/** A table with its partitions and those of its global indexes. `items` and `bytes` are the table's own. */
export interface ShownTable {
  readonly name: string;
  readonly isControl: boolean;
  /** Whether it belongs to a service such as CloudWatch. */
  readonly isSystem: boolean;
  readonly partitions: readonly ShownPartition[];
  readonly items: number;
  readonly bytes: number;
  readonly leaderless: number;
}

const noAccent = "var(--zone-none)";
/** How long a process counts as starting. Replaying a long log takes a while. */
const startMsMax = 60_000;
/** The summary counts the failures of users in this time, as it does those of DynamoDB requests. */
const usersRecentMs = 10_000;
const caughtUpShownMs = 15_000;
const controlName = "control plane";

/** Returns the picture of the first region, with `regions` and `links`. `earlier` is the previous poll's status. */
export function pictureOf(now: ClusterNow, earlier?: ClusterStatus) {
  const { status, runner } = now;
  const regions = (status.regions ?? []).map((region, at) => {
    const picture = regionPictureOf({ ...now, status: { ...status, ...region } }, earlier?.regions?.[at]);
    return { ...region, picture, members: [...picture.zones.flatMap(({ members }) => members), ...picture.routers] };
  });
  const first = regions[0]?.picture ?? regionPictureOf(now, earlier);
  const ofCluster = regions.length === 0 ? first.summary : summaryOfRegions(regions, status.links ?? []);
  const hasFaults = now.faults.length > 0 || now.outsideFaults.some(({ ended }) => ended === null);
  const summary = withUsers(withAvailability(ofCluster, status.availability, hasFaults), first.failedUsers);
  const isImpaired = hasFaults || first.isImpaired || regions.some(({ picture }) => picture.isImpaired);
  const { incident = { state: "none" } as const } = now;
  const isMystery = incident.state === "running";
  return {
    ...first,
    endpoint: status.endpoint,
    summary,
    isImpaired,
    regions,
    links: status.links ?? [],
    runner,
    // The diagnosis of an incident is left to its participants.
    incident,
    isMystery,
    ...(isMystery && { summary: summaryOfIncident(status.availability), problems: [] }),
  };
}

function regionPictureOf(now: ClusterNow, earlier?: Pick<ClusterStatus, "partitions">) {
  const { status, faults, seenFaults, outsideFaults, serviceFaults = [], events, traffic, drill, service } = now;
  const accents = new Map(status.zones.map((zone, index) => [zone.name, zoneColour(index)]));
  const accentByNode = new Map(status.nodes.map(({ name, zone }) => [name, accents.get(zone ?? "") ?? noAccent]));
  const accentOf = (node: string | null) => accentByNode.get(node ?? "") ?? noAccent;
  const { partitions: assessed, underReplicated, catchUpOf } = replicationOf(status, earlier);
  const tables = tablesOf(assessed, accentOf);
  const gone = outsideFaults
    .filter(({ ended, cause }) => ended === null && !["partition", "starved"].includes(cause))
    .flatMap(({ processes }) => processes);
  const nodes = status.nodes.map((one) => withSilence(one, status.at, gone));
  const routers = status.routers.map((one) => withSilence(one, status.at, gone));
  const others = status.others.map((one) => withSilence(one, status.at, gone));
  const recent = traffic.slice(-2);
  const instances = service?.members ?? [];
  const users = service?.seconds ?? [];
  const failedUsers = users
    .filter(({ from }) => from >= status.at - usersRecentMs)
    .reduce((sum, { failed }) => sum + failed, 0);
  const zonesOf = (names: readonly (string | null)[]) =>
    status.zones.filter((zone) => zone.nodes.some((node) => names.includes(node))).map(({ name }) => name);
  const commits = new Map(earlier?.partitions.map(({ group, commit }) => [group, commit]));
  const written = status.partitions.filter(({ group, commit }) => commit > (commits.get(group) ?? Infinity));
  return {
    at: status.at,
    cluster: status.cluster,
    endpoint: status.endpoint,
    summary: summaryOf({ ...status, nodes, routers }, underReplicated),
    failedUsers,
    /** Whether a fault is active, a process is not running, a zone is cut off, or users fail. */
    isImpaired:
      faults.length + failedUsers > 0 ||
      instances.some(({ state }) => state !== "running") ||
      [...nodes, ...routers].some(({ state }) => state !== "running") ||
      status.zones.some(({ state }) => state !== "up"),
    problems: status.problems.filter((problem) => !isAboutUnreachable(problem, [...nodes, ...routers])),
    zones: status.zones.map((zone) => ({
      ...zone,
      accent: accents.get(zone.name) ?? noAccent,
      members: nodes.filter((node) => node.zone === zone.name),
      routers: routers.filter((router) => router.zone === zone.name),
      instances: instances.filter((instance) => instance.zone === zone.name),
      catchUp: catchUpOf(zone.nodes),
      /** The number of entries with which its nodes have just caught up. That is often over between two polls. */
      caughtUp: status.partitions.some(({ impaired }) => impaired?.some(({ node }) => zone.nodes.includes(node)))
        ? 0
        : events
            .filter(({ at }) => at >= status.at - caughtUpShownMs)
            .reduce(
              (sum, event) => sum + (event.kind === "catch-up" && zone.nodes.includes(event.node) ? event.entries : 0),
              0,
            ),
    })),
    routers,
    others,
    processes: [...routers, ...others],
    background: [...nodes, ...routers].flatMap(({ background = [] }) => background.map(({ text }) => text)),
    partitionCount: status.partitions.length,
    isBusy: recent.some(({ answered, failed, retries }) => answered + failed + retries > 0),
    /** The zones that lead a partition of a user's table. The routers send writes and consistent reads there. */
    leadingZones: zonesOf(
      tables
        .filter((table) => !table.isControl && !table.isSystem)
        .flatMap(({ partitions }) => partitions.map(({ leader }) => leader)),
    ),
    /** The zones whose leaders committed entries since the previous poll. */
    writingZones: zonesOf(written.map(({ leader }) => leader)),
    tables,
    tableNames: status.tables.filter((name) => !name.startsWith("$")),
    faults,
    seenFaults,
    outsideFaults,
    serviceFaults,
    events,
    traffic,
    drill,
    users,
    trafficReadAt: now.trafficReadAt,
    hasService: instances.length > 0,
    accentOf,
  };
}

/**
 * Says why a process has not responded. `isStarting`: one that was just started runs before it listens. `isLate`: the
 * poll timed out, and nothing else is known, as on a busy machine.
 * `gone` has the processes that an outside fault affects.
 */
function withSilence<Process extends ProcessView>(one: Process, at: number, gone: readonly string[]) {
  const isYoung = one.since !== null && at - one.since < startMsMax;
  const isRefused = one.problem === "ECONNREFUSED";
  const isReached = "isReachedByRouters" in one || "isReachedByNodes" in one;
  const isGone = isRefused || (gone.includes(one.name) && !isReached);
  const isLate = (one.state === "silent" || one.state === "unreachable") && !isGone;
  return { ...one, isLate, isStarting: one.state === "silent" && isRefused && isYoung };
}

/** Groups the partitions by table, in the order of the status, with the control plane first. */
function tablesOf(partitions: readonly PartitionView[], accentOf: (node: string | null) => string): ShownTable[] {
  const byTable = Map.groupBy(partitions, ({ table, group }) => (group === 0 ? null : (table ?? "").split("/")[0]));
  return [...byTable].map(([name, members]) => {
    const shown = members.map((partition) => ({
      ...partition,
      index: partition.table?.split("/")[1] ?? null,
      accent: accentOf(partition.leader),
    }));
    const own = shown.filter(({ index }) => index === null);
    const sum = (field: "items" | "bytes") => own.reduce((total, one) => total + one[field], 0);
    return {
      name: name ?? controlName,
      isControl: name === null,
      isSystem: name === "" || name?.startsWith("$") === true,
      partitions: shown,
      items: sum("items"),
      bytes: sum("bytes"),
      leaderless: shown.filter(({ leader }) => leader === null).length,
    };
  });
}

/**
 * Returns the tables whose name contains the text. From other tables, it returns the partitions whose index, leader or
 * number matches; "none" matches those without a leader.
 */
export function filterTables(tables: readonly ShownTable[], text: string): (ShownTable & { isPart: boolean })[] {
  const sought = text.trim().toLowerCase();
  if (sought === "") return tables.map((table) => ({ ...table, isPart: false }));
  return tables.flatMap((table): (ShownTable & { isPart: boolean })[] => {
    if (table.name.toLowerCase().includes(sought)) return [{ ...table, isPart: false }];
    const partitions = table.partitions.filter(
      ({ group, leader, index }) =>
        String(group) === sought ||
        (leader ?? "none").toLowerCase() === sought ||
        index?.toLowerCase().includes(sought),
    );
    return partitions.length === 0 ? [] : [{ ...table, partitions, isPart: true }];
  });
}

/**
 * Returns whether a problem only repeats the diagram. A Compose container has the name of its process, which is shown
 * as unreachable when its agent is gone too.
 */
function isAboutUnreachable(problem: string, processes: readonly ProcessView[]): boolean {
  if (/ a current copy on \S+, which is (down|cut off from the leader)\.$/.test(problem)) return true;
  const host = /^The agent at ([^.:]+)\S* does not respond/.exec(problem)?.[1];
  return processes.some(({ name, state }) => name === host && state === "unreachable");
}

/**
 * Returns the calls per second of the last five seconds. It omits those whose records have not been read, which would
 * seem to have had no calls.
 */
export function rateText(seconds: readonly { from: number; answered: number; failed: number }[], readAt = Infinity) {
  const read = seconds.slice(-5).filter(({ from }) => from + 1_000 <= readAt);
  if (read.length === 0) return "–";
  const rate = read.reduce((sum, { answered, failed }) => sum + answered + failed, 0) / read.length;
  return String(Number(rate.toFixed(rate < 10 ? 1 : 0)));
}

// The view model: all that the page shows about the cluster, derived in one place from one response of /api/now, so
// that header, zones, ring and partitions cannot contradict each other. Nothing here changes the page.
import { zoneColour } from "./marks.js";
import { replicationOf } from "./replication.js";
import { summaryOf, summaryOfIncident, summaryOfRegions, withAvailability, withUsers } from "./summary.js";

/** @typedef {import("../src/cluster-watch.ts").ClusterNow} ClusterNow */
/** @typedef {import("@azimuth/operator/cluster-status.ts").ClusterStatus} ClusterStatus */
/** @typedef {import("@azimuth/operator/cluster-status.ts").PartitionView} PartitionView */
/** @typedef {ReturnType<typeof pictureOf>} Picture */
/** @typedef {ReturnType<typeof regionPictureOf>} RegionPicture */
/** @typedef {PartitionView & { index: string | null, accent: string, isUnderReplicated?: boolean }} ShownPartition */
/**
 * A table with its partitions and those of its global indexes. `items` and `bytes` are the table's own. A system
 * table belongs to a service such as CloudWatch.
 * @typedef {{ name: string, isControl: boolean, isSystem: boolean, partitions: ShownPartition[], items: number,
 *   bytes: number, leaderless: number }} ShownTable
 */

const noAccent = "var(--zone-none)";
/** How long a process counts as starting. Replaying a long log takes a while. */
const startMsMax = 60_000;
/** The summary counts the failures of users in this time, as it does those of DynamoDB requests. */
const usersRecentMs = 10_000;
const caughtUpShownMs = 15_000;
const controlName = "control plane";

/**
 * Returns the picture of the first region, with `regions` and `links` if there are several.
 * @param {ClusterNow} now
 * @param {ClusterStatus} [earlier] the status of the previous poll
 */
export function pictureOf(now, earlier) {
  const { status, runner } = now;
  const regions = (status.regions ?? []).map((region, at) => {
    const picture = regionPictureOf({ ...now, status: { ...status, ...region } }, earlier?.regions?.[at]);
    return { ...region, picture, members: [...picture.zones.flatMap(({ members }) => members), ...picture.routers] };
  });
  const first = regions[0]?.picture ?? regionPictureOf(now, earlier);
  const ofCluster = regions.length === 0 ? first.summary : summaryOfRegions(regions, status.links);
  const hasFaults = now.faults.length > 0 || now.outsideFaults.some(({ ended }) => ended === null);
  const summary = withUsers(withAvailability(ofCluster, status.availability, hasFaults), first.failedUsers);
  const isImpaired = hasFaults || first.isImpaired || regions.some(({ picture }) => picture.isImpaired);
  const { incident = /** @type {const} */ ({ state: "none" }) } = now;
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

/** @param {ClusterNow} now @param {Pick<ClusterStatus, "partitions">} [earlier] */
function regionPictureOf(now, earlier) {
  const { status, faults, seenFaults, outsideFaults, serviceFaults = [], events, traffic, drill, service } = now;
  const accents = new Map(status.zones.map((zone, index) => [zone.name, zoneColour(index)]));
  const accentByNode = new Map(status.nodes.map(({ name, zone }) => [name, accents.get(zone) ?? noAccent]));
  /** @param {string | null} node */
  const accentOf = (node) => accentByNode.get(node) ?? noAccent;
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
  const zonesOf = (/** @type {readonly string[]} */ names) =>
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
 * @template {import("@azimuth/operator/cluster-status.ts").ProcessView} Process
 * @param {Process} one @param {number} at @param {readonly string[]} gone the processes that an outside fault has
 */
function withSilence(one, at, gone) {
  const isYoung = one.since !== null && at - one.since < startMsMax;
  const isRefused = one.problem === "ECONNREFUSED";
  const isReached = "isReachedByRouters" in one || "isReachedByNodes" in one;
  const isGone = isRefused || (gone.includes(one.name) && !isReached);
  const isLate = (one.state === "silent" || one.state === "unreachable") && !isGone;
  return { ...one, isLate, isStarting: one.state === "silent" && isRefused && isYoung };
}

/**
 * Groups the partitions by table, in the order of the status, with the control plane first.
 * @param {readonly PartitionView[]} partitions
 * @param {(node: string | null) => string} accentOf
 * @returns {ShownTable[]}
 */
function tablesOf(partitions, accentOf) {
  const byTable = Map.groupBy(partitions, ({ table, group }) => (group === 0 ? null : (table ?? "").split("/")[0]));
  return [...byTable].map(([name, members]) => {
    const shown = members.map((partition) => ({
      ...partition,
      index: partition.table?.split("/")[1] ?? null,
      accent: accentOf(partition.leader),
    }));
    const own = shown.filter(({ index }) => index === null);
    const sum = (/** @type {"items" | "bytes"} */ field) => own.reduce((total, one) => total + one[field], 0);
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
 * @param {ShownTable[]} tables
 * @param {string} text
 * @returns {(ShownTable & { isPart: boolean })[]}
 */
export function filterTables(tables, text) {
  const sought = text.trim().toLowerCase();
  if (sought === "") return tables.map((table) => ({ ...table, isPart: false }));
  return tables.flatMap((table) => {
    /** @type {(ShownTable & { isPart: boolean })[]} */
    const none = [];
    if (table.name.toLowerCase().includes(sought)) return [{ ...table, isPart: false }];
    const partitions = table.partitions.filter(
      ({ group, leader, index }) =>
        String(group) === sought ||
        (leader ?? "none").toLowerCase() === sought ||
        index?.toLowerCase().includes(sought),
    );
    return partitions.length === 0 ? none : [{ ...table, partitions, isPart: true }];
  });
}

/**
 * Returns whether a problem only repeats the diagram. A Compose container has the name of its process, which is shown
 * as unreachable when its agent is gone too.
 * @param {string} problem @param {readonly { name: string, state: string }[]} processes
 */
function isAboutUnreachable(problem, processes) {
  if (/ a current copy on \S+, which is (down|cut off from the leader)\.$/.test(problem)) return true;
  const host = /^The agent at ([^.:]+)\S* does not respond/.exec(problem)?.[1];
  return processes.some(({ name, state }) => name === host && state === "unreachable");
}

/**
 * Returns the calls per second of the last five seconds. It omits those whose records have not been read, which would
 * seem to have had no calls.
 * @param {readonly { from: number, answered: number, failed: number }[]} seconds
 */
export function rateText(seconds, readAt = Infinity) {
  const read = seconds.slice(-5).filter(({ from }) => from + 1_000 <= readAt);
  if (read.length === 0) return "–";
  const rate = read.reduce((sum, { answered, failed }) => sum + answered + failed, 0) / read.length;
  return String(Number(rate.toFixed(rate < 10 ? 1 : 0)));
}

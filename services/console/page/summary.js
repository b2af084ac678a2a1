// The text of the header: whether requests succeed, and then the state of the processes, zones and partitions. Red is
// only for requests that fail; a cluster that serves them in spite of damage is amber.
import { plural } from "./words.js";

/** @typedef {import("@azimuth/operator/cluster-status.ts").ClusterStatus} ClusterStatus */
/** @typedef {import("@azimuth/operator/cluster-status.ts").NodeView & { isLate: boolean }} ShownNode */
/** @typedef {ClusterStatus["routers"][number] & { isLate: boolean }} ShownRouter */
/** @typedef {{ text: string, severity: "good" | "warn" | "bad" }} Summary */

const listFormat = new Intl.ListFormat("en-GB");

/**
 * @param {Summary} summary @param {ClusterStatus["availability"]} availability @param {boolean} hasFaults
 * @returns {Summary}
 */
export function withAvailability(summary, availability, hasFaults) {
  if (availability === undefined) return summary;
  const { state, sentence, isSlow } = availability;
  const text = `${sentence} ${summary.text}`;
  if (state === "unavailable" || state === "partial") return { text, severity: "bad" };
  const isGood = state === "available" && isSlow !== true && summary.severity === "good" && !hasFaults;
  return { text, severity: isGood ? "good" : "warn" };
}

/** @param {ClusterStatus["availability"]} availability @returns {Summary} */
export function summaryOfIncident(availability) {
  return withAvailability({ text: "A mystery incident is in progress.", severity: "warn" }, availability, true);
}

/** @param {Summary} summary @param {number} failed the recent failures of a service's users @returns {Summary} */
export function withUsers(summary, failed) {
  return failed === 0
    ? summary
    : { text: `${plural(failed, "request")} of users just failed. Database: ${summary.text}`, severity: "bad" };
}

/**
 * @param {readonly { name: string, state: string, picture: { summary: Summary } }[]} regions
 * @param {NonNullable<ClusterStatus["links"]>} links
 * @returns {Summary}
 */
export function summaryOfRegions(regions, links) {
  const failing = regions.filter(({ state }) => state !== "up").map(({ name, state }) => `${name} is ${state}`);
  const faulty = links.filter(({ state }) => state === "cut" || state === "impaired").length;
  const up = `${regions.length - failing.length} of ${regions.length} regions are up`;
  const parts = [up, ...failing, ...(faulty === 0 ? [] : [`faults affect ${plural(faulty, "link")}`])];
  const isBad = regions.some(({ picture }) => picture.summary.severity === "bad");
  return { text: `${parts.join("; ")}.`, severity: isBad ? "bad" : parts.length > 1 ? "warn" : "good" };
}

/**
 * @param {Omit<ClusterStatus, "nodes" | "routers"> & { nodes: ShownNode[], routers: ShownRouter[] }} status
 * @param {number} underReplicated the number of partitions that lack a current replica
 * @returns {Summary}
 */
export function summaryOf(status, underReplicated) {
  const { nodes, routers, partitions } = status;
  const [upNodes, upRouters] = [nodes, routers].map((all) => all.filter(({ state }) => state === "running").length);
  const late = nodes.filter(({ isLate }) => isLate).length;
  const ofRouters = upRouters < routers.length ? ` and ${upRouters} of ${plural(routers.length, "router")}` : "";
  const allLate = late + routers.filter(({ isLate }) => isLate).length;
  const flaws = [...(allLate > 0 ? [`${allLate} did not respond in time`] : []), ...flawsOf(status)];
  const running = [`${upNodes} of ${nodes.length} nodes${ofRouters} are running`, ...flaws].join(", ");
  const leaderless = partitions.filter((partition) => partition.leader === null).length;
  const { length } = partitions;
  // The partitions' figures would count the late nodes as down.
  if (late > 0 && upNodes + late === nodes.length) return { text: `${running}.`, severity: "warn" };
  if (length === 0) return { text: `${running}; no partition is known yet.`, severity: "warn" };
  // The control plane and the system tables have partitions, which the pictures of a user's table do not show.
  const internal = partitions.filter(({ group, table }) => group === 0 || table?.startsWith("$")).length;
  const noun =
    `${internal === length ? "internal " : ""}${length === 1 ? "partition" : "partitions"}` +
    (internal > 0 && internal < length ? ` (${internal} internal)` : "");
  if (leaderless > 0) {
    const which = `${leaderless} of ${length} ${noun} ${leaderless === 1 ? "has" : "have"}`;
    return { text: `${running}; ${which} no leader.`, severity: "bad" };
  }
  const all = length === 1 ? `the one ${noun} has` : `all ${length} ${noun} have`;
  const lacking =
    underReplicated === 0 ? "" : `, and ${underReplicated} ${underReplicated === 1 ? "lacks" : "lack"} a current copy`;
  const isWhole = upNodes === nodes.length && ofRouters === "" && flaws.length + underReplicated === 0;
  return { text: `${running}; ${all} a leader${lacking}.`, severity: isWhole ? "good" : "warn" };
}

/** Returns a clause each for what is cut off, partly cut off and degraded. @param {ClusterStatus} status */
function flawsOf({ zones, nodes, routers }) {
  const cutZones = zones.filter(({ cutOffFrom }) => cutOffFrom.length > 0);
  const cut = [...nodes, ...routers].filter(
    ({ zone, cutOffFrom }) => cutOffFrom.length > 0 && !cutZones.some(({ name }) => name === zone),
  );
  const places = [...cutZones.map(({ name, state }) => ({ name, isPartlyCutOff: state !== "cut off" })), ...cut];
  const clause = (/** @type {readonly { name: string }[]} */ some, /** @type {string} */ state) =>
    some.length === 0 ? [] : [`${listFormat.format(some.map(({ name }) => name))} ${toBe(some.length)} ${state}`];
  return [
    ...clause(
      places.filter(({ isPartlyCutOff }) => !isPartlyCutOff),
      "cut off",
    ),
    ...clause(
      places.filter(({ isPartlyCutOff }) => isPartlyCutOff),
      "partly cut off",
    ),
    ...clause(
      nodes.filter(({ degraded }) => degraded !== undefined),
      "degraded",
    ),
  ];
}

function toBe(/** @type {number} */ count) {
  return count === 1 ? "is" : "are";
}

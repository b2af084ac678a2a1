// The text of the header: whether requests succeed, and then the state of the processes, zones and partitions. Red is
// only for requests that fail; a cluster that serves them in spite of damage is amber.
import type { Availability, ClusterStatus, NodeView, RouterView } from "@azimuth/operator/cluster-status.ts";
import { plural } from "../words.ts";

export interface Summary {
  readonly text: string;
  readonly severity: "good" | "warn" | "bad";
}

interface ShownStatus extends ClusterStatus {
  readonly nodes: readonly (NodeView & { isLate: boolean })[];
  readonly routers: readonly (RouterView & { isLate: boolean })[];
}

const listFormat = new Intl.ListFormat("en-GB");

export function withAvailability(
  summary: Summary,
  availability: Availability | undefined,
  hasFaults: boolean,
): Summary {
  if (availability === undefined) return summary;
  const { state, sentence, isSlow } = availability;
  const text = `${sentence} ${summary.text}`;
  if (state === "unavailable" || state === "partial") return { text, severity: "bad" };
  const isGood = state === "available" && isSlow !== true && summary.severity === "good" && !hasFaults;
  return { text, severity: isGood ? "good" : "warn" };
}

export function summaryOfIncident(availability: Availability | undefined): Summary {
  return withAvailability({ text: "A mystery incident is in progress.", severity: "warn" }, availability, true);
}

/** Adds the number of recent failures of a service's users. */
export function withUsers(summary: Summary, failed: number): Summary {
  return failed === 0
    ? summary
    : { text: `${plural(failed, "request")} of users just failed. Database: ${summary.text}`, severity: "bad" };
}

export function summaryOfRegions(
  regions: readonly { name: string; state: string; picture: { summary: Summary } }[],
  links: NonNullable<ClusterStatus["links"]>,
): Summary {
  // A region that is degraded or cut off still serves requests.
  const down = regions.filter(({ state }) => state === "down").length;
  const failing = regions.filter(({ state }) => state !== "up").map(({ name, state }) => `${name} is ${state}`);
  const faulty = links.filter(({ state }) => state === "cut" || state === "impaired").length;
  const up = `${regions.length - down} of ${regions.length} regions are up`;
  const parts = [up, ...failing, ...(faulty === 0 ? [] : [`faults affect ${plural(faulty, "link")}`])];
  const isBad = regions.some(({ picture }) => picture.summary.severity === "bad");
  return { text: `${parts.join("; ")}.`, severity: isBad ? "bad" : parts.length > 1 ? "warn" : "good" };
}

/** Summarises one region. `underReplicated` is the number of partitions that lack a current replica. */
export function summaryOf(status: ShownStatus, underReplicated: number): Summary {
  const { nodes, routers, partitions } = status;
  const upNodes = nodes.filter(({ state }) => state === "running").length;
  const upRouters = routers.filter(({ state }) => state === "running").length;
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

/** Returns a clause each for what is cut off, partly cut off and degraded. */
function flawsOf({ zones, nodes, routers }: ClusterStatus): string[] {
  const cutZones = zones.filter(({ cutOffFrom }) => cutOffFrom.length > 0);
  const cut = [...nodes, ...routers].filter(
    ({ zone, cutOffFrom }) => cutOffFrom.length > 0 && !cutZones.some(({ name }) => name === zone),
  );
  const places = [...cutZones.map(({ name, state }) => ({ name, isPartlyCutOff: state !== "cut off" })), ...cut];
  const clause = (some: readonly { name: string }[], state: string) =>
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

function toBe(count: number) {
  return count === 1 ? "is" : "are";
}

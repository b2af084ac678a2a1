// The links of the cluster diagram and their states, derived from the processes' reports and the active faults. The
// diagram has one link between each two zones, and one from the routers to each zone. Nothing here changes the page.
import { isNetworkFault } from "@azimuth/faults/fault-names.ts";
import type { NodeView, ProcessView, RouterView } from "@azimuth/operator/cluster-status.ts";
import type { DescribedFault } from "../../src/cluster-watch.ts";
import type { RegionPicture, ShownZone } from "./picture.ts";

/** A node, a router or another process. */
export type Process = ProcessView &
  Partial<NodeView> &
  Partial<RouterView> & { readonly isLate: boolean; readonly isStarting: boolean };

export interface Side {
  readonly name: string;
  readonly members: readonly Process[];
}

export interface Link {
  readonly ends: readonly [Side, Side];
  /**
   * A link is "down" if all processes at one end are down, and "impaired" if it is slow, loses packets, or is cut only
   * in one direction or for some processes.
   */
  readonly state: "up" | "impaired" | "cut" | "down";
  /** The injected faults that affect it. */
  readonly faults: readonly DescribedFault[];
}

/** The name of the side that consists of all routers. */
export const routersName = "the routers";

export function linksOf({ zones, routers, faults }: Pick<RegionPicture, "zones" | "routers" | "faults">): Link[] {
  const sides: Side[] = [{ name: routersName, members: routers }, ...zones];
  return sides.flatMap((one, index) => sides.slice(index + 1).map((other) => linkOf(one, other, faults)));
}

function linkOf(one: Side, other: Side, active: readonly DescribedFault[]): Link {
  const running = (side: Side) => side.members.filter(({ state, isLate }) => state === "running" || isLate);
  // The balancer sends nothing to a router that is not ready, so its links carry no request.
  const ready = running(one).filter((member) => !("isReady" in member) || member.isReady);
  const pairs = (ready.length > 0 ? ready : running(one)).flatMap((left) =>
    running(other).map((right) => {
      const faults = active.filter((fault) => affects(fault, left, right) || affects(fault, right, left));
      const isReported =
        left.cutOffFrom.some((place) => isAt(right, place)) || right.cutOffFrom.some((place) => isAt(left, place));
      const cuts = faults.filter(({ fault }) => fault.kind === "cut");
      const isCut = cuts.length === 0 ? isReported : cuts.some(({ fault }) => !("oneWay" in fault && fault.oneWay));
      return { faults, isCut };
    }),
  );
  const faults = [...new Set(pairs.flatMap((pair) => pair.faults))];
  const cut = pairs.filter(({ isCut }) => isCut).length;
  const state =
    pairs.length === 0 ? "down" : cut === pairs.length ? "cut" : cut + faults.length > 0 ? "impaired" : "up";
  return { ends: [one, other], state, faults };
}

function affects({ fault, processes }: DescribedFault, target: Process, peer: Process): boolean {
  if (!isNetworkFault(fault.kind)) return false;
  const isTarget = (one: Process) =>
    fault.target?.startsWith("leader of ") ? processes.includes(one.name) : isAt(one, fault.target);
  const from = "from" in fault ? fault.from : undefined;
  return isTarget(target) && (from === undefined ? !isTarget(peer) : isAt(peer, from));
}

function isAt({ name, zone }: Process, place: string | undefined): boolean {
  return place === name || place === zone;
}

/**
 * Returns the state to show for a zone. It is more specific than the status: a zone that still reaches another
 * zone is "partly cut off", and one whose nodes are all paused or starting says so. The state of a zone whose
 * nodes are only late with their response is "unknown".
 */
export function zoneState({ state, members, cutOffFrom }: ShownZone): string {
  if (state === "down") {
    if (members.every((node) => node.state === "paused")) return "paused";
    if (members.some((node) => node.isLate)) return "unknown";
    return members.some((node) => node.isStarting) ? "starting" : "down";
  }
  const isWhole = members.every((node) => node.isLate || (node.state === "running" && node.cutOffFrom.length === 0));
  if (isWhole && members.some((node) => node.isLate)) return "unknown";
  return state === "degraded" && cutOffFrom.length > 0 ? "partly cut off" : state;
}

/** Returns the state to show for a process. One that still reaches another zone is "partly cut off". */
export function processState(one: Process): string {
  const { state, problem, cutOffFrom, isPartlyCutOff, isDraining, replicas, degraded, isStarting, isLate } = one;
  // In the signals and the runbook, a silent process is one whose polls time out.
  if (state === "silent" && problem === "ECONNREFUSED" && !isStarting) return "refuses";
  if (state !== "running") return isStarting ? "starting" : isLate ? "unknown" : state;
  if (cutOffFrom.length > 0) return isPartlyCutOff ? "partly cut off" : "cut off";
  if (isDraining === true) return replicas === 0 ? "drained" : "draining";
  return degraded ? "degraded" : state;
}

/** Returns the faults of a process that neither its state nor a link shows, such as a slow disk. */
export function ownFaults(faults: readonly DescribedFault[], name: string) {
  const shownElsewhere = ["kill", "pause", "stop", "restart"];
  return faults.filter(
    ({ fault, processes }) =>
      processes.includes(name) && !isNetworkFault(fault.kind) && !shownElsewhere.includes(fault.kind),
  );
}

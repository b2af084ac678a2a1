// Decides what the active faults do to one instance of a service: to its process, to its place in the load balancer,
// and to its network links. It is a pure function of the faults and the time.
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { rampLevel, type Ramp } from "@azimuth/faults/ramp.ts";
import type { LinkCondition } from "../network/link.ts";
import { instancesIn, namesProgram, type Placement } from "./placement.ts";

/**
 * A fault that only a service has. With "terminate" the target is asked to exit while it is still in rotation, and is
 * then replaced. With "disconnect" a TCP dependency resets its open connections and all new ones, but keeps running.
 * With "refuse" its port is closed too, and an HTTP service has no instance in rotation. With "reboot" a TCP dependency
 * is killed, and refuses connections until its next process is ready.
 */
export interface ServiceFault {
  readonly kind: (typeof serviceFaultKinds)[number];
  readonly target: string;
  readonly forMs?: number;
}

export type InstanceFault = FaultSpec | ServiceFault;

export const serviceFaultKinds = ["terminate", "disconnect", "refuse", "reboot"] as const;

export function isServiceFaultKind(kind: unknown): kind is ServiceFault["kind"] {
  return serviceFaultKinds.some((each) => each === kind);
}

export function isServiceFault(fault: { readonly kind?: unknown }): fault is ServiceFault {
  return isServiceFaultKind(fault.kind);
}

export interface ActiveFault {
  readonly fault: InstanceFault;
  /** Milliseconds since 1970. */
  readonly since: number;
  /** Set while a kill has cut the instance off from DynamoDB, but has not yet ended its process (`powerLossMs`). */
  readonly isPending?: boolean;
  /** The instances that have failed over because of it, and that it therefore no longer reaches. */
  readonly spared?: readonly string[];
}

export type ProcessCondition = "running" | "paused" | "stopped" | "killed";

/** The other end of a link: the load balancer, DynamoDB or another service of a region, or a TCP dependency. */
export type Peer =
  | { readonly kind: "users" }
  | { readonly kind: "database"; readonly region: string }
  | { readonly kind: "instance"; readonly instance: Placement };

/** The kinds of fault that act on an instance. The others concern only the database. */
export const instanceFaultKinds: readonly string[] = [
  "kill",
  "wipe",
  "stop",
  "restart",
  "pause",
  "cut",
  "delay",
  "loss",
  "shift",
  ...serviceFaultKinds,
] satisfies readonly InstanceFault["kind"][];

export const killKinds: readonly string[] = ["kill", "wipe"];
const refusalKinds: readonly string[] = ["refuse", "reboot"];
export const resetKinds: readonly string[] = ["disconnect", ...refusalKinds];
const stopKinds: readonly string[] = ["stop", "restart", "terminate"];

/**
 * A killed instance loses DynamoDB this long before its process and its users. A service that responds before its write
 * is stored then loses a second of writes, and not only the one that may be in flight at the moment of the kill.
 */
export const powerLossMs = 1_000;

/** Whether a fault acts on the instance. A fault between a zone and one other zone or node leaves it alone. */
export function affects(fault: InstanceFault, instance: Placement): boolean {
  const isNamed = instanceFaultKinds.includes(fault.kind) && instancesIn([instance], fault.target).length > 0;
  const from = "from" in fault ? fault.from : undefined;
  // A network fault between two regions has instances on both sides.
  return from === undefined
    ? isNamed
    : instanceFaultKinds.includes(fault.kind) && (fault.target === instance.region || from === instance.region);
}

/** Whether the fault makes a dependency fail over. Its standby is in its region, and its own restart is planned. */
export function startsFailover(fault: InstanceFault, instance: Placement): boolean {
  const isPlanned = stopKinds.includes(fault.kind) && namesProgram(fault.target, [instance.name]);
  const isLoss = endsProcess(fault.kind) || fault.kind === "pause" || (fault.kind === "cut" && !fault.from);
  return isLoss && !isPlanned && fault.target !== instance.region && affects(fault, instance);
}

export function processCondition(faults: readonly ActiveFault[], instance: Placement): ProcessCondition {
  const has = (...kinds: readonly string[]): boolean => hasFault(withoutPending(faults), instance, kinds);
  if (has(...killKinds, "reboot")) return "killed";
  if (has(...stopKinds)) return "stopped";
  return has("pause") ? "paused" : "running";
}

export function endsProcess(kind: string): boolean {
  return killKinds.includes(kind) || stopKinds.includes(kind);
}

export function hasFault(faults: readonly ActiveFault[], instance: Placement, kinds: readonly string[]): boolean {
  return faults.some(
    ({ fault, spared }) =>
      kinds.includes(fault.kind) && affects(fault, instance) && spared?.includes(instance.name) !== true,
  );
}

function withoutPending(faults: readonly ActiveFault[]): readonly ActiveFault[] {
  return faults.filter(({ isPending }) => isPending !== true);
}

/** A machine that is frozen or has no power sends nothing, not even the reset of a connection. */
export function linkCondition(
  faults: readonly ActiveFault[],
  instance: Placement,
  peer: Peer,
  now: number,
): LinkCondition {
  const silencing = [...killKinds, "pause"];
  let isSilent =
    hasFault(peer.kind === "users" ? withoutPending(faults) : faults, instance, silencing) ||
    (peer.kind === "instance" && hasFault(withoutPending(faults), peer.instance, silencing));
  let [delayMs, jitterMs, deliveredShare] = [0, 0, 1];
  for (const active of faults) {
    const { fault, since } = active;
    if (!separates(active, instance, peer)) continue;
    const until = fault.forMs === undefined ? {} : { until: since + fault.forMs };
    const level = rampLevel(fault as Ramp, { since, ...until }, now);
    if (fault.kind === "cut") isSilent = true;
    if (fault.kind === "loss") deliveredShare *= 1 - (level * fault.percent) / 100;
    if (fault.kind !== "delay") continue;
    delayMs += level * fault.ms;
    jitterMs += level * (fault.jitterMs ?? 0);
  }
  const [isResetting, isRefusing] = [resetKinds, refusalKinds].map(
    (kinds) => !isSilent && peer.kind === "instance" && hasFault(faults, peer.instance, kinds),
  );
  return {
    isSilent,
    delayMs,
    jitterMs,
    lossShare: 1 - deliveredShare,
    ...(isResetting && { isResetting }),
    ...(isRefusing && { isRefusing }),
  };
}

/** Whether a network fault lies between the instance and the peer. */
function separates({ fault, spared }: ActiveFault, instance: Placement, peer: Peer): boolean {
  if (fault.kind !== "cut" && fault.kind !== "delay" && fault.kind !== "loss") return false;
  const { target, from } = fault;
  if (peer.kind === "instance") {
    const isIn = (place: string | undefined, each: Placement): boolean =>
      instancesIn([each], place).length > 0 && spared?.includes(each.name) !== true;
    return (
      [
        [instance, peer.instance],
        [peer.instance, instance],
      ] as const
    ).some(([one, other]) => isIn(target, one) && (from === undefined ? !isIn(target, other) : isIn(from, other)));
  }
  if (peer.kind === "database" && peer.region !== instance.region) {
    const joins = (one: string, other: string): boolean => target === one && (from ?? other) === other;
    if (joins(instance.region, peer.region) || joins(peer.region, instance.region)) return true;
  }
  if (from !== undefined || !affects(fault, instance)) return false;
  // An isolated region still has its own DynamoDB.
  return target !== instance.region || peer.kind === "users";
}

// Detects network partitions that were not injected. The console has its own route to each zone, so the evidence is the
// connections that running processes have lost to each other. They notice them one by one, over up to 20 seconds, so a
// fault takes in further connections, and its description follows.
//
// A connection does not count while another fault explains it, or while its ends may still be reconnecting after one.
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { isNetworkFault } from "@azimuth/faults/fault-names.ts";
import type { OutsideFault } from "@azimuth/faults/outside-fault.ts";
import type { BrokenLink, ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { reconnectMsMax } from "@azimuth/operator/status/absences.ts";
import { defaultTransportLimits } from "@azimuth/rpc/limits.ts";
import type { OutsideFaultLog } from "./outside-fault-log.ts";
import { explainLinks, type Ends, type Place } from "./explain-links.ts";

/** A status makes a process reopen its lost connections, so one that is merely unused is open again by then. */
const confirmationMs = 1_500;
/** The largest difference between the starts of the parts of one fault. */
const togetherMs = 5_000;
const { silenceMsMax } = defaultTransportLimits;

export class PartitionWatch {
  readonly #log: OutsideFaultLog;
  readonly #linksById = new Map<string, readonly Ends[]>();
  /** The last time at which another fault explained the lost connections of each process. */
  readonly #excusedAtByName = new Map<string, number>();
  /** The same for single connections, which an injected fault between two sides explains. */
  readonly #excusedAtByLink = new Map<string, number>();
  /** The processes that did not run in the last status. They may have returned only just before the next one. */
  #down: readonly string[] = [];
  /** The time of the first status that had each of the broken connections. */
  #seenAtByLink = new Map<string, number>();
  /** For each fault, the time since which each of its connections has been open again. */
  readonly #reopenedById = new Map<string, ReadonlyMap<string, number>>();

  constructor(log: OutsideFaultLog) {
    this.#log = log;
  }

  observe(status: ClusterStatus, injected: readonly CurrentFault[]): void {
    const { at, nodes, routers, brokenLinks = [] } = status;
    const running = [...nodes, ...routers].filter(({ state }) => state === "running");
    this.#noteExcuses(status, injected);
    const seenAt = (ends: Ends): number => this.#seenAtByLink.get(ends.join()) ?? at;
    this.#seenAtByLink = new Map(brokenLinks.map(({ ends }) => [ends.join(), seenAt(ends)]));
    const unexplained = brokenLinks
      .filter((link) => !this.#isExcused(link, at))
      .filter(({ ends, lostMs }) => Math.min(lostMs, at - seenAt(ends)) >= confirmationMs);
    for (const { ends, lostMs } of unexplained.toSorted((one, other) => other.lostMs - one.lostMs)) {
      // On an overloaded machine a single connection can take several attempts.
      const isSingle = !unexplained.some((other) => other.ends !== ends && mayShareCause(ends, other.ends, running));
      if (isSingle && lostMs < reconnectMsMax) continue;
      this.#add(ends, at - lostMs - silenceMsMax, running);
    }
    const isRunning = (name: string): boolean => running.some((process) => process.name === name);
    for (const fault of this.#log.activeOf("partition")) {
      const links = this.#linksById.get(fault.id);
      // A process that is down says nothing about its network.
      const isKnown = links?.some((ends) => ends.every(isRunning)) ?? fault.processes.some(isRunning);
      const isBroken =
        links?.some((ends) => this.#seenAtByLink.has(ends.join())) ??
        brokenLinks.some(({ ends }) => ends.some((name) => fault.processes.includes(name)));
      const before = this.#reopenedById.get(fault.id);
      const open = links?.filter((ends) => ends.every(isRunning) && !this.#seenAtByLink.has(ends.join())) ?? [];
      const reopened = new Map(open.map((ends) => [ends.join(), before?.get(ends.join()) ?? at]));
      this.#reopenedById.set(fault.id, reopened);
      if (!isKnown || isBroken) continue;
      // The network was whole when the first connection opened. The others had to wait for their next attempt.
      const ended = Math.min(at, ...[...reopened.values()].filter((since) => at - since <= reconnectMsMax));
      this.#log.put({ ...fault, ended });
      this.#reopenedById.delete(fault.id);
      this.#linksById.delete(fault.id);
      for (const name of fault.processes) this.#excusedAtByName.set(name, at);
    }
  }

  #noteExcuses({ at, nodes, routers }: ClusterStatus, injected: readonly CurrentFault[]): void {
    const targets: string[] = [];
    for (const { fault, processes } of injected.filter((active) => isNetworkFault(active.fault.kind))) {
      const from = "from" in fault ? fault.from : undefined;
      const otherSide = [...nodes, ...routers].filter(({ name, zone }) => name === from || zone === from);
      if (otherSide.length === 0) targets.push(...processes);
      for (const { name } of otherSide) {
        for (const target of processes) this.#excusedAtByLink.set([name, target].toSorted().join(), at);
      }
    }
    const down = [...nodes, ...routers].filter(({ state }) => state !== "running").map(({ name }) => name);
    const excused = [...targets, ...down, ...this.#down];
    this.#down = down;
    for (const { name, since } of [...nodes, ...routers]) {
      const isExcused = excused.includes(name) || this.#log.causeOf(name) !== undefined;
      const known = this.#excusedAtByName.get(name) ?? at;
      this.#excusedAtByName.set(name, isExcused ? at : Math.max(known, since ?? -Infinity));
    }
  }

  #isExcused({ ends, lostMs }: BrokenLink, at: number): boolean {
    const ofLink = this.#excusedAtByLink.get(ends.toSorted().join()) ?? -Infinity;
    const excusedAt = Math.max(ofLink, ...ends.map((name) => this.#excusedAtByName.get(name) ?? -Infinity));
    return at - lostMs <= excusedAt + 2 * silenceMsMax && at < excusedAt + reconnectMsMax;
  }

  #add(ends: Ends, since: number, running: readonly Place[]): void {
    if ([...this.#linksById.values()].flat().some((known) => known.join() === ends.join())) return;
    const covers = ({ id, processes }: OutsideFault): boolean => {
      const links = this.#linksById.get(id);
      // The connections of a fault that an earlier console has saved are not known.
      return links ? explainLinks(links, running).covers(ends) : ends.some((name) => processes.includes(name));
    };
    const active = this.#log.activeOf("partition");
    const known = active.find(covers) ?? active.find((fault) => Math.abs(fault.since - since) <= togetherMs);
    const id = known?.id ?? `partition ${ends.join(" ")} ${since}`;
    const links = [...(this.#linksById.get(id) ?? []), ends];
    this.#linksById.set(id, links);
    const { text, processes, zone } = explainLinks(links, running);
    this.#log.put({
      id,
      cause: "partition",
      processes,
      ...(zone !== undefined && { zone }),
      sentence: `${text} (not injected)`,
      since: known?.since ?? since,
      ended: null,
      hasRestarted: false,
    });
  }
}

/** Returns whether two connections have an end in common, or join the same zones. */
function mayShareCause(one: Ends, other: Ends, places: readonly Place[]): boolean {
  const zonesOf = (ends: Ends): string =>
    ends
      .map((end) => places.find(({ name }) => name === end)?.zone ?? end)
      .toSorted()
      .join();
  return one.some((end) => other.includes(end)) || zonesOf(one) === zonesOf(other);
}

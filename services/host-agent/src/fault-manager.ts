// The host agent's list of active faults (injected failures). A fault ends when its time is up or when it is healed;
// processes that it had killed, stopped or paused then run again. Any other fault is injected by the process itself,
// which is notified when the fault begins and ends (fault-notifier.ts). If a killed process is started by a command,
// its fault is removed.
//
// A fault replaces an active one with the same id (packages/faults, fault-names.ts). Ended faults are remembered with
// their true times, for the console's timeline, traces and verdicts. A fault on an instance of a service is only
// listed, until it is healed or its time is up.
import type { DeliveredFault } from "@azimuth/faults/active-faults.ts";
import { keepsProcessDown, propertiesOf } from "@azimuth/faults/fault-properties.ts";
import type { CurrentFault, Fault } from "@azimuth/faults/fault.ts";
import { describeFault, isReplicationFault, isResponseFault, nameOf } from "@azimuth/faults/fault-names.ts";
import { rampOf } from "@azimuth/faults/ramp.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { EndedFault, Interruption, ProcessReport } from "@azimuth/operator/agent-commands.ts";
import type { FaultRequest } from "./read-fault-request.ts";

export interface FaultManagerDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly reportOf: (name: string) => Pick<ProcessReport, "state" | "starts">;
  /** Starts or resumes the process if it is not running. */
  readonly revive: (name: string) => Promise<void>;
  /** Sends a process its active faults. */
  readonly notify: (name: string) => Promise<void>;
}

/** The state of a fault in one process. */
interface Injection {
  /** The processes on the other side of a network fault. */
  readonly peers: readonly string[] | undefined;
  /** How often the process had been started when the fault began. */
  readonly starts: number;
}

interface Entry {
  readonly fault: Fault;
  readonly since: number;
  readonly injectedAt: number;
  readonly countId: string | undefined;
  interruption?: Interruption;
  /** The end time on the monotonic clock. */
  readonly endsAt: number | null;
  readonly end: Timer | undefined;
  /** Present if the fault also ends unless it is renewed in time. */
  readonly lease: { readonly ms: number; expiry: Timer } | undefined;
  readonly injections: Map<string, Injection>;
  /** All processes that the fault affected, including those in which it has ended. */
  readonly processes: readonly string[];
  readonly isOfInstance: boolean;
}

/** The limit on faults delivered to processes, because a new process gets them in one environment variable. */
export const deliveredFaultsMax = 100;
const endedFaultsMax = 1_000;

/** The state in which each outage that `keepsProcessDown` leaves its process. */
const stateByOutage = { crash: "killed", freeze: "paused", shutdown: "stopped", partition: "running" } as const;

export class FaultManager {
  readonly #deps: FaultManagerDeps;
  readonly #entries = new Map<string, Entry>();
  readonly #ended: EndedFault[] = [];
  #endedCount = 0;

  constructor(deps: FaultManagerDeps) {
    this.#deps = deps;
  }

  /** The number of faults that have ended, which tells a reader whether `listEnded` has changed. */
  get endedCount(): number {
    return this.#endedCount;
  }

  canAccept(fault: Fault): boolean {
    this.#forgetEnded();
    const delivered = [...this.#entries.values()].filter((entry) => !keepsProcessDown(entry.fault));
    return keepsProcessDown(fault) || this.#entries.has(nameOf(fault)) || delivered.length < deliveredFaultsMax;
  }

  /** Resolves when the processes have been notified. `since` precedes any signal that they were sent. */
  async begin(request: FaultRequest, since: number): Promise<void> {
    const { fault, forMs, names, peers, leaseMs, isOfInstance = false } = request;
    assert(names.length > 0, "a fault affects a process");
    const { clock, log, reportOf } = this.#deps;
    const id = nameOf(fault);
    const before = this.#entries.get(id);
    if (before !== undefined) this.#finish(id, before, "replaced");
    const injections = new Map(before?.injections);
    for (const name of names) {
      const others = peers && [...new Set([...(injections.get(name)?.peers ?? []), ...peers])].toSorted();
      injections.set(name, { peers: others, starts: isOfInstance ? 0 : reportOf(name).starts });
    }
    this.#entries.set(id, {
      fault,
      injections,
      processes: [...injections.keys()].toSorted(),
      since,
      countId: request.countId,
      injectedAt: clock.wallNow(),
      isOfInstance,
      endsAt: forMs === null ? null : clock.now() + forMs,
      end: forMs === null ? undefined : clock.after(forMs, () => void this.end(id)),
      lease:
        leaseMs === undefined
          ? undefined
          : { ms: leaseMs, expiry: clock.after(leaseMs, () => void this.end(id, "expired")) },
    });
    log.info("a fault begins", { fault: describeFault(fault), processes: names.join(" "), forMs });
    if (!keepsProcessDown(fault) && !isOfInstance) await this.#notify(names);
  }

  renewLeases(): void {
    for (const [id, { lease }] of this.#entries) {
      if (lease === undefined) continue;
      lease.expiry.cancel();
      lease.expiry = this.#deps.clock.after(lease.ms, () => void this.end(id, "expired"));
    }
  }

  expireLeases(): void {
    for (const [id, { lease }] of this.#entries) if (lease !== undefined) void this.end(id, "expired");
  }

  list(): readonly CurrentFault[] {
    this.#forgetEnded();
    const { clock } = this.#deps;
    const wallOffsetMs = clock.wallNow() - clock.now();
    return [...this.#entries].map(([id, { fault, since, endsAt, injections }]) => ({
      id,
      fault,
      processes: [...injections.keys()].toSorted(),
      since,
      until: endsAt === null ? null : Math.round(endsAt + wallOffsetMs),
    }));
  }

  /** Returns the most recently ended faults, in the order in which they ended. */
  listEnded(): readonly EndedFault[] {
    this.#forgetEnded();
    return this.#ended;
  }

  /** Remembers a fault that ends now. A restart or a corruption is never active, and appears only here. */
  remember(ending: Omit<EndedFault, "id" | "ended">): void {
    this.#ended.push({ id: nameOf(ending.fault), ...ending, ended: this.#deps.clock.wallNow() });
    this.#endedCount++;
    if (this.#ended.length > endedFaultsMax) this.#ended.shift();
  }

  /** Returns the faults that the process itself must inject. */
  faultsOf(name: string): readonly DeliveredFault[] {
    this.#forgetEnded();
    const now = this.#deps.clock.now();
    return [...this.#entries].flatMap(
      ([id, { fault, since, countId, endsAt, injections }]): readonly DeliveredFault[] => {
        const injection = injections.get(name);
        if (injection === undefined || keepsProcessDown(fault)) return [];
        const restMs = endsAt === null ? null : Math.max(0, endsAt - now);
        const peers = injection.peers === undefined ? {} : { peers: injection.peers };
        const isTimed = isResponseFault(fault) || rampOf(fault) !== undefined;
        const end = "rampDownMs" in fault && restMs !== null ? { until: this.#deps.clock.wallNow() + restMs } : {};
        return [
          {
            id,
            fault,
            restMs,
            ...peers,
            ...(isTimed ? { since } : {}),
            ...end,
            ...(countId && { countId }),
          } as DeliveredFault,
        ];
      },
    );
  }

  /** Returns the processes from which this one is cut off in both directions. */
  cutFrom(name: string): readonly string[] {
    this.#forgetEnded();
    const cuts = [...this.#entries.values()].filter(({ fault }) => fault.kind === "cut" && fault.oneWay !== true);
    return [...new Set(cuts.flatMap(({ injections }) => injections.get(name)?.peers ?? []))].toSorted();
  }

  /**
   * Ends the faults of this process, or only its network faults towards `from`. A killed process stays down. Returns
   * false if there was nothing to end.
   */
  async heal(name: string, from: readonly string[] | undefined): Promise<boolean> {
    let hasChanged = false;
    for (const entry of this.#entries.values()) {
      const { fault, injections } = entry;
      const injection = injections.get(name);
      if (injection === undefined || keepsProcessDown(fault) || isReplicationFault(fault.kind)) continue;
      const isConcerned = from === undefined || injection.peers?.some((peer) => from.includes(peer)) === true;
      if (!isConcerned) continue;
      hasChanged = true;
      this.#interrupt(entry, "healed");
      const peers = from === undefined ? [] : (injection.peers?.filter((peer) => !from.includes(peer)) ?? []);
      if (peers.length === 0) injections.delete(name);
      else injections.set(name, { ...injection, peers });
    }
    this.#forgetEnded();
    await this.#deps.notify(name);
    return hasChanged;
  }

  /**
   * Ends the replication faults of a region, or only those towards `from`. The routers of all regions have them, so
   * `heal` of one process leaves them. Returns false if there were none.
   */
  async healReplication(region: string, from: readonly string[] | undefined): Promise<boolean> {
    const ending = [...this.#entries].filter(
      ([, { fault }]) =>
        isReplicationFault(fault.kind) &&
        fault.target === region &&
        (from === undefined || ("from" in fault && from.includes(fault.from ?? ""))),
    );
    await Promise.all(ending.map(([id]) => this.end(id, "healed")));
    return ending.length > 0;
  }

  /** Removes a process that the agent no longer supervises from all faults. */
  forget(name: string): void {
    for (const { injections } of this.#entries.values()) injections.delete(name);
    this.#forgetEnded();
  }

  /** Ends one fault and undoes its effect. Without a cause, its time is up. */
  async end(id: string, cause?: Interruption["cause"]): Promise<void> {
    this.#forgetEnded();
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#finish(id, entry, cause);
    this.#deps.log.info("a fault ends", { fault: describeFault(entry.fault) });
    if (entry.isOfInstance) return;
    const names = [...entry.injections.keys()];
    if (!keepsProcessDown(entry.fault)) return this.#notify(names);
    const isHeldDown = (name: string): boolean =>
      [...this.#entries.values()].some(({ fault, injections }) => keepsProcessDown(fault) && injections.has(name));
    await Promise.all(names.filter((name) => !isHeldDown(name)).map((name) => this.#deps.revive(name)));
  }

  #interrupt(entry: Entry, cause: Interruption["cause"]): void {
    entry.interruption ??= { at: this.#deps.clock.wallNow(), cause };
  }

  #finish(id: string, entry: Entry, cause?: Interruption["cause"]): void {
    if (cause !== undefined) this.#interrupt(entry, cause);
    entry.end?.cancel();
    entry.lease?.expiry.cancel();
    this.#entries.delete(id);
    const { fault, processes, since, injectedAt, interruption } = entry;
    this.remember({ fault, processes, since, injectedAt, ...(interruption && { interruption }) });
  }

  async #notify(names: readonly string[]): Promise<void> {
    await Promise.all(names.map((name) => this.#deps.notify(name)));
  }

  /** Removes the faults that a command or the process itself has ended. */
  #forgetEnded(): void {
    for (const [id, entry] of this.#entries) {
      const { fault, injections, isOfInstance } = entry;
      if (isOfInstance) continue;
      for (const [name, { starts }] of injections) {
        const now = this.#deps.reportOf(name);
        const { outage } = propertiesOf(fault);
        const state = outage && keepsProcessDown(fault) ? stateByOutage[outage] : undefined;
        const hasFailed = fault.kind === "failed-sync" && now.starts !== starts;
        const isOver = state === undefined ? hasFailed : now.state !== state;
        if (isOver) injections.delete(name);
        if (state !== undefined && now.state === "running") this.#interrupt(entry, "started");
      }
      if (injections.size === 0) this.#finish(id, entry);
    }
  }
}

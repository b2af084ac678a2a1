// The host agent's list of the faults that strike processes of its host now. It ends each fault when its time is over,
// or sooner by a command. Processes that a fault had killed, stopped or paused then run again. A fault of the network,
// the disk or a clock is carried out by the process itself, which is told when it begins and ends (telling.ts). If
// somebody has started a killed process again meanwhile, its fault is taken off the list.
//
// A fault is known by its name (packages/faults, fault-names.ts); one of the same name takes its place.
import type { ToldFault } from "@azimuth/faults/active-faults.ts";
import type { CurrentFault, Fault, FaultKind } from "@azimuth/faults/fault.ts";
import { describeFault, nameOf } from "@azimuth/faults/fault-names.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { ProcessReport, ProcessState } from "@azimuth/operator/agent-commands.ts";
import type { FaultRequest } from "./read-fault-request.ts";

export interface FaultManagerDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly reportOf: (name: string) => Pick<ProcessReport, "state" | "starts">;
  /** Starts it, or lets it go on, if it does not run. */
  readonly revive: (name: string) => Promise<void>;
  /** Tells a process what strikes it now. */
  readonly tell: (name: string) => Promise<void>;
}

/** How a fault strikes one process. */
interface Blow {
  /** On the other side of a broken network. */
  readonly peers: readonly string[] | undefined;
  /** How often the process had been started. */
  readonly starts: number;
}

interface Entry {
  readonly fault: Fault;
  readonly since: number;
  /** By the clock's `now`. */
  readonly endsAt: number | null;
  readonly end: Timer | undefined;
  readonly blows: Map<string, Blow>;
}

/** Of those that processes are told: a process that is started gets them in one variable. */
export const toldFaultsMax = 100;

/** What a process fault leaves a process in, for as long as it lasts. */
const stateAfter: { readonly [Kind in FaultKind]?: ProcessState } =
  { kill: "killed", pause: "paused", stop: "stopped" };

export class FaultManager {
  readonly #deps: FaultManagerDeps;
  readonly #entries = new Map<string, Entry>();

  constructor(deps: FaultManagerDeps) {
    this.#deps = deps;
  }

  hasRoomFor(fault: Fault): boolean {
    this.#forgetEnded();
    const told = [...this.#entries.values()].filter((entry) => !(entry.fault.kind in stateAfter));
    return fault.kind in stateAfter || this.#entries.has(nameOf(fault)) || told.length < toldFaultsMax;
  }

  /** Resolves when the processes were told. */
  async begin({ fault, forMs, names, peers }: FaultRequest): Promise<void> {
    assert(names.length > 0, "a fault strikes something");
    const { clock, log, reportOf } = this.#deps;
    const id = nameOf(fault);
    const before = this.#entries.get(id);
    before?.end?.cancel();
    const blows = new Map(before?.blows);
    for (const name of names) {
      const others = peers && [...new Set([...blows.get(name)?.peers ?? [], ...peers])].toSorted();
      blows.set(name, { peers: others, starts: reportOf(name).starts });
    }
    this.#entries.set(id, {
      fault, blows,
      since: clock.wallNow(),
      endsAt: forMs === null ? null : clock.now() + forMs,
      end: forMs === null ? undefined : clock.after(forMs, () => void this.end(id)),
    });
    log.info("a fault begins", { fault: describeFault(fault), processes: names.join(" "), forMs });
    if (!(fault.kind in stateAfter)) await this.#tell(names);
  }

  list(): readonly CurrentFault[] {
    this.#forgetEnded();
    const { clock } = this.#deps;
    const ahead = clock.wallNow() - clock.now();
    return [...this.#entries].map(([id, { fault, since, endsAt, blows }]) => ({
      id, fault, processes: [...blows.keys()].toSorted(), since,
      until: endsAt === null ? null : Math.round(endsAt + ahead),
    }));
  }

  /** What the process itself has to do. */
  toldTo(name: string): readonly ToldFault[] {
    this.#forgetEnded();
    const now = this.#deps.clock.now();
    return [...this.#entries].flatMap(([id, { fault, since, endsAt, blows }]): readonly ToldFault[] => {
      const blow = blows.get(name);
      if (blow === undefined || fault.kind in stateAfter) return [];
      const restMs = endsAt === null ? null : Math.max(0, endsAt - now);
      const peers = blow.peers === undefined ? {} : { peers: blow.peers };
      return [{ id, fault, restMs, ...peers, ...(fault.kind === "answers" ? { since } : {}) } as ToldFault];
    });
  }

  /** Names of the processes that it neither hears nor reaches. */
  cutFrom(name: string): readonly string[] {
    const cuts = [...this.#entries.values()].filter(({ fault }) => fault.kind === "cut" && fault.oneWay !== true);
    return [...new Set(cuts.flatMap(({ blows }) => blows.get(name)?.peers ?? []))].toSorted();
  }

  /**
   * Ends what strikes this process, or only what is between it and some others; a killed process stays so. False when
   * there was nothing to end.
   */
  async heal(name: string, from: readonly string[] | undefined): Promise<boolean> {
    let hasChanged = false;
    for (const { fault, blows } of this.#entries.values()) {
      const blow = blows.get(name);
      if (blow === undefined || fault.kind in stateAfter) continue;
      const isConcerned = from === undefined || blow.peers?.some((peer) => from.includes(peer)) === true;
      if (!isConcerned) continue;
      hasChanged = true;
      const peers = from === undefined ? [] : blow.peers?.filter((peer) => !from.includes(peer)) ?? [];
      if (peers.length === 0) blows.delete(name);
      else blows.set(name, { ...blow, peers });
    }
    this.#forgetEnded();
    await this.#deps.tell(name);
    return hasChanged;
  }

  /** The process is no more: nothing strikes it. */
  forget(name: string): void {
    for (const { blows } of this.#entries.values()) blows.delete(name);
    this.#forgetEnded();
  }

  /** Ends one fault, and what it did. */
  async end(id: string): Promise<void> {
    this.#forgetEnded();
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    entry.end?.cancel();
    this.#entries.delete(id);
    this.#deps.log.info("a fault ends", { fault: describeFault(entry.fault) });
    const names = [...entry.blows.keys()];
    if (!(entry.fault.kind in stateAfter)) return this.#tell(names);
    const isHeldDown = (name: string): boolean =>
      [...this.#entries.values()].some(({ fault, blows }) => fault.kind in stateAfter && blows.has(name));
    await Promise.all(names.filter((name) => !isHeldDown(name)).map((name) => this.#deps.revive(name)));
  }

  async #tell(names: readonly string[]): Promise<void> {
    await Promise.all(names.map((name) => this.#deps.tell(name)));
  }

  /** A command may have ended a fault, or the process itself. */
  #forgetEnded(): void {
    for (const [id, { fault, blows, end }] of this.#entries) {
      for (const [name, { starts }] of blows) {
        const now = this.#deps.reportOf(name);
        const state = stateAfter[fault.kind];
        const hasFailed = fault.kind === "failed-sync" && now.starts !== starts;
        const isOver = state === undefined ? hasFailed : now.state !== state;
        if (isOver) blows.delete(name);
      }
      if (blows.size > 0) continue;
      end?.cancel();
      this.#entries.delete(id);
    }
  }
}

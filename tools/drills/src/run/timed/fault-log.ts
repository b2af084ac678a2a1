// Keeps the list of the faults that were active during a drill (a fault experiment), and from when to when, for its
// verdict. The drill adds its own faults. Faults from the console, a command or a test are found by polling the
// cluster, and so are outside faults, which Azimuth did not inject. At the end, the host agents' record corrects the
// list (correct-faults.ts).
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { describeFault, withKnownStart, type PolledFault } from "@azimuth/faults/fault-names.ts";
import { stopsProcesses, type OutsideFault } from "@azimuth/faults/outside-fault.ts";
import type { EndedFault } from "@azimuth/operator/agent-commands.ts";
import { affects } from "@azimuth/zonal-service/instances/conditions.ts";
import type { Placement } from "@azimuth/zonal-service/instances/placement.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import { estimateClockOffset } from "../../evidence/traffic/router-clock.ts";
import type { DrillDeps } from "../drill-deps.ts";
import type { LiveFault } from "../service/live-report.ts";
import { correctOwn, correctPolled, isPartOf, type OwnFault } from "./correct-faults.ts";
import { SeenOperations } from "./seen-operations.ts";

type FaultLogDeps = Pick<DrillDeps, "listFaults" | "listEndedFaults" | "listOutsideFaults" | "timeline">;

export class FaultLog {
  readonly #deps: FaultLogDeps;
  readonly #clock: Clock;
  /** Receives a message for each fault that the drill did not inject. */
  readonly #onOther: (message: string) => void;
  readonly #own = new Set<string>();
  readonly #others = new Map<string, LoggedFault>();
  readonly #added: OwnFault[] = [];
  readonly #outsideById = new Map<string, LoggedFault>();
  readonly #began: number;
  #record: readonly EndedFault[] = [];
  #polledAt: number;
  #polled: readonly PolledFault[] = [];
  /** The operations that others have begun. */
  readonly operations: SeenOperations;
  /** Whether a poll of the outside faults has failed, so that some may be missing. */
  hasLostConsole = false;
  /** The instances of the drill's service, which polled faults also affect. */
  placements: readonly Placement[] = [];
  /** The steps' faults that affect only the service, including the active ones. */
  readonly ofService: LiveFault[] = [];

  constructor(deps: FaultLogDeps, clock: Clock, onOther: (message: string) => void) {
    this.#deps = deps;
    this.#clock = clock;
    this.#onOther = onOther;
    this.#began = this.#polledAt = clock.wallNow();
    this.operations = new SeenOperations(deps.timeline, clock, onOther);
  }

  /** All faults, ordered by their start. */
  get faults(): readonly LoggedFault[] {
    // The loss of a node is the drill's own, but it is not logged as a fault.
    const isUnlogged = (id: string): boolean => this.#own.has(id) && !this.#added.some(({ ids }) => ids.includes(id));
    const ofOthers = this.#record.filter(
      (part) => !isUnlogged(part.id) && !this.#added.some((own) => isPartOf(part, own)),
    );
    return [
      ...this.#added.map((own) => correctOwn(own, this.#added, this.#record)),
      ...correctPolled([...this.#others.values()], ofOthers, this.#began),
      ...this.#outsideById.values(),
      ...this.operations.logged,
    ].toSorted((one, other) => one.began - other.began);
  }

  /** The faults that someone else has injected, and that were active at the last poll. */
  get activeOthers(): readonly LoggedFault[] {
    return [...this.#others.values()].filter(({ until }) => until === Infinity);
  }

  /** Makes polling skip the fault with this id, because the drill adds it itself. */
  own(id: string): void {
    this.#own.add(id);
  }

  add(logged: LoggedFault, atAgents: Omit<OwnFault, "logged"> = { ids: [], heldUntil: logged.ended }): void {
    this.#added.push({ logged, ...atAgents });
  }

  /** Reads the host agents' record, after the last poll. Returns false if it cannot be read. */
  async complete(): Promise<boolean> {
    const [record] = await Promise.all([this.#deps.listEndedFaults(), this.operations.poll(true)]);
    this.#record = record ?? [];
    return record !== undefined;
  }

  async poll(): Promise<void> {
    await Promise.all([this.#pollInjected(), this.#pollOutside(), this.operations.poll(false)]);
  }

  async #pollOutside(): Promise<void> {
    if (this.#deps.listOutsideFaults === undefined) return;
    const sentAt = this.#clock.wallNow();
    const reply = await this.#deps.listOutsideFaults();
    if (reply === undefined) return void (this.hasLostConsole = true);
    const aheadMs = estimateClockOffset(reply.now, { sentAt, receivedAt: this.#clock.wallNow() });
    for (const fault of reply.faults) {
      const known = this.#outsideById.get(fault.id);
      const logged = loggedOutside(fault, reply.now, aheadMs);
      if (known?.outside?.hasEnded === true || (known === undefined && logged.until < this.#began)) continue;
      if (known?.fault !== logged.fault) this.#onOther(`${logged.fault}.`);
      if (fault.ended !== null) this.#onOther(`Ended: ${logged.fault}.`);
      this.#outsideById.set(fault.id, logged);
    }
  }

  async #pollInjected(): Promise<void> {
    const [before, now] = [this.#polledAt, this.#clock.wallNow()];
    this.#polledAt = now;
    const current = (await this.#deps.listFaults())
      .filter(({ id }) => !this.#own.has(id))
      .map((fault) => withKnownStart(fault, this.#polled));
    this.#polled = current;
    for (const [key, known] of this.#others) {
      if (known.until > now && !current.some((fault) => keyOf(fault) === key)) {
        this.#others.set(key, { ...known, until: now });
      }
    }
    for (const each of current) {
      const { fault: spec, processes, since } = each;
      const known = this.#others.get(keyOf(each));
      if (known === undefined) this.#onOther(`${describeFault(spec)}.`);
      // The agent's clock may differ from this one, so its time counts only between the last two polls.
      const began = known?.began ?? Math.min(now, Math.max(before, since));
      const instances = this.placements.filter((placement) => affects(spec, placement)).map(({ name }) => name);
      this.#others.set(keyOf(each), {
        fault: describeFault(spec),
        spec,
        isByHand: true,
        processes: [...new Set([...(known?.processes ?? []), ...processes])].filter(
          (name) => !instances.includes(name),
        ),
        ...(instances.length > 0 && { instances }),
        began,
        ended: now,
        until: Infinity,
      });
    }
  }
}

/** `now` is the console's time, which is `aheadMs` ahead of this process's. */
function loggedOutside(fault: OutsideFault, now: number, aheadMs: number): LoggedFault {
  const { sentence, cause, processes, since, ended, hasRestarted, zone } = fault;
  return {
    fault: sentence,
    processes,
    isOptional: true,
    spec: { kind: stopsProcesses(fault) ? "kill" : "cut", target: processes.join() },
    began: since - aheadMs,
    ended: (ended ?? now) - aheadMs,
    until: (ended ?? Infinity) - aheadMs,
    outside: { cause, hasEnded: ended !== null, hasRestarted, ...(zone && { zone }) },
  };
}

/** The key includes the start time, because the same fault may be injected again. */
function keyOf({ id, since }: CurrentFault): string {
  return `${id} ${since}`;
}

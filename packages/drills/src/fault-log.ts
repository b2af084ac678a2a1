// Keeps the list of the faults that were active during a drill (a fault experiment), and from when to when, for its
// verdict. The drill adds its own faults. Faults from the console, a command or a test are found by polling the
// cluster.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { CurrentFault, Fault } from "@azimuth/faults/fault.ts";
import { describeFault } from "@azimuth/faults/fault-names.ts";
import type { DrillDeps } from "./drill-deps.ts";

export interface LoggedFault {
  /** A description, for example "az-2 is killed". */
  readonly fault: string;
  readonly spec: Fault;
  readonly processes: readonly string[];
  /** Milliseconds since 1970, by this process's clock. */
  readonly began: number;
  /** When the fault was last known to be active. */
  readonly ended: number;
  /** When the fault had certainly ended. */
  readonly until: number;
  /** Whether the drill can have a verdict although the fault affected no request. */
  readonly isOptional?: boolean;
}

export class FaultLog {
  readonly #deps: Pick<DrillDeps, "listFaults">;
  readonly #clock: Clock;
  /** Receives a message for each fault that the drill did not inject. */
  readonly #onOther: (message: string) => void;
  readonly #own = new Set<string>();
  readonly #others = new Map<string, LoggedFault>();
  readonly #added: LoggedFault[] = [];
  #polledAt: number;

  constructor(deps: Pick<DrillDeps, "listFaults">, clock: Clock, onOther: (message: string) => void) {
    this.#deps = deps;
    this.#clock = clock;
    this.#onOther = onOther;
    this.#polledAt = clock.wallNow();
  }

  /** All faults, ordered by their start. */
  get faults(): readonly LoggedFault[] {
    return [...this.#added, ...this.#others.values()].toSorted((one, other) => one.began - other.began);
  }

  /** Makes polling skip the fault with this id, because the drill adds it itself. */
  own(id: string): void {
    this.#own.add(id);
  }

  add(fault: LoggedFault): void {
    this.#added.push(fault);
  }

  async poll(): Promise<void> {
    const [before, now] = [this.#polledAt, this.#clock.wallNow()];
    this.#polledAt = now;
    const current = (await this.#deps.listFaults()).filter(({ id }) => !this.#own.has(id));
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
      this.#others.set(keyOf(each),
        { fault: describeFault(spec), spec, processes, began, ended: now, until: Infinity });
    }
  }
}

/** The key includes the start time, because the same fault may be injected again. */
function keyOf({ id, since }: CurrentFault): string {
  return `${id} ${since}`;
}

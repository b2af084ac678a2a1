// The faults that strike this process now. Its host agent tells it the whole list at every change, each fault with the
// rest of its time, so that a fault ends here also when the agent is gone. The doors that faults strike (transport,
// files, clocks, the router's answers) ask for those of their kind; while there are none, `strike` is false, and code
// on a hot path needs to look at nothing else.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Fault, FaultKind } from "./fault.ts";

/** A fault as the agent tells a process that it strikes. */
export interface ToldFault<Kind extends FaultKind = FaultKind> {
  readonly id: string;
  readonly fault: Extract<Fault, { readonly kind: Kind }>;
  /** For faults of the network: the names of the processes on the other side. */
  readonly peers?: readonly string[];
  /** When it began, by the agent's clock. It tells a fault from an earlier one with the same id. */
  readonly since?: number;
  /** How much longer it lasts; null: until the agent leaves it out. */
  readonly restMs: number | null;
}

const none: readonly never[] = [];

export class ActiveFaults {
  readonly #clock: Clock;
  readonly #listeners: (() => void)[] = [];
  #told: readonly ToldFault[] = none;
  #ends: readonly Timer[] = none;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether there is any fault. */
  get strike(): boolean {
    return this.#told !== none;
  }

  /** Replaces the whole list. */
  set(told: readonly ToldFault[]): void {
    for (const end of this.#ends) end.cancel();
    this.#ends = told.flatMap(({ id, restMs }) =>
      restMs === null ? [] : [this.#clock.after(Math.max(0, restMs), () => this.#end(id))]);
    this.#replace(told);
  }

  /** Those of one kind, in the order in which they were told. */
  of<Kind extends FaultKind>(kind: Kind): readonly ToldFault<Kind>[] {
    const isSought = (told: ToldFault): told is ToldFault<Kind> & ToldFault => told.fault.kind === kind;
    return this.strike ? this.#told.filter(isSought) : none;
  }

  /** `listener` runs after every change of the list. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  #end(id: string): void {
    this.#replace(this.#told.filter((fault) => fault.id !== id));
  }

  #replace(told: readonly ToldFault[]): void {
    this.#told = told.length > 0 ? told : none;
    for (const listener of this.#listeners) listener();
  }
}

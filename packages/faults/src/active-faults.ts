// The active faults of this process. Its host agent (the supervisor of the machine's processes) sends the whole list at
// every change, each fault with its remaining time, so a fault ends even if the agent is gone. The components that
// inject faults (transport, files, clock, router) look up those of their kind. While there are none, `anyActive` is
// false, and a hot path needs no other check.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { definitionOf } from "./fault-names.ts";
import type { Fault, FaultKind } from "./fault.ts";
import { rampLevel, rampOf } from "./ramp.ts";

/** A fault as the host agent delivers it to an affected process. */
export interface DeliveredFault<Kind extends FaultKind = FaultKind> {
  readonly id: string;
  readonly fault: Extract<Fault, { readonly kind: Kind }>;
  /** The names of the processes on the other side of a network fault. */
  readonly peers?: readonly string[];
  /** The start time on the agent's clock. It distinguishes a fault from an earlier one with the same id. */
  readonly since?: number;
  /** The planned end on the same clock. A fault that ramps down needs it, as one that ramps up needs `since`. */
  readonly until?: number;
  /** Present if several routers count the calls of this fault together. It is new for each injection. */
  readonly countId?: string;
  /** The remaining duration, or null if it lasts until the agent removes it. */
  readonly restMs: number | null;
}

const none: readonly never[] = Array.of<never>();

export class ActiveFaults {
  readonly #clock: Clock;
  readonly #listeners: (() => void)[] = [];
  #faults: readonly DeliveredFault[] = none;
  #ends: readonly Timer[] = none;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether there is any fault. */
  get anyActive(): boolean {
    return this.#faults !== none;
  }

  /** Replaces the whole list. */
  set(faults: readonly DeliveredFault[]): void {
    for (const end of this.#ends) end.cancel();
    this.#ends = faults.flatMap(({ id, restMs }) =>
      restMs === null ? [] : [this.#clock.after(Math.max(0, restMs), () => this.#end(id))],
    );
    this.#replace(faults);
  }

  /** Returns the faults of one kind, in the order of delivery, each with the strength that its ramp gives it now. */
  of<Kind extends FaultKind>(kind: Kind): readonly DeliveredFault<Kind>[] {
    return this.anyActive ? this.atFullStrength(kind).map((active) => atTime(active, this.#clock.wallNow())) : none;
  }

  /** Returns the faults of one kind as they were delivered. */
  atFullStrength<Kind extends FaultKind>(kind: Kind): readonly DeliveredFault<Kind>[] {
    const isOfKind = (active: DeliveredFault): active is DeliveredFault<Kind> & DeliveredFault =>
      active.fault.kind === kind;
    return this.anyActive ? this.#faults.filter(isOfKind) : none;
  }

  /** Registers a listener that runs after every change of the list. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  #end(id: string): void {
    this.#replace(this.#faults.filter((fault) => fault.id !== id));
  }

  #replace(faults: readonly DeliveredFault[]): void {
    this.#faults = faults.length > 0 ? faults : none;
    for (const listener of this.#listeners) listener();
  }
}

/** Returns the fault with the strength that it has at the wall-clock time `now`. */
export function atTime<Kind extends FaultKind>(active: DeliveredFault<Kind>, now: number): DeliveredFault<Kind> {
  const fault: Fault = active.fault;
  const ramp = rampOf(fault);
  if (ramp === undefined) return active;
  const strength = definitionOf(fault.kind).atLevel?.(fault, rampLevel(ramp, active, now));
  return { ...active, fault: { ...active.fault, ...strength } };
}

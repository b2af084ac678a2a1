// The load balancer without its sockets: it checks the health of its targets, and chooses one for each request in turn.
// It knows nothing of faults, so a dead target gets requests until its health checks have failed.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { BalancerSpec } from "../spec.ts";
import { inRotation } from "./rotation.ts";
import { afterCheck, initialHealth, type FailedCheck, type TargetHealth } from "./target-health.ts";

export interface BalancerDeps {
  readonly clock: Clock;
  /** Sends one health check. Returns undefined if it passed. */
  check(target: string, timeoutMs: number): Promise<FailedCheck | undefined>;
  /** Is told when a target becomes unhealthy, with the reason, or healthy, without one. */
  onHealth(target: string, problem: FailedCheck | undefined): void;
}

interface Target {
  readonly name: string;
  readonly region: string;
  health: TargetHealth;
  isDrained: boolean;
  isShifted?: boolean;
  inFlight: number;
}

/** One request's use of a target. */
export interface Route {
  readonly target: string;
  release(): void;
}

export class Balancer {
  readonly #deps: BalancerDeps;
  readonly #spec: BalancerSpec;
  readonly #targetByName: ReadonlyMap<string, Target>;
  #rotation: readonly Target[] = [];
  #turn = 0;
  #checking: Timer | undefined;

  /** `targets` are ordered by the priority of their regions. */
  constructor(deps: BalancerDeps, spec: BalancerSpec, targets: readonly Pick<Target, "name" | "region">[]) {
    this.#deps = deps;
    this.#spec = spec;
    this.#targetByName = new Map(
      targets.map(({ name, region }) => [name, { name, region, health: initialHealth, isDrained: false, inFlight: 0 }]),
    );
  }

  /** Each check is independent of the others, so a slow one does not delay the next. */
  startChecks(): void {
    const { clock, check } = this.#deps;
    this.#checking = clock.every(this.#spec.intervalMs, () => {
      for (const name of this.#targetByName.keys()) {
        void check(name, this.#spec.timeoutMs).then((problem) => this.#checking && this.noteCheck(name, problem));
      }
    });
  }

  stopChecks(): void {
    this.#checking?.cancel();
    this.#checking = undefined;
  }

  noteCheck(name: string, problem: FailedCheck | undefined): void {
    const target = this.#target(name);
    const before = target.health.state;
    // A deregistered target is not checked.
    if (before === "initial" && target.isDrained) return;
    target.health = afterCheck(target.health, problem === undefined, this.#spec);
    if (target.health.state === before) return;
    this.#update();
    if (before !== "initial" || problem !== undefined) this.#deps.onHealth(name, problem);
  }

  /** Makes the target a new one, which gets requests after its first passed check. */
  register(name: string): void {
    const target = this.#target(name);
    if (target.health.state === "unhealthy") this.#deps.onHealth(name, undefined);
    target.health = initialHealth;
    this.#update();
  }

  /** A drained target gets no new requests. Those in progress continue. */
  setDrained(name: string, isDrained: boolean): void {
    this.#target(name).isDrained = isDrained;
    this.#update();
  }

  setShifted(name: string, isShifted: boolean): void {
    this.#target(name).isShifted = isShifted;
    this.#update();
  }

  isHealthy(name: string): boolean {
    return this.#target(name).health.state === "healthy";
  }

  inFlight(name: string): number {
    return this.#target(name).inFlight;
  }

  /** Chooses the preferred target if it is in rotation. Returns undefined if no target is. */
  route(preferred?: string): Route | undefined {
    const target =
      this.#rotation.find(({ name }) => name === preferred) ?? this.#rotation[this.#turn++ % this.#rotation.length];
    if (target === undefined) return undefined;
    target.inFlight++;
    return { target: target.name, release: () => void target.inFlight-- };
  }

  #update(): void {
    this.#rotation = inRotation([...this.#targetByName.values()], this.#spec);
  }

  #target(name: string): Target {
    const target = this.#targetByName.get(name);
    if (target === undefined) throw new RangeError(`the load balancer has no target ${name}`);
    return target;
  }
}

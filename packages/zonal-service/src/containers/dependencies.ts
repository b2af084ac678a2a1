// The containers that share a zone's fate without being instances, such as a cache. Their clients reach them directly,
// so only faults of a process apply. A zone that is cut off freezes them, which looks the same from outside.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { durationText } from "@azimuth/harness/duration.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import type { ServiceEvidence } from "../evidence.ts";
import {
  affects, endsProcess, processCondition, type ActiveFault, type InstanceFault,
} from "../instances/conditions.ts";
import type { InjectedFault } from "../instances/fleet.ts";
import { Instance } from "../instances/instance.ts";
import { placeInstances, type Placement } from "../instances/placement.ts";
import { ServiceError } from "../spec.ts";
import type { ContainerClaim } from "./container-claim.ts";
import type { ZonedContainer } from "./protocol.ts";

export interface DependenciesDeps {
  readonly clock: Clock;
  readonly evidence: ServiceEvidence;
  readonly claim: ContainerClaim;
}

const pollMs = 100;
/** Docker restarts a container that fails at its start, so one that is seen running has not necessarily started. */
const stableMs = 1_000;
const slowStartMs = 5_000;

export class Dependencies {
  readonly #deps: DependenciesDeps;
  readonly #region: string;
  readonly #instanceByName = new Map<string, Instance>();
  readonly #faults = new Set<ActiveFault>();
  readonly #expected: readonly ZonedContainer[];
  /** The current run of each container that has one, and when it was first seen. */
  readonly #runByName = new Map<string, { readonly run: string; readonly since: number }>();
  /** The containers that a fault has reached. They may still be restarting when the next one begins. */
  readonly #faulted = new Set<string>();
  /** A clause, if a fault found its container already down, and so tested nothing there. */
  gap: string | undefined;

  /** `expected` are the containers that must exist. Others count as soon as the agent has seen them. */
  constructor(deps: DependenciesDeps, region: string, expected: readonly ZonedContainer[] = []) {
    this.#expected = expected;
    this.#deps = deps;
    this.#region = region;
    deps.claim.onChange(() => this.#apply());
  }

  get placements(): readonly Placement[] {
    return [...this.#instanceByName.values()].map(({ placement }) => placement);
  }

  /** Resolves when every container has kept running for a moment. Throws a ServiceError after `startupMs`. */
  async requireRunning(ending: Ending, startupMs: number, report: (message: string) => void): Promise<void> {
    const { clock, claim } = this.#deps;
    const began = clock.now();
    let hasReported = false;
    for (; !ending.isOver && !claim.ending.isOver; await sleep(clock, pollMs, ending)) {
      const absent = this.placements.find(({ name }) =>
        clock.now() - (this.#runByName.get(name)?.since ?? Infinity) < stableMs);
      if (absent === undefined) return;
      const waitedMs = clock.now() - began;
      if (waitedMs >= startupMs + stableMs) {
        throw new ServiceError(`The service ${absent.name} in ${absent.zone} did not start and keep running within ` +
          `${durationText(startupMs)}; \`docker compose logs\` shows its output.`);
      }
      if (hasReported || waitedMs < slowStartMs) continue;
      hasReported = true;
      report(`The drill is waiting for the service ${absent.name} in ${absent.zone} to start.`);
    }
  }

  inject(given: InstanceFault): InjectedFault {
    const fault: InstanceFault = given.kind === "cut" && given.from === undefined
      ? { kind: "pause", target: given.target } : given;
    const stops = fault.kind === "pause" || endsProcess(fault.kind);
    const affected = [...this.#instanceByName.values()]
      .filter(({ placement }) => stops && affects(fault, zoneOf(placement)));
    for (const { placement: { name, zone } } of affected) {
      const isDown = !this.#faulted.has(name) && !this.#runByName.has(name);
      if (isDown) this.gap ??= `the service ${name} in ${zone} was not running when the fault of its zone began`;
      this.#faulted.add(name);
    }
    const active = { fault, since: this.#deps.clock.wallNow() };
    this.#faults.add(active);
    this.#apply();
    return {
      instances: affected.map(({ placement }) => placement.name),
      end: async () => {
        if (endsProcess(fault.kind)) await Promise.all(affected.map((each) => each.untilExited()));
        this.#faults.delete(active);
        this.#apply();
      },
    };
  }

  /** Ends the supervision. The claim must have ended, so that the containers keep running. */
  async close(): Promise<void> {
    for (const instance of this.#instanceByName.values()) instance.set("stopped");
    await Promise.all([...this.#instanceByName.values()].map((instance) => instance.untilExited()));
  }

  #apply(): void {
    const { clock, evidence, claim } = this.#deps;
    if (claim.ending.isOver) return;
    const instances = placeInstances([this.#region], this.#region).map(({ name }) => name);
    const unseen = this.#expected.filter(({ name }) => claim.stateOf(name) === undefined)
      .map((each) => ({ ...each, run: null }));
    for (const { name, zone, run } of [...claim.containers, ...unseen]) {
      if (instances.includes(name)) continue;
      if (run === null) this.#runByName.delete(name);
      else if (run !== this.#runByName.get(name)?.run) this.#runByName.set(name, { run, since: clock.now() });
      const instance = this.#instanceByName.get(name) ?? new Instance({
        clock, evidence: { setState() {} }, launch: () => claim.launch(name), async drain() {}, onCrash() {},
      }, { name, zone, region: this.#region });
      this.#instanceByName.set(name, instance);
      const condition = processCondition([...this.#faults], zoneOf(instance.placement));
      evidence.setState(name, "down", condition !== "running" || run === null, zone);
      instance.set(condition);
    }
  }
}

/** Returns the place in which faults reach a dependency. Its own name is the user's, and may be that of any target. */
function zoneOf(placement: Placement): Placement {
  return { ...placement, name: placement.zone };
}

// The containers that share a zone's fate without being instances, such as a cache. Their clients reach them directly,
// so only faults of a process apply. A zone that is cut off freezes them, which looks the same from outside.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { ServiceEvidence } from "../evidence.ts";
import {
  affects, endsProcess, processCondition, type ActiveFault, type InstanceFault,
} from "../instances/conditions.ts";
import type { InjectedFault } from "../instances/fleet.ts";
import { Instance } from "../instances/instance.ts";
import { placeInstances, type Placement } from "../instances/placement.ts";
import type { ContainerClaim } from "./container-claim.ts";

export interface DependenciesDeps {
  readonly clock: Clock;
  readonly evidence: ServiceEvidence;
  readonly claim: ContainerClaim;
}

export class Dependencies {
  readonly #deps: DependenciesDeps;
  readonly #region: string;
  readonly #instanceByName = new Map<string, Instance>();
  readonly #faults = new Set<ActiveFault>();

  constructor(deps: DependenciesDeps, region: string) {
    this.#deps = deps;
    this.#region = region;
    deps.claim.onChange(() => this.#apply());
  }

  get placements(): readonly Placement[] {
    return [...this.#instanceByName.values()].map(({ placement }) => placement);
  }

  inject(given: InstanceFault): InjectedFault {
    const fault: InstanceFault = given.kind === "cut" && given.from === undefined
      ? { kind: "pause", target: given.target } : given;
    const stops = fault.kind === "pause" || endsProcess(fault.kind);
    const affected = [...this.#instanceByName.values()]
      .filter(({ placement }) => stops && affects(fault, zoneOf(placement)));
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
    for (const { name, zone, run } of claim.containers.filter((each) => !instances.includes(each.name))) {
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

// Applies to a service's instances the faults that someone has injected into the cluster, as from the console.
import type { Deployment } from "../deployment.ts";
import type { InstanceFault } from "./conditions.ts";
import type { InjectedFault } from "./fleet.ts";

export class FollowedFaults {
  readonly #deployment: Pick<Deployment, "inject">;
  readonly #injectedByKey = new Map<string, InjectedFault>();

  constructor(deployment: Pick<Deployment, "inject">) {
    this.#deployment = deployment;
  }

  /** Injects the faults with a new key, and ends those whose key is gone. */
  follow(activeByKey: ReadonlyMap<string, InstanceFault>): void {
    for (const [key, injected] of this.#injectedByKey) {
      if (!activeByKey.has(key) && this.#injectedByKey.delete(key)) void injected.end();
    }
    for (const [key, fault] of activeByKey) {
      if (!this.#injectedByKey.has(key)) this.#injectedByKey.set(key, this.#deployment.inject(fault));
    }
  }
}

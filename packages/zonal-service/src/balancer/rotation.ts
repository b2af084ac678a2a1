// Decides which targets of the load balancer receive requests.
import type { BalancerSpec } from "../spec.ts";
import type { TargetHealth } from "./target-health.ts";

export interface TargetState {
  readonly region: string;
  readonly health: TargetHealth;
  /** Whether it was deregistered, or traffic was shifted away from it. */
  readonly isDrained: boolean;
}

/** Returns the targets in rotation. `targets` are ordered by the priority of their regions. */
export function inRotation<Target extends TargetState>(
  targets: readonly Target[], { failOpen, regions }: Pick<BalancerSpec, "failOpen" | "regions">,
): readonly Target[] {
  const registered = targets.filter(({ isDrained, health }) => !isDrained && health.state !== "initial");
  const healthy = registered.filter(({ health }) => health.state === "healthy");
  const usable = healthy.length === 0 && failOpen ? registered : healthy;
  return regions === "spread" ? usable : usable.filter(({ region }) => region === usable[0]?.region);
}

// The sentences on what a pass depends on: the settings of the load balancer, and what no fault reached.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { listText } from "@azimuth/foundation/text/words.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { balancerPresets, removalMsOf } from "@azimuth/zonal-service/spec.ts";
import type { DrillVerdict } from "../../judge/drill-verdict.ts";

const lossStates: readonly string[] = ["losing power", "killed", "paused", "cut off"];

/** Returns undefined unless a fault has left a dead instance in rotation. */
export function assumptionText({ drill: { service }, users }: DrillVerdict): string | undefined {
  const hasLostInstance = users?.states.some(({ state }) => lossStates.includes(state));
  if (service === undefined || !hasLostInstance) return undefined;
  const { intervalMs, unhealthyThreshold, preset } = service.balancer;
  const [own, alb, kubernetes] = [service.balancer, balancerPresets.alb, balancerPresets.kubernetes].map((settings) =>
    removalMsOf(settings)
      .map((ms) => durationText(ms))
      .join(" to "),
  );
  const settings =
    `The load balancer checks every ${durationText(intervalMs)}, and removes a dead instance after ` +
    `${unhealthyThreshold} failures, in ${own}.`;
  return preset !== undefined
    ? settings
    : `${settings} With the defaults of an Application Load Balancer its users ` +
        `would fail for ${alb}, and with those of Kubernetes for ${kubernetes}; ` +
        "`balancer: { preset: alb }` tests that.";
}

/** Returns undefined unless a fault has taken an instance of the service, whose CPUs the others could then use. */
export function sharedCpuText(verdicts: readonly DrillVerdict[]): string | undefined {
  const hasLostInstance = ({ drill, users }: DrillVerdict): boolean | undefined =>
    users?.states.some(
      ({ instance, state }) => lossStates.includes(state) && serviceNameOf(instance) === drill.service?.name,
    );
  return verdicts.some(hasLostInstance)
    ? "The instances share the CPUs of one machine, so the drill did not test whether two zones have enough of them."
    : undefined;
}

/** Returns undefined unless a dependency has failed over or restarted. */
export function failoverText(verdicts: readonly DrillVerdict[]): string | undefined {
  const names = new Set(
    verdicts
      .flatMap(({ drill, users }) => [
        ...(users?.states.filter(({ state }) => state === "failing over").map(({ instance }) => instance) ?? []),
        ...drill.steps.flatMap(({ fault }) => (fault.kind === "reboot" ? fault.target : [])),
      ])
      .map((name) => serviceNameOf(name) ?? name),
  );
  return names.size === 0
    ? undefined
    : `${listText([...names])} kept ${
        names.size > 1 ? "their addresses" : "its address"
      }. A real failover does more: RDS takes 60 to 120 s and changes a DNS record, Aurora's old writer ` +
        "becomes read-only, and ElastiCache may lose recent writes. None of that was tested.";
}

/** Returns undefined unless the faults have reached some zones but not all, or have spared a program. */
export function sparedText({ users, faults }: DrillVerdict): string | undefined {
  const { zones = [], states = [], spared: programs = [] } = users ?? {};
  const lost = new Set(states.filter(({ state }) => lossStates.includes(state)).map(({ instance }) => instance));
  const own = zones.filter(({ name }) => serviceNameOf(name) === serviceNameOf(zones[0]?.name ?? ""));
  const spared = own.filter(({ name }) => !lost.has(name)).map(({ zone }) => zone);
  return (
    [
      spared.length === 0 || spared.length === own.length
        ? []
        : `The drill spared ${listText(spared)}, ` +
          "so the loss of a leader there was not tested. `drill all` takes each zone in turn.",
      programs.length === 0 || faults.length === 0 ? [] : sparedProgramsText(programs),
    ]
      .flat()
      .join(" ") || undefined
  );
}

export function sparedProgramsText(names: readonly string[]): string {
  return `No fault reached ${listText(names)}.`;
}

// Lets a drill run the user's service on this machine, or use its containers. Each local instance has an AWS guard of
// its own, whose endpoint is the instance's relay.
import type { DrillDeps } from "@azimuth/drills/run/drill-deps.ts";
import {
  allowsAws,
  type Guard,
  type GuardEvents,
  type GuardSpec,
  type ProgramOptions,
} from "@azimuth/harness/guard/guard.ts";
import { OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import { openGuard } from "@azimuth/harness/guard/real-guard.ts";
import type { OpenDeployment } from "@azimuth/zonal-service/deployment.ts";
import type { ServiceOptions } from "../commands/service-flags.ts";
import type { ComposeService } from "../compose/compose-service.ts";
import type { CommandContext } from "../context.ts";

export interface ServiceHost {
  readonly openDeployment: OpenDeployment;
  /** Returns what the drill's guard and those of its instances have seen. */
  takeEvents(): GuardEvents;
  readonly outside: OutsideHosts;
  /** Returns whether the service was started and did not become ready. */
  hasFailedStart(): boolean;
  /** Whether the service has got a request. */
  hasTraffic(): boolean;
}

export interface ContainerOptions {
  /** The service of the Compose project in which this command runs. */
  readonly composed?: ComposeService | undefined;
  /** Whether its instances start anew, as for each run of a series. */
  readonly restartsInstances?: boolean;
}

export interface ServiceHostSpec {
  readonly command: ProgramOptions & ServiceOptions & ContainerOptions;
  readonly target: GuardSpec["target"];
  /** The guard of the drill's other commands. */
  readonly guard: Guard;
  readonly planned: GuardSpec["programs"];
}

export function hostService(
  { invocation: { folder }, environment }: CommandContext,
  { clock, random }: DrillDeps,
  { command, target, guard, planned }: ServiceHostSpec,
): ServiceHost {
  const { allowAws, redirect, allowRemote = false, env = [], composed, restartsInstances = false } = command;
  const events: GuardEvents[] = [];
  // A fault closes these ports, so a refusal there does not show a wrong endpoint.
  const backendPorts = new Set<number>();
  const outside = new OutsideHosts();
  let hasFailedStart = false;
  let hasTraffic = false;
  const openOwnGuard = async (
    spec: Pick<GuardSpec, "target" | "env" | "variables">,
    knownPorts: readonly number[],
  ): Promise<Guard> => {
    for (const port of knownPorts) backendPorts.add(port);
    const own = await openGuard({
      ...spec,
      environment,
      allowAws,
      redirect,
      programs: planned,
      env: [...(spec.env ?? []), ...env],
    });
    return { ...own, close: () => (events.push(own.takeEvents()), own.close()) };
  };
  return {
    outside,
    async openDeployment(request) {
      const { openRealDeployment } = await import("@azimuth/zonal-service/real-deployment.ts");
      const deployment = await openRealDeployment(
        {
          clock,
          random,
          folder,
          environment,
          commandEnvironment: guard.environment,
          target,
          outside: allowsAws({ allowAws, environment }) ? undefined : outside,
          openGuard: openOwnGuard,
          allowsRemote: allowRemote,
          containers: composed && { ...composed, kind: "drill" },
        },
        {
          ...request,
          ...(restartsInstances && { isRestart: true }),
          onRequest: (headers) => ((hasTraffic = true), request.onRequest(headers)),
        },
      );
      return {
        ...deployment,
        send: (...message) => ((hasTraffic = true), deployment.send(...message)),
        async start(ending) {
          await deployment.start(ending).catch((error: unknown) => {
            hasFailedStart = true;
            throw error;
          });
          hasFailedStart ||= ending.isOver;
        },
      };
    },
    hasFailedStart: () => hasFailedStart,
    hasTraffic: () => hasTraffic,
    takeEvents() {
      const all = [guard.takeEvents(), ...events.splice(0)];
      return {
        refusedHosts: [...new Set(all.flatMap(({ refusedHosts }) => refusedHosts))],
        closedPorts: [...new Set(all.flatMap(({ closedPorts }) => closedPorts))].filter(
          (port) => !backendPorts.has(port),
        ),
      };
    },
  };
}

// Selects the application's calls that count in a drill, and measures them: their statistics, their resilience, and
// what the routers' logs lack. It is a pure function.
import { isOutage } from "@azimuth/faults/fault-properties.ts";
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { Timed } from "../evidence/drill-times.ts";
import type { History } from "../evidence/history.ts";
import { callsOf, isOfApplication, type Call } from "../evidence/traffic/calls.ts";
import type { Silence } from "../evidence/traffic/segments.ts";
import { recordsOfUnanswered } from "../evidence/traffic/unanswered-calls.ts";
import { computeCallStats } from "../measure/calls/call-stats.ts";
import { findRouterPauses } from "../measure/calls/paused-routers.ts";
import { markUnexplainedLosses } from "../measure/calls/unexplained-losses.ts";
import { findUnseenFailures } from "../measure/calls/unseen-failures.ts";
import {
  findEndpointOutages,
  gapsOfVanishedRouters,
  isUndecided,
  longestSilenceIn,
} from "../measure/outside-faults.ts";
import { findRegionOutages } from "../measure/regions/region-outages.ts";
import { RegionalTables } from "../measure/regions/regional-tables.ts";
import { measureResilience } from "../measure/resilience/resilience.ts";
import type { Tolerate } from "../measure/tolerances.ts";
import { cutOffMs } from "../spec/thresholds.ts";

export type MeasuredCalls = ReturnType<typeof measureCalls>;

export function measureCalls(run: History, tolerate: Tolerate) {
  const { drill, log: traffic, times, layout } = run;
  const lost = gapsOfVanishedRouters(run.faults, [...traffic.gaps, ...traffic.openGaps]);
  const records = traffic.requests;
  const regional = layout.regions.length > 1 ? new RegionalTables(run.descriptions, records) : undefined;
  const regionOutages = findRegionOutages(run.faults, layout);
  const pooled = applicationCalls(run, records, tolerate);
  const decided = pooled.filter((call) => !isUndecided(call, lost, run.faults));
  const undecided = pooled.filter((call) => isUndecided(call, lost, run.faults));
  const unanswered = applicationCalls(run, recordsOfUnanswered(run.unanswered ?? [], records), tolerate);
  const calls = regional?.distinguish(decided) ?? [...decided, ...unanswered].sort((one, two) => one.began - two.began);
  const endpointOutages = findEndpointOutages(run.faults, decided);
  const { usedRouters = layout.routers } = traffic;
  const pauses = findRouterPauses(run.faults, usedRouters);
  const injectedPauses = pauses.filter(({ outside }) => outside === undefined);
  // With several regions, `regionOutages` has these periods.
  const allPaused = regional ? [] : findRegionOutages(injectedPauses, { ...layout, routers: usedRouters });
  const unserved = [
    ...traffic.unserved,
    ...endpointOutages,
    ...allPaused.map(({ began, ended }) => ({ began, ended })),
  ];
  const assertsRecovery = drill.assertions.some(({ kind }) => kind === "recovery");
  const measured = computeCallStats(
    calls,
    times,
    [...unserved, ...regionOutages],
    expectsTraffic(run),
    assertsRecovery ? tolerate : undefined,
  );
  const routers = [...layout.routers, ...lost.flatMap(({ router }) => router ?? [])];
  const isLoadBuiltIn = drill.load !== undefined && drill.load.script === undefined;
  const countsItself = (client: string): boolean => isLoadBuiltIn && client.includes("azimuth-drill ");
  const unrecorded = {
    ...lostWithRouters(run, lost),
    pauses,
    silenceMs: longestSilenceIn([...lost, ...pauses], calls, times),
    hasHiddenLoss: traffic.silent.length > 0 && measured.trafficLosses.length > 0,
    unseen: findUnseenFailures(calls, run.faults, {
      routers,
      // Other clients of the cluster are not part of a drill that has only a built-in load.
      usedRouters: isLoadBuiltIn && !run.application && !run.service ? [] : traffic.usedRouters,
      gaps: [...traffic.gaps, ...traffic.openGaps],
      relayed: run.service?.calls,
      countsItself,
    }),
    undecided: undecided.length,
    wasEndpointDown: endpointOutages.length > 0 && unanswered.length === 0,
  };
  const blind = [...unserved, ...regionOutages, ...lost, ...pauses, ...undecided];
  const losses = unrecorded.hasHiddenLoss ? [] : measured.trafficLosses;
  const trafficLosses = markUnexplainedLosses(losses, { calls, times, faults: run.faults, routers, unrecorded: blind });
  const stats = { ...measured, trafficLosses };
  const resilience = measureResilience(calls, times, stats, routerFaultsOf(run, routers));
  const witnesses = {
    relayed: run.service?.calls ?? [],
    recorded: lost.length === 0 ? [] : records.filter(isOfApplication),
  };
  return { witnesses, calls, unanswered, stats, resilience, lost, unserved, unrecorded, regional, regionOutages };
}

/**
 * Returns the periods in which a router may have failed the health checks of its load balancer. A region with
 * several routers has one, and they also fail its checks while they reach too few nodes.
 */
function routerFaultsOf({ faults, layout }: History, routers: readonly string[]): readonly Timed[] {
  const hasBalancer = layout.routers.length > Math.max(1, layout.regions.length);
  return faults
    .filter(
      ({ spec, outside, processes }) =>
        (outside !== undefined && processes.some((name) => routers.includes(name))) || (hasBalancer && isOutage(spec)),
    )
    .map(({ began, until }) => ({ began, ended: until }));
}

function applicationCalls(
  { application, times }: History,
  records: readonly RequestRecord[],
  tolerate: Tolerate,
): readonly Call[] {
  // When the drill stops the application, a call in flight loses its client. That is not a failure.
  const isCutOff = ({ began, attempts }: Call): boolean =>
    application?.exitedAt === null &&
    began > times.ended - cutOffMs &&
    attempts.every((each) => each.status === 0 && injectedEffect(each) === null);
  const calls = callsOf(records.filter(isOfApplication)).filter(({ began }) => began >= times.began);
  for (const call of calls) {
    if (isCutOff(call)) tolerate("stopped-call", call.operation);
    if (call.attempts[0]?.inferred === "clear") tolerate("inferred-retry", call.operation);
  }
  return calls.filter((call) => !isCutOff(call));
}

function expectsTraffic({ application, drill, times, faults, isOpenEnded }: History): boolean {
  const hasFinished =
    application?.code === 0 &&
    application.exitedAt !== null &&
    (drill.mayExit === true || application.exitedAt < times.faultsBegan);
  return faults.length > 0 && !hasFinished && (!isOpenEnded || drill.steadyMs > 0);
}

/** `lost` are the gaps of the routers that have vanished. */
function lostWithRouters({ log }: History, lost: readonly Silence[]) {
  return {
    routers: [...new Set(lost.flatMap(({ router }) => router ?? []))],
    isTotal: lost.length > 0 && (log.unserved.length > 0 || log.isAllSilent),
  };
}

// Bounds the time that calls waited for a paused router. The router dates such a request from its resumption, and a
// record does not say which router it is from, so any call that began at that time may have waited for the whole pause.
import { propertiesOf } from "@azimuth/faults/fault-properties.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import type { Call } from "../../evidence/traffic/calls.ts";
import { durationOf } from "../raised-latency.ts";
import { hasUnrecordedAttempt } from "./unseen-failures.ts";

/** The time in which a resumed router reads the requests that have waited. */
const resumptionMs = 1_000;

/** Returns the faults that froze one of the routers. From outside, that is a silence that ends without a restart. */
export function findRouterPauses(faults: readonly LoggedFault[], routers: readonly string[]): readonly LoggedFault[] {
  return faults.filter(
    ({ spec, outside, processes }) =>
      (outside === undefined
        ? propertiesOf(spec).outage === "freeze"
        : outside.cause === "no-response" && outside.hasEnded && !outside.hasRestarted) &&
      processes.some((name) => routers.includes(name)),
  );
}

/** Returns the longest time that the call can have taken for its client. */
export function durationMsMaxOf(call: Call, pauses: readonly LoggedFault[]): number {
  const waits = pauses
    .filter(({ began, ended, until, outside }) => {
      // The end of an outside fault is noticed late, and a call that timed out may have been retried at another router.
      const from = outside !== undefined || hasUnrecordedAttempt(call) ? began : ended;
      return call.attempts.some((attempt) => attempt.began >= from && attempt.began <= until + resumptionMs);
    })
    .map(({ began, until }) => Math.min(until, call.began) - began);
  return durationOf(call) + Math.max(0, ...waits);
}

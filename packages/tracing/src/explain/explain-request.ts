// Turns what the processes know about a request into its Trace. It is pure: collect-trace.ts gathers the evidence.
import { propertiesOf } from "@azimuth/faults/fault-properties.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import type { NodeTrace, RouterTrace } from "../admin-api.ts";
import type { FaultPeriod } from "../fault-periods.ts";
import type { LoggedRequest, StaleRead, Trace } from "../trace-types.ts";
import { findCause } from "./find-cause.ts";
import { joinSpans } from "./join-spans.ts";
import { RequestFaults } from "./request-faults.ts";

/** The time around the recorded end of a pause in which a router reads the requests that have waited. */
const resumptionMs = 1_000;

export interface Evidence {
  readonly router: RouterTrace;
  /** The response of each node by its name; undefined if it did not respond. */
  readonly nodes: ReadonlyMap<string, NodeTrace | undefined>;
  readonly faults: readonly FaultPeriod[];
  readonly staleRead: StaleRead | null;
  /** One sentence for each host agent (a machine's supervisor) that did not respond. */
  readonly problems: readonly string[];
}

export function explainRequest({ router, nodes, faults: periods, staleRead, problems }: Evidence): Trace {
  const { request, traceId, requestBody, responseBody } = router;
  const { spans, missing, adjusted } = joinSpans(router, nodes);
  const faults = new RequestFaults(periods, { request, spans, staleRead });
  const { kind: causeKind, sentence: cause } = findCause({ request, spans, faults, staleRead });
  return {
    request,
    traceId,
    requestBody,
    responseBody,
    spans,
    cause,
    causeKind,
    staleRead,
    faults: faults.list(),
    isComplete: missing.length === 0,
    notes: [...describePauses(request, periods), ...missing, ...adjusted, ...router.notes, ...problems],
  };
}

/** A paused router reads no request, and dates those that have waited from its resumption. */
function describePauses({ router, began }: LoggedRequest, periods: readonly FaultPeriod[]): readonly string[] {
  const notes = periods.flatMap(({ fault, process, since, until }) => {
    if (process !== router || propertiesOf(fault).outage !== "freeze") return [];
    if (until === null || began < since || Math.abs(began - until) > resumptionMs) return [];
    const pause = `${router} had just been paused for ${durationText(until - since)}.`;
    return `${pause} The request may have waited that long before its trace began.`;
  });
  return [...new Set(notes)];
}

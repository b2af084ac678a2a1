// The routes with which the page and a test suite in any language control a cluster: faults, reset, snapshots,
// observations with their verdicts, the request log and traces. docs/reference/control-api.yaml describes the public
// ones, and test/cluster/control-api.test.ts compares that file with the server.
import * as v from "valibot";
import { seedMax, type CatalogEntry } from "@azimuth/faults/catalog.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import type { SerializedRecord } from "@azimuth/faults/legacy-names.ts";
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import { isJson } from "@azimuth/harness/data/item.ts";
import type { ActionReply } from "@azimuth/operator/act-on-processes.ts";
import { isNames, isTarget, type EndedFault } from "@azimuth/operator/agent-commands.ts";
import type { ClaimRequest } from "@azimuth/operator/agents/claim.ts";
import type { RecordedArrivals, ReplicationReport } from "@azimuth/operator/replication-report.ts";
import type { RecordedRequests } from "@azimuth/operator/request-record.ts";
import type { FaultsReply, HealedReply } from "@azimuth/operator/send-fault.ts";
import type { StopReply } from "@azimuth/operator/stops/perform-stop.ts";
import { isSearch } from "@azimuth/tracing/request-log.ts";
import type { RequestLog, RequestLogQuery, Trace } from "@azimuth/tracing/trace-types.ts";
import type { ResetResult, SnapshotSummary } from "../control/data-manager.ts";
import type { ProgramReply } from "../control/instance-faults.ts";
import type { RequestList } from "../control/request-log.ts";
import type { VerdictResponse } from "../control/verdict-response.ts";
import { guestFaults } from "../sharing/guest-timeline.ts";
import { unfiltered } from "../sharing/projection.ts";
import { action, json, query, type Empty } from "./route.ts";
import {
  anyText,
  checkedLater,
  flag,
  integer,
  members,
  nothing,
  oneOf,
  onlyMembers,
  parsedBy,
  satisfying,
  text,
} from "./schemas.ts";

/** A fault, or one that a form has built from the catalog. */
type FaultBody = FaultSpec | { readonly kind: string; readonly [parameter: string]: unknown };

/** The limit on each of a planned stop's two waits. A caller that wants to wait longer repeats the request. */
const waitMsMax = 600_000;

const target = satisfying(isTarget, "the name of a node, a router or a zone");
const onProcesses = action({
  request: members({ target, from: v.optional(target) }),
  response: json<ActionReply | ProgramReply>(),
});
const injection = action({
  request: parsedBy<FaultBody, FaultSpec>((body) => {
    const parsed = parseFault(body);
    return parsed.kind === "invalid" ? parsed.message : parsed.spec;
  }),
  response: json<FaultsReply>(),
});
const ofSnapshot = action({ request: onlyMembers({ name: text }), response: json<SnapshotSummary>() });
const search = v.pipe(
  v.unknown(),
  v.transform((body) => ({ search: body })),
);
const listing = onlyMembers({
  observation: v.optional(text),
  table: v.optional(text),
  operation: v.optional(text),
  limit: v.optional(integer(1, 20_000), 1_000),
});
const positionByRouter = satisfying(
  (value): value is Readonly<Record<string, number>> => isJson(value),
  'an object like { "router-1": 17 }',
);

export const controlRoutes = {
  "GET /api/fault-kinds": query({
    request: nothing,
    response: json<{ readonly kinds: readonly CatalogEntry[] }>(),
    guest: unfiltered,
  }),
  "GET /api/faults": query({ request: nothing, response: json<FaultsReply>(), guest: guestFaults }),
  "GET /api/faults/ended": query({
    request: nothing,
    response: json<{
      readonly faults: readonly SerializedRecord<EndedFault>[];
      readonly now: number;
    }>(),
  }),
  "POST /api/faults": injection,
  "POST /api/start": onProcesses,
  "POST /api/stop": onProcesses,
  "POST /api/kill": onProcesses,
  "POST /api/restart": onProcesses,
  "POST /api/pause": onProcesses,
  "POST /api/resume": onProcesses,
  "POST /api/cut": onProcesses,
  /** Ends all faults, the one with this `id`, or the network faults of a `target`. */
  "POST /api/heal": action({
    request: v.pipe(
      onlyMembers({ id: v.optional(anyText), target: v.optional(target), from: v.optional(target) }),
      // Such a body would end all faults, although its author meant only some.
      v.check((body) => body.from === undefined || body.target !== undefined, '"from" needs "target".'),
    ),
    response: json<HealedReply | ActionReply | ProgramReply>(),
  }),
  /** Stops or restarts a target when the control plane permits it. /api/stop and /api/restart ask nobody. */
  "POST /api/planned-stop": action({
    request: onlyMembers({
      action: oneOf(["stop", "restart"]),
      target,
      beside: v.optional(satisfying(isNames, "a list of targets")),
      holder: v.optional(text),
      started: v.optional(satisfying(isNames, "a list of processes")),
      withdraws: v.optional(flag),
      forMs: v.optional(milliseconds(Number.MAX_SAFE_INTEGER)),
      force: v.optional(flag),
      dryRun: v.optional(flag),
      waitMs: v.optional(milliseconds(waitMsMax)),
      catchUpMs: v.optional(milliseconds(waitMsMax)),
    }),
    response: json<Partial<ActionReply & StopReply>>(),
  }),
  /** Takes, renews or releases the claim of a drill that reaches only the console. */
  "POST /api/claim": action({ request: checkedLater<ClaimRequest>(), response: json<Empty>() }),
  /** Injects a fault that ends with the claim. */
  "POST /api/claim/faults": injection,

  "POST /api/reset": action({
    request: onlyMembers({ tables: v.optional(oneOf(["empty", "drop", "keep"]), "empty") }),
    response: json<ResetResult>(),
  }),
  "GET /api/snapshots": query({
    request: nothing,
    response: json<{ readonly snapshots: readonly SnapshotSummary[] }>(),
  }),
  "POST /api/snapshots": action({
    request: onlyMembers({ name: v.optional(text) }),
    response: json<SnapshotSummary>(),
  }),
  "POST /api/snapshots/restore": ofSnapshot,
  "POST /api/snapshots/delete": ofSnapshot,

  /** Opens an observation, which records the traffic and the faults of a period. */
  "POST /api/observations": action({
    request: onlyMembers({ name: v.optional(text), seed: v.optional(integer(0, seedMax)) }),
    response: json<{ readonly id: string }>(),
  }),
  /** Closes an observation, and says whether it shows a bug. */
  "POST /api/observations/verdict": action({
    request: onlyMembers({
      id: text,
      expect: v.optional(checkedLater<object>()),
      ignore: v.optional(checkedLater<string | object>()),
    }),
    response: json<VerdictResponse>(),
  }),
  "POST /api/observations/delete": action({
    request: onlyMembers({ id: text }),
    response: json<{ readonly id: string }>(),
  }),

  /** Searches the routers' request logs. A body that is no search asks for the requests with their bodies. */
  "POST /api/request-log": query({
    request: v.pipe(
      checkedLater<RequestLogQuery>(),
      v.lazy((body) => (isSearch(body) ? search : listing)),
    ),
    response: json<RequestLog>(),
    otherResponse: json<RequestList>(),
  }),
  "POST /api/trace": query({ request: checkedLater<{ readonly requestId: string }>(), response: json<Trace>() }),
  /**
   * Serves a drill that can reach only the console: the routers' records `after` a position, their records of global
   * tables (`arrivalsAfter`, `backlogs`), or the order to record full requests (`forMs`).
   */
  "POST /api/record": action({
    request: members({
      after: v.optional(positionByRouter),
      pages: v.optional(anyText),
      forMs: v.optional(v.number("a number of milliseconds")),
      arrivalsAfter: v.optional(positionByRouter),
      backlogs: v.optional(flag),
    }),
    response: json<
      | { readonly records: readonly RecordedRequests[] }
      | { readonly problems: readonly string[] }
      | { readonly arrivals: readonly RecordedArrivals[] }
      | { readonly reports: readonly ReplicationReport[] }
    >(),
  }),
};

function milliseconds(max: number) {
  return satisfying(
    (value): value is number => typeof value === "number" && value >= 0 && value <= max,
    `a number of milliseconds from 0 to ${max}`,
  );
}

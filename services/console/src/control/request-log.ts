// Serves the routers' request logs to tests: filtered, merged in the order of their start, and with keys and bodies as
// JSON values instead of text. Azimuth's own requests, for consistency checks, resets and snapshots, are left out.
import { TrafficReader } from "@azimuth/drills/run/timed/traffic-reader.ts";
import { isOfApplication } from "@azimuth/drills/evidence/traffic/calls.ts";
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { collectRequests, type RecordSources } from "@azimuth/operator/collect-requests.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { ControlError } from "./control-error.ts";
import type { Observations } from "./observations.ts";

export interface RequestLogDeps {
  readonly clock: Clock;
  readonly fetchJson: FetchJson;
  readonly observations: Observations;
}

export interface RequestFilter {
  readonly observation?: string;
  readonly table?: string;
  readonly operation?: string;
  readonly limit: number;
}

export interface RequestList {
  readonly requests: readonly ReturnType<typeof describeRequest>[];
  readonly total: number;
  readonly missed: number;
}

export async function listRequests(
  deps: RequestLogDeps,
  sources: RecordSources,
  { observation: id, table, operation, limit }: RequestFilter,
): Promise<RequestList> {
  const observation = id === undefined ? undefined : deps.observations.find(id);
  const { requests, missed } = await (observation?.requests() ?? readAll(deps, sources));
  const matching = requests.filter(
    (request) =>
      isOfApplication(request) &&
      (table === undefined || request.tables.includes(table)) &&
      (operation ?? request.operation) === request.operation,
  );
  const newest = matching.toSorted((one, other) => one.began - other.began).slice(-limit);
  return { requests: newest.map(describeRequest), total: matching.length, missed };
}

async function readAll({ clock, fetchJson }: RequestLogDeps, sources: RecordSources): Promise<TrafficReader> {
  const reader = new TrafficReader({ readRequests: (after) => collectRequests(fetchJson, sources, after) }, clock);
  await reader.read();
  if (!reader.hasResponded) throw new ControlError(503, "No router returned its request log.");
  return reader;
}

function describeRequest(record: RequestRecord) {
  const { requestId, invocation, attempt, client, operation, tables, keys, began, ended, status, error } = record;
  return {
    requestId,
    invocation,
    attempt,
    client,
    operation,
    tables,
    began,
    ended,
    status,
    error,
    keys: keys.map(parseBody),
    fault: injectedEffect(record),
    input: parseBody(record.input),
    output: parseBody(record.output),
    ...(record.problems && { problems: record.problems }),
  };
}

/** Returns null for a body that was not recorded or is not JSON. */
function parseBody(text: string | undefined): unknown {
  try {
    return JSON.parse(text ?? "null");
  } catch {
    return null;
  }
}

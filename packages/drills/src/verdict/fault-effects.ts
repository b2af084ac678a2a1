// Counts the requests that each fault of a drill affected. A fault that affected none has tested nothing.
import type { Fault } from "@azimuth/faults/fault.ts";
import { matchesKey, namesKeys, type KeyFilter } from "@azimuth/faults/key-filter.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { LoggedFault } from "../fault-log.ts";
import { injectedEffect } from "../legacy-names.ts";
import { writing } from "../traffic/traffic.ts";

export interface EffectEvidence {
  readonly requests: readonly RequestRecord[];
  readonly tables: ReadonlyMap<string, TableDefinition>;
}

/** A router that is down records nothing, so the requests of this period before the fault count as affected. */
const beforeRouterMs = 2_000;
const reading = /^(GetItem|BatchGetItem|Query|Scan|ExecuteStatement|BatchExecuteStatement)$/;

export function countTouched({ spec, processes, began, until }: LoggedFault, evidence: EffectEvidence): number {
  const stopsRouter = /^(kill|stop|restart|pause)$/.test(spec.kind) &&
    processes.some((name) => name.startsWith("router"));
  const from = stopsRouter ? began - beforeRouterMs : began;
  return evidence.requests.filter((request) =>
    request.ended >= from && request.began <= until && touches(spec, request, evidence)).length;
}

function touches(fault: Fault, request: RequestRecord, { tables }: EffectEvidence): boolean {
  const { operation, input = "" } = request;
  switch (fault.kind) {
    case "answers": case "endpoint":
      return injectedEffect(request) === (fault.kind === "endpoint" ? fault.effect : injectedEffect(fault)) &&
        (fault.operation ?? operation) === operation &&
        (fault.table === undefined || request.tables.includes(fault.table)) &&
        (!namesKeys(fault) || hasKey(fault, request, tables));
    case "stale-reads":
      return reading.test(operation) && !/"ConsistentRead":\s*true/.test(input);
    case "index-lag":
      return writing.test(operation) &&
        request.tables.some((name) => tables.get(name)?.indexes?.some(({ kind }) => kind === "global") ?? true);
    case "slow-disk": case "full-disk": case "failed-sync":
      return writing.test(operation);
    default:
      return true;
  }
}

/** A request on a table whose definition is unknown may match. */
function hasKey(filter: KeyFilter, request: RequestRecord, tables: EffectEvidence["tables"]): boolean {
  return request.tables.some((name) => {
    const schema = tables.get(name)?.key;
    return schema === undefined || request.keys.some((text) => {
      const key = JSON.parse(text) as Readonly<Record<string, Readonly<Record<string, string>>>>;
      const [partition, sort] = [schema.partition, schema.sort].map((part) => part && key[part.name]?.[part.type]);
      return partition !== undefined && matchesKey(filter, { partition, sort });
    });
  });
}

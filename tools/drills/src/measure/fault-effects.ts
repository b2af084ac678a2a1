// Counts the requests that each fault of a drill affected. A fault that affected none has tested nothing.
import type { Fault } from "@azimuth/faults/fault.ts";
import { isNetworkFault, isReplicationFault } from "@azimuth/faults/fault-names.ts";
import { matchesKey, namesKeys, type KeyFilter } from "@azimuth/faults/key-filter.ts";
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { isRegionName } from "@azimuth/regions/region-names.ts";
import { namesProgram } from "@azimuth/zonal-service/instances/placement.ts";
import type { LoggedFault } from "../evidence/logged-fault.ts";
import { tableKey } from "../evidence/traffic/table-definitions.ts";
import { writing } from "../evidence/traffic/traffic.ts";
import { isCatalogFault, isInstanceFault } from "../spec/drill.ts";
import { beforeFaultMs } from "../spec/thresholds.ts";

export interface EffectEvidence {
  readonly requests: readonly RequestRecord[];
  readonly tables: ReadonlyMap<string, TableDefinition>;
  /** Whether a region's table of this name is a replica of a global table. */
  readonly isGlobal?: (region: string | undefined, table: string) => boolean;
  /** In a scenario of `drill all`, a strongly consistent read has withstood stale reads, and so has tested them. */
  readonly isScenario?: boolean | undefined;
}

export const reading = /^(GetItem|BatchGetItem|Query|Scan|ExecuteStatement|BatchExecuteStatement)$/;

export function countTouched(fault: LoggedFault, evidence: EffectEvidence): number {
  const { spec, processes, instances = [], began, until } = fault;
  if (!isCatalogFault(spec)) {
    const isAffected = (request: RequestRecord): boolean => request.ended >= began && request.began <= until;
    return isInstanceFault(spec) ? 0 : evidence.requests.filter(isAffected).length;
  }
  if (instances.length > 0 && (spec.kind === "shift" || namesProgram(spec.target, instances))) return 0;
  const stopsRouter =
    /^(kill|stop|restart|pause)$/.test(spec.kind) && processes.some((name) => /(^|\/)router/.test(name));
  const from = stopsRouter ? began - beforeFaultMs : began;
  return evidence.requests.filter(
    (request) =>
      request.ended >= from &&
      request.began <= until &&
      reaches(spec, request, evidence) &&
      touches(spec, request, evidence),
  ).length;
}

/** A fault between regions affects only global tables. A fault of a region also affects the requests sent there. */
function reaches(fault: Fault, { region, tables }: RequestRecord, { isGlobal }: EffectEvidence): boolean {
  const isOfReplication = isReplicationFault(fault.kind);
  if (!isOfReplication && !isRegionName(fault.target ?? "")) return true;
  const only = "table" in fault ? fault.table : undefined;
  return (
    tables.some((name) => (only ?? name) === name && isGlobal?.(region, name) === true) ||
    (!isOfReplication && !isNetworkFault(fault.kind) && region === fault.target)
  );
}

function touches(fault: Fault, request: RequestRecord, { tables, isScenario }: EffectEvidence): boolean {
  const { operation, input = "" } = request;
  switch (fault.kind) {
    case "responses":
    case "endpoint":
      return (
        injectedEffect(request) === fault.effect &&
        (fault.operation ?? operation) === operation &&
        (fault.table === undefined || request.tables.includes(fault.table)) &&
        (!namesKeys(fault) || hasKey(fault, request, tables))
      );
    case "stale-reads":
      return reading.test(operation) && (isScenario === true || !/"ConsistentRead":\s*true/.test(input));
    case "index-lag":
      return (
        writing.test(operation) &&
        request.tables.some(
          (name) => tables.get(tableKey(request.region, name))?.indexes?.some(({ kind }) => kind === "global") ?? true,
        )
      );
    case "slow-disk":
    case "full-disk":
    case "failed-sync":
      return writing.test(operation);
    default:
      return true;
  }
}

/** A request on a table whose definition is unknown may match. */
function hasKey(filter: KeyFilter, request: RequestRecord, tables: EffectEvidence["tables"]): boolean {
  return request.tables.some((name) => {
    const schema = tables.get(tableKey(request.region, name))?.key;
    return (
      schema === undefined ||
      request.keys.some((text) => {
        const key = JSON.parse(text) as Readonly<Record<string, Readonly<Record<string, string>>>>;
        const [partition, sort] = [schema.partition, schema.sort].map((part) => part && key[part.name]?.[part.type]);
        return partition !== undefined && matchesKey(filter, { partition, sort });
      })
    );
  });
}

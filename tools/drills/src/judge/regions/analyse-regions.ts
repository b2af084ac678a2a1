// Derives from the request and arrival logs of several regions what a verdict says about them: the summary, with the
// discarded writes, the replication lag and the failovers, and the findings that only global tables have.
import { countText } from "@azimuth/foundation/text/words.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { ReplicationLog } from "../../evidence/replication-log.ts";
import { isOfApplication, type Call } from "../../evidence/traffic/calls.ts";
import { readTraffic, type Traffic } from "../../evidence/traffic/traffic.ts";
import type { Outage } from "../../measure/calls/outages.ts";
import type { Finding } from "../../measure/findings/finding.ts";
import { findDiscards } from "../../measure/regions/discarded-writes.ts";
import { findFailovers } from "../../measure/regions/failovers.ts";
import { GlobalItems, isAcknowledged } from "../../measure/regions/item-versions.ts";
import type { RegionOutage } from "../../measure/regions/region-outages.ts";
import { regionOfCall, type RegionalTables, type ReplicatedTable } from "../../measure/regions/regional-tables.ts";
import type { RegionsSummary, RegionTraffic } from "../../measure/regions/regions-summary.ts";
import { measureLag } from "../../measure/regions/replication-lag.ts";
import { showWrite } from "../../measure/regions/show-write.ts";
import { findEarlyFailover } from "../../rules/detectors/early-failover.ts";
import { findLostChanges } from "../../rules/detectors/lost-changes.ts";
import { findMissedWrites } from "../../rules/detectors/missed-writes.ts";
import { findSuccessesInTwoRegions } from "../../rules/detectors/succeeded-in-two-regions.ts";

export interface RegionsEvidence {
  /** The whole request log, across its gaps. */
  readonly records: readonly RequestRecord[];
  readonly log: ReplicationLog;
  readonly tables: RegionalTables;
  /** The application's calls during the drill, and the longest outage of each table. */
  readonly calls: readonly Call[];
  readonly outages: readonly Outage[];
  readonly regionOutages: readonly RegionOutage[];
  readonly awaitingRetry?: ReadonlySet<Call>;
}

export interface RegionsAnalysis {
  readonly summary: RegionsSummary;
  readonly findings: readonly Finding[];
  readonly items: GlobalItems;
  readonly traffic: Traffic;
}

export function analyseRegions(evidence: RegionsEvidence): RegionsAnalysis {
  const { records, log, tables, outages } = evidence;
  const traffic = readTraffic(records, tables.definitions, undefined, () => true);
  const items = new GlobalItems(traffic, log, tables);
  const { discards, undecided } = findDiscards(items.all, log.lacksRequests);
  const failovers = findFailovers(records, tables, items, log);
  const lag = measureLag(items.all, log);
  const own = records.filter(isOfApplication);
  const used = tables.global.filter((table) =>
    own.some(({ region, tables: names }) => names.includes(table.name) && tables.find(region, table.name) === table),
  );
  const { length: strongWrites } = own.filter(({ region, versions = [] }) =>
    versions.some(({ table }) => tables.find(region, table)?.consistency === "STRONG"),
  );
  const longest = (times: readonly number[]): number => Math.max(0, ...times);
  const moves = failovers.map(({ summary }) => summary);
  const summary: RegionsSummary = {
    traffic: trafficOf(evidence),
    lag: lag.links,
    failovers: moves,
    tables: used.map(({ name, consistency, regions }) => ({ name, consistency, regions })),
    checkedWrites: items.all.reduce((sum, { versions }) => sum + versions.filter(isAcknowledged).length, 0),
    strongWrites,
    discardedWrites: discards.map(({ discarded, replacedBy }) => ({
      table: discarded.item.table.name,
      key: discarded.item.key,
      discarded: showWrite(discarded),
      replacedBy: showWrite(replacedBy),
    })),
    missingEvidence: missingEvidenceOf(used, log, undecided),
    recoveryPointMs:
      moves.length > 0
        ? longest(moves.map(({ recoveryPointMs }) => recoveryPointMs))
        : (lag.exposureMs ?? (strongWrites > 0 ? 0 : null)),
    recoveryTimeMs:
      moves.length > 0
        ? longest(moves.map(({ recoveryTimeMs }) => recoveryTimeMs))
        : used.length === 0
          ? null
          : longest(outages.filter(({ table }) => used.some(({ name }) => name === table)).map(({ ms }) => ms)),
  };
  const findings = [
    ...items.all.flatMap(findSuccessesInTwoRegions),
    ...findLostChanges(discards),
    ...failovers.flatMap((failover) => findEarlyFailover(failover, discards)),
    ...findMissedWrites(traffic.requests, items),
  ];
  return { summary, findings, items, traffic };
}

function trafficOf({ log, calls, regionOutages, awaitingRetry }: RegionsEvidence): readonly RegionTraffic[] {
  const callsByRegion = Map.groupBy(calls, regionOfCall);
  return log.regions.map((region) => {
    const own = callsByRegion.get(region) ?? [];
    return {
      region,
      calls: own.length,
      failed: own.filter((call) => call.outcome === "failed" && !awaitingRetry?.has(call)).length,
      downMs: regionOutages
        .filter((outage) => outage.region === region)
        .reduce((sum, { began, ended }) => sum + ended - began, 0),
    };
  });
}

/** A write that is missing from its region's request log still shows in the complete arrival log of another region. */
function missingEvidenceOf(used: readonly ReplicatedTable[], log: ReplicationLog, undecided: number): string | null {
  const eventual = used.filter(({ consistency }) => consistency === "EVENTUAL");
  if (eventual.length > 0 && !log.isDrained) return "some writes had not been replicated when the drill ended";
  const unseen = [...log.lacksRequests].find((region) =>
    eventual.some(
      ({ regions }) =>
        (regions.length === 0 || regions.includes(region)) &&
        regions.every((other) => other === region || log.lacksArrivals.has(other)),
    ),
  );
  if (unseen !== undefined) return `some writes in ${unseen} may be missing from all logs`;
  return undecided === 0
    ? null
    : `the logs do not show whether ${countText(undecided, "write")} ` +
        `${undecided === 1 ? "was" : "were"} acknowledged and then discarded`;
}

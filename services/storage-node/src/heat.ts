// The response of GET /heat, where heat is a partition's traffic over time. It has the tables and indexes with traffic,
// the most throttled first, and for one of them what each of its partitions served in the last hours. The console and
// `azimuth capacity --heat` merge the responses of all nodes.
import type { HeatHistory, HeatSpan } from "@azimuth/capacity/heat-history.ts";
import { limitsOfTable } from "@azimuth/capacity/table-limits.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import type { Throughput } from "@azimuth/model/table.ts";
import { nameOf } from "./status.ts";
import { splitReason } from "@azimuth/cluster/events/describe-event.ts";
import type { EventJournal } from "@azimuth/cluster/events/event-journal.ts";
import type { SplitReason } from "@azimuth/operator/heat/collect-heat.ts";

export interface NodeHeat {
  /** The names of the tables. An index is named with its table, as in "Orders/ByDate". */
  readonly tables: readonly string[];
  /** The units per second that one partition may serve. */
  readonly ceiling: Throughput;
  /** The history of the requested table. */
  readonly spans: readonly HeatSpan[];
  readonly reasons: readonly SplitReason[];
}

export function heatOf(
  history: HeatHistory, follower: MapFollower, journal: EventJournal | undefined,
  { table: wanted, ceiling }: { readonly table: string | undefined; readonly ceiling: Throughput },
): NodeHeat {
  const tables = history.used().map((tableId) => nameOf(follower, tableId)).filter((name) => name !== undefined);
  const [name = "", index] = wanted?.split("/") ?? [];
  const table = follower.tableByName(name);
  const tableId = index === undefined ? table?.tableId : table?.indexes?.find((each) => each.name === index)?.indexId;
  const spans = tableId === undefined ? [] : history.of(tableId);
  const reasons = (journal?.page().control.events ?? []).flatMap(({ event }) =>
    (event.kind === "split" && event.table === wanted ? [{ child: event.child, because: splitReason(event) }] : []));
  return { tables, ceiling: limitsOfTable(table).ceiling ?? ceiling, spans, reasons };
}

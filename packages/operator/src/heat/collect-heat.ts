// Asks the storage nodes what each partition of a table served in the last hours. Every node with a replica of the
// control plane has heard nearly the same, except for the time when it did not run or was cut off. So of each minute
// the answer of the node that knows most of it is taken.
import type { HeatCell, HeatSpan } from "@azimuth/capacity/heat-history.ts";
import { partitionCeiling } from "@azimuth/capacity/partition-meter.ts";
import type { Throughput } from "@azimuth/model/table.ts";
import type { FetchJson } from "../http.ts";
import { listAt, numberAt, textsAt } from "../json-fields.ts";
import type { Member } from "../members.ts";

export interface HeatReport {
  /** That were used, an index as in "Orders/ByDate": the most throttled first, then the busiest. */
  readonly tables: readonly string[];
  /** The one that was asked for, or else the first of them; null: none was used. */
  readonly table: string | null;
  /** Units a second of one partition. */
  readonly ceiling: Throughput;
  readonly spans: readonly HeatSpan[];
  /** Sentences. */
  readonly problems: readonly string[];
}

interface Sources {
  readonly nodes: readonly Member[];
  readonly timeoutMs: number;
}

const minuteMs = 60_000;

export async function collectHeat(
  fetchJson: FetchJson, sources: Sources, wanted: string | undefined,
): Promise<HeatReport> {
  const answers = await askAll(fetchJson, sources, wanted);
  const tables = longest(answers.map((body) => textsAt(body, "tables", "name")))
    .filter((name) => !name.startsWith("$"));
  const [busiest] = tables;
  if (wanted === undefined && busiest !== undefined) {
    return { ...await collectHeat(fetchJson, sources, busiest), tables };
  }
  const spans = Map.groupBy(answers.flatMap((body) => listAt(body, "spans") as readonly HeatSpan[]),
    ({ partition, epoch }) => `${partition}/${epoch}`);
  const ceiling = answers.map((body) => (body as { readonly ceiling?: unknown }).ceiling)[0];
  return {
    tables, table: wanted ?? null,
    ceiling: {
      readUnits: numberAt(ceiling, "readUnits") ?? partitionCeiling.readUnits,
      writeUnits: numberAt(ceiling, "writeUnits") ?? partitionCeiling.writeUnits,
    },
    spans: Array.from(spans.values(), merged),
    problems: answers.length > 0 ? [] : ["No storage node answers: what partitions have served is not known."],
  };
}

async function askAll(fetchJson: FetchJson, { nodes, timeoutMs }: Sources, table: string | undefined) {
  const query = table === undefined ? "" : `?table=${encodeURIComponent(table)}`;
  const replies = await Promise.all(nodes.map(({ http }) => fetchJson(`http://${http}/heat${query}`, { timeoutMs })));
  return replies.flatMap((reply) => (reply.kind === "reply" && reply.status === 200 ? [reply.body] : []));
}

/** One span as several nodes remember it. A node that was away learned of its begin or end too late. */
function merged(same: readonly HeatSpan[]): HeatSpan {
  const earliest = (field: "since" | "until"): number | null => {
    const times = same.map((span) => span[field]).filter((time) => time !== null);
    return times.length === 0 ? null : Math.min(...times);
  };
  const known = new Map<number, readonly HeatCell[]>();
  for (const { cells } of same) {
    for (const [minute, heard] of Map.groupBy(cells, ([from]) => Math.floor(from / minuteMs))) {
      if (requestsIn(heard) > requestsIn(known.get(minute) ?? [])) known.set(minute, heard);
    }
  }
  const cells = [...known.values()].flat().toSorted(([one], [other]) => one - other);
  return { ...same[0]!, since: earliest("since"), until: earliest("until"), cells };
}

/** All that partitions were asked for, in units, and what was too many. */
export function requestsIn(cells: readonly HeatCell[]): number {
  return cells.reduce((sum, [, , read, written, tooMany]) => sum + read + written + tooMany, 0);
}

function longest(lists: readonly (readonly string[])[]): readonly string[] {
  return lists.toSorted((one, other) => other.length - one.length)[0] ?? [];
}

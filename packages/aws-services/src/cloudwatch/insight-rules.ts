// Contributor Insights reports for the rules that DynamoDB creates: the most accessed or most throttled keys in a time
// range. They are computed from the routers' request logs (stored-key-uses.ts), which have no index keys.
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { optionalSyncMs, type SyncMap } from "@azimuth/cluster/map/map-sync.ts";
import type { ClusterMap } from "@azimuth/cluster/map/cluster-map.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { insightRules, type InsightRule } from "@azimuth/operations/tables/contributor-insights.ts";
import { cloudWatchError } from "./errors.ts";
import { numberIn, textIn, timeIn, type Members } from "./input.ts";

/** One access to an item. */
export interface KeyUse {
  /** The values of the key's attributes, the partition key first. */
  readonly key: readonly string[];
  /** The time of the access, in milliseconds since 1970. */
  readonly at: number;
  readonly isThrottled: boolean;
}

export interface InsightDeps {
  readonly follower: Pick<MapFollower, "map">;
  readonly syncMap?: SyncMap;
  readonly recorder: {
    readonly newest: number;
    keyUses(table: TableDefinition, of: InsightRule["of"], after: number): Iterable<KeyUse>;
  };
}

export interface KeyCount {
  /** Undefined for the sum of a minute's rarest keys. */
  readonly key: readonly string[] | undefined;
  readonly at: number;
  readonly count: number;
}

export interface Insights extends Omit<InsightDeps, "recorder"> {
  counts(rule: Rule, from: number, to: number): Promise<readonly KeyCount[]>;
}

const contributorsDefault = 10;
const contributorsMax = 100;

export interface Rule {
  readonly table: TableDefinition;
  readonly rule: InsightRule;
}

export async function describeInsightRules(deps: Insights): Promise<object> {
  const schema = '{"Name":"CloudWatchLogRule","Version":1}';
  return {
    InsightRules: (await rulesOf(deps)).map(({ rule }) => ({
      Name: rule.name,
      State: "ENABLED",
      Schema: schema,
      Definition: "{}",
      ManagedRule: true,
    })),
  };
}

export async function getInsightRuleReport(deps: Insights, input: Members): Promise<object> {
  const name = textIn(input, "RuleName");
  const found = (await rulesOf(deps)).find(({ rule }) => rule.name === name);
  if (found === undefined) throw new DynamoDbException("ResourceNotFoundException", `There is no rule ${name}`, 404);
  const { table, rule } = found;
  if (rule.index !== undefined) {
    throw cloudWatchError(
      "InvalidParameterValue",
      "The report of a global index: not supported by this version of Azimuth. " +
        `\`azimuth capacity --heat ${table.name}/${rule.index}\` shows the load of its partitions.`,
    );
  }
  const [from = 0, to = Infinity] = [timeIn(input, "StartTime"), timeIn(input, "EndTime")];
  const periodMs = Math.max(60, numberIn(input, "Period") ?? 60) * 1000;
  const most = Math.min(contributorsMax, numberIn(input, "MaxContributorCount") ?? contributorsDefault);
  const counts = await deps.counts(found, from, to);
  const named = counts.filter(({ key }) => key !== undefined);
  const contributors = [...Map.groupBy(named, ({ key }) => JSON.stringify(key)).values()]
    .map((ofKey) => ({ ofKey, total: sumOf(ofKey) }))
    .toSorted((left, right) => right.total - left.total);
  const { partition, sort } = table.key;
  return {
    KeyLabels: [partition.name, ...(rule.of === "item" && sort ? [sort.name] : [])],
    AggregationStatistic: "Sum",
    AggregateValue: sumOf(counts),
    ApproximateUniqueCount: contributors.length,
    Contributors: contributors.slice(0, most).map(({ ofKey, total }) => ({
      Keys: ofKey[0]!.key,
      ApproximateAggregateValue: total,
      Datapoints: pointsOf(ofKey, periodMs),
    })),
  };
}

/** Returns a count of 1 for each access that the rule counts in this router's log, after request number `after`. */
export function loggedCounts({ recorder }: InsightDeps, { table, rule }: Rule, after = 0): KeyCount[] {
  return [...recorder.keyUses(table, rule.of, after)]
    .filter(({ isThrottled }) => rule.counts !== "throttled" || isThrottled)
    .map(({ key, at }) => ({ key, at, count: 1 }));
}

function pointsOf(counts: readonly KeyCount[], periodMs: number): readonly object[] {
  const byPeriod = Map.groupBy(counts, ({ at }) => Math.floor(at / periodMs) * periodMs);
  return [...byPeriod]
    .toSorted(([left], [right]) => left - right)
    .map(([at, ofPeriod]) => ({ Timestamp: new Date(at), ApproximateValue: sumOf(ofPeriod) }));
}

function sumOf(counts: readonly KeyCount[]): number {
  return counts.reduce((sum, { count }) => sum + count, 0);
}

async function rulesOf({ follower, syncMap }: Insights): Promise<readonly Rule[]> {
  await syncMap?.(optionalSyncMs);
  return rulesIn(follower.map());
}

export function rulesIn({ tables }: ClusterMap): readonly Rule[] {
  return tables.flatMap((table) =>
    (table.insights ?? []).flatMap((insights) => insightRules(table, insights).map((rule) => ({ table, rule }))),
  );
}

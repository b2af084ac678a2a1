// Contributor Insights reports for the rules that DynamoDB creates: the most accessed or most throttled keys in a time
// range. They are computed from this router's request log, which holds its last 20,000 requests and no index keys.
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { optionalSyncMs, type SyncMap } from "@azimuth/cluster/map/map-sync.ts";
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
  readonly recorder: { keyUses(table: TableDefinition, of: InsightRule["of"]): Iterable<KeyUse> };
}

const contributorsDefault = 10;
const contributorsMax = 100;

interface Rule {
  readonly table: TableDefinition;
  readonly rule: InsightRule;
}

export async function describeInsightRules(deps: InsightDeps): Promise<object> {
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

export async function getInsightRuleReport(deps: InsightDeps, input: Members): Promise<object> {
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
  const byKey = new Map<string, KeyUse[]>();
  for (const use of deps.recorder.keyUses(table, rule.of)) {
    if (use.at < from || use.at >= to || (rule.counts === "throttled" && !use.isThrottled)) continue;
    const text = JSON.stringify(use.key);
    const uses = byKey.get(text);
    if (uses === undefined) byKey.set(text, [use]);
    else uses.push(use);
  }
  const contributors = [...byKey].toSorted(([, left], [, right]) => right.length - left.length);
  const { partition, sort } = table.key;
  return {
    KeyLabels: [partition.name, ...(rule.of === "item" && sort ? [sort.name] : [])],
    AggregationStatistic: "Sum",
    AggregateValue: contributors.reduce((sum, [, uses]) => sum + uses.length, 0),
    ApproximateUniqueCount: contributors.length,
    Contributors: contributors.slice(0, most).map(([, uses]) => ({
      Keys: uses[0]!.key,
      ApproximateAggregateValue: uses.length,
      Datapoints: pointsOf(uses, periodMs),
    })),
  };
}

function pointsOf(uses: readonly KeyUse[], periodMs: number): readonly object[] {
  const byPeriod = Map.groupBy(uses, ({ at }) => Math.floor(at / periodMs) * periodMs);
  return [...byPeriod]
    .toSorted(([left], [right]) => left - right)
    .map(([at, { length }]) => ({ Timestamp: new Date(at), ApproximateValue: length }));
}

async function rulesOf({ follower, syncMap }: InsightDeps): Promise<readonly Rule[]> {
  await syncMap?.(optionalSyncMs);
  return follower
    .map()
    .tables.flatMap((table) =>
      (table.insights ?? []).flatMap((insights) => insightRules(table, insights).map((rule) => ({ table, rule }))),
    );
}

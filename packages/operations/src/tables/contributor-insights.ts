// The Contributor Insights operations, which track the most accessed and most throttled keys of a table or index.
// Insights are enabled here and read with CloudWatch's GetInsightRuleReport, under the names of four rules.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { KeyInsights, TableDefinition } from "@azimuth/model/table.ts";
import type { TableOutcome } from "@azimuth/model/table-commands.ts";
import type { ParseContext } from "../operation.ts";
import type { Plan, RouterOperation } from "../plan.ts";
import { readRequest, type Members } from "../request/request-shape.ts";
import { respondAboutTable, respondImmediately } from "./table-lookup.ts";
import { throwIfRejected } from "../request/reply-text.ts";
import { mentionedTable, namedTable } from "../request/table-name.ts";
import { checkMembers } from "../request/members/member-order.ts";

interface InsightsRequest {
  readonly TableName: string;
  readonly IndexName?: string;
  readonly ContributorInsightsAction?: string;
  readonly ContributorInsightsMode?: string;
}

interface ListInsightsRequest {
  readonly TableName?: string;
  readonly MaxResults?: number;
  readonly NextToken?: string;
}

const members: Members = {
  TableName: "String",
  IndexName: "String",
  ContributorInsightsAction: "String",
  ContributorInsightsMode: "String",
};
const listMembers: Members = { TableName: "String", NextToken: "String", MaxResults: "Integer" };

const modes = ["ACCESSED_AND_THROTTLED_KEYS", "THROTTLED_KEYS"] as const;

export const contributorInsightsOnRouter: readonly RouterOperation[] = [
  {
    name: "DescribeContributorInsights",
    tableNames: mentionedTable,
    parse: (input, context) => parseInsights(input, context, false),
  },
  {
    name: "UpdateContributorInsights",
    tableNames: mentionedTable,
    parse: (input, context) => parseInsights(input, context, true),
  },
  { name: "ListContributorInsights", tableNames: mentionedTable, parse: parseList },
];

function parseInsights(input: unknown, context: ParseContext, isUpdate: boolean): Plan {
  const request = readRequest<InsightsRequest>(input, members);
  checkMembers(isUpdate ? "UpdateContributorInsights" : "DescribeContributorInsights", request, context);
  const { IndexName, ContributorInsightsAction: action, ContributorInsightsMode: mode } = request;
  const name = namedTable(request.TableName, context);
  if (!isUpdate) return respondAboutTable(name, (table) => describe(table, IndexName));
  const newMode = action === "ENABLE" ? ((mode as KeyInsights["mode"] | undefined) ?? modes[0]) : undefined;
  return {
    kind: "control",
    command: { operation: "SetInsights", name, index: IndexName, mode: newMode },
    reply(outcome) {
      throwIfRejected(outcome);
      const { table } = outcome as TableOutcome;
      const isUnchanged = "ignored" in outcome && outcome.ignored === true;
      const status =
        newMode === undefined ? (isUnchanged ? "DISABLED" : "DISABLING") : isUnchanged ? "ENABLED" : "ENABLING";
      return JSON.stringify({
        TableName: table.name,
        IndexName,
        ContributorInsightsStatus: status,
        ContributorInsightsMode: newMode,
      });
    },
  };
}

function describe(table: TableDefinition, index: string | undefined): object {
  if (index !== undefined) checkGlobalIndex(table, index);
  const insights = table.insights?.find((each) => each.index === index);
  if (insights === undefined) return { TableName: table.name, IndexName: index, ContributorInsightsStatus: "DISABLED" };
  return {
    TableName: table.name,
    IndexName: index,
    ContributorInsightsStatus: "ENABLED",
    ContributorInsightsMode: insights.mode,
    LastUpdateDateTime: insights.since / 1000,
    ContributorInsightsRuleList: insightRules(table, insights).map(({ name }) => name),
  };
}

export interface InsightRule {
  readonly name: string;
  readonly counts: "accessed" | "throttled";
  /** Whether the rule tracks partition keys alone, or partition and sort keys. */
  readonly of: "partition" | "item";
  /** The global index whose keys it tracks, instead of the table's. */
  readonly index: string | undefined;
}

/** Returns the CloudWatch rules: for keys accessed (C) or throttled (T), by partition key (PK) or both keys (SK). */
export function insightRules(
  { name, createdAt, key, indexes }: TableDefinition,
  { index, mode }: KeyInsights,
): readonly InsightRule[] {
  const resource = index === undefined ? name : `${name}-${index}`;
  const hasSortKey = Boolean(
    index === undefined ? key.sort : indexes?.find((each) => each.name === index)?.key.sort[0],
  );
  const rule = (code: string, counts: InsightRule["counts"], of: InsightRule["of"]): InsightRule => ({
    name: `DynamoDBContributorInsights-${code}-${resource}-${Math.round(createdAt)}`,
    counts,
    of,
    index,
  });
  const throttled = [rule("PKT", "throttled", "partition"), ...(hasSortKey ? [rule("SKT", "throttled", "item")] : [])];
  if (mode === "THROTTLED_KEYS") return throttled;
  return [rule("PKC", "accessed", "partition"), ...(hasSortKey ? [rule("SKC", "accessed", "item")] : []), ...throttled];
}

/** Local indexes have no insights of their own. */
function checkGlobalIndex({ name, indexes = [] }: TableDefinition, index: string): void {
  if (indexes.some((each) => each.kind === "global" && each.name === index)) return;
  throw new DynamoDbException(
    "ResourceNotFoundException",
    `Requested resource not found: Index: ${index} not found for table: ${name}`,
  );
}

function parseList(input: unknown, context: ParseContext): Plan {
  const { TableName, MaxResults, NextToken = "" } = readRequest<ListInsightsRequest>(input, listMembers);
  checkMembers("ListContributorInsights", { TableName, MaxResults }, context);
  const summaries = (tables: readonly TableDefinition[]): object => {
    // A page token names the last table and index of its page, so it stays valid when insights change.
    const remaining = tables
      .flatMap(({ name, insights = [] }) =>
        insights.map(({ index, mode }) => ({
          token: `${name}/${index ?? ""}`,
          summary: {
            TableName: name,
            IndexName: index,
            ContributorInsightsStatus: "ENABLED",
            ContributorInsightsMode: mode,
          },
        })),
      )
      .filter(({ token }) => token > NextToken)
      .sort((left, right) => (left.token < right.token ? -1 : 1));
    const page = remaining.slice(0, MaxResults);
    return {
      ContributorInsightsSummaries: page.map(({ summary }) => summary),
      NextToken: page.length < remaining.length ? page.at(-1)?.token : undefined,
    };
  };
  if (TableName === undefined) return respondImmediately(summaries(context.tables?.() ?? []));
  return respondAboutTable(namedTable(TableName, context), (table) => summaries([table]));
}

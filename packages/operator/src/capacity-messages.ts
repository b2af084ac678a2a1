// Describes what was throttled, or would have been, for the command line, the console and verdicts.
import { timesText } from "@azimuth/foundation/text/words.ts";
import type { CapacityReport, Usage, TableOrIndexUsage, PartitionUsage } from "./capacity-report.ts";

/** The explanation of each throttling reason, by the part of its name after "Read" or "Write". */
const meanings: Readonly<Record<string, string>> = {
  KeyRangeThroughputExceeded: "one partition exceeded its limit",
  ProvisionedThroughputExceeded: "the provisioned throughput was exceeded",
  MaxOnDemandThroughputExceeded: "the table's on-demand maximum was exceeded",
  AccountLimitExceeded: "the account's limit per table was exceeded",
};

/** Returns at least one message. */
export function capacityMessages({ tables, partitions, problems }: CapacityReport): readonly string[] {
  if (tables.length === 0) return problems.length === 0 ? ["No table has been used yet."] : problems;
  const messages = [...tables.flatMap(tableMessages), ...partitions.flatMap(partitionMessages), ...problems];
  return messages.length === 0 ? ["Nothing was throttled, nor would it have been."] : messages;
}

/** The requests that exceeded a limit of a table or an index, and were served because it is not enforced. */
export interface Excess {
  readonly table: string;
  readonly index?: string | undefined;
  /** DynamoDB's throttling reason, such as TableWriteProvisionedThroughputExceeded. */
  readonly reason: string;
  readonly count: number;
}

export type ExceededLimit = Omit<Excess, "count">;

export function unenforcedMessage(excess: Excess): string {
  return exceededLimitMessage(excess, "--capacity enforce");
}

/** `setting` is what enforces the limits. */
export function exceededLimitMessage(excess: ExceededLimit & Partial<Excess>, setting: string): string {
  const { reason, count } = excess;
  const times = count === undefined ? "" : ` at least ${timesText(count)}`;
  const access = /^(Table|Index)Read/.test(reason) ? "Reads" : "Writes";
  return (
    `${access} of ${usageName(excess)} would have been throttled${times}: ` +
    `${meaningOf(reason)}. Its capacity was not enforced, as it is with ${setting}.`
  );
}

/** `name` is that of the partition's table, followed by the index's if there is one. */
export function excessOfPartition(
  name: string,
  { readsOver, writesOver }: Pick<PartitionUsage, "readsOver" | "writesOver">,
): readonly Excess[] {
  const [table = name, index] = name.split("/");
  const owner = index === undefined ? "Table" : "Index";
  return [
    { table, index, reason: `${owner}ReadKeyRangeThroughputExceeded`, count: readsOver },
    { table, index, reason: `${owner}WriteKeyRangeThroughputExceeded`, count: writesOver },
  ];
}

export function usageName({ table, index }: Pick<TableOrIndexUsage, "table" | "index">): string {
  return index === undefined ? table : `${table}/${index}`;
}

function tableMessages(used: TableOrIndexUsage): readonly string[] {
  const name = usageName(used);
  const describe = (counts: Usage["over"], what: string): readonly string[] =>
    Object.entries(counts).map(
      ([reason, count]) => `${name} ${what} ${timesText(count)} in the last hour: ${meaningOf(reason)} (${reason}).`,
    );
  const { throttled, over } = used.lastHour;
  return [...describe(throttled, "was throttled"), ...describe(over, "would have been throttled")];
}

function partitionMessages({ partition, table, readsOver, writesOver }: PartitionUsage): readonly string[] {
  const count = readsOver + writesOver;
  if (count === 0) return [];
  return [`Partition ${partition} of ${table} exceeded its limit ${timesText(count)} since its start.`];
}

function meaningOf(reason: string): string {
  return meanings[reason.replace(/^(Table|Index)(Read|Write)/, "")] ?? "a limit was exceeded";
}

export const hotKeysScope = "The keys are counted among the requests that are still in the routers' request logs.";

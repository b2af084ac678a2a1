// Formats a cost report as two tables: the cost so far, and for a month.
import { tableClasses, type TableClass } from "@azimuth/capacity/cost.ts";
import { textTable } from "@azimuth/harness/report/columns.ts";
import { usageName } from "@azimuth/operator/capacity-messages.ts";
import { dollarsText, type Cost, type CostReport, type TableCost } from "@azimuth/operator/cost/cost-report.ts";

const marks: Readonly<Record<TableClass, string>> = { STANDARD: "", STANDARD_INFREQUENT_ACCESS: "IA " };
const kinds = [
  ["onDemand", "ON DEMAND"],
  ["provisioned", "PROVISIONED"],
] as const;

type CostsOf = (one: TableCost) => Readonly<Record<TableClass, Cost>>;

export function costText({ prices, tables, problems }: CostReport): string {
  if (tables.length === 0) return `${["No table has been used yet.", ...problems].join("\n")}\n`;
  return `${[
    `US dollars on DynamoDB in ${prices.region}, at the prices of ${prices.date}`,
    "",
    costTable("SO FAR", tables, ({ soFar }) => soFar),
    "",
    costTable("PER MONTH", tables, ({ month }) => month),
    "",
    "A month extrapolates the last hour, or the time since a table's first request if that is shorter, and includes",
    "storage. Provisioned capacity covers the busiest minute of the last hour at 70% utilisation. IA is the table",
    "class Standard-Infrequent Access. The free tier is ignored.",
    ...problems,
  ].join("\n")}\n`;
}

function costTable(title: string, tables: readonly TableCost[], costsOf: CostsOf): string {
  const columns = tableClasses.flatMap((tableClass) =>
    kinds.map(([kind, name]) => ({
      head: `${marks[tableClass]}${name}`,
      of: (one: TableCost) => costsOf(one)[tableClass][kind],
    })),
  );
  const rows = tables.map((one) => [usageName(one), ...columns.map(({ of }) => dollarsText(of(one)))]);
  const sums = columns.map(({ of }) => dollarsText(tables.reduce((sum, one) => sum + of(one), 0)));
  if (tables.length > 1) rows.push(["all", ...sums]);
  return textTable([title, ...columns.map(({ head }) => head)], rows);
}

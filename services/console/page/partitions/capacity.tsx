// Shows the capacity that tables consume, what it would cost on DynamoDB, and what was or would have been throttled.
// It is polled less often than the rest of the page, because the routers scan their request records to compute it.
import { useMemo } from "preact/hooks";
import { hotKeysScope, usageName } from "@azimuth/operator/capacity-messages.ts";
import type { CapacityReport } from "@azimuth/operator/capacity-report.ts";
import { costReport, dollarsText } from "@azimuth/operator/cost/cost-report.ts";
import type { Picture } from "../cluster/picture.ts";
import { useQuery } from "../store.ts";
import { plural } from "../words.ts";

const refreshMs = 10_000;
const keysShown = 5;
const rowsMax = 100;
const columns = [
  { key: "read", head: "Read units/s", text: unitsText },
  { key: "written", head: "Write units/s", text: unitsText },
  { key: "soFar", head: "So far, on demand", text: costText },
  { key: "onDemand", head: "Per month, on demand", text: costText },
  { key: "provisioned", head: "Per month, provisioned", text: costText },
] as const;

export function Capacity({ picture }: { readonly picture: Picture }) {
  const { data: report, error } = useQuery("GET /api/capacity", undefined, { everyMs: refreshMs });
  // The estimate keeps the time and the sizes that came with its report, so it changes only with that.
  const usage = useMemo(() => report && <Usage report={report} picture={picture} />, [report]);
  return (
    <section class="card" aria-labelledby="capacity-title">
      <h2 id="capacity-title">Capacity and cost</h2>
      <div id="capacity">
        {error && <p class="none bad">The capacity cannot be read. {error.message}</p>}
        {report && (
          <ul class="lines" tabIndex={0} aria-label="Throttling">
            {report.sentences.slice(0, rowsMax).map((sentence) => (
              <li key={sentence}>{sentence}</li>
            ))}
            {report.sentences.length > rowsMax && (
              <li>
                <code>azimuth capacity</code> has {plural(report.sentences.length - rowsMax, "more line")}.
              </li>
            )}
          </ul>
        )}
        {usage}
        {report && <HotKeys keys={report.keys.slice(0, keysShown)} />}
      </div>
    </section>
  );
}

function Usage({ report, picture }: { readonly report: CapacityReport; readonly picture: Picture }) {
  if (report.tables.length === 0) return null;
  const partitions = picture.tables.flatMap((table) => table.partitions);
  const { prices, tables: costs } = costReport(report, partitions, picture.at);
  const rows = report.tables
    .map((usage, index) => {
      const { readUnits: read, writeUnits: written } = usage.lastMinute;
      const { soFar, month } = costs[index]!;
      return { name: usageName(usage), read, written, soFar: soFar.STANDARD.onDemand, ...month.STANDARD };
    })
    .toSorted((one, other) => other.read + other.written - one.read - one.written || other.onDemand - one.onDemand);
  return (
    <>
      <div class="scroll short" tabIndex={0} role="region" aria-label="Consumed units and cost, busiest first">
        <table>
          <thead>
            <tr>
              <th scope="col">Table or index</th>
              {columns.map(({ key, head }) => (
                <th key={key} scope="col" class="number">
                  {head}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.length > 1 && (
              <tr class="total">
                <th scope="row">Total</th>
                {columns.map(({ key, text }) => (
                  <td key={key} class="number">
                    {text(rows.reduce((sum, row) => sum + row[key], 0))}
                  </td>
                ))}
              </tr>
            )}
            {rows.slice(0, rowsMax).map((row) => (
              <tr key={row.name}>
                <th scope="row">{row.name}</th>
                {columns.map(({ key, text }) => (
                  <td key={key} class="number">
                    {text(row[key])}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="quiet">
        {rows.length > rowsMax && `The list has the ${rowsMax} busiest of ${rows.length.toLocaleString("en")}. `}
        The costs are US dollars on DynamoDB in {prices.region}, at the Standard class's prices of {prices.date}. A
        month extrapolates the last hour, or the time since a table's first request if that is shorter, and includes
        storage. <code>azimuth cost</code> has every table, in both classes.
      </p>
    </>
  );
}

function HotKeys({ keys }: Pick<CapacityReport, "keys">) {
  if (keys.length === 0) return null;
  return (
    <>
      <h3>Hottest keys</h3>
      <ul>
        {keys.map(({ table, key, requests, throttled }) => (
          <li key={`${table} ${key}`}>
            {table} <code>{key}</code> {plural(requests, "request")}
            {throttled > 0 && `, ${throttled.toLocaleString("en")} throttled`}
          </li>
        ))}
      </ul>
      <p class="quiet">{hotKeysScope}</p>
    </>
  );
}

function unitsText(units: number): string {
  return units < 10 && units > 0 ? units.toFixed(1) : Math.round(units).toLocaleString("en");
}

function costText(dollars: number): string {
  return `$${dollarsText(dollars)}`;
}

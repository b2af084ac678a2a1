// Formats the consumed capacity of each table, the requests that were or would have been throttled, and the hot keys.
import { textTable } from "@azimuth/harness/report/columns.ts";
import type { CapacityReport } from "@azimuth/operator/capacity-report.ts";
import { capacityMessages, hotKeysScope, usageName } from "@azimuth/operator/capacity-messages.ts";

const keysShown = 5;

export function capacityText(report: CapacityReport): string {
  const { tables, keys } = report;
  const notes = `${capacityMessages(report).join("\n")}\n`;
  if (tables.length === 0) return notes;
  const rows = tables.map((used) => [
    usageName(used),
    rate(used.lastMinute.readUnits),
    rate(used.lastMinute.writeUnits),
    units(used.lastHour.readUnits),
    units(used.lastHour.writeUnits),
    units(used.sinceStart.readUnits),
    units(used.sinceStart.writeUnits),
  ]);
  const head = ["TABLE", "READS/S", "WRITES/S", "READ (1 H)", "WRITTEN (1 H)", "READ (ALL)", "WRITTEN (ALL)"];
  const hot = keys
    .slice(0, keysShown)
    .map(({ table, key, requests, throttled }) => [table, key, String(requests), String(throttled)]);
  const keyHead = ["TABLE", "HOT KEY", "REQUESTS", "THROTTLED"];
  const keyTable = hot.length === 0 ? "" : `\n${textTable(keyHead, hot)}\n${hotKeysScope}\n`;
  return `${textTable(head, rows)}\n\n${notes}${keyTable}`;
}

function rate(perSecond: number): string {
  return perSecond < 10 && perSecond > 0 ? perSecond.toFixed(1) : String(Math.round(perSecond));
}

function units(count: number): string {
  return String(Math.round(count * 10) / 10);
}

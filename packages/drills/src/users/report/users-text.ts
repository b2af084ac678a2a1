// Writes what the users of a service saw as lines for a terminal.
import { visible } from "@azimuth/harness/data/item.ts";
import { lastLines } from "@azimuth/harness/programs/program.ts";
import type { painter } from "@azimuth/harness/report/terminal-colours.ts";
import type { DrillVerdict } from "../../drill-verdict.ts";
import {
  countColumns, fixByCause, periodText, phaseRows, sizeText, summaryLines, zoneCells, zoneColumns, zoneRecoveryNotes,
} from "./users-wording.ts";

export type Section = readonly [title: string, lines: readonly string[]];

const labelWidth = 9;
const outputLines = 15;

/** Returns the lines with which the verdict begins. */
export function usersSummaryText(verdict: DrillVerdict, paint: ReturnType<typeof painter>): readonly string[] {
  return summaryLines(verdict).map(({ label, text }) => `${paint(label.padEnd(labelWidth), "bold")}${visible(text)}`);
}

export function usersSections(verdict: DrillVerdict): readonly Section[] {
  const { users, outcome } = verdict;
  if (users === undefined || users.requests === 0) return [];
  const phases = phaseRows(users);
  const zones = users.zones.map((zone) => [zone.zone, ...zoneCells(zone)]);
  const causes = outcome === "passed" ? [] : users.causes.flatMap((group) => [
    `${group.cause}: ${sizeText(group)}, ${periodText(group, verdict)}`, `  ${visible(group.example)}`,
    ...(fixByCause[group.cause] === undefined ? [] : [`  Fix: ${fixByCause[group.cause]}`]),
  ]);
  const crashed = users.zones.find(({ crashes }) => crashes > 0);
  const output = lastLines(crashed?.output ?? "", outputLines);
  const table = aligned([["", ...(zones.length === 0 ? countColumns : zoneColumns)], ...phases, ...zones]);
  return [
    ["Users' requests", [...table, ...zoneRecoveryNotes(users)]],
    ["Users' failures", causes],
    [`Last output of ${crashed?.name}`, output === "" ? [] : output.split("\n").map(visible)],
  ];
}

/** Aligns the first column to the left, and the others to the right. */
function aligned(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) => row.map((cell, column) =>
    (column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[column] ?? 0))).join("  "));
}

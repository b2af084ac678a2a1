// The verdict matrix for the drills that run in real time. All cells take minutes, so by default each row runs a sample
// of them. AZIMUTH_MATRIX=all runs every cell.
import { manualColumn, rowsWithoutService, storedColumn } from "./console-column.ts";
import { fileColumn } from "./file-column.ts";
import { incidentColumn } from "./incident-column.ts";
import { allCells, testRow, testWay, type Cell, type Column } from "./matrix.ts";
import { observeColumn } from "./observe-column.ts";
import { mapRows } from "./rows.ts";

/** These cells have each extent, each time and each company. */
const sample: readonly Cell[] = [
  { extent: "key", time: "before", company: "alone" },
  { extent: "all", time: "during", company: "alone" },
  { extent: "partition", time: "after", company: "alone" },
  { extent: "key", time: "always", company: "second bug" },
];

/** All ways share the code that judges a history, so one of them is enough for the least damage, and for the most. */
const largerSample: readonly Cell[] = [
  ...sample,
  { extent: "key", time: "during", company: "alone" },
  { extent: "key", time: "during", company: "second bug" },
  { extent: "key", time: "after", company: "alone" },
  { extent: "all", time: "always", company: "second bug" },
];

function withCells(column: Column, some: readonly Cell[]): Column {
  const cells = process.env["AZIMUTH_MATRIX"] === "all" ? allCells : some;
  return mapRows(column, (entry) => ({ ...entry, cells }));
}

testWay("file", withCells(fileColumn, largerSample));
testWay("stored drill", withCells(storedColumn, sample));
for (const { check, entry } of rowsWithoutService) testRow("stored drill without a service", check, entry);
testWay("manual drill", withCells(manualColumn, sample));
testWay("observe", withCells(observeColumn, sample));
testWay("incident", withCells(incidentColumn, sample));

// The frame of the verdict matrix, which shows that each check of a drill can fail. A row is a kind of assertion or an
// implicit check, a column is a way of running it, and a cell is one run with planted damage.
//
// The undamaged run must pass, each cell must give what its row expects, and more damage must not give a better
// verdict. From best to worst, the verdicts are "passed", "none" and "failed".
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Assertion } from "@azimuth/drills/spec/drill.ts";
import { assertionNames } from "@azimuth/drills/spec/file/drill-file.ts";

/** The checks that a drill makes without an assertion. `routes` stands for the findings of a service's routes. */
const implicitChecks = ["exit", "guarantees", "routes"] as const;
export type Check = Assertion["kind"] | (typeof implicitChecks)[number];

/** The compiler demands an entry for each kind, and this list does the same for each name that a file accepts. */
const checks: readonly string[] = [
  ...assertionNames.map((name) => name.replaceAll(/ (.)/g, (_, letter: string) => letter.toUpperCase())),
  ...(["measure", "alarm-state", ...implicitChecks] satisfies Check[]),
];

const extents = ["key", "partition", "all"] as const;
/** The periods are those of the fault. */
const times = ["before", "during", "after", "always"] as const;
const companies = ["alone", "second bug"] as const;

export interface Cell {
  readonly extent: (typeof extents)[number];
  readonly time: (typeof times)[number];
  readonly company: (typeof companies)[number];
}

export const allCells: readonly Cell[] = extents.flatMap((extent) =>
  times.flatMap((time) => companies.map((company) => ({ extent, time, company }))),
);

export type Expected =
  /** The check and the drill fail. */
  | "failed"
  /** The manual says that the drill may be unable to judge. Only here may more damage turn "failed" into "none". */
  | "not passed"
  /** The damage is outside what the check measures. */
  | "passed"
  /** The damage may be within the limit, so the cell is only compared with those that have less. */
  | "any"
  /** The check measures a change from the steady state, which has the same damage. The cell is not compared. */
  | "baseline";

export interface Judged {
  readonly outcome: "passed" | "none" | "failed";
  /** The result of the row's own check; undefined if the verdict does not have it. */
  readonly result?: "passed" | "untested" | "failed" | undefined;
  /** The verdict's explanation, for the message of a failed test. */
  readonly detail?: string | undefined;
}

export interface Offered {
  /** By default all. */
  readonly cells?: readonly Cell[] | undefined;
  expected(cell: Cell): Expected;
  /** Without a cell, the run has no damage. */
  run(cell: Cell | undefined): Promise<Judged>;
}

/** A check that this way of running does not offer. */
export interface Refused {
  readonly reason: string;
  isRefused(): boolean | Promise<boolean>;
}

export type Entry = Offered | Refused;
export type Column = Readonly<Record<Check, Entry>>;

/** Declares a test for each row of a column. */
export function testWay(way: string, entries: Column): void {
  test(`${way}: each kind of assertion has a row`, () => {
    assert.deepEqual(Object.keys(entries).toSorted(), checks.toSorted());
  });
  for (const [check, entry] of Object.entries(entries)) testRow(way, check, entry);
}

export function testRow(way: string, check: string, entry: Entry): void {
  if ("reason" in entry) {
    test(`${way}: ${check} is not offered, because ${entry.reason}`, async () => assert.ok(await entry.isRefused()));
    return;
  }
  test(`${way}: ${check} fails on planted damage, and more damage is never judged better`, async (t) => {
    const { cells = allCells } = entry;
    t.diagnostic(`${cells.length + 1} cells`);
    const wrong = await findWrongCells(entry, cells);
    assert.ok(wrong.length === 0, wrong.map((line) => `${way}, ${check}, ${line}`).join("\n"));
  });
}

/** Returns a line for each cell whose verdict is wrong. */
async function findWrongCells(entry: Offered, cells: readonly Cell[]): Promise<readonly string[]> {
  assert.ok(
    cells.some((cell) => entry.expected(cell) === "failed"),
    "A row needs damage that must fail it.",
  );
  const undamaged = await entry.run(undefined);
  const runs: Run[] = [];
  for (const cell of cells) runs.push({ cell, expected: entry.expected(cell), judged: await entry.run(cell) });
  const isPassed = undamaged.outcome === "passed" && undamaged.result === "passed";
  return [
    ...(isPassed ? [] : [`undamaged: expected passed, got ${describe(undamaged)}`]),
    ...runs.flatMap((run) => {
      const { cell, expected, judged } = run;
      if (!meets(judged, expected)) return `${nameOf(cell)}: expected ${expected}, got ${describe(judged)}`;
      const lesser = runs.find((other) => hasLessDamage(other.cell, cell) && isJudgedBetter(run, other.judged));
      return lesser ? `${nameOf(cell)}: better than ${nameOf(lesser.cell)}, got ${describe(judged)}` : [];
    }),
  ];
}

interface Run {
  readonly cell: Cell;
  readonly expected: Expected;
  readonly judged: Judged;
}

function meets({ outcome, result }: Judged, expected: Expected): boolean {
  switch (expected) {
    case "failed":
      return outcome === "failed" && result === "failed";
    case "not passed":
      return outcome !== "passed" && result !== "passed";
    case "passed":
      return result === "passed";
    case "any":
    case "baseline":
      return true;
  }
}

function hasLessDamage(one: Cell, other: Cell): boolean {
  return (
    one !== other &&
    extents.indexOf(one.extent) <= extents.indexOf(other.extent) &&
    (one.time === other.time || other.time === "always") &&
    companies.indexOf(one.company) <= companies.indexOf(other.company)
  );
}

const severities = { passed: 0, none: 1, untested: 1, failed: 2 } as const;

function isJudgedBetter({ expected, judged }: Run, other: Judged): boolean {
  if (expected === "baseline" || expected === "not passed") return false;
  return (
    severities[judged.outcome] < severities[other.outcome] ||
    severities[judged.result ?? "untested"] < severities[other.result ?? "untested"]
  );
}

function nameOf({ extent, time, company }: Cell): string {
  return `${extent} ${time} ${company}`;
}

function describe({ outcome, result, detail }: Judged): string {
  return `${result ?? "no result"} in the outcome ${outcome}${detail ? ` (${detail})` : ""}`;
}

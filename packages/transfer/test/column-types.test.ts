// Tests which types the columns of a sheet get, and what is said of them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { itemToJson } from "@azimuth/model/attribute-json.ts";
import { csvItems, surveyCsv, type CsvOptions } from "../src/csv/read-csv.ts";

const options: CsvOptions = {
  key: { partition: { name: "Id", type: "S" }, sort: undefined },
  separator: undefined,
  decimalMark: undefined,
  types: new Map(),
  allText: false,
};

/** The cells of each column but the key, as `N 2.5`, and the notes. */
async function read(
  columns: Readonly<Record<string, readonly string[]>>,
  changes: Partial<CsvOptions> = {},
  separator = ";",
): Promise<Readonly<Record<string, readonly string[]>>> {
  const names = Object.keys(columns);
  const rows = (columns[names[0] ?? ""] ?? []).map((_, row) => [
    `${row}`,
    ...names.map((name) => `"${columns[name]?.[row]}"`),
  ]);
  const text = [["Id", ...names], ...rows].map((cells) => `${cells.join(separator)}\n`).join("");
  const open = async function* (): AsyncGenerator<string> {
    yield text;
  };
  const plan = await surveyCsv(open, { ...options, ...changes });
  const found: Record<string, string[]> = { notes: [...plan.notes] };
  for await (const row of csvItems(open(), plan)) {
    assert.ok("item" in row, "problem" in row ? row.problem : "");
    const item = itemToJson(row.item) as Readonly<Record<string, object>>;
    for (const name of names)
      (found[name] ??= []).push(
        Object.entries(item[name] ?? {})
          .flat()
          .join(" "),
      );
  }
  return found;
}

function noteOnZero(name: string, text: string, row: number, number: string): string {
  return `"${name}" has numbers, so ${text} in row ${row} becomes ${number}; --types '${name}:S' keeps the text`;
}

test("prices with a decimal comma or separated thousands are no versions", async () => {
  assert.deepEqual(await read({ Price: ["2,5", "3,25", "1.234,50"] }), {
    Price: ["N 2.5", "N 3.25", "N 1234.5"],
    notes: ['"Price" has decimal commas', noteOnZero("Price", "1.234,50", 4, "1234.5")],
  });
  assert.deepEqual(await read({ Price: ["2,5", "10,50"] }), {
    Price: ["N 2.5", "N 10.5"],
    notes: ['"Price" has decimal commas', noteOnZero("Price", "10,50", 3, "10.5")],
  });
  assert.deepEqual((await read({ Price: ["2.5", "1,234.50"] }))["Price"], ["N 2.5", "N 1234.5"]);
});

test("cells that differ only in final zeros are rejected until their column has a type", async () => {
  const A = ["250.00", "250.10", "250.1"];
  await assert.rejects(read({ A }), {
    message: /^Row 4, column "A": 250\.1 can be the same number as 250\.10 in row 3 or text; pass --types/,
  });
  for (const prices of [
    ["10", "10.00"],
    ["10.00", "10"],
  ]) {
    assert.match(String((await read({ A: prices })).notes), /so 10\.00 in row \d becomes 10;/);
  }
  await assert.rejects(read({ A: ["2,50", "2,5"] }), /2,5 can be the same number as 2,50 in row 2/);
  assert.deepEqual(await read({ A }, { types: new Map([["A", "N"]]) }), {
    A: ["N 250", "N 250.1", "N 250.1"],
    notes: [],
  });
});

test("the import says that a number loses a final zero, or has two spellings", async () => {
  const notesOn = async (...A: string[]) => (await read({ A }, {}, ","))["notes"];
  assert.deepEqual(await notesOn("1.10", "2.31", "3.14", "4.12"), [noteOnZero("A", "1.10", 2, "1.1")]);
  assert.deepEqual(await notesOn("1200", "1,200"), [noteOnZero("A", "1,200", 3, "1200")]);
  assert.deepEqual(await notesOn("0.0", "-0.0"), [noteOnZero("A", "-0.0", 3, "0")]);
  const many = Array.from({ length: 10_001 }, (_, number) => `${number}`);
  assert.deepEqual(await notesOn(...many, "10000.0"), [noteOnZero("A", "10000.0", 10_003, "10000")]);
  assert.deepEqual(await notesOn("12.75", "980.0", "3.5", "980.0"), []);
});

test("the import says which number makes a column text because it may be a version", async () => {
  assert.deepEqual(await read({ A: ["3.10", "2.7", "3.9"] }), {
    A: ["S 3.10", "S 2.7", "S 3.9"],
    notes: ['"A" is text, because row 2 has "3.10"'],
  });
});

test("a column that may have versions or amounts is rejected until it has a type", async () => {
  for (const cells of ["1.10", "1.10 1.25 7", "2.5 3.25 1.10", "1.10 1.11 2.17", "2.17 1.11 1.10"]) {
    const A = cells.split(" ");
    await assert.rejects(read({ A }), {
      message: /column "A": 1\.10 can be the number 1\.1 or text; pass --types 'A:N' or 'A:S'/,
      forFile: /write A:N or A:S in the header/,
    });
    const cellAs = async (type: "N" | "S") =>
      (await read({ A }, { types: new Map([["A", type]]) }))["A"]?.[A.indexOf("1.10")];
    assert.deepEqual([await cellAs("N"), await cellAs("S")], ["N 1.1", "S 1.10"]);
  }
});

test("years and months are rejected until they have a type, if October would lose its zero", async () => {
  await assert.rejects(read({ A: ["22.04", "22.10", "24.04"] }), /22\.10 can be the number 22\.1 or text/);
  await assert.rejects(read({ A: ["2026.09", "2026.10"] }), /2026\.10 can be the number 2026\.1 or text/);
  assert.deepEqual((await read({ A: ["22.04", "22.10", "24.99"] }))["A"], ["N 22.04", "N 22.1", "N 24.99"]);
});

test("decimals are numbers as programs and people write them", async () => {
  for (const [cells, numbers] of [
    ["12.75 980.0 3.5", "12.75 980 3.5"],
    ["12.75 980.00 3.5 7", "12.75 980 3.5 7"],
    ["0.5 -7.56480581685e-05 1e-07 2.5E-3", "0.5 -0.0000756480581685 0.0000001 0.0025"],
    ["19.90 24.99 5.50 7", "19.9 24.99 5.5 7"],
    ["2.49 2.50 3.99 12.95 0.89", "2.49 2.5 3.99 12.95 0.89"],
    ["12.50 12.00", "12.5 12"],
    ["1.10 1.9 4.05", "1.1 1.9 4.05"],
    ["1.10 1.9 -2.5", "1.1 1.9 -2.5"],
    ["0.30000000000000004 52.520006599999995 -0.0", "0.30000000000000004 52.520006599999995 0"],
  ] as const) {
    const A = numbers.split(" ").map((number) => `N ${number}`);
    for (const separator of [",", ";"]) assert.deepEqual((await read({ A: cells.split(" ") }, {}, separator))["A"], A);
  }
  assert.deepEqual((await read({ A: ["12345678901234567890"] }))["A"], ["S 12345678901234567890"]);
  await assert.rejects(read({ A: ["3E-12", "4E-10"] }), /3E-12 can be the number/);
});

test("beside decimal commas, points are in numbers only between thousands", async () => {
  const columns = { Price: ["2,5", "3,25"], Tag: ["10.12", "31.12"], Sum: ["1.234", "5"] };
  assert.deepEqual(await read(columns), {
    Price: ["N 2.5", "N 3.25"],
    Tag: ["S 10.12", "S 31.12"],
    Sum: ["N 1234", "N 5"],
    notes: ['"Price" has decimal commas', '"Tag" is text, because row 2 has "10.12"', '"Sum" has decimal commas'],
  });
});

test("a column that is given as text proves no decimal commas", async () => {
  const { Price } = await read({ Sizes: ["1,2", "2,3"], Price: ["2.5", "3.7"] }, { types: new Map([["Sizes", "S"]]) });
  assert.deepEqual(Price, ["N 2.5", "N 3.7"]);
});

test("where commas separate cells, a list such as 1,2 leaves points in numbers", async () => {
  const { Price } = await read({ Sizes: ["1,2", "2,3"], Price: ["2.5", "3.7"] }, {}, ",");
  assert.deepEqual(Price, ["N 2.5", "N 3.7"]);
});

test("millions have several separators, and six digits behind one separator are decimals", async () => {
  for (const [cell, value] of [
    ["1,234,567.5", "N 1234567.5"],
    ["-1.234.567,5", "N -1234567.5"],
    ["1'234'567", "N 1234567"],
    ["−0,25", "N -0.25"],
    ["52,520008", "N 52.520008"],
    ["13.404954", "N 13.404954"],
    ["1,234'567", "S 1,234'567"],
  ] as const)
    assert.deepEqual((await read({ Value: [cell] }))["Value"], [value]);
});

test("network addresses and telephone numbers with points stay text", async () => {
  for (const cell of ["192.168.100.200", "612.345.678"]) {
    assert.deepEqual((await read({ Value: [cell] }, {}, ","))["Value"], [`S ${cell}`]);
  }
  assert.deepEqual((await read({ Host: ["192.168.100.200"], Price: ["2,5"] }))["Host"], ["S 192.168.100.200"]);
});

test("the import says that amounts and dates in a local spelling stay text", async () => {
  for (const cell of ["31.01.2024", "1/31/24", "2024/01/31 10:00", "31 Jan 2024", "January 31, 2024"]) {
    assert.deepEqual((await read({ Day: [cell], Standard: ["2024-01-31"], Version: ["1.2.30"] }))["notes"], [
      `"Day" has dates, such as "${cell}" in row 2, which stay text as they are written`,
    ]);
  }
  assert.deepEqual(await read({ Price: ["3,50 €"] }), {
    Price: ["S 3,50 €"],
    notes: ['"Price" is text, because its numbers have a unit, such as "3,50 €" in row 2'],
  });
});

test("the fence of a sheet from Markdown is no item, and the import tells of a sum in the last row", async () => {
  const { rows, notes } = await surveyCsv(async function* () {
    yield "```csv\nId,Price\na,1\nTotal,1\n```\n";
  }, options);
  assert.deepEqual(
    [rows, ...notes],
    [2, "The header is row 2", 'Row 4, "Total", looks like a sum, and becomes an item, too'],
  );
});

// Tests when the spaces around an unquoted cell belong to its text, and what is said of them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { plainItemText } from "../src/json/plain-json.ts";
import { csvItems, surveyCsv, type CsvOptions } from "../src/csv/read-csv.ts";

const options: CsvOptions = {
  key: { partition: { name: "id", type: "S" }, sort: undefined },
  separator: undefined,
  decimalMark: undefined,
  types: new Map(),
  allText: false,
};

async function read(text: string, changes: Partial<CsvOptions> = {}) {
  const open = async function* (): AsyncGenerator<string> {
    yield text;
  };
  const plan = await surveyCsv(open, { ...options, ...changes });
  const items: unknown[] = [];
  for await (const row of csvItems(open(), plan)) items.push("item" in row ? JSON.parse(plainItemText(row.item)) : row);
  return { items, notes: plan.notes };
}

test("text keeps its spaces, before and after the first quote, and a number needs none", async () => {
  assert.deepEqual(await read('id,text,n\na, x , 1\n"b",  y,2 \nc, ,3\n'), {
    items: [
      { id: "a", text: " x ", n: 1 },
      { id: "b", text: "  y", n: 2 },
      { id: "c", text: " ", n: 3 },
    ],
    notes: ['"text" keeps the spaces around its text, such as " x " in row 2'],
  });
});

test("a file with spaces around its separators gives the items of a clean one, and the import says so", async () => {
  for (const [text, row] of [
    ["id , text\na  , x\nb  ,y\n", 1],
    ["id,text\na, x\nb, y\n", 2],
    ['id,text\na,x\nb, "y"\n', 3],
  ] as const) {
    assert.deepEqual(await read(text), {
      items: [
        { id: "a", text: "x" },
        { id: "b", text: "y" },
      ],
      notes: [`Row ${row} has spaces around its separators, so only quoted cells keep their outer spaces`],
    });
  }
});

test("the padding after a closing quote is no part of the cell", async () => {
  for (const text of [
    'id , text  , n\na  , "x, y"  , 1\n',
    'id \ttext\tn\na\t"x, y" \t1\n',
    'id,text,n\na, "x, y" , 1\n',
  ]) {
    assert.deepEqual((await read(text)).items, [{ id: "a", text: "x, y", n: 1 }], text);
  }
  assert.deepEqual((await read('id \ttext\tn\n"a"\t\t1\n')).items, [{ id: "a", n: 1 }]);
});

test("ImportTable keeps the spaces even if every cell begins with one", async () => {
  const { items } = await read("id,text\na, x\n", { allText: true, isLiteral: true });
  assert.deepEqual(items, [{ id: "a", text: " x" }]);
});

// A leading apostrophe is an escape in an export, and may be a part of the text in any other CSV file.
import assert from "node:assert/strict";
import { test } from "node:test";
import { csvItems, surveyCsv, type CsvOptions } from "../src/csv/read-csv.ts";

/** Returns the values of the column Note, and then the notes. */
async function read(text: string, changes: Partial<CsvOptions> = {}): Promise<readonly unknown[]> {
  const open = async function* (): AsyncGenerator<string> {
    yield text;
  };
  const key = { partition: { name: "Id", type: "S" }, sort: undefined } as const;
  const plan = await surveyCsv(open, {
    key,
    separator: undefined,
    decimalMark: undefined,
    types: new Map(),
    allText: false,
    ...changes,
  });
  const rows = [];
  for await (const row of csvItems(open(), plan)) rows.push(row);
  return [...rows.map((row) => ("item" in row ? row.item.get("Note")?.value : row.problem)), ...plan.notes];
}

const exported = "Id,Note,Size\r\na,'-1,-2.5\r\nb,',\r\nc,''@x,1\r\nd,'tis,1\r\n";

test("an export loses its escaping apostrophes, and the import says so", async () => {
  const [one, two, three, four, note] = await read(exported);
  assert.deepEqual([one, two, three, four], ["-1", "", "'@x", "'tis"]);
  assert.match(String(note), /^Row 2, column "Note": "'-1" is read as "-1", as in an export/);
});

test("a file that no export has written is rejected if an apostrophe may be an escape", async () => {
  const others = [
    "Id,Note\na,'-1\n",
    "Id,Note\r\na,'-1",
    "Notes\r\nId,Note\r\na,'-1\r\n",
    "Id,Note\r\na,'-1\r\nb,@ann\r\n",
    "Id,Note\r\na,'-1\r\nb,+49151\r\n",
    "Id,Note\r\na,'-1\r\nb\r\n",
    "Id,Note\r\na,'-1\r\n\r\n",
    '"Id","Note"\r\n"a","\'-1"\r\n',
    "Id, Note\r\na, '-1\r\n",
  ];
  for (const text of others) {
    await assert.rejects(
      read(text),
      /column "Note": "'-1" can be .* pass --apostrophes keep or --apostrophes remove/,
      text,
    );
  }
  await assert.rejects(read("Id,Note\n'@a,x\n"), /Row 2, column "Id"/);
  assert.deepEqual(await read("Id,Note\na,'tis\nb,=1\n"), ["'tis", "=1"]);
});

test("a reader that needs only sizes, and has no flags, accepts any file", async () => {
  assert.deepEqual(await read("Id,Note\na,'-1\n", { isUnclearText: true }), ["-1"]);
});

test("the user's choice decides for any file", async () => {
  for (const text of [exported, exported.replaceAll("\r", "")]) {
    assert.deepEqual(await read(text, { apostrophes: "keep" }), ["'-1", "'", "''@x", "'tis"]);
    assert.deepEqual(await read(text, { apostrophes: "remove" }), ["-1", "", "'@x", "'tis"]);
  }
});

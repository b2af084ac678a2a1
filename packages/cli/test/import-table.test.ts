// Tests importing files through a fake client, and as the ImportTable operation reads them.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { createMemoryObjectStore } from "@azimuth/archive/memory-object-store.ts";
import { itemToJson } from "@azimuth/model/attribute-json.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { ImportSource } from "@azimuth/aws-services/transfers/import-source.ts";
import { parseCommandLine } from "../src/command-line.ts";
import { importTable } from "../src/transfer/import-table.ts";
import { importProgress } from "../src/transfer/progress.ts";
import { repeatsText, SeenKeys } from "../src/transfer/seen-keys.ts";
import { RequestError, type TableClient } from "../src/transfer/table-client.ts";
import type { ImportCommand } from "../src/transfer/transfer-input.ts";

interface Writes {
  readonly RequestItems: Readonly<Record<string, readonly { readonly PutRequest: { readonly Item: object } }[]>>;
}

/** A fake client that holds at most one table. */
class FakeService {
  table: object | undefined;
  readonly items: object[] = [];

  constructor(table?: object) {
    this.table = table;
  }

  async call(operation: string, input: object): Promise<unknown> {
    if (operation === "CreateTable") this.table = input;
    if (operation === "BatchWriteItem") {
      const puts = Object.values((input as Writes).RequestItems).flat();
      this.items.push(...puts.map(({ PutRequest }) => ({ ...PutRequest.Item })));
    }
    if (operation !== "DescribeTable") return {};
    if (this.table === undefined) throw new RequestError("ResourceNotFoundException", "There is none");
    return { Table: { ...this.table, TableStatus: "ACTIVE" } };
  }
}

function importSheet(service: FakeService, content: string, ...flags: string[]): Promise<string> {
  return importFile(service, "sheet.csv", content, ...flags);
}

async function importFile(
  service: FakeService,
  name: string,
  content: string | Uint8Array,
  ...flags: string[]
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-import-"));
  try {
    writeFileSync(join(folder, name), content);
    const command = parseCommandLine(["import", name, "Orders", ...flags]) as ImportCommand;
    let notes = "";
    const output = { isTTY: false, write: (text: string) => (notes += text) };
    const { summary } = await importTable(service as unknown as TableClient, command, folder, output);
    return notes + summary;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const attributes = [
  { name: "id", type: "N" },
  { name: "Status", type: "S" },
  { name: "Amount", type: "N" },
] as const;
const sheet = "ID;STATUS;AMOUNT;Note\n1;10;2,5;x\n";
const item = { id: { N: "1" }, Status: { S: "10" }, Amount: { N: "2.5" }, Note: { S: "x" } };

test("keys of indexes are spelt and typed as the table has them", async () => {
  const service = new FakeService({
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    AttributeDefinitions: attributes.map(({ name, type }) => ({ AttributeName: name, AttributeType: type })),
  });
  assert.match(await importSheet(service, sheet), /"Amount" has decimal commas/);
  await importSheet(service, "Id,status\n2,new\n");
  assert.deepEqual(service.items, [item, { id: { N: "2" }, Status: { S: "new" } }]);
});

test("ImportTable spells keys of indexes as the table has them", async () => {
  const store = createMemoryObjectStore();
  await store.put("sheet.csv", Buffer.from(sheet));
  const table = { key: { partition: attributes[0], sort: undefined }, attributes } as unknown as TableDefinition;
  const source = await ImportSource.open(store, "", {
    format: "CSV",
    compression: "NONE",
    async yieldTurn() {},
    table,
  });
  const found: unknown[] = [];
  for await (const row of source.rows("sheet.csv", await source.survey("sheet.csv"))) {
    found.push("item" in row ? { ...itemToJson(row.item) } : row.problem);
  }
  assert.deepEqual(found, [item]);
});

test("a sheet without rows creates its table, and one whose rows are all invalid creates none", async () => {
  const service = new FakeService();
  await importSheet(service, "Id,Note\n,x\n", "--key", "Id");
  assert.equal(service.table, undefined);
  assert.equal(await importSheet(service, "Id,Note\n", "--key", "Id"), "0 items imported into Orders.");
  assert.deepEqual(service.table, {
    TableName: "Orders",
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: [{ AttributeName: "Id", AttributeType: "S" }],
    KeySchema: [{ AttributeName: "Id", KeyType: "HASH" }],
  });
});

async function imported(name: string, content: string, ...flags: string[]): Promise<unknown> {
  const service = new FakeService();
  await importFile(service, name, content, ...flags);
  return JSON.parse(JSON.stringify(service.items));
}

/** The same document as written by a program, by hand, and by an editor on Windows. */
function spellingsOf(document: object): readonly string[] {
  const indented = JSON.stringify(document, null, 4);
  return [JSON.stringify(document), indented, `\ufeff${indented.replaceAll("\n", "\r\n")}\r\n`];
}

const [first, second] = [{ id: { N: "1" }, tags: { SS: ["a"] } }, { id: { N: "2" } }];
const puts = (...items: object[]) => items.map((Item) => ({ PutRequest: { Item } }));

test("a request file of BatchWriteItem is imported, and a table is chosen among several", async () => {
  for (const text of [{ Any: puts(first, second) }, { RequestItems: { Any: puts(first, second) } }].flatMap(
    spellingsOf,
  )) {
    assert.deepEqual(await imported("requests.json", text, "--key", "id"), [first, second]);
  }
  const twoBatches = [first, second].map((each) => JSON.stringify({ Any: puts(each) })).join("\n");
  assert.deepEqual(await imported("requests.jsonl", twoBatches, "--key", "id"), [first, second]);
  const several = JSON.stringify({ Others: puts(first), Orders: puts(second) });
  assert.deepEqual(await imported("requests.json", several, "--key", "id"), [second]);
  assert.deepEqual(await imported("requests.json", several, "--key", "id", "--from-table", "Others"), [first]);
  await assert.rejects(
    imported("requests.json", JSON.stringify({ A: puts(first), B: [] }), "--key", "id"),
    /It has no table Orders; name one of its tables with --from-table: A, B\./,
  );
  const withDelete = JSON.stringify({ Any: [{ DeleteRequest: { Key: second } }, ...puts(first)] });
  assert.match(
    await importFile(new FakeService(), "requests.json", withDelete, "--key", "id"),
    /1 item imported.*1 row skipped, the first is request 1 for Any: It is not a PutRequest/,
  );
});

test("a Workbench model gives its items, those of its facets, its key and its indexes", async () => {
  const table = {
    TableName: "Shop",
    KeyAttributes: { PartitionKey: { AttributeName: "id", AttributeType: "N" } },
    GlobalSecondaryIndexes: [
      {
        IndexName: "byTag",
        KeyAttributes: {
          PartitionKey: { AttributeName: "tag", AttributeType: "S" },
          SortKey: { AttributeName: "id", AttributeType: "N" },
        },
        Projection: { ProjectionType: "KEYS_ONLY" },
      },
    ],
    TableData: [first],
    TableFacets: [{ FacetName: "Plain", TableData: [second] }],
  };
  for (const text of spellingsOf({ ModelName: "Shop", ModelMetadata: { Version: "1.0" }, DataModel: [table] })) {
    const service = new FakeService();
    assert.match(await importFile(service, "model.json", text), /2 items imported/);
    const { AttributeDefinitions, GlobalSecondaryIndexes } = JSON.parse(JSON.stringify(service.table));
    const KeySchema = [
      { AttributeName: "tag", KeyType: "HASH" },
      { AttributeName: "id", KeyType: "RANGE" },
    ];
    assert.deepEqual(GlobalSecondaryIndexes, [
      { IndexName: "byTag", KeySchema, Projection: { ProjectionType: "KEYS_ONLY" } },
    ]);
    assert.equal(AttributeDefinitions.length, 2);
    assert.deepEqual(JSON.parse(JSON.stringify(service.items)), [first, second]);
    assert.match(JSON.stringify(service.table), /"AttributeName":"id","AttributeType":"N"/);
  }
  assert.deepEqual(await imported("items.jsonl", '{"ModelName":"a"}\n', "--key", "ModelName"), [
    { ModelName: { S: "a" } },
  ]);
});

test("a long number keeps its digits in every format", async () => {
  const N = "12345678901234567890";
  for (const [file, text] of [
    ["items.jsonl", `{"id": "a", "n": ${N}}`],
    ["items.json", `[{"id": "a", "n": ${N}}]`],
    ["items.ion", `{Item: {id: "a", n: ${N}}}`],
    ["items.ion", `{Item: {id: "a", n: ${N}.}}`],
    ["items.csv", `id,n:N\na,${N}\n`],
  ] as const) {
    assert.deepEqual(await imported(file, text, "--key", "id"), [{ id: { S: "a" }, n: { N } }], text);
  }
});

test("the CSV download of the AWS console keeps its lists, maps, sets and types", async () => {
  const list = { L: [{ S: "C" }] };
  const newer = '"id","list","map","text"\n"a","[{""S"":""C""}]","{""n"":{""N"":""1""}}","[1]"\n"b","[]","","[]"\n';
  assert.deepEqual(await imported("results.csv", newer, "--key", "id"), [
    { id: { S: "a" }, list, map: { M: { n: { N: "1" } } }, text: { S: "[1]" } },
    { id: { S: "b" }, list: { L: [] }, text: { S: "[]" } },
  ]);
  const older =
    '"id (N)","zip (S)","list (L)","tags (SS)","sizes (NS)","on (BOOL)"\n' +
    '"1","12","[  { ""S"" : ""C"" } ]","{ ""a"", ""b,c"" }","{ 1, 2.5 }","true"\n';
  assert.deepEqual(await imported("results.csv", older, "--key", "id"), [
    {
      id: { N: "1" },
      zip: { S: "12" },
      list,
      tags: { SS: ["a", "b,c"] },
      sizes: { NS: ["1", "2.5"] },
      on: { BOOL: true },
    },
  ]);
  assert.deepEqual(await imported("units.csv", "id,Force (N)\na,high\n", "--key", "id"), [
    { id: { S: "a" }, "Force (N)": { S: "high" } },
  ]);
  assert.deepEqual(await imported("results.csv", 'id,list\na,"[{""S"":""C""}]"\n', "--key", "id", "--all-text"), [
    { id: { S: "a" }, list: { S: '[{"S":"C"}]' } },
  ]);
});

test("an empty file is rejected in every format, and creates no table", async () => {
  for (const name of ["items.csv", "items.jsonl", "items.json", "items.ion"]) {
    const service = new FakeService();
    await assert.rejects(importFile(service, name, "\ufeff\r\n", "--key", "id"), {
      message: `${name}: The file is empty. Nothing was imported.`,
    });
    assert.equal(service.table, undefined);
  }
});

test("cells keep their spaces, and are still numbers in a column of numbers", async () => {
  assert.deepEqual(await imported("sheet.csv", 'id,n\n"a "," 1"\n a ,2\n', "--key", "id"), [
    { id: { S: "a " }, n: { N: "1" } },
    { id: { S: " a " }, n: { N: "2" } },
  ]);
});

const manyRows = `Id,Note\n,invalid\n${Array.from({ length: 2000 }, (_, number) => `${number},x\n`).join("")}`;

/** Returns a service whose third batch calls `fault`. A result of that replaces the batch's execution. */
function withFault(fault: (writes: Writes) => object | undefined): FakeService {
  const service = new FakeService();
  const call = service.call.bind(service);
  let batches = 0;
  service.call = async (operation, input) =>
    (operation === "BatchWriteItem" && ++batches === 3 ? fault(input as Writes) : undefined) ?? call(operation, input);
  return service;
}

function pressCtrlC(): undefined {
  process.listeners("SIGINT").at(-1)!("SIGINT");
}

test("after Ctrl-C the count is true, and the advised --skip writes exactly the other rows", async () => {
  const service = withFault(pressCtrlC);
  assert.match(
    await importSheet(service, manyRows, "--key", "Id"),
    /^Stopped: 75 items .* 1 row skipped.* with --skip 76\.$/,
  );
  assert.equal(service.items.length, 75);
  assert.equal(
    await importSheet(service, manyRows, "--key", "Id", "--skip", "76"),
    "1,925 items imported into Orders.",
  );
  assert.deepEqual(
    service.items,
    Array.from({ length: 2000 }, (_, number) => ({ Id: { S: String(number) }, Note: { S: "x" } })),
  );
});

test("after a failure, --skip continues at the first batch that is unconfirmed", async () => {
  const service = withFault(() => assert.fail("No quorum"));
  await assert.rejects(
    importSheet(service, manyRows, "--key", "Id"),
    /50 items .* it failed: No quorum\..* with --skip 51\.$/,
  );
});

test("Ctrl-C ends the retries of unprocessed items, and they are not counted", async () => {
  const service = withFault(({ RequestItems }) => pressCtrlC() ?? { UnprocessedItems: RequestItems });
  await assert.rejects(
    importSheet(service, manyRows, "--key", "Id"),
    /50 items .* stopped with writes unconfirmed.* --skip 51\.$/,
  );
});

test("an import whose last row was read before Ctrl-C is complete", async () => {
  const rows = `Id,Note\n${Array.from({ length: 60 }, (_, number) => `${number},x\n`).join("")}`;
  assert.equal(await importSheet(withFault(pressCtrlC), rows, "--key", "Id"), "60 items imported into Orders.");
});

test("--skip must be a number of rows that the file has", async () => {
  const service = new FakeService();
  assert.deepEqual(parseCommandLine(["import", "a.csv", "Orders", "--skip", "1,000"]).kind, "usage-error");
  await importSheet(service, "Id\n", "--key", "Id");
  await assert.rejects(
    importSheet(service, "Id\na\n", "--key", "Id", "--skip", "2"),
    /1 row, fewer than --skip\. Nothing was/,
  );
});

test("--skip is rejected for a missing table, and is not advised if the table was never created", async () => {
  const service = new FakeService();
  await assert.rejects(importSheet(service, manyRows, "--key", "Id", "--skip", "2"), /no table Orders, so --skip/);
  assert.equal(service.table, undefined);
  const call = service.call.bind(service);
  service.call = (operation, input) =>
    operation === "CreateTable" ? Promise.reject(new Error("No quorum")) : call(operation, input);
  await assert.rejects(importSheet(service, manyRows, "--key", "Id"), /the rest, repeat the command\.$/);
});

test("a truncated file must be repaired before the import continues", async () => {
  const lines = Array.from({ length: 500 }, (_, number) =>
    JSON.stringify({ Id: String(number), Note: "x".repeat(4000) }),
  );
  await assert.rejects(
    importFile(new FakeService(), "items.jsonl.gz", gzipSync(lines.join("\n")).subarray(0, -20), "--key", "Id"),
    /truncated.* repair the file first, then repeat the command with --skip \d+\.$/,
  );
});

test("the time left is estimated from the part of the file that this run has read", () => {
  assert.equal(
    importProgress({ items: 900_000, ms: 180_000, from: 0.5, to: 0.75 }),
    "900,000 items imported, 75% of the file, 5,000 per second, 3 min left",
  );
  assert.equal(importProgress({ items: 25, ms: 9000, from: 0.5, to: 0.5 }), "25 items imported, 50% of the file");
});

test("with millions of keys, the count of repetitions is marked as a lower bound", () => {
  const seen = new SeenKeys();
  for (let number = 0; number < 1_500_000; number++) seen.see(String(number), "");
  assert.equal(repeatsText(seen), "; only the first 1,468,007 keys were checked for repetitions");
  seen.see("7", "the last row");
  assert.match(repeatsText(seen), /^; at least 1 of them replaced an earlier one/);
  assert.deepEqual([seen.repeated, seen.firstRepeated, seen.isExact], [1, "the last row", false]);
});

test("batches grow only for a new table, and only while the server allows it", async () => {
  const sizesFor = async (service: FakeService, { acceptedImports }: { readonly acceptedImports: number }) => {
    const sizes = new Set<number>();
    const call = service.call.bind(service);
    let imports = 0;
    service.call = async (operation, input, _isStopped?: unknown, headers?: object) => {
      if (operation !== "BatchWriteItem") return call(operation, input);
      const isImport = headers !== undefined && imports++ < acceptedImports;
      const { length } = (input as Writes).RequestItems["Orders"]!;
      if (length > 25 && !isImport) throw new RequestError("ValidationException", "Too many items");
      sizes.add(length);
      await call(operation, input);
      return isImport ? { ImportItemsMax: 100 } : {};
    };
    service.items.length = 0;
    assert.match(await importSheet(service, manyRows, "--key", "Id"), /^2,000 items imported/);
    assert.equal(service.items.length, 2000);
    return Math.max(...sizes);
  };
  const service = new FakeService();
  assert.equal(await sizesFor(service, { acceptedImports: Infinity }), 100);
  assert.equal(await sizesFor(new FakeService(service.table), { acceptedImports: Infinity }), 25);
  assert.equal(await sizesFor(new FakeService(), { acceptedImports: 0 }), 25);
  assert.equal(await sizesFor(new FakeService(), { acceptedImports: 1 }), 25);
});

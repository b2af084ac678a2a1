// `azimuth import` and `azimuth export` on a real cluster: files in every spelling become the same table, every format
// brings it back, and what cannot be imported is said and kept.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { parseCommandLine } from "@azimuth/cli/command-line.ts";
import { findInvocation } from "@azimuth/cli/invocation.ts";
import { runTransferCommand } from "@azimuth/cli/transfer/transfer-commands.ts";
import { root } from "../../scripts/source-files.ts";
import { startTestCluster, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../wait.ts";
import { jsonFiles, sheetItems, sheets, unclearSheets } from "./spellings.ts";

let cluster: TestCluster | undefined;
const folder = mkdtempSync(join(tmpdir(), "azimuth-transfer-"));

before(async () => (cluster = await startTestCluster()));
after(async () => {
  await cluster?.stop();
  rmSync(folder, { recursive: true, force: true });
});
process.once("SIGTERM", () => void cluster?.stop().finally(() => process.exit(1)));

/** What the command prints; an exit code other than 0 is in front. */
async function azimuth(...words: string[]): Promise<string> {
  const command = parseCommandLine([...words, "--data", cluster?.directory ?? ""]);
  assert.ok(command.kind === "export-table" || command.kind === "import-table", JSON.stringify(command));
  const invocation = findInvocation({ root, isCheckout: true, workingDirectory: folder, environment: {} });
  let printed = "";
  const code = await runTransferCommand(
    { invocation, environment: {}, print: (text) => void (printed += text) },
    command,
  );
  return code === 0 ? printed.trim() : `${code}: ${printed.trim()}`;
}

function write(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return name;
}

async function itemsOf(table: string): Promise<unknown[]> {
  await azimuth("export", table, "items.json", "--force");
  const items = JSON.parse(readFileSync(join(folder, "items.json"), "utf8")) as { readonly Artist: string }[];
  return items.toSorted((left, right) => order.indexOf(left.Artist) - order.indexOf(right.Artist));
}

const order = sheetItems.map(({ Artist }) => Artist);
const newTable = ["--key", "Artist,Song"];

test("files in every spelling become the same table", async () => {
  const files = [
    ...Object.entries(sheets).map(([name, content]) => [name, "csv", content] as const),
    ...Object.entries(jsonFiles).map(([name, content]) => [name, "jsonl", content] as const),
    ["gzip", "csv.gz", gzipSync(sheets["as it is"] ?? "")] as const,
    ["zstd under a wrong name", "csv", zstdCompressSync(sheets["as it is"] ?? "")] as const,
  ];
  // One table for all, which takes less time than many: each file must replace other items with the same keys.
  const others = sheetItems.map(({ Artist, Song }) => ({ Artist, Song, before: true }));
  const before = write("before.json", JSON.stringify(others));
  await azimuth("import", before, "Songs", ...newTable);
  for (const [at, [name, ending, content]] of files.entries()) {
    await azimuth("import", before, "Songs");
    assert.deepEqual(await itemsOf("Songs"), others);
    const said = await azimuth("import", write(`song-${at}.${ending}`, content), "Songs");
    assert.equal(said, "3 items imported into Songs.", name);
    assert.deepEqual(await itemsOf("Songs"), sheetItems, name);
  }
});

test("every format brings a table back", async () => {
  await azimuth("import", write("first.jsonl", jsonFiles["JSON Lines"] ?? ""), "First", ...newTable);
  const ways = [
    ["a.csv"],
    ["a.tsv.gz"],
    ["a.jsonl.zst"],
    ["a.json"],
    ["a.dyn", "--format", "dynamodb-json"],
    ["b.csv", "--separator", ";", "--decimal", ","],
  ];
  for (const [at, [file = "", ...flags]] of ways.entries()) {
    assert.equal(await azimuth("export", "First", file, ...flags), `3 items of First exported to ${file}.`);
    await azimuth("import", file, `Back${at}`, ...newTable);
    assert.deepEqual(await itemsOf(`Back${at}`), sheetItems, file);
  }
});

test("nothing is imported from an unclear file, and rows that are no items are kept", async () => {
  const [content] = unclearSheets["a number or a telephone"] ?? [""];
  await assert.rejects(
    azimuth("import", write("unclear.csv", content), "None", ...newTable),
    /unclear.csv: Row 2.*Nothing was imported/,
  );
  await assert.rejects(azimuth("export", "None", "none.csv"), /There is no table None/);
  await assert.rejects(azimuth("import", "unclear.csv", "None"), /To create it, add --key/);
  const said = await azimuth("import", write("bad.csv", "Artist,Song,n\na,b,1\n,c,2\na,b,3\n"), "Bad", ...newTable);
  assert.match(said, /^1: 2 items imported into Bad; 1 of them replaced an earlier one.*row 4\./);
  assert.match(said, / 1 row skipped, the first is row 3: .*Artist/);
  assert.match(readFileSync(join(folder, "bad.csv.errors.jsonl"), "utf8"), /^\{"place":"row 3".*\}\n$/);
  assert.deepEqual(await itemsOf("Bad"), [{ Artist: "a", Song: "b", n: 3 }]);
  assert.ok(!existsSync(join(folder, "items.json.part")));
});

test("an import that keeps failing says once that it retries, and completes when the fault ends", async (t) => {
  const errorOutput = t.mock.method(process.stderr, "write", () => true);
  const notices = () =>
    errorOutput.mock.calls.map(({ arguments: [text] }) => String(text)).filter((text) => text.includes("retried"));
  const post = async (route: string, body: object) =>
    assert.ok(
      (
        await fetch(`${cluster?.cluster.console}/api/${route}`, {
          method: "POST",
          headers: { "content-type": "application/json" },
          body: JSON.stringify(body),
        })
      ).ok,
    );
  await post("faults", { kind: "responses", effect: "InternalServerError", operation: "BatchWriteItem" });
  const importing = azimuth("import", write("one.jsonl", '{"id": "a"}\n'), "Retried", "--key", "id");
  await until("the import reports its retries", () => notices().length > 0);
  await post("heal", {});
  assert.doesNotMatch(await importing, /^\d: /);
  assert.deepEqual(notices(), [
    "BatchWriteItem has failed, and is retried for 120 s: InternalServerError: Internal server error.\n",
  ]);
  assert.deepEqual(await itemsOf("Retried"), [{ id: "a" }]);
});

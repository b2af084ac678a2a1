// Tests that the rows which are split without csv-parse are the same as those that it returns.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { csvRows, parsedRows, type CsvRow, type UnquotedCell } from "../src/csv/csv-rows.ts";
import { columnsReadMax } from "../src/limits.ts";

async function resultOf(read: typeof csvRows, chunks: readonly string[], separator: string, keep?: UnquotedCell) {
  const rows: CsvRow[] = [];
  async function* text(): AsyncGenerator<string> {
    yield* chunks;
  }
  try {
    for await (const batch of read(text(), separator, keep)) rows.push(...batch);
    return rows;
  } catch (error) {
    return (error as Error).message;
  }
}

test("random text has the same rows or the same error, wherever its chunks end", async () => {
  const random = createSeededRandom("csv-rows");
  const pieces = ["a", "ü", "😀", "1", ",", ",", ";", " ", "\t", "\u00a0", "\n", "\n", "\r", "\r\n", "\0"];
  const chunk = () =>
    Array.from({ length: random.integer(8) }, () => (random.chance(0.03) ? '"' : random.pick(pieces)));
  for (let round = 0; round < 2000; round++) {
    const chunks = Array.from({ length: random.integer(6) }, () => chunk().join(""));
    const separator = random.pick([",", ";", "\t", " "]);
    const keep = round % 2 === 0 ? undefined : () => undefined;
    const expected = await resultOf(parsedRows, chunks, separator, keep);
    assert.deepEqual(await resultOf(csvRows, chunks, separator, keep), expected, JSON.stringify({ chunks, separator }));
  }
});

test("an error after plain rows has the number of its row in the file", async () => {
  assert.equal(await resultOf(csvRows, ['a\nb\nc\n"d\n'], ","), 'Row 4 has a quote (") that does not end');
  assert.match(String(await resultOf(csvRows, [`a\nb\n${",".repeat(columnsReadMax)}\n`], ",")), /^Row 3 has more than/);
});

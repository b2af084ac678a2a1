// Tests the mutations that `npm run mutate -- --random` generates.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { applied, drawMutations } from "../mutation/generate.ts";
import { reasonOfHarmless } from "../mutation/harmless.ts";

const path = "packages/raft/src/sample.ts";
const text = `// Counts votes. More follows here.
import { assert } from "@azimuth/foundation/assert.ts";

/** True when more than a half agrees. */
export function wins(votes: number, voters: number): boolean {
  assert(voters > 0, "nobody votes");
  if (votes > voters) return false;
  tell(votes, voters);
  return votes * 2 > voters;
}
`;

const changes = (seed: string, count = 100) =>
  drawMutations([{ path, text }], count, createSeededRandom(seed));

test("the same seed draws the same changes, and another one others", () => {
  assert.deepEqual(changes("7", 3), changes("7", 3));
  assert.notDeepEqual(changes("7", 3), changes("8", 3));
});

test("an edit elsewhere changes no draw", () => {
  const other = { path: "packages/raft/src/other.ts", text: "// Another file.\nexport const answer = 6 * 7;\n" };
  const edited = text.replace("// Counts votes.", "// Counts votes.\n// It does so twice.");
  const draw = (files: Parameters<typeof drawMutations>[0]) =>
    drawMutations(files, 100, createSeededRandom("7")).map(({ to }) => to);
  const own = (all: readonly string[]) => all.filter((to) => !to.includes("answer"));
  assert.deepEqual(own(draw([other, { path, text: edited }])).toSorted(), draw([{ path, text }]).toSorted());
  assert.deepEqual(draw([{ path, text: edited }]).slice(0, 4), draw([{ path, text }]).slice(0, 4));
});

test("every kind of slip is drawn, each in its place, and assertions and imports are left alone", () => {
  const lines = changes("7").map(({ kind, from, to }) => `${kind}: ${from} → ${to}`).toSorted();
  assert.deepEqual(lines, [
    "change a constant: if (votes > voters) return false; → if (votes > voters) return true;",
    "change a constant: return votes * 2 > voters; → return votes * 3 > voters;",
    "leave a guard out: if (votes > voters) return false; → ;",
    "leave a statement out: tell(votes, voters); → ;",
    "move a bound by one: if (votes > voters) return false; → if (votes >= voters) return false;",
    "move a bound by one: return votes * 2 > voters; → return votes * 2 >= voters;",
    "swap two arguments: tell(votes, voters); → tell(voters, votes);",
    "turn a comparison: return votes * 2 > voters; → return votes / 2 > voters;",
  ]);
});

test("what only logs or counts is left alone, and so is the order of what has none", () => {
  const idle = `export function tell(lag: number): number {
  if (lag > limit) {
    probe("a replica lags");
    doors.log.warn("lags", { lag: lag + 1 });
  }
  if (lag > limit) log.append(lag);
  if (isOver(lag)) probe("it ended");
  return Math.max(lag, limit);
}
`;
  const drawn = drawMutations([{ path, text: idle }], 100, createSeededRandom("7")).map(({ line, to }) => `${line}: ${to}`);
  assert.deepEqual(drawn.toSorted(), ["6: ;", "6: if (lag > limit) ;", "6: if (lag >= limit) log.append(lag);", "7: ;"]);
});

test("a change says where it is and which promise it touches", () => {
  const [bound] = changes("7").filter(({ to }) => to === "return votes * 2 >= voters;");
  assert.equal(bound?.line, 9);
  assert.equal(bound?.promise, "True when more than a half agrees.");
  assert.equal(applied(text, bound!).split("\n")[8], "  return votes * 2 >= voters;");
});

test("a choice whose ways change places is judged by all that choose", () => {
  const choice = "export const nameOf = (vote: boolean): string => (vote ? yes : no);\n";
  const [turned] = drawMutations([{ path, text: choice }], 100, createSeededRandom("7"));
  assert.equal(turned?.to, "export const nameOf = (vote: boolean): string => (vote ? no : yes);");
  assert.equal(turned.runsAt, choice.indexOf("vote ?"));
});

test("a writer may be begun in another size, and nothing beside it changed", () => {
  const reason = (from: string, to: string): string | undefined =>
    reasonOfHarmless({ ...changes("7")[0]!, file: path, from, to });
  assert.ok(reason("const writer = new ByteWriter(12).uint32(7);", "const writer = new ByteWriter(13).uint32(7);"));
  assert.equal(reason("const writer = new ByteWriter(12).uint32(7);", "const writer = new ByteWriter(12).uint32(8);"), undefined);
  assert.equal(reason("tell();", ";"), undefined);
});

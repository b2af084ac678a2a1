import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { KnownNodes } from "../src/map/real-known-nodes.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-known-"));
after(() => rmSync(folder, { recursive: true }));
const node = (number: number) => ({ name: `node-${number}`, zone: "az-1", endpoint: `node-${number}:7101` });
const founders = [node(1), node(2)];

function open(name: string, members = founders) {
  const warnings: string[] = [];
  const log = { warn: (message: string) => warnings.push(message) };
  const clock = new ManualClock();
  return { warnings, clock, known: new KnownNodes(join(folder, name), members, log as never, clock) };
}

test("a restarted router knows the nodes that have replaced its members, and forgets removed ones", () => {
  const { known } = open("replaced");
  known.remember([node(2), node(7), node(8)]);
  known.remember([node(8), node(9)]);
  assert.deepEqual(open("replaced").known.members, [node(8), node(9), ...founders]);
});

test("a router that is given the members of another cluster does not return to the remembered one", () => {
  open("other").known.remember([node(7)]);
  const others = founders.map((member) => ({ ...member, endpoint: `other-${member.endpoint}` }));
  assert.deepEqual(open("other", others).known.members, others);
  assert.deepEqual(open("other", [node(2), node(3)]).known.members, [node(7), node(2), node(3)]);
});

test("a router of the founding nodes writes no file", () => {
  open("unchanged").known.remember(founders);
  assert.equal(existsSync(join(folder, "unchanged")), false);
});

test("a damaged file or a missing folder is logged, and the router keeps its members", () => {
  writeFileSync(join(folder, "damaged"), "\0\0");
  const damaged = open("damaged");
  assert.deepEqual([damaged.known.members, damaged.warnings], [founders, ["could not read the known nodes"]]);
  const missing = open("missing/file");
  missing.known.remember([node(7)]);
  assert.deepEqual([missing.known.members, missing.warnings], [founders, ["could not store the known nodes"]]);
});

test("a failed write is logged once, and is repeated after a minute instead of at each change of the map", () => {
  const { known, warnings, clock } = open("late/file");
  for (let change = 0; change < 3; change++) known.remember([node(7)]);
  clock.advance(60_000);
  assert.deepEqual(warnings, ["could not store the known nodes"]);
  mkdirSync(join(folder, "late"));
  known.remember([node(7)]);
  assert.deepEqual(open("late/file").known.members, founders);
  clock.advance(60_000);
  assert.deepEqual([open("late/file").known.members, warnings.length], [[node(7), ...founders], 1]);
});

test("other nodes are written at once, and replace a write that waits for its retry", () => {
  const { known, clock } = open("later/file");
  known.remember([node(7)]);
  mkdirSync(join(folder, "later"));
  known.remember([node(8)]);
  assert.deepEqual(open("later/file").known.members, [node(8), ...founders]);
  clock.advance(60_000);
  assert.deepEqual(open("later/file").known.members, [node(8), ...founders]);
});

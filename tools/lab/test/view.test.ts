// What the page shows of a run: the contents of entries and replicas, the load of partitions, labels and terms.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import * as fc from "fast-check";
import { bytesName } from "@azimuth/foundation/bytes.ts";
import { encodeEntry } from "@azimuth/partition/entry-codec.ts";
import { itemSpace, lockSpace } from "@azimuth/storage/keys/spaces.ts";
import { walkRange } from "@azimuth/storage/walk-range.ts";
import { parseLesson } from "../src/lessons/lesson.ts";
import { newTerms } from "../src/lessons/terms.ts";
import { playLesson } from "../src/player/play-lesson.ts";
import { Session } from "../src/player/session.ts";
import { latest, Recording } from "../src/recording/recording.ts";
import { defaultSettings as settings, type TimedAction } from "../src/run/experiment.ts";
import { LabRun } from "../src/run/lab-run.ts";
import { put, remove } from "../src/run/requests.ts";
import { describeEntry, entryLabel } from "../src/view/entries.ts";
import { placeLabels } from "../src/view/label-layout.ts";
import { pictureAt } from "../src/view/picture-at.ts";
import type { Picture } from "../src/view/picture.ts";

const play = (file: string) =>
  playLesson(parseLesson(readFileSync(join(import.meta.dirname, "../lessons", file), "utf8")).settings);
const replicasOf = ({ replicas }: Picture) => replicas.filter(({ group }) => group === 1);
const valuesOf = (picture: Picture): string[] =>
  replicasOf(picture).map(({ values }) =>
    values.recent.map(({ name, value, lock }) => `${name}=${value}${lock === undefined ? "" : `>${lock}`}`).join(),
  );

test("the recorded items and locks equal each node's engine after crashes and a split", async () => {
  const actions: TimedAction[] = [
    { at: 0, kind: "load", load: "transactions", perSecond: 60 },
    { at: 700, kind: "fault", fault: { kind: "kill", target: "az-2", forMs: 600 } },
    { at: 900, kind: "split", partition: 1 },
    { at: 2500, kind: "fault", fault: { kind: "kill", target: "az-1", forMs: 300 } },
    { at: 3500, kind: "fault", fault: { kind: "kill", target: "router-3" } },
    { at: 3500, kind: "load", load: "transactions", perSecond: 0 },
  ];
  const recording = new Recording();
  const run = await LabRun.start({ settings: { ...settings, nodes: 6 }, actions }, recording);
  let compared = 0;
  for (const at of [1300, 2800, 4000]) {
    await run.advance(at);
    for (const [name, { life }] of run.world.nodes) {
      const recorded = [...recording.versions]
        .filter(([table]) => table.startsWith(`${name}/`))
        .flatMap(([, tracks]) => [...tracks])
        .map(([key, track]) => [key, latest(track, run.now)?.value] as const);
      const snapshot = life?.engine.snapshot();
      assert.ok(snapshot !== undefined);
      const stored = new Map<string, string>();
      let walking = 2;
      for (const space of [itemSpace, lockSpace]) {
        walkRange(
          snapshot,
          { start: Uint8Array.of(space), end: Uint8Array.of(space + 1), chunkBytes: 1 << 20 },
          (pairs) => pairs.forEach(({ key, value }) => stored.set(bytesName(key), bytesName(value))),
          () => walking--,
        );
      }
      await run.advance(run.now + 1000, () => walking === 0);
      snapshot.close();
      assert.deepEqual(new Map(recorded.filter(([, value]) => value !== undefined)), stored, `${name} at ${at}`);
      compared += stored.size;
    }
  }
  assert.ok(compared > 100);
});

test("values follow the user back in time and into another future", async () => {
  const session = await Session.open({ settings: { ...settings, partitions: 1 }, actions: [] });
  const send = async (request: ReturnType<typeof put>): Promise<void> => {
    await session.act({ kind: "request", zone: "az-1", ...request });
    await session.goTo(session.at + 100);
  };
  const shown = (): string[] => valuesOf(pictureAt(session.recording, session.at));
  for (const request of [put("cart", 1), put("hat", 2, { colour: "red" }), remove("cart")]) await send(request);
  assert.match(shown().join(" "), /^(hat=(2, red|red, 2) ?){3}$/);
  assert.ok(
    replicasOf(pictureAt(session.recording, session.at))[0]?.cells.some(({ label }) => label === "delete cart"),
  );
  await session.goTo(99);
  assert.deepEqual(shown(), ["cart=1", "cart=1", "cart=1"]);
  await send(put("cart", 5));
  await session.goTo(1000);
  assert.deepEqual(shown(), ["cart=5", "cart=5", "cart=5"]);
  for (const id of ["a", "b", "c", "d", "cart"]) await send(put(id, 7));
  assert.equal(shown()[0], "c=7,cart=7,d=7");
  assert.equal(replicasOf(pictureAt(session.recording, session.at))[0]?.values.more, 2);
  await session.goTo(1299);
  assert.equal(shown()[0], "a=7,b=7,c=7");
});

test("a transaction shows its locks beside the old balances, and then the new balances", async () => {
  const { recording, at } = await play("11-transactions.yaml");
  const asked = recording.stops.find(({ kind }) => kind === "ask")?.at ?? 0;
  assert.deepEqual(new Set(valuesOf(pictureAt(recording, asked))), new Set(["savings=100>70,wallet=0>30"]));
  assert.deepEqual(new Set(valuesOf(pictureAt(recording, at))), new Set(["savings=70,wallet=30"]));
  assert.deepEqual(
    replicasOf(pictureAt(recording, at))[0]
      ?.cells.slice(-4)
      .map(({ label }) => label)
      .sort(),
    ["lock savings", "lock wallet", "savings = 70, unlock", "wallet = 30, unlock"],
  );
});

test("the entry of a deposed leader is never shown as committed, not even while its replacement is being written", async () => {
  const { recording } = await play("05-deposed-leader.yaml");
  const stages = recording
    .replicaTracks()
    .flat()
    .filter(({ group }) => group === 1)
    .flatMap(({ at }) => replicasOf(pictureAt(recording, at)))
    .flatMap(({ cells }) => cells)
    .filter(({ label }) => label === "cart = 1")
    .map(({ stage }) => stage);
  assert.deepEqual(new Set(stages), new Set(["memory", "disk"]));
});

test("the hot partition serves its capacity and throttles the rest, while the other three are idle", async () => {
  const { recording } = await play("08-hot-partition.yaml");
  const [spread, hot] = [2, 3].map((stop) => Object.values(pictureAt(recording, recording.stops[stop]?.at ?? 0).loads));
  assert.deepEqual(
    spread?.map(({ writes, throttled }) => writes > 0 && throttled === 0),
    [true, true, true, true],
  );
  assert.equal(hot?.length, 1);
  for (const rate of [hot[0]?.writes, hot[0]?.throttled])
    assert.ok(Math.abs(Number(rate) - 30) <= 3, JSON.stringify(hot));
});

test("labels stay inside the area and never overlap, and a lone label keeps its place", () => {
  const area = { width: 340, height: 130 };
  const box = fc.record({
    x: fc.nat(340),
    y: fc.nat(130),
    width: fc.integer({ min: 24, max: 130 }),
    height: fc.constant(24),
  });
  fc.assert(
    fc.property(fc.array(box, { minLength: 2, maxLength: 30 }), (wanted) => {
      const edges = placeLabels(wanted, area)
        .filter((one) => one !== undefined)
        .map(({ x, y, width }) => ({ left: x - width / 2, right: x + width / 2, top: y - 12, bottom: y + 12 }));
      assert.ok(edges.length >= 2);
      for (const [position, one] of edges.entries()) {
        assert.ok(one.left >= 0 && one.top >= 0 && one.right <= area.width && one.bottom <= area.height);
        assert.ok(
          edges
            .slice(0, position)
            .every(
              (other) =>
                one.left >= other.right ||
                other.left >= one.right ||
                one.top >= other.bottom ||
                other.top >= one.bottom,
            ),
        );
      }
    }),
    { seed: 1 },
  );
  const alone = { x: 100, y: 50, width: 60, height: 24 };
  assert.deepEqual(placeLabels([alone], area), [alone]);
});

test("a term is defined where a lesson first uses it, unless the text defines it", () => {
  const names = (...texts: string[]): string[] => newTerms(texts).map(({ name }) => name);
  assert.deepEqual(names("A quorum has the entries of the **leader**."), ["quorum", "entry"]);
  assert.deepEqual(names("It has one entry.", "The entries survive a network partition."), ["network partition"]);
});

test("an entry with many items says how many are not shown", () => {
  const effects = [1, 2, 3, 4, 5, 6].map(
    (key) => ({ kind: "delete", key: Uint8Array.of(itemSpace, 0, 0, 0, 9, key) }) as const,
  );
  const counts = { epoch: 1, generation: 0, itemCountDelta: -6, itemBytesDelta: 0 };
  const data = encodeEntry({ ...counts, expires: false, record: undefined, effects });
  const entry = { index: 1, term: 1, kind: "normal", data } as const;
  assert.match(entryLabel([], 1, entry), /^(delete an item, ){4}2 more$/);
  assert.match(describeEntry([], 1, entry), /^It (deletes an item and ){4}makes 2 more changes\.$/);
});

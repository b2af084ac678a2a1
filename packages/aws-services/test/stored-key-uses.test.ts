// Tests that Contributor Insights counts every request, although a router's request log keeps only the latest ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { rulesIn, type KeyUse } from "../src/cloudwatch/insight-rules.ts";
import { StoredKeyUses } from "../src/cloudwatch/stored-key-uses.ts";
import { MinuteSeries } from "../src/metrics/minute-series.ts";

type Deps = ConstructorParameters<typeof StoredKeyUses>[0];

const loggedMax = 100;

/** Returns a router whose table gets its rules after the start, and whose log keeps `loggedMax` requests. */
function newRouter() {
  const clock = new ManualClock();
  const [series, uses, tables, listeners] = [new MinuteSeries(clock), [] as KeyUse[], [] as object[], [] as unknown[]];
  const items = new Map<string, { readonly hour: string; readonly at: object }>();
  const deps = {
    clock,
    series,
    log: silentLogger,
    router: "router-1",
    follower: { map: () => ({ tables }), onChange: (listener: unknown) => (listeners.push(listener), () => {}) },
    table: {
      table: {},
      put: async (hour: string, at: string, item: object) =>
        void items.set(hour + at, { ...item, hour, at: { S: at } }),
      read: async (hour: string) => [...items.values()].filter((item) => item.hour === hour),
    },
    recorder: {
      get newest() {
        return uses.length;
      },
      keyUses: (_table: unknown, _of: unknown, after = 0) => uses.slice(Math.max(after, uses.length - loggedMax)),
    },
  } as unknown as Deps;
  const keyUses = new StoredKeyUses(deps);
  series.start();
  keyUses.start();
  tables.push({ name: "Orders", createdAt: 0, key: { partition: { name: "Id" } }, insights: [{}] });
  for (const listener of listeners) (listener as (delta: object) => void)({ tables });
  /** Sends 50 requests in each quarter of a second. */
  const load = async (seconds: number, keyOf: (number: number) => string): Promise<void> => {
    for (let step = 0; step < 4 * seconds; step++) {
      for (let at = 0; at < 50; at++) uses.push({ key: [keyOf(uses.length)], at: clock.wallNow(), isThrottled: false });
      clock.advance(250);
      await turn();
    }
  };
  const total = async (key?: string): Promise<number> =>
    (await keyUses.counts(rulesIn(deps.follower.map())[0]!, 0, Infinity))
      .filter((each) => key === undefined || each.key?.[0] === key)
      .reduce((sum, { count }) => sum + count, 0);
  return { load, total, items };
}

test("each request counts once, in a stored minute or in the present one", async () => {
  const { load, total, items } = newRouter();
  await load(20, () => "early");
  assert.equal(await total("early"), 4_000);
  await load(130, () => "late");
  assert.deepEqual([await total("early"), await total("late"), items.size], [4_000, 26_000, 2]);
});

test("among more keys than a minute can keep, the sum and the hot key keep their counts", async () => {
  const { load, total, items } = newRouter();
  await load(70, (number) => (number % 10 === 0 ? "hot" : String(number).padEnd(1_000, "x")));
  assert.deepEqual([await total(), await total("hot")], [14_000, 1_400]);
  for (const item of items.values()) assert.ok(JSON.stringify(item).length < 400_000);
});

// Tests how requests take turns in front of a cluster that answers a fixed number each second, however many it gets.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { LogFields, Logger } from "@azimuth/foundation/logger.ts";
import { createSilentMetrics } from "@azimuth/foundation/metrics.ts";
import { createLoadShedder } from "../src/load-shedding/load-shedder.ts";
import type { Turn } from "../src/load-shedding/request-queue.ts";

const timeLimitMs = 5000;
const stepMs = 10;

/** Time that passes when the test says so, with promises settled after each step. */
class SteppedClock {
  #now = 0;
  readonly #timers = new Set<{ readonly at: number; readonly run: () => void }>();

  readonly clock = {
    now: () => this.#now,
    after: (delayMs: number, run: () => void): Timer => {
      const timer = { at: this.#now + delayMs, run };
      this.#timers.add(timer);
      return { cancel: () => void this.#timers.delete(timer) };
    },
  } as unknown as Clock;

  async advance(milliseconds: number, each: () => void = () => {}): Promise<void> {
    for (let passed = 0; passed < milliseconds; passed += stepMs) {
      this.#now += stepMs;
      for (const timer of [...this.#timers]) {
        if (timer.at <= this.#now && this.#timers.delete(timer)) timer.run();
      }
      each();
      for (let turn = 0; turn < 5; turn++) await Promise.resolve();
    }
  }
}

function setUp() {
  const time = new SteppedClock();
  const told: LogFields[] = [];
  const log = { warn: (_message: string, fields: LogFields) => void told.push(fields) } as unknown as Logger;
  const loadShedder = createLoadShedder({ clock: time.clock, log, metrics: createSilentMetrics() }, timeLimitMs);
  const underWay: { readonly turn: Turn; readonly bytes: number; readonly since: number }[] = [];
  const seen = { answered: 0, refused: 0, most: 0, slowest: 0, firstRefusalMs: Infinity };
  const send = (count: number, bytes = 1000): void => {
    const since = time.clock.now();
    for (let each = 0; each < count; each++) {
      loadShedder.enter(bytes).then((turn) => {
        underWay.push({ turn, bytes, since: time.clock.now() });
        seen.most = Math.max(seen.most, underWay.length);
      }, (error: Error) => {
        assert.equal(error.name, "ThrottlingException");
        seen.refused++;
        seen.firstRefusalMs = Math.min(seen.firstRefusalMs, time.clock.now() - since);
      });
    }
  };
  /** The cluster answers as many in each step, those first that came first. */
  const answer = (count: number) => (): void => {
    for (const { turn, since } of underWay.splice(0, count)) {
      seen.answered++;
      seen.slowest = Math.max(seen.slowest, time.clock.now() - since);
      turn.end();
    }
  };
  return { time, told, seen, send, answer, underWay };
}

test("a thousand requests at once are all answered by a cluster that manages a hundred a second", async () => {
  const { time, seen, send, answer, told } = setUp();
  send(1000);
  await time.advance(11_000, answer(1));
  assert.deepEqual([seen.answered, seen.refused], [1000, 0]);
  assert.ok(seen.slowest < 2000, `one was under way for ${seen.slowest} ms`);
  assert.ok(told.length >= 1 && told.length <= 3, "the log says so once in a while");
  assert.ok(Number(told[0]?.["waiting"]) > 0);
});

test("what comes above what can be answered in time is refused, and soon at once", async () => {
  const { time, seen, send, answer, told } = setUp();
  for (let second = 0; second < 40; second++) {
    send(300);
    await time.advance(1000, answer(1));
  }
  assert.ok(seen.answered >= 3900, `${seen.answered} were answered: the line costs nothing`);
  assert.ok(seen.refused > 5000);
  const toldRefused = told.reduce((sum, { refused }) => sum + Number(refused), 0);
  assert.ok(toldRefused > 4000 && toldRefused <= seen.refused, `the log tells of ${toldRefused} of ${seen.refused}`);
  const waits = told.slice(2).map(({ waitMs }) => Number(waitMs));
  assert.ok(waits.length > 2 && waits.every((ms) => ms > 5000 && ms <= 15_000), `the log tells of waits of ${waits} ms`);
  assert.ok(seen.firstRefusalMs <= stepMs, `the first refusal took ${seen.firstRefusalMs} ms`);
  assert.ok(seen.slowest < 2000, `one was under way for ${seen.slowest} ms`);
});

test("each time of slow answers takes a quarter of the requests under way, until sixteen are left", async () => {
  const { time, send, answer, underWay } = setUp();
  for (const room of [128, 96, 72, 54, 40, 30, 22, 17, 16, 16]) {
    send(room + 1);
    await time.advance(stepMs);
    assert.equal(underWay.length, room);
    await time.advance(1000);
    answer(room)();
    await time.advance(stepMs, answer(1));
    await time.advance(stepMs, answer(1));
  }
});

test("eight megabytes of large requests are under way at first", async () => {
  const { time, send, underWay } = setUp();
  send(12, 1 << 20);
  await time.advance(stepMs);
  assert.equal(underWay.length, 8);
});

test("a cluster that is quick gets as many requests as there are", async () => {
  const { time, seen, send, answer } = setUp();
  for (let round = 0; round < 200; round++) {
    send(500);
    await time.advance(100, answer(50));
  }
  assert.equal(seen.refused, 0);
  assert.ok(seen.most > 300, `only ${seen.most} were under way`);
});

test("requests that wait for a leader keep no others back", async () => {
  const { time, seen, send, answer, underWay } = setUp();
  send(128);
  await time.advance(stepMs);
  for (const { turn } of underWay.splice(0)) turn.onRetry();
  send(100);
  await time.advance(1000, answer(100));
  assert.equal(seen.answered, 100);
});

test("small requests do not wait for large ones, and large ones go one by one when that takes long", async () => {
  const { time, send, underWay } = setUp();
  send(20, 10 << 20);
  await time.advance(stepMs);
  assert.equal(underWay.length, 1, "whatever it weighs, one is let through");
  send(100);
  await time.advance(stepMs);
  assert.equal(underWay.length, 101);
});

test("in front of a cluster that answers nothing, requests wait for 15 s, and those of 256 KB and more for 25 s", async () => {
  for (const [bytes, seconds] of [[262_143, 15], [262_144, 25]] as const) {
    const { time, seen, send } = setUp();
    send(200, bytes);
    await time.advance(seconds * 1000 - 100);
    assert.equal(seen.refused, 0, `${bytes} bytes`);
    await time.advance(200);
    assert.ok(seen.refused > 0, `${bytes} bytes`);
  }
});

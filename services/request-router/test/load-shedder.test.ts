// Tests load shedding in front of a cluster with a fixed throughput.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { LogFields, Logger } from "@azimuth/foundation/logger.ts";
import { createSilentMetrics } from "@azimuth/foundation/metrics.ts";
import { createLoadShedder } from "../src/load-shedding/load-shedder.ts";
import type { Permit } from "../src/load-shedding/request-queue.ts";

const timeLimitMs = 5000;
const stepMs = 10;

/** A clock that the test advances, letting promises settle after each step. */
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
  const logged: LogFields[] = [];
  const log = { warn: (_message: string, fields: LogFields) => void logged.push(fields) } as unknown as Logger;
  const loadShedder = createLoadShedder({ clock: time.clock, log, metrics: createSilentMetrics() }, timeLimitMs);
  const inFlight: { readonly turn: Permit; readonly bytes: number; readonly since: number }[] = [];
  const seen = { served: 0, rejected: 0, most: 0, slowest: 0, firstRejectionMs: Infinity };
  const send = (count: number, bytes = 1000): void => {
    const since = time.clock.now();
    for (let each = 0; each < count; each++) {
      loadShedder.enter(bytes).then((turn) => {
        inFlight.push({ turn, bytes, since: time.clock.now() });
        seen.most = Math.max(seen.most, inFlight.length);
      }, (error: Error) => {
        assert.equal(error.name, "ThrottlingException");
        seen.rejected++;
        seen.firstRejectionMs = Math.min(seen.firstRejectionMs, time.clock.now() - since);
      });
    }
  };
  /** The cluster serves `count` requests in each step, in arrival order. */
  const serve = (count: number) => (): void => {
    for (const { turn, since } of inFlight.splice(0, count)) {
      seen.served++;
      seen.slowest = Math.max(seen.slowest, time.clock.now() - since);
      turn.end();
    }
  };
  return { time, logged, seen, send, serve, inFlight };
}

test("a burst of a thousand requests is fully served by a cluster that manages 100 requests/s", async () => {
  const { time, seen, send, serve, logged } = setUp();
  send(1000);
  await time.advance(11_000, serve(1));
  assert.deepEqual([seen.served, seen.rejected], [1000, 0]);
  assert.ok(seen.slowest < 2000, `one was under way for ${seen.slowest} ms`);
  assert.ok(logged.length >= 1 && logged.length <= 3, "the log says so once in a while");
  assert.ok(Number(logged[0]?.["waiting"]) > 0);
});

test("requests beyond what can be served in time are rejected, and soon without waiting", async () => {
  const { time, seen, send, serve, logged } = setUp();
  for (let second = 0; second < 40; second++) {
    send(300);
    await time.advance(1000, serve(1));
  }
  assert.ok(seen.served >= 3900, `${seen.served} were answered: the line costs nothing`);
  assert.ok(seen.rejected > 5000);
  const loggedRejections = logged.reduce((sum, { rejected }) => sum + Number(rejected), 0);
  assert.ok(loggedRejections > 4000 && loggedRejections <= seen.rejected, `the log reports ${loggedRejections} of ${seen.rejected}`);
  const waits = logged.slice(2).map(({ waitMs }) => Number(waitMs));
  assert.ok(waits.length > 2 && waits.every((ms) => ms > 5000 && ms <= 15_000), `the log reports waits of ${waits} ms`);
  assert.ok(seen.firstRejectionMs <= stepMs, `the first refusal took ${seen.firstRejectionMs} ms`);
  assert.ok(seen.slowest < 2000, `one was under way for ${seen.slowest} ms`);
});

test("each round of slow responses lowers the concurrency limit by a quarter, down to sixteen", async () => {
  const { time, send, serve, inFlight } = setUp();
  for (const limit of [128, 96, 72, 54, 40, 30, 22, 17, 16, 16]) {
    send(limit + 1);
    await time.advance(stepMs);
    assert.equal(inFlight.length, limit);
    await time.advance(1000);
    serve(limit)();
    await time.advance(stepMs, serve(1));
    await time.advance(stepMs, serve(1));
  }
});

test("the initial limit for large requests is eight megabytes", async () => {
  const { time, send, inFlight } = setUp();
  send(12, 1 << 20);
  await time.advance(stepMs);
  assert.equal(inFlight.length, 8);
});

test("a fast cluster gets all requests that arrive", async () => {
  const { time, seen, send, serve } = setUp();
  for (let round = 0; round < 200; round++) {
    send(500);
    await time.advance(100, serve(50));
  }
  assert.equal(seen.rejected, 0);
  assert.ok(seen.most > 300, `only ${seen.most} were under way`);
});

test("requests that wait for a leader do not block others", async () => {
  const { time, seen, send, serve, inFlight } = setUp();
  send(128);
  await time.advance(stepMs);
  for (const { turn } of inFlight.splice(0)) turn.onRetry();
  send(100);
  await time.advance(1000, serve(100));
  assert.equal(seen.served, 100);
});

test("small requests do not wait for large ones, and large ones go one by one when that takes long", async () => {
  const { time, send, inFlight } = setUp();
  send(20, 10 << 20);
  await time.advance(stepMs);
  assert.equal(inFlight.length, 1, "whatever it weighs, one is let through");
  send(100);
  await time.advance(stepMs);
  assert.equal(inFlight.length, 101);
});

test("when the cluster does not respond, requests queue for 15 s, and those of 256 KB and more for 25 s", async () => {
  for (const [bytes, seconds] of [[262_143, 15], [262_144, 25]] as const) {
    const { time, seen, send } = setUp();
    send(200, bytes);
    await time.advance(seconds * 1000 - 100);
    assert.equal(seen.rejected, 0, `${bytes} bytes`);
    await time.advance(200);
    assert.ok(seen.rejected > 0, `${bytes} bytes`);
  }
});

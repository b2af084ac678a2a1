// Runs scripts on a manual clock, against a cluster that answers after 10 ms or never.
import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { marshall } from "@aws-sdk/util-dynamodb";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { scriptConfig } from "../src/script/real-isolation.ts";
import { findBug, scriptLimits } from "../src/script/script-errors.ts";
import { ScriptLog } from "../src/script/script-log.ts";
import { ScriptRunner, type ScriptModules } from "../src/script/script-runner.ts";
import type { LoadScript } from "../src/script/script-types.ts";

type Action = (call: (isAnswered?: boolean) => Promise<unknown>, number: number) => unknown;

const modulesOf = (script: Partial<LoadScript>): ScriptModules => ({
  copiedFiles: [],
  notes: [],
  importScript: async () => script,
  async startClient() {},
  beginLoad() {},
  findBug: async () => undefined,
});

/** The load lasts 100 ms, and has one action at a time by default. */
async function run(arrivals: number[], action: Action, pendingMax = 1) {
  const clock = new ManualClock();
  const log = new ScriptLog(clock);
  const bugs: string[] = [];
  const call = (isAnswered = true) =>
    new Promise((resolve) =>
      log.recording((_attempt, done) => {
        if (isAnswered) clock.after(10, () => done({ kind: "reply", status: 200, body: {} }));
        return () => {};
      })({ operation: "GetItem", input: {}, headers: {} }, resolve),
    );
  const runner = new ScriptRunner(
    {
      clock,
      log,
      random: createSeededRandom(1),
      config: scriptConfig,
      zones: ["az-1"],
      pendingMax,
      modules: modulesOf({
        arrivals: () => arrivals,
        default:
          () =>
          ({ number }) =>
            action(call, number),
      }),
      findUnpassedTest: () => undefined,
      onBug: ({ message }) => bugs.push(message),
    },
    { name: "script", perSecond: 0, script: { file: "a.mjs", path: "/a.mjs", params: {} } },
  );
  await runner.setUp();
  runner.start(100);
  for (const ms of [0, ...Array<number>(20).fill(5), scriptLimits.waitMsMax]) {
    clock.advance(ms);
    await setImmediate();
  }
  const { notes = [] } = await runner.audit();
  return { bugs, notes: notes.join(" "), successes: log.actions.map(({ hasSucceeded }) => hasSucceeded) };
}

test("only arrivals beyond the load are noted", async () => {
  assert.equal((await run([0, 50], (call) => call())).notes, "");
  assert.match((await run([0, 500], (call) => call())).notes, /ended before the script's arrivals/);
});

test("an action has the number of its arrival, also after an omitted one", async () => {
  const numbers: number[] = [];
  await run([0, 5, 50], (call, number) => call().then(() => numbers.push(number)));
  assert.deepEqual(numbers, [0, 2]);
});

test("an action that never ends has failed if it waits for the cluster, and is a bug otherwise", async () => {
  const { bugs, successes, notes } = await run([0, 50], (call, number) => call(number === 0));
  assert.deepEqual([bugs, successes], [[], [true, false]]);
  assert.match(notes, /no timeout by default/);
  assert.match(
    (await run([0], (call) => call().then(() => new Promise(() => {})))).bugs.join(),
    /did not end within 5 minutes/,
  );
});

test("an action and its values have the zone of their client, and the action's label", async () => {
  const clock = new ManualClock();
  const log = new ScriptLog(clock);
  const runner = new ScriptRunner(
    {
      clock,
      log,
      random: createSeededRandom(1),
      config: scriptConfig,
      zones: ["az-1", "az-2", "az-3"],
      pendingMax: 100,
      modules: modulesOf({
        arrivals: () => Array.from({ length: 30 }, (_, at) => at),
        default:
          ({ index }) =>
          ({ label, record }) => {
            record("client", index);
            label(`client ${index}`);
          },
      }),
      findUnpassedTest: () => undefined,
      onBug: ({ message }) => assert.fail(message),
    },
    { name: "script", perSecond: 0, script: { file: "a.mjs", path: "/a.mjs", params: {} } },
  );
  await runner.setUp();
  runner.start(100);
  for (let ms = 0; ms <= 100; ms++) {
    clock.advance(1);
    await setImmediate();
  }
  const expected = new Set(["client 0 az-1", "client 1 az-2", "client 2 az-3"]);
  assert.deepEqual(new Set(log.actions.map(({ label, zone }) => `${label} ${zone}`)), expected);
  assert.deepEqual(new Set(log.values.map(({ label, zone }) => `${label} ${zone}`)), expected);
  assert.ok(log.values.every(({ label, value }) => label === `client ${value}`));
});

test("calls that no action awaits are noted", async () => {
  assert.match((await run([0, 50], (call) => void call())).notes, /"await" may be missing/);
});

test("a queue that runs a call in the context of another action is noted, unless it binds the call", async () => {
  const notesWith = async (bind: (start: () => void) => () => void): Promise<string> => {
    const queue: (() => void)[] = [];
    const release = (): void => {
      queue.shift();
      queue[0]?.();
    };
    const action: Action = (call) =>
      new Promise((resolve) => {
        if (queue.push(bind(() => void call().then(resolve).then(release))) === 1) queue[0]?.();
      });
    return (await run([0, 5, 5], action, 3)).notes;
  };
  assert.match(await notesWith((start) => start), /by label or zone are unreliable.*AsyncResource\.bind/);
  assert.equal(await notesWith((start) => AsyncResource.bind(start)), "");
});

test("a call in the background beside an action that needs no call is not taken for a queue", async () => {
  const action: Action = (call, number) => number === 0 && call().then(() => void call());
  assert.equal((await run([0, 50], action)).notes, "");
});

test("a value that the document client rejects is a bug", () => {
  for (const value of [[undefined], new Date(0), NaN, 1e20, -1e20, new Set(), new Set([true])]) {
    assert.throws(
      () => marshall({ value }),
      (error) => findBug(error) === error,
    );
  }
});

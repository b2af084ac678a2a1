// Tests the properties that the catalog declares: their values, and that they agree with the rest of each entry.
import assert from "node:assert/strict";
import { test } from "node:test";
import { catalogEntries } from "../src/catalog.ts";
import { isNetworkFault, isReplicationFault, isResponseFault } from "../src/fault-names.ts";
import {
  delayMsOf,
  isAbruptOutage,
  isInstant,
  isOutage,
  keepsProcessDown,
  propertiesOf,
  stopsProcess,
  stopsRouters,
  terminatesProcess,
} from "../src/fault-properties.ts";

test("the properties of every fault agree with its parameters, its category and its default duration", () => {
  for (const entry of catalogEntries) {
    const { name: kind, affects, delays, outage, duration, category, defaultForMs, injectedBy, atLevel } = entry;
    const holds = (condition: boolean, what: string): void => assert.ok(condition, `${kind} ${what}`);
    holds((affects === "selected") === isResponseFault({ kind }), "selects requests if it changes responses");
    holds((affects === "global-tables") === isReplicationFault(kind), "affects global tables if it is between regions");
    holds((delays === "replication") === isReplicationFault(kind), "delays replication if it is between regions");
    holds(
      (delays === "network" || outage === "partition") === isNetworkFault(kind),
      "has two sides if it is on a link",
    );
    holds(delays !== "disk" || category === "Disks", "is a fault of disks if it delays one");
    holds(category !== "Processes" || outage !== null, "is an outage if it is a fault of processes");
    holds(delays !== null || affects === "selected" || atLevel === undefined, "delays something if it has a ramp");
    holds(duration !== "none" || (defaultForMs === 0 && injectedBy === "host-agent"), "is not delivered if instant");
    holds(duration !== "required" || defaultForMs !== 0, "lasts for some time if it needs a duration");
  }
});

test("each kind of outage gives the expected answers", () => {
  const asked = [isOutage, isAbruptOutage, stopsProcess, keepsProcessDown, terminatesProcess, stopsRouters, isInstant];
  const expected = [
    [{ kind: "kill" }, "yyyyyy-"],
    [{ kind: "pause" }, "yyyy-y-"],
    [{ kind: "stop" }, "y-yyyy-"],
    [{ kind: "restart" }, "y-y-yyy"],
    [{ kind: "cut" }, "yy-----"],
    [{ kind: "failed-sync" }, "yy-----"],
    [{ kind: "wipe" }, "yyyyy--"],
    [{ kind: "corrupt" }, "------y"],
    [{ kind: "corrupt", part: "value" }, "------y"],
    [{ kind: "corrupt", part: "log" }, "y-y-y-y"],
    [{ kind: "corrupt", part: "database" }, "y-y-y-y"],
    [{ kind: "shift" }, "-------"],
    [{ kind: "command" }, "-------"],
  ] as const;
  for (const [fault, answers] of expected) {
    assert.equal(asked.map((ask) => (ask(fault) ? "y" : "-")).join(""), answers, JSON.stringify(fault));
  }
});

test("a choice changes the properties of its kind", () => {
  const delaysOf = (kind: string, ...effects: readonly string[]) =>
    effects.map((effect) => ({ kind, effect })).map((fault) => propertiesOf(fault).delays);
  assert.deepEqual(delaysOf("responses", "late", "lost"), ["responses", null]);
  assert.deepEqual(delaysOf("endpoint", "trickle", "reset"), ["responses", null]);
});

test("only a fault that delays something has a delay", () => {
  const faults = [
    { kind: "delay", ms: 50, jitterMs: 5 },
    { kind: "replication-lag", ms: 50 },
    { kind: "clock-jump", ms: 50 },
    { kind: "loss" },
  ];
  assert.deepEqual(faults.map(delayMsOf), [55, 50, undefined, undefined]);
});

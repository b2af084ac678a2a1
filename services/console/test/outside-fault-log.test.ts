// Tests that the fault of each process ends when that process returns.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseMembers } from "@azimuth/operator/members.ts";
import { OutsideFaultLog } from "../src/outside/outside-fault-log.ts";

const members = parseMembers("node-2=az-2=node-2:2,node-5=az-2=node-5:2,router-2=az-2=router-2:2,node-3=az-3=node-3:2");

function setUp(down = members.slice(0, 3)) {
  const log = new OutsideFaultLog(members);
  for (const member of down) log.begin(member, "no-response", 1_000);
  const restart = (name: string, at: number): void => {
    log.noteRestart(name);
    log.end(name, at);
  };
  const seen = () =>
    log.faults.map(({ sentence, processes, since, ended, hasRestarted }) =>
      [sentence.replace(/ stopped .*/, ":"), ...processes, since, ended ?? "active", hasRestarted].join(" "),
    );
  return { log, restart, seen };
}

test("a zone whose processes return together has one fault", () => {
  const { restart, seen } = setUp();
  restart("router-2", 11_000);
  restart("node-2", 12_000);
  restart("node-5", 12_500);
  assert.deepEqual(seen(), ["az-2: node-2 node-5 router-2 1000 12500 true"]);
});

test("a zone's fault ends with its first processes, and one that stays down keeps a fault of its own", () => {
  const { log, restart, seen } = setUp();
  restart("router-2", 11_000);
  restart("node-5", 12_000);
  log.settle(15_000);
  const ofZone = "az-2: node-5 router-2 1000 12000 true";
  assert.deepEqual(seen(), [ofZone, "node-2: node-2 1000 active false"]);
  assert.deepEqual([log.causeOf("node-2"), log.causeOf("node-5")], ["no-response", undefined]);
  for (const member of members.slice(1, 3)) log.begin(member, "no-response", 100_000);
  for (const name of ["node-5", "router-2"]) log.end(name, 115_000);
  restart("node-2", 352_000);
  assert.deepEqual(seen(), [
    ofZone,
    "node-2: node-2 1000 352000 true",
    "node-5 and router-2: node-5 router-2 100000 115000 false",
  ]);
});

test("a process that was only paused does not share the restart of another", () => {
  const { log, restart, seen } = setUp(members.slice(0, 2));
  restart("node-2", 11_000);
  log.end("node-5", 11_500);
  assert.deepEqual(seen(), ["node-2: node-2 1000 11000 true", "node-5: node-5 1000 11500 false"]);
});

test("a process that fails again right after its return begins a new fault", () => {
  const { log, restart, seen } = setUp(members.slice(0, 2));
  restart("node-2", 2_000);
  log.begin(members[0]!, "no-response", 3_000);
  assert.deepEqual(seen(), [
    "node-2: node-2 1000 2000 true",
    "node-5: node-5 1000 active false",
    "node-2: node-2 3000 active false",
  ]);
});

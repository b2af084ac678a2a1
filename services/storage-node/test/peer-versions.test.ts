// Tests when a node considers a rolling upgrade to be over.
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolVersion } from "@azimuth/cluster/map/key-splits.ts";
import { createIndexSender, type IndexSenderDeps } from "../src/index-sender.ts";
import { PeerVersions, upgradeSettlesMs } from "../src/readiness/peer-versions.ts";

test("an earlier router delays splits within a key until it has been gone for a while", () => {
  let now = 0;
  const versions = new PeerVersions({ now: () => now });
  const seen = [versions.isUpgraded];
  for (const [router, version] of [
    ["one", protocolVersion],
    ["other", 0],
    ["one", protocolVersion],
  ] as const) {
    versions.notePing(router, version);
    seen.push(versions.isUpgraded);
  }
  assert.deepEqual(seen, [false, true, false, false]);
  now += upgradeSettlesMs;
  assert.deepEqual(
    [versions.isUpgraded, versions.isOutdated("one"), versions.isOutdated("other")],
    [true, false, true],
  );
  versions.notePing("other", protocolVersion);
  assert.equal(versions.isOutdated("other"), false);
});

test("index changes are packed only once the control plane requires a version that reads them", () => {
  const check = (...nodes: readonly object[]) => {
    const sent: object[] = [];
    const { mayPack } = createIndexSender({
      clock: { now: () => 0, defer: (run: () => void) => run() },
      controlClient: { send: (command: object) => sent.push(command) },
      routes: { nodes: () => nodes },
    } as unknown as IndexSenderDeps);
    return [mayPack!() || mayPack!(), sent.length];
  };
  const current = { protocol: protocolVersion };
  const required = { ...current, protocolMin: protocolVersion };
  assert.deepEqual(check(current, current), [false, 1]);
  assert.deepEqual(check(current, { retired: true, state: "down" }), [false, 1]);
  assert.deepEqual(check(current, { protocol: 1 }), [false, 0]);
  assert.deepEqual(check(current, {}), [false, 0]);
  assert.deepEqual(check(current, { ...current, state: "down" }), [false, 0]);
  assert.deepEqual(check(required, { ...required, state: "down" }), [true, 0]);
  assert.deepEqual(check(required, { ...required, protocol: 1 }), [false, 0]);
});

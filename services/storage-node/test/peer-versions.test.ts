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

test("index changes are packed only when every node that may return can read them", () => {
  const mayPack = (...nodes: readonly object[]) =>
    createIndexSender({ routes: { nodes: () => nodes } } as unknown as IndexSenderDeps).mayPack?.();
  const current = { protocol: protocolVersion };
  assert.deepEqual(
    [
      mayPack(current, current),
      mayPack(current, { protocol: 1 }),
      mayPack(current, {}),
      mayPack(current, { retired: true }),
    ],
    [true, false, false, true],
  );
});

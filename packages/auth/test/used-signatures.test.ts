// The memory of signatures: what is let in twice, and what forgetting does.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { type SignatureUse, UsedSignatures } from "../src/used-signatures.ts";

const start = 1_800_000_000_000;

/** Times are milliseconds since the router's start. */
function createRouter(signaturesMax?: number) {
  const used = new UsedSignatures(signaturesMax);
  return (name: string, signedAt: number, now: number, more: Partial<SignatureUse> & { aheadMs?: number; pausedMs?: number } = {}) => {
    const { aheadMs = 0, pausedMs = 0 } = more;
    const use = { signature: hash("sha256", name, "hex"), signedAt: start + signedAt, remote: "192.0.2.1", attempt: undefined, ...more };
    return used.use(use, { wallNow: start + now + aheadMs, startedAt: start + aheadMs, awakeNow: now - pausedMs }).kind;
  };
}

test("a signature is let in once; soon after that its client may sign again, and later it is told that it is used", () => {
  const use = createRouter();
  assert.deepEqual([use("a", 1000, 1200), use("b", 1000, 1200)], ["new", "new"]);
  const repeats = [1201, 3200, 3201, 301_000, 301_001].map((now) => use("a", 1000, now));
  assert.deepEqual(repeats, ["sign-again", "sign-again", "used", "used", "expired"]);
});

test("a twin has the first one's address, a name of its own, and comes within two seconds in which the router ran", () => {
  const use = createRouter();
  assert.equal(use("a", 1000, 1000, { attempt: "1" }), "new");
  assert.equal(use("a", 1000, 1100, { attempt: "2" }), "new");
  for (const more of [{ attempt: "1" }, { attempt: "2" }, {}, { attempt: "3", remote: "192.0.2.2" }]) {
    assert.equal(use("a", 1000, 1200, more), "sign-again");
  }
  assert.equal(use("a", 1000, 9000, { attempt: "3", pausedMs: 6000 }), "new");
  assert.equal(use("a", 1000, 9001, { attempt: "4", pausedMs: 6000 }), "used");
  assert.deepEqual([use("b", 9000, 9000), use("b", 9000, 9000, { attempt: "1" })], ["new", "sign-again"]);
});

test("what was signed before the start may have been used before it", () => {
  const use = createRouter();
  assert.deepEqual([use("a", -1000, 100), use("a", -1000, 4000), use("b", 0, 4000)], ["sign-again", "expired", "new"]);
});

test("a full memory forgets its oldest second, but no fresh one", () => {
  const use = createRouter(3);
  assert.deepEqual([use("a", 1000, 1000), use("b", 1000, 1000), use("c", 2000, 2000)], ["new", "new", "new"]);
  assert.deepEqual([use("d", 5000, 5999), use("d", 6000, 6000)], ["sign-again", "new"]);
  assert.deepEqual([use("a", 1000, 6000), use("c", 2000, 6000), use("e", 2000, 6000)], ["expired", "used", "new"]);
});

test("after its clock was an hour ahead, a router lets new requests in again", () => {
  const [use, aheadMs] = [createRouter(), 3_600_000];
  assert.equal(use("a", aheadMs + 1000, 1000, { aheadMs }), "new");
  assert.equal(use("b", aheadMs + 400_000, 400_000, { aheadMs }), "new");
  assert.deepEqual([use("c", 401_000, 401_500), use("d", 402_000, 402_500)], ["sign-again", "new"]);
});

test("whatever it has forgotten, no signature is let in twice", () => {
  const random = createSeededRandom("used signatures");
  const use = createRouter(200);
  const sent: { name: string; signedAt: number; uses: number }[] = [];
  const kinds = new Set<string>();
  for (let step = 0, now = 0; step < 20_000; step++, now += random.chance(0.01) ? random.integer(20_000) : 20) {
    const isNew = sent.length === 0 || random.chance(0.5);
    if (isNew) sent.push({ name: `${step}`, signedAt: 1000 * (Math.floor(now / 1000) + random.between(-3, 3)), uses: 0 });
    const request = sent.at(isNew ? -1 : -1 - random.integer(Math.min(400, sent.length)))!;
    const kind = use(request.name, request.signedAt, now);
    kinds.add(kind);
    if (kind === "new") assert.equal(++request.uses, 1, `step ${step}`);
  }
  assert.equal(kinds.size, 4);
  assert.ok(sent.filter(({ uses }) => uses === 1).length > sent.length / 2);
});

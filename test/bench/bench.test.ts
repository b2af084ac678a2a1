import assert from "node:assert/strict";
import { test } from "node:test";
import { SigningKeys } from "@azimuth/auth/signing-keys.ts";
import { verifyRequest } from "@azimuth/auth/verify-request.ts";
import { linesOfStarts } from "./paired-cost.ts";
import { profileTable, sumProfile } from "./profile-summary.ts";
import { medianInterval } from "./record-cost.ts";
import { compare, median } from "./report.ts";
import { createSigner } from "./sign.ts";

test("the load generator's signature is one that the router accepts", () => {
  const body = Buffer.from('{"TableName":"bench"}');
  const sign = createSigner({ accessKeyId: "AKIDEXAMPLE", secretAccessKey: "secret", region: "eu-west-1" });
  const { date, authorization } = sign("127.0.0.1:8000", "GetItem", body);
  const target = "DynamoDB_20120810.GetItem";
  const headers = { host: "127.0.0.1:8000", "x-amz-date": date, "x-amz-target": target, authorization };
  const verify = (secret: string) => verifyRequest(
    { method: "POST", path: "/", query: "", headers, body },
    { now: Date.now(), findSecret: () => secret, keys: new SigningKeys() },
  );
  assert.partialDeepStrictEqual(verify("secret"), { kind: "ok", accessKeyId: "AKIDEXAMPLE", region: "eu-west-1" });
  assert.equal(verify("another").kind, "refused");
});

test("a profile's samples count for the innermost frame that belongs to an area, and idle time for none", () => {
  const frame = (functionName: string, url = "") => ({ functionName, url, lineNumber: 0 });
  const sum = sumProfile({
    nodes: [
      { id: 1, callFrame: frame("(root)"), children: [2, 5] },
      { id: 2, callFrame: frame("step", "file:///a/packages/raft/src/raft.ts"), children: [3, 4] },
      { id: 3, callFrame: frame("constructor", "node:internal/buffer") },
      { id: 4, callFrame: frame("append", "file:///a/packages/storage/src/log-group.ts") },
      { id: 5, callFrame: frame("(idle)") },
    ],
    samples: [2, 3, 4, 5],
    timeDeltas: [100, 20, 3, 5000],
  });
  assert.deepEqual([...sum.byArea], [["Raft", 120], ["log", 3]]);
  assert.equal(sum.busyMicroseconds, 123);
  assert.match(profileTable(new Map([["node-1", sum]]), 10, 1), /^Raft +12\.0 +12\.0$/m);
});

test("the median of an even number of rounds lies between the middle two", () => {
  assert.equal(median([9, 1, 4]), 4);
  assert.equal(median([9, 1, 4, 2]), 3);
});

test("the interval of a median grows with what the values differ by, and shrinks with their number", () => {
  const upTo = (count: number) => Array.from({ length: count }, (_, each) => (each * 7) % count);
  // 95% of the binomial distribution of 100 tosses are between 40 and 60.
  assert.deepEqual(medianInterval(upTo(100)), [40, 59]);
  assert.deepEqual(medianInterval([3, 1, 2]), [1, 3]);
  assert.deepEqual(medianInterval([5]), [5, 5]);
});

test("the cost of a setting is the mean of its starts with Student's interval, operation by operation", () => {
  const gets = Array.from({ length: 16 }, (_, start) => ["get", 90, start % 2 === 0 ? 0.9 : 1.1] as const);
  const starts = [["put", 200, 1.2], ...gets, ["put", 180, 0.99], ["put", 190, 1.05]] as const;
  assert.deepEqual(linesOfStarts(starts.map(([what, without, overall]) => ({ what, without, overall, ratios: [] }))), [
    "put, 3 starts: 190 µs of CPU without; it adds 8.0% in the mean (95% between -18.9% and 34.9%), in single starts from -1.0% to 20.0%",
    "get, 16 starts: 90 µs of CPU without; it adds 0.0% in the mean (95% between -5.5% and 5.5%), in single starts from -10.0% to 10.0%",
  ]);
});

test("a difference between two systems is noise unless all rounds agree on it", () => {
  assert.deepEqual(compare([80, 180, 70], [100, 200, 100]), ["0.80", "0.70–0.90"]);
  assert.deepEqual(compare([80, 220, 70], [100, 200, 100]), ["0.80", "0.70–1.10", "noise"]);
  assert.equal(compare([80], [100]).at(-1), "noise");
});

// How the console counts the application's requests, second by second.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { consoleAgent } from "@azimuth/operator/request-record.ts";
import type { IncidentRecord } from "../src/incident/incident-record.ts";
import { recentAttempts } from "../src/incident/incident-view.ts";
import { secondsShown, TrafficLine } from "../src/traffic-line.ts";

function request(number: number, ended: number, more: Partial<RequestRecord> = {}): RequestRecord {
  return {
    number,
    requestId: String(number),
    invocation: `call-${number}`,
    attempt: 1,
    client: "app",
    operation: "GetItem",
    tables: ["Orders"],
    keys: [],
    began: ended - 10,
    ended,
    status: 200,
    error: null,
    replicas: "",
    hindrances: 0,
    disturbance: null,
    ...more,
  };
}

const records = (run: string, now: number, ...requests: readonly RequestRecord[]) =>
  ({ router: "router-1", run, detail: "outline", now, missed: 0, requests }) as const;

test("a failed attempt counts as failed when no other follows for seconds, and as retried once one does", () => {
  const line = new TrafficLine();
  line.take(
    records("a", 10_000, request(1, 9_100), request(2, 9_200, { status: 500, error: "InternalServerError" })),
    10_000,
  );
  assert.deepEqual(line.sum(9_000, 9_999), { answered: 1, failed: 0, retries: 0, longestMs: 10 });
  line.take(records("a", 14_300), 14_300);
  assert.deepEqual(line.sum(9_000, 9_999), { answered: 1, failed: 1, retries: 0, longestMs: 10 });
  line.take(records("a", 14_400, request(3, 10_190, { invocation: "call-2", attempt: 2 })), 14_400);
  assert.deepEqual(line.sum(9_000, 9_999), { answered: 1, failed: 0, retries: 1, longestMs: 10 });
  assert.deepEqual(line.sum(10_000, 10_999), { answered: 1, failed: 0, retries: 0, longestMs: 1_000 });
  const seconds = line.seconds(11_000);
  assert.equal(seconds.length, secondsShown);
  assert.deepEqual(
    seconds.slice(-2).map(({ from, answered, retries }) => [from, answered, retries]),
    [
      [9_000, 1, 1],
      [10_000, 1, 0],
    ],
  );
});

test("client errors count as responses, and requests of the console and the checker are not counted", () => {
  const line = new TrafficLine();
  const refused = { status: 400, error: "ConditionalCheckFailedException" };
  line.take(
    records(
      "a",
      5_000,
      request(1, 4_000, refused),
      request(2, 4_000, { client: consoleAgent }),
      request(3, 4_000, { client: "AKIA 127.0.0.1 azimuth-drill judge" }),
    ),
    5_000,
  );
  assert.deepEqual(line.sum(4_000, 4_999), { answered: 1, failed: 0, retries: 0, longestMs: 10 });
});

test("an injected denial counts as failed at once", () => {
  const line = new TrafficLine();
  const denied = { status: 400, error: "AccessDeniedException", disturbance: "AccessDeniedException" };
  line.take(records("a", 5_000, request(1, 4_000, denied)), 5_000);
  assert.deepEqual(line.sum(4_000, 4_999), { answered: 0, failed: 1, retries: 0, longestMs: 10 });
});

test("a restarted router is read from its first request, and its clock offset is corrected", () => {
  const line = new TrafficLine();
  line.take(records("a", 5_000, request(70, 4_000)), 5_000);
  assert.equal(line.after["router-1"], 70);
  line.take(records("b", 6_000, request(71, 5_500)), 6_000);
  assert.equal(line.after["router-1"], 0);
  line.take(records("b", 66_000, request(1, 65_500)), 6_000);
  assert.equal(line.after["router-1"], 1);
  assert.equal(line.sum(5_000, 5_999).answered, 1);
});

test("a slow response does not distort the router's clock offset", () => {
  const line = new TrafficLine();
  line.take(records("a", 10_000, request(1, 9_900)), 11_000, 9_990);
  assert.equal(line.sum(9_000, 9_999).answered, 1);
});

test("the seconds with requests are kept for an hour, with their percentiles", () => {
  const line = new TrafficLine();
  const successes = [
    { userAgent: "app", agesMs: [900, 800, 700], durationsUs: [1_000, 2_000, 9_000] },
    { userAgent: consoleAgent, agesMs: [900], durationsUs: [50_000] },
  ];
  line.take({ ...records("a", 10_000), successes, last: 4 }, 10_000);
  assert.equal(line.after["router-1"], 4);
  line.take(records("a", 3_609_000), 3_609_000);
  assert.deepEqual(line.history(0, 3_609_000), [
    { from: 9_000, answered: 3, failed: 0, retries: 0, medianMs: 2, p99Ms: 9, longestMs: 9 },
  ]);
  line.take(records("a", 3_611_000), 3_611_000);
  assert.deepEqual(line.history(0, 3_611_000), []);
});

test("an attempt whose retry another router has served is not a failed call, in whichever order they are read", () => {
  const line = new TrafficLine();
  line.take(
    { ...records("b", 10_000, request(1, 9_300, { invocation: "call-2", attempt: 2 })), router: "router-2" },
    10_000,
  );
  line.take(records("a", 10_000, request(2, 9_200, { status: 500, error: "InternalServerError" })), 10_000);
  line.take(records("a", 20_000), 20_000);
  assert.deepEqual(line.sum(9_000, 9_999), { answered: 1, failed: 0, retries: 1, longestMs: 10 });
});

test("failures in bursts count without a gap, and the header has the same counts as the panel of an incident", () => {
  const line = new TrafficLine();
  const record = { seconds: [] } as unknown as IncidentRecord;
  let shown = "";
  for (let second = 0; second < 30; second++) {
    const [from, failed] = [second * 1_000, Number([2, 8, 17].includes(second))];
    line.take(
      records("a", from, request(second + 1, from, failed ? { status: 400, error: "ThrottlingException" } : {})),
      from,
    );
    record.seconds.push({ from, attempts: 1, failed, totalMs: 10 });
    for (const now of [from, from + 999]) {
      const [header, panel] = [line.recent(now), recentAttempts(record, now)];
      assert.deepEqual([header.succeeded, header.failed], [panel.succeeded, panel.failed]);
    }
    shown += line.recent(from).failed;
  }
  assert.equal(shown, "001111112222111112111111111000");
  assert.deepEqual(line.recent(29_000, { succeeded: 10, failed: 2 }), {
    succeeded: 10,
    failed: 2,
    hasJustSucceeded: true,
    error: "an error or no response",
  });
  assert.deepEqual([line.recent(32_000).succeeded, line.recent(32_000).hasJustSucceeded], [7, false]);
});

test("requests for single items count as slow if many are for several seconds, unlike scans or a failover", () => {
  const slowItems = (isSingleItem: boolean, slowAgesMs: number[], fast: number) => {
    const line = new TrafficLine();
    const agesMs = [...slowAgesMs, ...Array<number>(fast).fill(100)];
    const durationsUs = agesMs.map((_, position) => (position < slowAgesMs.length ? 800_000 : 5_000));
    line.take(
      { ...records("a", 10_000), successes: [{ userAgent: "app", isSingleItem, agesMs, durationsUs }] },
      10_000,
    );
    return line.recent(10_000).slowItems;
  };
  assert.deepEqual(slowItems(true, [500, 2_500, 4_500], 17), { all: 20, slow: 3 });
  assert.equal(slowItems(false, [500, 2_500, 4_500], 17), undefined);
  assert.equal(slowItems(true, [500, 2_500, 4_500], 97), undefined);
  assert.equal(slowItems(true, [900, 950, 1_050, 1_100], 16), undefined);
});

test("the recent failures are named by all of their errors, and a load's recorded call is not counted again", () => {
  const line = new TrafficLine();
  const failures = [
    request(1, -5_000, { status: 500, error: "InternalServerError" }),
    request(2, 4_000, { status: 400, error: "ThrottlingException" }),
    request(3, 5_000, { status: 0 }),
  ];
  line.take(records("a", 5_000, ...failures), 5_000);
  assert.deepEqual(line.recent(5_000), {
    succeeded: 0,
    failed: 2,
    hasJustSucceeded: false,
    error: "ThrottlingException or no response",
  });
  for (const number of [3, 4]) line.takeUnanswered({ ...request(number, 5_000), attempts: [] });
  line.take(records("a", 20_000), 20_000);
  assert.equal(line.sum(5_000, 5_999).failed, 2);
});

test("the sum of a period omits the calls that succeeded before or after it in the same second", () => {
  const line = new TrafficLine();
  const successes = [{ userAgent: "app", agesMs: [700], durationsUs: [1_000] }];
  line.take({ ...records("a", 10_000, request(1, 9_100), request(2, 9_499)), successes }, 10_000);
  assert.deepEqual(line.sum(9_500, 12_500), { answered: 0, failed: 0, retries: 0, longestMs: null });
  line.take(records("a", 11_000, request(3, 9_500), request(4, 10_100)), 11_000);
  assert.equal(line.sum(9_500, 12_500).answered, 2);
  assert.equal(line.sum(9_500, 10_099).answered, 1);
});

test("the calls with which a load prepares and checks its data are not counted", () => {
  const line = new TrafficLine();
  const clients = ["azimuth-drill shop-auditor", "azimuth-drill shop-1", "tax-auditor"];
  line.take(records("a", 10_000, ...clients.map((client, at) => request(at + 1, 9_100, { client }))), 10_000);
  assert.equal(line.sum(9_000, 9_999).answered, 2);
});

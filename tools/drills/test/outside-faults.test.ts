// Tests the verdict of a drill during which hosts go down without an injected fault. The cluster is a mock on a manual
// clock. Its application increments a value every 100 ms, through two routers in turn, and reads it back.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { Drill } from "../src/spec/drill.ts";
import type { DrillDeps } from "../src/run/drill-deps.ts";
import { verdictText } from "../src/report/report-text.ts";
import { startDrill, type DrillOptions } from "../src/run/timed/run-drill.ts";
import { key, request, start } from "./fixtures.ts";

interface Scenario {
  /** The processes that are down in this period, in milliseconds since the start. */
  readonly down: readonly string[];
  /** Whether they are killed, and not shut down. */
  readonly isKilled?: boolean;
  readonly from: number;
  readonly to: number;
  readonly failsAt?: (ms: number) => boolean;
  /** Whether the application sends everything to the routers that are down, until they are back. */
  readonly isStuck?: boolean;
  /** Whether the other router serves the requests of one that is down, which otherwise keeps serving unseen. */
  readonly failsOver?: boolean;
  /** The attempts that the application's SDK makes at most. */
  readonly attemptsMax?: number;
  /** The period in which the endpoint is down too. */
  readonly endpointDown?: readonly [from: number, to: number];
  /** What the routers record for a failed request, instead of a 500. */
  readonly failure?: Pick<RequestRecord, "status" | "error">;
  readonly drill?: Partial<Drill>;
  readonly options?: DrillOptions;
}

const table = {
  Table: {
    TableName: "Things",
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
  },
  TimeToLiveDescription: {},
};

/** Returns the application's nth request. router-2 gets the writes, and router-1 the reads. */
function requestOf(number: number, failsAt: (ms: number) => boolean): RequestRecord {
  const ms = number * 100 - 10;
  const Item = { ...key().Key, n: { N: String(number - (number % 2)) } };
  const failure = failsAt(ms) ? { status: 500, error: "InternalServerError" } : {};
  const record =
    number % 2 === 0
      ? request(ms, "PutItem", { TableName: "Things", Item }, failure)
      : { ...request(ms, "GetItem", { ...key(), ConsistentRead: true }, failure), output: JSON.stringify({ Item }) };
  return { ...record, number };
}

async function run(scenario: Scenario) {
  const { down, from, to, failsAt = () => false, isStuck = false, endpointDown, drill, options } = scenario;
  const { failsOver = false, attemptsMax = 3 } = scenario;
  const clock = new ManualClock();
  const isDown = (name: string, ms: number): boolean => down.includes(name) && ms >= from && ms < to;
  const [closed, opened] = endpointDown ?? [Infinity, Infinity];
  const deps: DrillDeps = {
    clock,
    random: createRealRandom(),
    runCommand: undefined,
    fetchJson: async () => ({ kind: "reply", status: 200, body: table }),
    service: {
      endpoint: "http://cluster",
      region: "us-east-1",
      credentials: { accessKeyId: "a", secretAccessKey: "b" },
    },
    inject: async ({ forMs: _for, ...fault }) => ({
      hasBegun: true,
      faults: [{ id: "x", fault, processes: ["node-2"], since: 0, until: null }],
      problems: [],
    }),
    heal: async () => [],
    listFaults: async () => [],
    listEndedFaults: async () => [],
    keepRequests: async () => [],
    regions: {
      layout: async () => ({ regions: [], routers: ["router-1", "router-2"] }),
      readArrivals: async () => [],
      readBacklogs: async () => [],
    },
    // The console's clock is an hour ahead.
    async listOutsideFaults() {
      const [zero, hasRestarted] = [clock.wallNow() - clock.now() + 3_600_000, clock.now() >= to];
      const fault = {
        id: "1",
        cause: scenario.isKilled ? "no-response" : "shutdown",
        processes: down,
        sentence: `${down.join()} was shut down (not injected)`,
      } as const;
      const faults = [{ ...fault, since: zero + from, ended: hasRestarted ? zero + to : null, hasRestarted }];
      const ofEndpoint = {
        id: "2",
        cause: "endpoint",
        processes: [],
        sentence: "The endpoint stopped responding",
        hasRestarted: false,
        since: zero + closed,
        ended: clock.now() < opened ? null : zero + opened,
      } as const;
      return {
        now: zero + clock.now(),
        faults: [...faults, ofEndpoint].filter(({ since }) => since <= zero + clock.now()),
      };
    },
    readRequests: async (after) =>
      ["router-2", "router-1"].flatMap((router, parity) => {
        if (isDown(router, clock.now())) return [];
        const isNew = down.includes(router) && clock.now() >= to;
        const requests = Array.from({ length: Math.floor(clock.now() / 100) }, (_, at) => at + 1)
          .filter((number) => number % 2 === parity || (failsOver && number * 100 > from && number * 100 <= to))
          .filter((number) => number > (after[router] ?? 0) && (!isNew || number * 100 > to))
          .filter((number) => !isStuck || number * 100 < from || number * 100 > to)
          .filter((number) => number * 100 < closed || number * 100 > opened)
          .map((number) => ({ ...requestOf(number, failsAt), attemptsMax }))
          .map((record) => (record.status === 500 ? { ...record, ...scenario.failure } : record));
        return [{ router, run: isNew ? "2" : "1", detail: "full", now: start + clock.now(), missed: 0, requests }];
      }),
  };
  const running = startDrill(
    deps,
    {
      name: "test",
      description: "",
      load: undefined,
      steadyMs: 2_000,
      steps: [],
      recoveryMs: 6_000,
      assertions: [
        { kind: "errors", percentMax: 0 },
        { kind: "recovery", msMax: 3_000 },
      ],
      ...drill,
    },
    options,
  );
  let isOver = false;
  void running.verdict.then(() => (isOver = true));
  while (!isOver) {
    await turn();
    clock.advance(100);
  }
  const verdict = await running.verdict;
  return {
    ...verdict,
    text: verdictText(verdict, { colour: false }),
    results: verdict.assertions.map(({ result }) => result),
  };
}

test("an outside fault gets its errors and its recovery time, for which the drill is extended", async () => {
  const failsAt = (ms: number) => ms > 11_000 && ms < 13_000;
  const { faults, times, results, text } = await run({ down: ["node-2"], from: 7_000, to: 12_000, failsAt });
  const { recoveryMs, outageMs, ...effects } = faults[0]?.outside ?? assert.fail();
  assert.deepEqual(effects, { cause: "shutdown", hasEnded: true, hasRestarted: true, failed: 10, retried: 0 });
  assert.ok(Math.abs((recoveryMs ?? 0) - 1_000) < 50 && outageMs === 1_905, `${recoveryMs} ${outageMs}`);
  assert.deepEqual(
    [times.faultsBegan - start, times.faultsEnded - start, results],
    [7_000, 12_000, ["failed", "passed"]],
  );
  assert.match(
    text,
    /node-2 was shut down \(not injected\): ended with a restart after 5 s; \d+ requests were exposed to it; 10 calls failed/,
  );
});

test("connections that close while nodes are down are no timeouts, because a load balancer may close them", async () => {
  const failure = { status: 0, error: "ClientDisconnected" };
  const timeoutsAt = async (at: number) => {
    const failsAt = (ms: number) => ms > at && ms < at + 200;
    const { resilience } = await run({ down: ["node-2", "node-3"], from: 3_000, to: 5_000, failsAt, failure });
    return resilience.timedOut?.requests ?? 0;
  };
  assert.deepEqual([await timeoutsAt(4_000), await timeoutsAt(7_000)], [0, 2]);
});

test("the writes of a router that never returns make no read look wrong, and the verdict says what is missing", async () => {
  const { guarantees, notes, assertions, why } = await run({ down: ["router-2"], from: 3_000, to: Infinity });
  assert.deepEqual(
    guarantees.map(({ result }) => result),
    ["held"],
  );
  assert.match(
    notes.join(),
    /router-2 vanished with its unread request log\. .* after the start to the end are not counted/,
  );
  assert.match(assertions[0]?.actual ?? "", /^0% of the recorded calls; some to router-2 are unknown/);
  assert.match(why ?? "", /"router-2 was shut down \(not injected\)" has not ended/);
});

test("errors are untested if all routers were gone, or if a vanished router may have served a retry", async () => {
  assert.equal((await run({ down: ["router-1", "router-2"], from: 3_000, to: 7_000 })).results[0], "untested");
  const failsAt = (ms: number) => ms === 2_890;
  assert.deepEqual((await run({ down: ["router-2"], from: 3_000, to: 7_000, failsAt })).results, [
    "untested",
    "passed",
  ]);
  assert.deepEqual((await run({ down: ["node-2"], from: 3_000, to: 7_000, failsAt })).results, ["failed", "passed"]);
});

test("traffic that seems to stop with the last router is not held against the application", async () => {
  const drill = { assertions: [{ kind: "outage", msMax: 1_000 }] } as const;
  assert.deepEqual((await run({ down: ["router-1", "router-2"], from: 3_000, to: Infinity, drill })).results, [
    "untested",
  ]);
});

test("an outage is untested if all calls may have waited for a vanished router", async () => {
  const scenario = {
    down: ["router-2"],
    from: 3_000,
    to: 7_000,
    drill: { assertions: [{ kind: "outage", msMax: 2_000 }] },
  } as const;
  assert.deepEqual((await run(scenario)).results, ["passed"]);
  const { results, notes } = await run({ ...scenario, isStuck: true });
  assert.deepEqual(results, ["untested"]);
  assert.match(notes.join(), /For 4(\.\d)? s no successful call was recorded/);
});

test("an observation without a fault has no verdict, and an earlier fault is not in it", async () => {
  const { faults, why } = await run({ down: ["node-2"], from: -9_000, to: -5_000 });
  assert.deepEqual([faults, why], [[], "No fault occurred while requests arrived."]);
});

test("the verdict says that a restarted agent has forgotten an injected fault", async () => {
  const steps = [{ atMs: 0, fault: { kind: "cut", target: "az-2", forMs: 8_000 } }] as const;
  const { notes, outcome } = await run({ down: ["node-2"], from: 4_000, to: 6_000, drill: { steps } });
  assert.equal(outcome, "none");
  assert.match(notes.join(), /The fault "az-2 is cut off .*" ended early on node-2, whose host agent restarted/);
});

test("the loss of a router passes, with the calls of the other routers checked, and says what was not seen", async () => {
  const { outcome, guarantees, notes, text } = await run({
    down: ["router-2"],
    from: 3_000,
    to: 13_000,
    failsOver: true,
  });
  assert.deepEqual([outcome, guarantees[0]?.result], ["passed", "held"], text);
  assert.match(
    notes.join(),
    /sent to it from 2\.\d s to 4\.\d s after .* served nothing from then until its restart, 13 s/,
  );
});

test("errors are untested after the loss of a router if the application does not retry", async () => {
  const { assertions } = await run({ down: ["router-2"], from: 3_000, to: 13_000, failsOver: true, attemptsMax: 1 });
  assert.deepEqual(
    [assertions[0]?.result, assertions[0]?.actual],
    ["untested", "calls to router-2 may have failed unseen, as the client does not retry"],
  );
});

test("errors are untested after a router is killed if no retry shows that the calls outlasted that", async () => {
  const { assertions } = await run({ down: ["router-2"], isKilled: true, from: 3_000, to: 13_000, failsOver: true });
  assert.deepEqual(
    [assertions[0]?.result, assertions[0]?.actual],
    ["untested", "calls to router-2 may have failed unseen, as a call that the client abandons leaves no record"],
  );
});

test("a fault period whose calls were mostly unchecked gives no verdict", async () => {
  const { results, outcome, why } = await run({ down: ["router-2"], from: 3_000, to: 5_500, failsOver: true });
  assert.deepEqual([results, outcome], [["passed", "passed"], "none"]);
  assert.match(why ?? "", /^Untested: only \d+ of the \d\d calls during the faults were checked/);
});

test("a dead endpoint gets its own outage, and the calls that no router saw do not pass as successes", async () => {
  const { faults, stats, results, text } = await run({
    down: ["node-2"],
    from: 3_000,
    to: 6_000,
    endpointDown: [5_000, 15_000],
  });
  assert.deepEqual(
    faults.map(({ outside }) => Math.round(outside!.outageMs / 1_000)),
    [0, 10],
  );
  assert.deepEqual(
    [faults[0]?.outside?.recoveryMs, Math.round(stats.outages[0]!.ms / 1_000), results[0]],
    [null, 10, "untested"],
  );
  assert.match(text, /The endpoint stopped responding: outage of 10 s, in which no call reached a router/);
});

test("the progress counts from the same start as the report", async () => {
  const starts = new Map<string, number | undefined>();
  const watch: DrillOptions["watch"] = ({ event }, began) => event.kind === "phase" && starts.set(event.phase, began);
  const { times } = await run({ down: ["node-1"], from: 3_000, to: 6_000, options: { watch } });
  assert.deepEqual([...starts][0], ["preparing", undefined]);
  assert.deepEqual([starts.get("steady"), starts.get("judging")], [times.began, times.began]);
});

test("an outage of writes is reported although reads succeed, and not again if they fail too", async () => {
  const fault = { down: ["node-1"], from: 3_000, to: 6_000 };
  const isDuring = (ms: number): boolean => ms >= fault.from && ms < fault.to;
  const ofWrites = await run({ ...fault, failsAt: (ms) => isDuring(ms) && (ms + 10) % 200 === 0 });
  assert.deepEqual([ofWrites.stats.outages[0]?.ms, ofWrites.stats.writeOutages?.map(({ ms }) => ms)], [2_805, [2_805]]);
  assert.match(ofWrites.text, /Writes to the table Things failed for 2\.8 s, 3\.2 s after the start\./);
  assert.equal((await run({ ...fault, failsAt: isDuring })).stats.writeOutages, undefined);
});

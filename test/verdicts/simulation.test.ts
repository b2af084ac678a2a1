// The verdict matrix for `azimuth simulate`: every kind of assertion, and a bound on every measure. The damage is
// planted in the records of three simulated runs. simulation-runs.test.ts has the cases that need a run of their own.
import assert from "node:assert/strict";
import { test } from "node:test";
import { planExperiment } from "@azimuth/experiments/plan/plan-experiment.ts";
import { judgeRun } from "@azimuth/experiments/run/judge-run.ts";
import { capacityMeasureNames, measureNames } from "@azimuth/runs/measures/all-measures.ts";
import { scriptMeasureNames } from "@azimuth/runs/measures/script-measures.ts";
import { drillOf, plan } from "../../tools/experiments/test/simulate.ts";
import { testRow, testWay, type Entry, type Refused } from "./matrix.ts";
import { capacityRows } from "./simulation-capacity-rows.ts";
import * as cluster from "./simulation-cluster-rows.ts";
import { faulty, rowOf, type Row } from "./simulation-damage.ts";
import { guarantees } from "./simulation-guarantees.ts";
import * as requests from "./simulation-request-rows.ts";

function refused(planFile: () => unknown): Refused {
  return {
    reason: "it needs a real cluster",
    isRefused() {
      assert.throws(planFile, /needs a real cluster|needs? a "?service/);
      return true;
    },
  };
}

const refusing = (assertion: string): Refused => refused(() => plan(`${faulty.text}assertions: [{ ${assertion} }]`));

testWay("simulation", {
  errors: rowOf("errors: 1%", requests.failures("run", 1)),
  latency: rowOf("latency: p99 400ms", requests.latency("run", 99)),
  outage: rowOf("outage: 1s", requests.outage("run")),
  recovery: rowOf("recovery: 1s", requests.lastingSlowness),
  amplification: rowOf("amplification: 1.5", requests.retries("faults")),
  timeout: rowOf("timeout: 1s", requests.longWaits),
  backlog: rowOf("backlog: 1s", requests.flood),
  findings: rowOf("findings: 0", requests.appliedTwice),
  warnings: rowOf("warnings: 0", requests.ignoredPages),
  measure: rowOf("failedPercent: { min: 0%, max: 1% }", requests.failures("run", 1)),
  guarantees,
  discarded: refusing("discarded: 0"),
  replicationLag: refusing("replicationLag: 1s"),
  alarm: refusing("alarm: errors"),
  query: refusing("query: SELECT id FROM Items, rows: []"),
  command: refusing("command: exit 0"),
  userErrors: refusing("user errors: 1%"),
  userTimeouts: refusing("user timeouts: 1%"),
  userLatency: refusing("user latency: p99 1s"),
  userOutage: refusing("user outage: 1s"),
  userRecovery: refusing("user recovery: 1s"),
  noHealthyInstance: refusing("no healthy instance: 0"),
  crashes: refusing("crashes: 0"),
  lost: refusing("lost: 0"),
  "alarm-state": refused(() =>
    planExperiment({ ...drillOf(faulty.text), assertions: [{ kind: "alarm-state", name: "a", states: [], atMs: 0 }] }),
  ),
  exit: refused(() => plan("run: node app.js")),
  routes: refused(() => plan("service: { run: node app.js }\ntraffic: { requests: [GET /] }")),
});

/** Each measure has its limit and its row, or null if a simulation cannot measure it. */
const rowByMeasure: Readonly<Record<string, readonly [limit: string, row: Row] | null>> = {
  availabilityPercent: ["99%", requests.failures("measured", 1)],
  readAvailabilityPercent: ["99%", requests.failures("measured", 1)],
  writeAvailabilityPercent: ["99%", requests.failures("measured", 1)],
  faultAvailabilityPercent: ["99%", requests.failures("faults", 1)],
  servedPerSecond: ["30", requests.failures("measured", 20)],
  attemptsPerRequest: ["1.2", requests.retries("measured")],
  throttledPercent: ["1%", requests.throttling],
  p50Ms: ["400ms", requests.latency("measured", 50)],
  p90Ms: ["400ms", requests.latency("measured", 90)],
  p99Ms: ["400ms", requests.latency("measured", 99)],
  slowestMs: ["400ms", requests.latency("measured", 100)],
  readP50Ms: ["400ms", requests.latency("measured", 50)],
  readP99Ms: ["400ms", requests.latency("measured", 99)],
  writeP50Ms: ["400ms", requests.latency("measured", 50)],
  writeP99Ms: ["400ms", requests.latency("measured", 99)],
  steadyP99Ms: ["400ms", requests.latency("steady", 99)],
  faultP99Ms: ["400ms", requests.latency("faults", 99)],
  copyP99Ms: ["400ms", requests.latencyWhileCopying],
  recoveryMs: ["1s", requests.lastingFailures],
  writeOutageMs: ["1s", requests.outage("measured")],
  stalePercent: ["1%", requests.staleReads],
  stalenessMs: ["100ms", requests.staleReads],
  failoverMs: ["1s", cluster.slowFailovers],
  elections: ["5", cluster.elections],
  noQuorumMs: ["0s", cluster.partitionsIn("withoutQuorum")],
  noQuorumPercent: ["0%", cluster.partitionsIn("withoutQuorum")],
  quorumLossPercent: ["0%", cluster.partitionsIn("withoutQuorum")],
  destroyedItems: ["0", cluster.destroyedItems],
  fullReplicationMs: ["2s", cluster.partitionsIn("underReplicated")],
  rebalanceMs: ["30s", cluster.lateMoves],
  movedBytes: ["100MB", cluster.largeMoves],
  movedReplicas: ["5", cluster.manyMoves],
  movedPercent: ["50%", cluster.manyMoves],
  replicaBalance: ["1.2", cluster.crowdedNode],
  loadBalance: ["2.5", cluster.busyNode],
  busiestNodePercent: ["10%", cluster.busyNode],
  crossZoneBytes: ["100MB", cluster.chattyZones],
  partitions: ["3", cluster.splits],
  quorumRiskPercent: ["0%", cluster.riskyPlacement],
  completedCalls: [String(faulty.record.requests.length - 2), requests.failures("run")],
  failedPercent: ["1%", requests.failures("run", 1)],
  callP50Ms: ["400ms", requests.latency("faults", 50)],
  callP99Ms: ["400ms", requests.latency("faults", 99)],
  outageMs: ["1s", requests.outage("run")],
  callRecoveryMs: ["1s", requests.lastingSlowness],
  amplification: ["{ max: 1.5 }", requests.retries("faults")],
  findings: ["{ max: 0 }", requests.appliedTwice],
  userFailedPercent: null,
  lostRequests: null,
  userP50Ms: null,
  userP99Ms: null,
  userOutageMs: null,
  userRecoveryMs: null,
  failedChecks: null,
  readUnits: null,
  writeUnits: null,
  "script.lag": ["1", requests.scriptValues(0)],
  "script.lag.percent": ["0%", requests.scriptValues(0)],
  "script.lag.sum": ["0", requests.scriptValues(0)],
  "script.lag.count": ["300", requests.scriptValues(0, 10)],
  "script.lag.p50": ["1", requests.scriptValues(50)],
  "script.lag.p90": ["1", requests.scriptValues(10)],
  "script.lag.p99": ["1", requests.scriptValues(1)],
  "script.lag.max": ["1", requests.scriptValues(0)],
};

test("simulation: each measure has a row", () => {
  const names = [...measureNames, ...scriptMeasureNames([{ name: "lag", value: 0, at: 0 }])];
  assert.deepEqual(Object.keys(rowByMeasure).toSorted(), names.toSorted());
  assert.deepEqual(Object.keys(capacityRows).toSorted(), capacityMeasureNames.toSorted());
});

function unmeasured(name: string): Entry {
  return {
    reason: "a simulation cannot measure it, and then has no verdict",
    isRefused() {
      const limit = name.endsWith("Ms") ? "1h" : name.endsWith("Percent") ? "100%" : "1000000";
      const point = plan(`${faulty.text}assertions: [{ ${name}: ${limit} }]`).points[0]!;
      const { outcome, problems } = judgeRun(point, faulty.record);
      return outcome === "none" && /is untested, because its measurement needs/.test(problems.join());
    },
  };
}

for (const [name, row] of Object.entries(rowByMeasure)) {
  testRow("simulation", `a bound on ${name}`, row === null ? unmeasured(name) : rowOf(`${name}: ${row[0]}`, row[1]));
}
for (const [name, row] of Object.entries(capacityRows)) testRow("capacity model", `a bound on ${name}`, row);

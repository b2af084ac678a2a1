// The test files that need only their own process and no real clock, but take more than five seconds on two cores.
// They are in the tier `simulation`, so that `npm test` stays short. `npm test -- --times` shows the candidates. A list
// decides and not the recorded times, so that a run on a busy machine moves no file.

export const longTests: readonly string[] = [
  "packages/drills/test/all-scenarios.test.ts",
  "packages/drills/test/busy-machine.test.ts",
  "packages/drills/test/calls/calls.test.ts",
  "packages/drills/test/service-verdicts.test.ts",
  "packages/explore/test/advice.test.ts",
  "packages/explore/test/breadth.test.ts",
  "packages/explore/test/races.test.ts",
  "packages/explore/test/run-order.test.ts",
  "packages/explore/test/samples.test.ts",
  "packages/explore/test/suite-samples.test.ts",
  "packages/explore/test/suite.test.ts",
  "packages/iam/test/evaluate.test.ts",
  "packages/lab/test/challenges.test.ts",
  "packages/lab/test/deciding-parts.test.ts",
  "packages/operations/test/random-requests.test.ts",
  "packages/partition/test/pages.test.ts",
  "packages/partition/test/splits.test.ts",
  "packages/partition/test/vector-graph.test.ts",
  "packages/raft/test/fuzz.test.ts",
  "packages/replication/test/catch-up.test.ts",
  "packages/replication/test/crashes.test.ts",
  "packages/replication/test/membership.test.ts",
  "packages/replication/test/snapshot-faults.test.ts",
  "packages/simulation/test/failover.test.ts",
  "packages/simulation/test/final-checks.test.ts",
  "packages/simulation/test/scrub.test.ts",
  "packages/storage/test/log-store-crash.test.ts",
  "services/request-router/test/reachability.test.ts",
];

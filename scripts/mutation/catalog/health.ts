// Mutations of the nodes' ranks, and of their use by leaders, routers and the control plane.
import type { Mutation } from "../mutation.ts";

const health = "packages/replication/src/health";
const tested = {
  judgedBy: "test/simulation/health-ranking.test.ts",
  outOfSight: "it mostly costs time, which no seed bounds",
};

export const mutationsOfHealth: readonly Mutation[] = [
  {
    name: "ranking: degraded peers are no evidence of a worse node",
    file: `${health}/health-monitor.ts`,
    from: "this.#findEvidence(own, samples,",
    to: "this.#findEvidence(own, samples.filter(({ isDegraded }) => !isDegraded),",
    judgedBy: tested.judgedBy,
    scenario: "compound",
  },
  {
    name: "ranking: a leader moves only to a quorum that is healthy",
    file: `${health}/leader-eviction.ts`,
    from: "othersRank >= this.#health.rank",
    to: "othersRank > 0",
    judgedBy: tested.judgedBy,
    scenario: "compound",
  },
  {
    name: "ranking: all delays have one rank",
    file: `${health}/health-monitor.ts`,
    from: "healthRanks.slow : healthRanks.verySlow",
    to: "healthRanks.slow : healthRanks.slow",
    ...tested,
  },
  {
    name: "ranking: absences are forgotten at once",
    file: `${health}/peer-absences.ts`,
    from: "presentPeriods <= rememberedPeriods",
    to: "presentPeriods <= 0",
    ...tested,
  },
  {
    name: "ranking: repair ignores the ranks",
    file: "packages/control-plane/src/decide/placer.ts",
    from: " || rankOf(left.number) - rankOf(right.number)",
    to: "",
    outOfSight: tested.outOfSight,
  },
  {
    name: "ranking: eventually consistent reads ignore the ranks",
    file: "packages/cluster/src/delivery/replica-choice.ts",
    from: " + rankDistance * this.#rankOf(node)",
    to: "",
    ...tested,
  },
];

// Mutations of scrubbing and of the closing of damaged replicas. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const scrub = "services/storage-node/src/scrub";
const replication = "packages/replication/src";
const judged = { judgedBy: "tools/simulation/test/scrub.test.ts", scenario: "repair" };

export const mutationsOfScrubs: readonly Mutation[] = [
  {
    name: "leave the values out of a digest",
    file: `${scrub}/state-digest.ts`,
    from: "  input.set(value, 4 + key.length);",
    to: "  input.fill(0, 4 + key.length);",
    ...judged,
  },
  {
    name: "capture a state beyond the scrub's index",
    file: `${replication}/apply-pipeline.ts`,
    from: "        if (entry.index === group.capture?.index) break;\n",
    to: "",
    ...judged,
    outOfSight: "such a scrub is incomplete, and a later one succeeds",
  },
  {
    name: "let a leader and its fresh copy outvote the third replica",
    file: `${scrub}/compare-digests.ts`,
    from: "  if (largest.length * 2 > digests.length && isIndependent) {",
    to: "  if (largest.length * 2 > digests.length || isIndependent) {",
    ...judged,
  },
  {
    name: "forget the source of a copy at a restart",
    file: `${scrub}/copy-sources.ts`,
    from: "    const stored = files.readWhole(fileName);",
    to: "    const stored = files.readWhole(`${fileName}.old`);",
    ...judged,
  },
  {
    name: "never count a copy as verified",
    file: `${scrub}/scrub-participant.ts`,
    from: "      sources?.set(group, 0);\n      this.sidesByGroup",
    to: "      this.sidesByGroup",
    ...judged,
    outOfSight: "the simulator's operator resolves the undecided scrubs",
  },
  {
    name: "open a damaged replica again after a restart",
    file: `${replication}/group-lifecycle.ts`,
    from: `    this.#context.engine.write([{ kind: "delete", key: appliedKey(id) }], `,
    to: "    this.#context.engine.write([], ",
    ...judged,
    outOfSight: "the next scrub closes it again, and no client reads the changed item before",
  },
  {
    name: "serve a partition whose replicas differ without a clear majority",
    file: `${scrub}/scrubber.ts`,
    from: "    return group !== controlGroup && this.participant",
    to: "    return group === controlGroup && this.participant",
    ...judged,
    outOfSight: "no client reads the changed item before it is repaired",
  },
  {
    name: "let the followers of a closed leader stay idle",
    file: `${replication}/replication-host.ts`,
    from: "    if (group !== undefined && !group.leads) this.#leaderNodeLost(node, group);",
    to: "    if (group !== undefined && group.leads) this.#leaderNodeLost(node, group);",
    ...judged,
    outOfSight: "the table's writer wakes them",
  },
  {
    name: "scrub without a rate limit",
    file: `${scrub}/state-digest.ts`,
    from: "      job.charge(this.#account(",
    to: "      job.charge(0 * this.#account(",
    ...judged,
    outOfSight: "it changes no result",
  },
];

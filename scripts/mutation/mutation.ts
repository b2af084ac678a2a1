// A mutation: a small bug that the tests must detect. The files in catalog/ list them.

export interface Mutation {
  readonly name: string;
  /** The path relative to the repository's root. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
  /** The reason why the simulator cannot detect the mutation. If it is set, only the tests run. */
  readonly outOfSight?: string;
  /** The test file that detects the mutation, if the tests of its own package cannot. */
  readonly judgedBy?: string;
  /** The workloads that can detect the mutation (default: all). Other seeds are counted but not run. */
  readonly seenBy?: readonly string[];
  /** The scenario of the seeds (default: swarm). */
  readonly scenario?: string;
}

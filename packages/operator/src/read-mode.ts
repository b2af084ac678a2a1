// The values of `--reads`, which sets the staleness of eventually consistent reads. The router implements them in
// eventual-reads.ts.
//
//   latest  every acknowledged write, also in global indexes. Most reads on DynamoDB return this, and test suites that
//           were written for single-process emulators rely on it.
//   real    what the nearest replica has applied, which may lack the writes of the last few milliseconds
//   worst   the state of up to a second ago, chosen from a seed for each read, so reads are not even monotonic. This is
//           the weakest behaviour that DynamoDB's documentation allows.

export const readModes = ["latest", "real", "worst"] as const;
export type ReadMode = (typeof readModes)[number];

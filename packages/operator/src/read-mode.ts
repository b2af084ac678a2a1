// How old the answers to eventually consistent reads may be: the values of `--reads`, for whoever starts a router and
// for the router itself, which does it (services/request-router, eventual-reads.ts).
//
//   kind   every write that was answered before, also in global indexes: what most reads on DynamoDB show, and what
//          test suites rely on that were written for emulators in one process
//   real   what the nearest replica has applied, which lacks the writes of the last milliseconds
//   worst  the state of up to a second ago, drawn anew for each read from a seed, so that one may show less than the
//          one before: all that DynamoDB's documentation allows

export const readModes = ["kind", "real", "worst"] as const;
export type ReadMode = (typeof readModes)[number];

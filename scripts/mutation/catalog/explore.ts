// Mutations of fault search. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const source = "packages/explore/src";
const outOfSight = "the simulator runs no fault search";

export const mutationsOfExplore: readonly Mutation[] = [
  {
    name: "explore: accept half a transfer",
    file: `${source}/compare/partial-work.ts`,
    from: "if (isConserved && !isZero(deltas))",
    to: "if (false)",
    outOfSight,
  },
];

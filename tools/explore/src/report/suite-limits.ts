// Words what the search of a test suite never tries or sees, whatever its tests do. These are no gaps (gaps.ts), which
// count what a user can close in the tests.
import type { ExploreFaultKind, ExploreOptions } from "../explore-types.ts";
import { faultKinds } from "../faults/fault-catalog.ts";

/** The first needs `--copies` in a script too, and the second is only a longer form of `throttling`. */
const impliedKinds: readonly ExploreFaultKind[] = ["interleave", "persistent-throttling"];
const flagByKind: Partial<Record<ExploreFaultKind, string>> = { failover: "--one-at-a-time", interleave: "--copies 2" };

const unseenText =
  "It can miss half-done work, as across functions, and races that need other arguments, act outside DynamoDB or " +
  "have a result that no test checks.";

export interface SuiteReach {
  readonly injects: (kind: ExploreFaultKind) => boolean;
  /** Whether the calls that follow a fault receive a second one. */
  readonly triesErrorHandling: boolean;
}

/** Returns the note of a search. A replay has none, because it claims nothing about other faults. */
export function suiteLimits({ faults, replay }: ExploreOptions, reach: SuiteReach): readonly string[] {
  if (replay !== undefined) return [];
  const wanted = faults ?? faultKinds.filter((kind) => !impliedKinds.includes(kind));
  const omitted = [
    ...wanted.filter((kind) => !reach.injects(kind)).map((name) => ({ name, flag: flagByKind[name] ?? "--script" })),
    ...(reach.triesErrorHandling ? [] : [{ name: "faults in error handling", flag: "--one-at-a-time" }]),
  ];
  const parts = [...Map.groupBy(omitted, ({ flag }) => flag)].map(
    ([flag, own]) => `${own.map(({ name }) => name).join(" or ")} (use ${flag})`,
  );
  const first = parts.length === 0 ? "sees only what its tests do" : `does not inject ${parts.join(", nor ")}`;
  return [`The search of a test suite ${first}. ${unseenText}`];
}

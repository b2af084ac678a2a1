// The list for review: faults that the application survived or handled, perhaps wrongly. The search cannot tell.
// They do not fail the search, and their call sites do not count as survived.
import { visible } from "@azimuth/foundation/text/words.ts";
import { shortened } from "@azimuth/harness/data/item.ts";
import { reviewed } from "../compare/tolerances.ts";
import type { ExploreFaultKind, ExploreReport } from "../explore-types.ts";

const messageLengthMax = 200;

const remarkByTolerance: Readonly<Record<string, string>> = {
  "unnoticed-error": " (the test passed)",
  "ignored-conflict": " after race (a second request made the write fail, and the test passed)",
  "rejected-retry": " (the retry failed its own condition, and the test passed; is that reported as a refusal?)",
  "unread-page": " (the next page was not read, and the test passed; are all items needed?)",
};

export const reviewTitle =
  "To review: faults that the search cannot judge. Does the application hide an error, or skip a page?";

/** Returns one entry. The message is empty if the test passed or gave none. */
export function reviewText(place: string, kind: ExploreFaultKind, test: { id: string; message: string }): string {
  const saw = shortened(test.message.replaceAll(/\s+/g, " ").trim(), messageLengthMax);
  return visible(`${place} after ${kind}${test.id === "" ? "" : ` in ${test.id}`}${saw === "" ? "" : `: ${saw}`}`);
}

export function reviewLines({ tolerances }: ExploreReport): readonly string[] {
  return tolerances
    .filter(({ name }) => reviewed.includes(name))
    .flatMap(({ name, subjects }) => subjects.map((subject) => `${subject}${remarkByTolerance[name] ?? ""}`));
}

// The findings of a search, one for each key. They are kept if the search of a script has to start again.
import type { ExploreFinding } from "../explore-types.ts";

/** The end of the summary of a finding whose test passes. */
export const unnoticedText = " The test does not notice.";
const firstUnnoticedText = " The first test does not notice; the others may.";

export class Findings {
  readonly byKey = new Map<string, ExploreFinding>();
  readonly #onFinding: ((finding: ExploreFinding) => void) | undefined;

  readonly #isDoubtful: () => boolean;
  hasWithheld = false;

  /** A new finding is withheld while `isDoubtful` says that Azimuth itself may have caused it. */
  constructor(onFinding: ((finding: ExploreFinding) => void) | undefined, isDoubtful = () => false) {
    this.#isDoubtful = isDoubtful;
    this.#onFinding = onFinding;
  }

  /** Announces a new finding, or adds its id and its tests to the earlier one with its key. */
  add(finding: ExploreFinding): void {
    const known = this.byKey.get(finding.key);
    if (known === undefined && this.#isDoubtful()) return void (this.hasWithheld = true);
    const first = known ?? finding;
    const tests = [...new Set([...(first.tests ?? []), ...(finding.tests ?? [])])];
    const merged = {
      ...first,
      // The first test says nothing about the others, which may get no fault at a call site that has a finding.
      ...(tests.length > 1 && { summary: first.summary.replace(unnoticedText, firstUnnoticedText) }),
      sameEffect: [...new Set([...first.sameEffect, finding.id])].filter((id) => id !== first.id),
      ...(first.tests && { tests }),
    };
    this.byKey.set(merged.key, merged);
    if (known === undefined) this.#onFinding?.(merged);
  }
}

// Notices a step whose samples without a fault store their values only sometimes. Such samples would teach the scenario
// that a missing write is normal, so they allow no pass.
import { withoutGenerated } from "@azimuth/problems/compare/value-forms.ts";
import { generalized } from "@azimuth/zonal-service/traffic/facts.ts";
import { carries, isAcknowledged, lastOf, writesOf, type Sample } from "../../evidence/samples/sample.ts";

interface Counts {
  all: number;
  /** The samples that wrote their values before the response, and those that wrote nothing. */
  stored: number;
  unstored: number;
  table: string;
}

export class StoringSamples {
  /** A service may say that it has stored nothing, so only equal responses are compared. */
  readonly #countsByResponse = new Map<string, Counts>();
  /** The values of the earlier samples. A request that repeats them may rightly have nothing to store. */
  readonly #seen = new Set<string>();

  note(sample: Sample): void {
    const last = lastOf(sample);
    const values = [...sample.placeholders.keys()].filter((value) => !this.#seen.has(value));
    for (const value of values) this.#seen.add(value);
    if (values.length === 0 || sample.attempts.length > 1 || !isAcknowledged(last) || last.status === 202) return;
    const body = generalized(last.body, { placeholderByValue: sample.placeholders, now: last.ended });
    const response = `${last.status} ${withoutGenerated(body)}`;
    const counts = this.#countsByResponse.get(response) ?? { all: 0, stored: 0, unstored: 0, table: "" };
    this.#countsByResponse.set(response, counts);
    const write = writesOf({ calls: sample.awaited }).find((seen) => carries(seen, values));
    counts.all++;
    if (write !== undefined) [counts.stored, counts.table] = [counts.stored + 1, write.call.tableNames[0] ?? ""];
    else if (writesOf(sample).length === 0) counts.unstored++;
  }

  /** The counts if most samples stored and some did not. A worker's write precedes only few responses, by chance. */
  get irregular(): { readonly unstored: number; readonly of: number; readonly table: string } | undefined {
    const counts = [...this.#countsByResponse.values()].find(
      ({ all, stored, unstored }) => unstored > 0 && 2 * stored >= all,
    );
    return counts && { unstored: counts.unstored, of: counts.all, table: counts.table };
  }
}

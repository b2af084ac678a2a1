// The accesses to keys in the whole cluster, for Contributor Insights. At the end of each minute a router counts the
// keys in its request log for each rule, and stores the counts in the table $metrics. A report adds this router's
// requests since then, so it has those of other routers up to a minute later. Without a rule nothing is stored.
import { logJobFailure } from "@azimuth/consumers/job-failure.ts";
import { textOf } from "@azimuth/consumers/state-table.ts";
import { minuteMs } from "../metrics/minute-series.ts";
import { loggedCounts, rulesIn, type InsightDeps, type KeyCount, type Rule } from "./insight-rules.ts";
import { charactersMax, processNameOf, putMinute, readMinutes } from "./stored-minutes.ts";
import type { StoredSeriesDeps } from "./stored-series.ts";

type Deps = StoredSeriesDeps & InsightDeps;
/** A key's values with its count. The rarest keys, for which an item has no room, have one count without values. */
type Packed = readonly [count: number, key?: readonly string[]];

export class StoredKeyUses {
  readonly #deps: Deps;
  readonly #process: string;
  /** The first minute that is not stored, by the name of the rule. */
  #unstoredByRule = new Map<string, number>();

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#process = processNameOf(deps);
    deps.series.onClose((closed) => {
      this.#store(closed).catch((error: unknown) =>
        logJobFailure(deps.log, error, { source: "metrics", warning: "the counts of keys could not be stored" }),
      );
    });
  }

  /** Returns the counts between two times, in milliseconds since 1970. A stored minute counts as a whole. */
  async counts(of: Rule, from: number, to: number): Promise<readonly KeyCount[]> {
    const { table, series } = this.#deps;
    const unstored = this.#unstoredByRule.get(of.rule.name) ?? 0;
    const own = loggedCounts(this.#deps, of, Math.max(from, unstored * minuteMs), to);
    if (table.table === undefined) return own;
    const [first, last] = [Math.floor(Math.max(from, of.table.createdAt) / minuteMs), Math.ceil(to / minuteMs) - 1];
    const items = await readMinutes(table, { prefix: `${of.rule.name}/`, first, last, present: series.present });
    const stored = items.flatMap(({ minute, process, item }) => {
      if (process === this.#process && minute >= unstored) return [];
      const packed = JSON.parse(textOf(item, "keys")) as readonly Packed[];
      return packed.map(([count, key]) => ({ key, count, at: minute * minuteMs }));
    });
    return [...stored, ...own];
  }

  /** A failure is retried a minute later, and a repeated write replaces its own item. */
  async #store(closed: number): Promise<void> {
    const { table, follower } = this.#deps;
    const rules = rulesIn(follower.map()).filter(({ rule }) => rule.index === undefined);
    const names = new Set(rules.map(({ rule }) => rule.name));
    this.#unstoredByRule = new Map([...this.#unstoredByRule].filter(([name]) => names.has(name)));
    for (const each of rules) {
      const { name } = each.rule;
      const from = (this.#unstoredByRule.get(name) ?? 0) * minuteMs;
      const counts = loggedCounts(this.#deps, each, from, (closed + 1) * minuteMs);
      for (const [minute, ofMinute] of Map.groupBy(counts, ({ at }) => Math.floor(at / minuteMs))) {
        if (table.table === undefined) await table.make();
        const item = { keys: { S: packedText(ofMinute) } };
        await putMinute(table, { minute, process: this.#process, item }, { prefix: `${name}/` });
      }
      this.#unstoredByRule.set(name, closed + 1);
    }
  }
}

function packedText(counts: readonly KeyCount[]): string {
  const byKey = Map.groupBy(counts, ({ key }) => JSON.stringify(key));
  const texts: string[] = [];
  let [free, rest] = [charactersMax, 0];
  for (const [key, { length }] of [...byKey].toSorted(([, left], [, right]) => right.length - left.length)) {
    const text = `[${length},${key}]`;
    free -= Buffer.byteLength(text) + 1;
    if (free >= 0) texts.push(text);
    else rest += length;
  }
  return `[${[...texts, ...(rest > 0 ? [`[${rest}]`] : [])].join(",")}]`;
}

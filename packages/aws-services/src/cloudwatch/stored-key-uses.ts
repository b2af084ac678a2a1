// The accesses to keys in the whole cluster, for Contributor Insights. While a rule exists, a router counts the new
// requests in its request log before they are dropped, and stores each minute's counts in the table $metrics. A report
// adds this router's counts since then, so it has those of other routers up to a minute later.
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { logJobFailure } from "@azimuth/consumers/job-failure.ts";
import { textOf } from "@azimuth/consumers/state-table.ts";
import type { Timer } from "@azimuth/foundation/clock.ts";
import { minuteAt, minuteMs } from "../metrics/minute-series.ts";
import { loggedCounts, rulesIn, type InsightDeps, type KeyCount, type Rule } from "./insight-rules.ts";
import { charactersMax, processNameOf, putMinute, readMinutes } from "./stored-minutes.ts";
import type { StoredSeriesDeps } from "./stored-series.ts";

type Deps = StoredSeriesDeps & InsightDeps & { readonly follower: Pick<MapFollower, "onChange"> };
/** A key's values with its count. The rarest keys, for which an item has no room, have one count without values. */
type Packed = readonly [count: number, key?: readonly string[]];
/** One minute's counts, by the JSON of the key. The sum of the rarest keys has the empty text. */
type Tally = Map<string, number>;

/** A rule's counts that are not stored yet. */
interface Unstored {
  /** The number of the last request that was counted. */
  after: number;
  /** The first minute that has not ended. A request that ends after its minute counts in this one. */
  open: number;
  readonly tallyByMinute: Map<number, Tally>;
}

/** A router cannot fill its request log in this time. */
const countPeriodMs = 250;
/** The size in characters beyond which a minute's rarest keys are summed. */
const tallyCharactersMax = 4_000_000;
/** The number of minutes that a rule keeps while they cannot be stored. */
const unstoredMinutesMax = 180;

export class StoredKeyUses {
  readonly #deps: Deps;
  readonly #process: string;
  #unstoredByRule = new Map<string, Unstored>();
  readonly #charactersByTally = new WeakMap<Tally, number>();
  #timer: Timer | undefined;
  #unsubscribe: (() => void) | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#process = processNameOf(deps);
    deps.series.onClose(() => {
      this.#store().catch((error: unknown) =>
        logJobFailure(deps.log, error, { source: "metrics", warning: "the counts of keys could not be stored" }),
      );
    });
  }

  start(): void {
    this.#unsubscribe = this.#deps.follower.onChange(({ tables }) => {
      if (this.#timer === undefined && tables.some(({ insights = [] }) => insights.length > 0)) this.#count();
    });
    this.#count();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#timer?.cancel();
  }

  /** Returns the counts between two times, in milliseconds since 1970. A minute counts as a whole. */
  async counts(of: Rule, from: number, to: number): Promise<readonly KeyCount[]> {
    const { table, series } = this.#deps;
    this.#count();
    const [first, last] = [minuteAt(Math.max(from, of.table.createdAt)), Math.ceil(to / minuteMs) - 1];
    const unstored = new Map(this.#unstoredByRule.get(of.rule.name)?.tallyByMinute);
    const own = [...unstored]
      .filter(([minute]) => minute >= first && minute <= last)
      .flatMap(([minute, tally]) => unpacked(textOfTally(tally), minute));
    if (table.table === undefined) return own;
    const items = await readMinutes(table, { prefix: `${of.rule.name}/`, first, last, present: series.present });
    const stored = items.flatMap(({ minute, process, item }) =>
      process === this.#process && unstored.has(minute) ? [] : unpacked(textOf(item, "keys"), minute),
    );
    return [...stored, ...own];
  }

  /** Counts the new requests, and does so again after a period if there is a rule. */
  #count(): void {
    const { clock, follower, recorder } = this.#deps;
    const rules = rulesIn(follower.map()).filter(({ rule }) => rule.index === undefined);
    const earlier = this.#unstoredByRule;
    this.#unstoredByRule = new Map();
    for (const each of rules) {
      const unstored = earlier.get(each.rule.name) ?? { after: 0, open: 0, tallyByMinute: new Map<number, Tally>() };
      this.#unstoredByRule.set(each.rule.name, unstored);
      for (const { key, at } of loggedCounts(this.#deps, each, unstored.after)) {
        const minute = Math.max(unstored.open, minuteAt(at));
        if (!unstored.tallyByMinute.has(minute)) unstored.tallyByMinute.set(minute, new Map());
        this.#add(unstored.tallyByMinute.get(minute)!, JSON.stringify(key));
      }
      unstored.after = recorder.newest;
    }
    this.#timer?.cancel();
    const isNeeded = rules.length > 0 && this.#unsubscribe !== undefined;
    this.#timer = isNeeded ? clock.after(countPeriodMs, () => this.#count()) : undefined;
  }

  #add(tally: Tally, key: string): void {
    const count = tally.get(key) ?? 0;
    tally.set(key, count + 1);
    if (count > 0) return;
    const characters = (this.#charactersByTally.get(tally) ?? 0) + key.length;
    this.#charactersByTally.set(tally, characters > tallyCharactersMax ? charactersMax : characters);
    if (characters > tallyCharactersMax) sumRarest(tally);
  }

  /** A failure is retried a minute later, and a repeated write replaces its own item. */
  async #store(): Promise<void> {
    const { table, series } = this.#deps;
    this.#count();
    const ended = [...this.#unstoredByRule].flatMap(([name, unstored]) => {
      const { tallyByMinute } = unstored;
      unstored.open = series.present;
      const minutes = [...tallyByMinute].filter(([minute]) => minute !== series.present);
      for (const [minute] of minutes.splice(0, minutes.length - unstoredMinutesMax)) tallyByMinute.delete(minute);
      for (const [, tally] of minutes) sumRarest(tally);
      return minutes.map(([minute, tally]) => ({ name, minute, tally, tallyByMinute }));
    });
    for (const { name, minute, tally, tallyByMinute } of ended) {
      if (table.table === undefined) await table.make();
      const item = { keys: { S: textOfTally(tally) } };
      await putMinute(table, { minute, process: this.#process, item }, { prefix: `${name}/` });
      tallyByMinute.delete(minute);
    }
  }
}

/** Keeps the most frequent keys that fit into an item. */
function sumRarest(tally: Tally): void {
  let free = charactersMax;
  for (const [key, count] of [...tally].filter(([text]) => text !== "").toSorted(([, one], [, other]) => other - one)) {
    free -= Buffer.byteLength(`[${count},${key}],`);
    if (free >= 0) continue;
    tally.delete(key);
    tally.set("", (tally.get("") ?? 0) + count);
  }
}

function textOfTally(tally: Tally): string {
  return `[${[...tally].map(([key, count]) => (key === "" ? `[${count}]` : `[${count},${key}]`)).join(",")}]`;
}

function unpacked(text: string, minute: number): readonly KeyCount[] {
  return (JSON.parse(text) as readonly Packed[]).map(([count, key]) => ({ key, count, at: minute * minuteMs }));
}

// Decides whether the standard output of a run differs from that of the reference runs, which have no faults. Lines are
// compared as a multiset, after words that differ between reference runs have been masked. A missing line is always a
// difference. An additional line often only reports a retry, so the caller decides about those.
import { withoutColours } from "@azimuth/harness/programs/program.ts";
import { wildcard } from "./masks.ts";

export interface OutputComparison {
  /** Lines that every reference run printed and this run did not. */
  readonly missing: readonly string[];
  /** Lines that this run printed and no reference run did. Without a missing line, those about retries are left out. */
  readonly additional: readonly string[];
  /** Lines of the reference runs that this run printed more often, as when both workers report that they have won. */
  readonly repeated: readonly string[];
}

/**
 * The patterns in `volatile` match text that varies between runs, or with the number of requests, even if three runs
 * happen to agree.
 */
const counterNames = "(?:attempts?|tries|retr(?:y|ies)|resends?|pages?|rounds?|polls?|conflicts?|batches|calls|version|fence)";
const volatile: readonly RegExp[] = [
  /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/gi,
  /\b(?:\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d(?:[.,]\d+)?Z?/g,
  /\b1\d{9}(?:\d{3})?(?:\.\d+)?\b/g,
  /\b\d+(?:\.\d+)? ?(?:[mµn]?s|secs?|seconds?)\b/g,
  new RegExp(`\\b\\d+(?= ${counterNames}\\b)`, "gi"),
  new RegExp(`(?<=\\b${counterNames}["']?[:= ] ?)\\d+\\b`, "gi"),
];
const aboutRetries = /retr[yi]|again|wait|not yet|back.?off|attempt|conflict|page|unprocessed|duplicate|already|skip/i;
const linesMax = 5_000;

type Line = readonly string[];

export class OutputModel {
  readonly #sharedWords: ReadonlySet<string>;
  /** For each masked line, how often the reference runs print it. */
  readonly #counts = new Map<string, { readonly line: Line; readonly text: string; least: number; most: number }>();
  /** Words that every reference run prints equally often, in whichever line. */
  readonly #wordCounts: ReadonlyMap<string, number>;
  readonly #first: readonly string[];

  constructor(references: readonly string[]) {
    const runs = references.map(linesOf);
    const wordCounts = runs.map((lines) => countsOf(lines.flatMap(wordsOf)));
    const shared = [...wordCounts[0] ?? []].filter(([word]) => wordCounts.every((counts) => counts.has(word)));
    this.#sharedWords = new Set(shared.map(([word]) => word));
    this.#wordCounts = new Map(shared.filter(([word, count]) =>
      /^\p{L}{2,}$/u.test(word) && wordCounts.every((counts) => counts.get(word) === count)));
    this.#first = runs[0] ?? [];
    const lineCounts = runs.map((lines) => countsOf(lines.map((text) => this.#masked(text).join(" "))));
    for (const text of runs.flat()) {
      const line = this.#masked(text);
      const counts = lineCounts.map((each) => each.get(line.join(" ")) ?? 0);
      this.#counts.set(line.join(" "), { line, text, least: Math.min(...counts), most: Math.max(...counts) });
    }
  }

  get isMasked(): boolean {
    return [...this.#counts.values()].some(({ line, least, most }) => least !== most || line.includes(wildcard));
  }

  compare(stdout: string): OutputComparison {
    const lines = linesOf(stdout);
    const patterns = [...this.#counts.values()].filter(({ line }) => line.includes(wildcard));
    const seen = new Map<string, number>();
    const additional = lines.filter((text) => {
      const words = wordsOf(text);
      const isBelowCount = (key: string): boolean => (seen.get(key) ?? 0) < (this.#counts.get(key)?.most ?? 0);
      const key = [this.#masked(text).join(" ")].find(isBelowCount)
        ?? patterns.find(({ line }) => isBelowCount(line.join(" ")) && matches(line, words))?.line.join(" ");
      if (key !== undefined) seen.set(key, (seen.get(key) ?? 0) + 1);
      return key === undefined;
    });
    const missing = [...this.#counts].filter(([key, { least }]) => (seen.get(key) ?? 0) < least)
      .map(([, { text }]) => text);
    if (missing.length > 0) return { missing, additional, repeated: [] };
    const known = lines.filter((text) => this.#counts.has(this.#masked(text).join(" ")) && !aboutRetries.test(text));
    return {
      missing: this.#linesWithWord(this.#first, lines, -1),
      additional: additional.filter((text) => !aboutRetries.test(text) && !known.includes(text)),
      repeated: this.#linesWithWord(known, known, 1),
    };
  }

  /** Returns the candidates with a word that `lines` has less often (-1) or more often (1) than the reference runs. */
  #linesWithWord(candidates: readonly string[], lines: readonly string[], sign: 1 | -1): readonly string[] {
    const counts = countsOf(lines.flatMap(wordsOf));
    const hasOtherCount = (word: string): boolean =>
      sign * ((counts.get(word) ?? 0) - (this.#wordCounts.get(word) ?? NaN)) > 0;
    return candidates.filter((text) => wordsOf(text).some(hasOtherCount));
  }

  /** Neighbouring masked words become one, because a random value may contain any number of words. */
  #masked(text: string): Line {
    return wordsOf(text).map((word) => (this.#sharedWords.has(word) ? word : wildcard))
      .filter((word, at, all) => word !== wildcard || all[at - 1] !== wildcard);
  }
}

function linesOf(stdout: string): readonly string[] {
  return withoutColours(stdout).split("\n").map((line) => line.trim()).filter((line) => line !== "").slice(-linesMax);
}

function wordsOf(line: string): Line {
  const plain = volatile.reduce((text, pattern) => text.replaceAll(pattern, ` ${wildcard} `), line);
  return plain.match(/-?[\p{L}\p{N}_]+(?:\.\d+)?|\*/gu) ?? [];
}

/** A wildcard stands for any one word, also one that the reference runs share. */
function matches(pattern: Line, words: Line): boolean {
  return pattern.length === words.length && pattern.every((word, at) => word === wildcard || word === words[at]);
}

function countsOf(texts: readonly string[]): ReadonlyMap<string, number> {
  return new Map([...Map.groupBy(texts, (text) => text)].map(([text, { length }]) => [text, length]));
}

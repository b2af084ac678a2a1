// The baseline is what the reference runs (runs without faults) say about a command: its calls, its legal outcomes, and
// whether it can be run twice. Runs with faults are compared with it. measure-baseline.ts makes the reference runs.
import { nameText, type Call, type TableNaming } from "../calls/call.ts";
import { DataModel } from "../compare/data-model.ts";
import { OutputModel } from "../compare/output-model.ts";
import type { Change } from "../data/change-tracker.ts";
import { expiryOf } from "@azimuth/harness/data/database.ts";
import type { Pace } from "../faults/fault.ts";
import type { SerialOrder } from "../faults/scheduling.ts";
import type { Concurrency } from "./concurrency.ts";
import type { Mode, Outcome } from "./runner.ts";

export interface Profile {
  readonly mode: Mode;
  readonly naming: TableNaming;
  readonly pace: Pace;
  readonly concurrency: Concurrency;
  /** Whether the reference runs ran the workers one after the other. */
  readonly isSerial: boolean;
  readonly isTestSuite: boolean;
  /** Whether the user's check passes before the command has run, so it must also pass after the command has failed. */
  readonly isCheckInvariant: boolean;
  /** The run whose calls receive the faults. */
  readonly sample: Outcome;
}

/**
 * The names of version attributes. A retry raises such a number once more, and no correct program depends on its exact
 * value.
 */
const versions = /^_*(\w*_)?(v|ver|version|rev|revision|fence|fencing\w*|token|epoch|generation)(_?(number|no))?$|Version$/i;
const versionsAndAttempts = new RegExp(`${versions.source}|^(attempts?|tries|retries|runs)(_?count)?$`, "i");
/** An item that expires this soon may or may not have been removed when the snapshot is taken. */
const expiryMarginMs = 10_000;

export class Baseline {
  readonly profile: Profile;
  readonly #references: Outcome[];
  readonly #now: () => number;
  /** The outcome of running the command twice without a reset; undefined if it cannot be run again. */
  readonly twice: Outcome | undefined;
  data!: DataModel;
  output!: OutputModel;
  /** The model for the data after a failure and a second run. It covers only the `repeatable` changes. */
  afterRerun!: DataModel;
  /** The tables that a second run changes again, by their ids. */
  #unrepeatable: ReadonlySet<string> = new Set();
  #callNames: ReadonlySet<string> = new Set();

  constructor(profile: Profile, references: readonly Outcome[], twice: Outcome | undefined, now: () => number) {
    this.profile = profile;
    this.#references = [...references];
    this.twice = twice;
    this.#now = now;
    this.#learn();
  }

  /** Whether a second run leaves the data as the first left it. */
  get isRepeatable(): boolean {
    return this.twice !== undefined && this.#unrepeatable.size === 0;
  }

  /** The duration of the longest run without faults. */
  get cleanMs(): number {
    return Math.max(this.profile.sample.execution.durationMs,
      ...this.#references.map((run) => run.execution.durationMs));
  }

  get referenceCount(): number {
    return this.#references.length;
  }

  addReference(outcome: Outcome): void {
    this.#references.push(outcome);
    this.#learn();
  }

  /** Whether only error handling makes this call. */
  isNew(call: Call): boolean {
    return !this.#callNames.has(nameText(call.names[this.profile.naming]));
  }

  /** Leaves out items that time to live may remove at any time. */
  comparable(changes: readonly Change[]): readonly Change[] {
    const soon = this.#now() + expiryMarginMs;
    return changes.flatMap((change) => {
      const [before, after] = [change.before, change.after].map((item) =>
        (item !== undefined && expiryOf(change.table, item) > soon ? item : undefined));
      return before === undefined && after === undefined ? [] : [{ ...change, before, after }];
    });
  }

  repeatable(changes: readonly Change[]): readonly Change[] {
    return changes.filter(({ table }) => !this.#unrepeatable.has(table[this.profile.naming]));
  }

  #learn(): void {
    const { naming, concurrency: { workers }, sample } = this.profile;
    const references = this.#references.map(({ changes }) => this.comparable(changes));
    this.data = new DataModel(references, { naming, workers, counters: versions });
    this.output = new OutputModel(this.#references.map(({ execution }) => execution.stdout));
    this.#callNames = new Set([sample, ...this.#references].flatMap(({ execution }) =>
      execution.calls.map(({ names }) => nameText(names[naming]))));
    const lenient = { naming, workers, counters: versionsAndAttempts };
    const twice = this.comparable(this.twice?.changes ?? []);
    const ids = new Set([twice, ...references].flat().map(({ table }) => table[naming]));
    this.#unrepeatable = new Set([...ids].filter((id) => {
      const own = (changes: readonly Change[]): readonly Change[] =>
        changes.filter(({ table }) => table[naming] === id);
      return new DataModel(references.map(own), lenient).compare(own(twice)).anomalies.length > 0;
    }));
    this.afterRerun = new DataModel(references.map((changes) => this.repeatable(changes)), lenient);
  }
}

export function serialOrder(
  { concurrency: { firstShapes }, naming, pace }: Pick<Profile, "concurrency" | "naming" | "pace">, rotation: number,
): SerialOrder {
  return { firstShapes, naming, ...pace, rotation };
}

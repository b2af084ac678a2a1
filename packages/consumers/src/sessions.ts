// Which workers live. Each writes a growing number once a second, with the consumers that it can serve. Another one
// takes it for dead when it has seen no new number for a while, by its own clock, so no two clocks have to agree.
// A worker that cannot write stops earlier than the others give it up.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { numberOf, textOf, type StateTable } from "./state-table.ts";
import { deadAfterMs, ownValidMs, sessionKeptSeconds } from "./limits.ts";

interface Seen {
  readonly beat: number;
  /** By this process's clock, when the number was new. */
  readonly at: number;
  readonly serves: ReadonlySet<string>;
}

const workersKey = "workers";

export class Sessions {
  readonly #clock: Clock;
  readonly #table: StateTable;
  readonly #self: string;
  #seen = new Map<string, Seen>();
  #beat = 0;
  #shownAt = -Infinity;

  constructor(clock: Clock, table: StateTable, self: string) {
    this.#clock = clock;
    this.#table = table;
    this.#self = self;
  }

  /** Shows that this worker lives, and looks for the others. */
  async beat(serves: readonly string[]): Promise<void> {
    const began = this.#clock.now();
    const expires = Math.floor(this.#clock.wallNow() / 1000) + sessionKeptSeconds;
    await this.#table.put(workersKey, this.#self, {
      beat: { N: String(++this.#beat) }, serves: { S: JSON.stringify(serves) }, expires: { N: String(expires) },
    });
    // Not when the answer came: from that moment on the others count.
    this.#shownAt = began;
    const items = await this.#table.read(workersKey);
    const now = this.#clock.now();
    this.#seen = new Map(items.map((item) => {
      const [name, beat] = [textOf(item, "at"), numberOf(item, "beat")];
      const before = this.#seen.get(name);
      if (before?.beat === beat) return [name, before];
      return [name, { beat, at: now, serves: new Set(JSON.parse(textOf(item, "serves")) as string[]) }];
    }));
  }

  /** Whether the others can be sure that this worker lives. */
  isValid(): boolean {
    return this.#clock.now() - this.#shownAt < ownValidMs;
  }

  isAlive(worker: string): boolean {
    const seen = this.#seen.get(worker);
    return seen !== undefined && this.#clock.now() - seen.at < deadAfterMs;
  }

  /** Those that live and can serve it. */
  serving(consumer: string): readonly string[] {
    return [...this.#seen].filter(([name, { serves }]) => serves.has(consumer) && this.isAlive(name))
      .map(([name]) => name);
  }
}

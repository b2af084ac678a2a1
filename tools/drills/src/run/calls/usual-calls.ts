// Learns which calls a step makes, from samples without a fault, and tells them from a worker's calls at the same
// instance. A call is identified by its signature, by whether it carries the user's values, and by its keys if those
// are the same in each sample.
import { carries, keysOf, type Sample, type SeenCall } from "../../evidence/samples/sample.ts";

export interface Target {
  readonly id: string;
  /** Its position among the request's calls with this id, from 0. */
  readonly nth: number;
  readonly example: SeenCall;
}

/** Of the calls that a loop makes, only the first ones get faults. */
const occurrencesMax = 3;

export class UsualCalls {
  readonly #constantKeys: ReadonlySet<string>;
  /** The calls that ended before the response in each sample. */
  targets: readonly Target[];

  constructor(samples: readonly Sample[]) {
    const [keys = [], ...otherKeys] = samples.map(({ awaited }) => awaited.map(keysOf));
    this.#constantKeys = new Set(keys.filter((key) => otherKeys.every((own) => own.includes(key))));
    const lists = samples.map((sample) => this.targetsIn(sample));
    this.targets =
      lists
        .at(-1)
        ?.filter(({ id, nth }) => lists.every((list) => list.some((other) => other.id === id && other.nth === nth))) ??
      [];
  }

  idOf(seen: SeenCall, values: readonly string[]): string {
    const keys = keysOf(seen);
    return `${seen.signature} ${keys !== "" && this.#constantKeys.has(keys) ? keys : carries(seen, values)}`;
  }

  /** Whether the call is the target's. The first call of a Node process may lack the stack that later ones have. */
  matches(seen: SeenCall, values: readonly string[], { id, example: { signature } }: Target): boolean {
    const own = this.idOf(seen, values);
    if (own === id) return true;
    const lacksStack = seen.call.origin.frames.length === 0 && signature.startsWith(`${seen.signature},`);
    return lacksStack && !this.has(own) && this.idOf({ ...seen, signature }, values) === id;
  }

  has(id: string): boolean {
    return this.targets.some((target) => target.id === id);
  }

  targetsIn({ awaited, values }: Sample): readonly Target[] {
    return [...Map.groupBy(awaited, (seen) => this.idOf(seen, values))]
      .flatMap(([id, own]) => own.slice(0, occurrencesMax).map((example, nth) => ({ id, nth, example })))
      .sort((one, other) => one.example.call.index - other.example.call.index);
  }

  /** Returns the calls that are no target, because a loop makes them late or because some samples lack them. */
  omittedIn(samples: readonly Sample[]): readonly SeenCall[] {
    return samples.flatMap(({ awaited, values }) =>
      [...Map.groupBy(awaited, (seen) => this.idOf(seen, values)).values()].flatMap((own) =>
        own.filter(
          (seen, nth) => !this.targets.some((target) => target.nth === nth && this.matches(seen, values, target)),
        ),
      ),
    );
  }

  /** An unusual call, as in the handling of an error, is the request's if it concerns its values or its tables. */
  isOwn(seen: SeenCall, values: readonly string[], background: ReadonlySet<string>): boolean {
    if (seen.hasFault || this.has(this.idOf(seen, values))) return true;
    return (
      !background.has(seen.signature) &&
      (carries(seen, values) ||
        this.targets.some(({ example }) => example.call.tableNames.some((name) => seen.call.tableNames.includes(name))))
    );
  }
}

// Chooses the request or the journey of each arrival, and its placeholders. The seed determines both, and the ids of
// one request do not depend on the other requests, so its first id is known before any traffic is sent.
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import { userRequestsMax, type GeneratedTraffic } from "../spec.ts";
import { uuidOf } from "./fresh-values.ts";
import { builtInNames, environmentPrefix, placeholdersNeededBy, type Value, type Values } from "./placeholders.ts";

export interface Arrival {
  /** The position among the requests, which the journeys follow. */
  readonly position: number;
  readonly values: Values;
}

interface Choice {
  readonly weight: number;
  readonly needs: readonly string[];
  readonly saves: readonly string[];
  count: number;
}

/** Every {number} fits a signed 32-bit integer. */
const numberMax = 2 ** 31 - 1;
/** The number of ids from which {shared} is chosen. */
const sharedCount = 5;
/** The seeds of two scenarios are 15 apart, which gives each of forty scenarios 60,000 ordinals of its own. */
const ordinalsPerSeed = 4_000;

export class Arrivals {
  readonly #seed: number;
  readonly #random: Random;
  readonly #choices: readonly Choice[];
  readonly #firstNumber: number;
  readonly #sharedIds: readonly string[];

  constructor({ requests, journeys = [] }: Pick<GeneratedTraffic, "requests" | "journeys">, seed: number) {
    this.#seed = seed;
    this.#random = createSeededRandom(`${seed} arrivals`);
    const given = builtInNames.filter((name) => requests.every(({ save }) => !Object.hasOwn(save, name)));
    this.#choices = [
      ...requests.map((request) => ({
        weight: request.weight,
        count: 0,
        saves: Object.keys(request.save),
        needs: placeholdersNeededBy(request).filter(
          (name) => !given.includes(name) && !name.startsWith(environmentPrefix),
        ),
      })),
      ...journeys.map(({ weight }) => ({ weight, count: 0, saves: [], needs: [] })),
    ];
    const span = Math.min(numberMax / 2, (this.#choices.length + 1) * userRequestsMax);
    this.#firstNumber = 1 + createSeededRandom(`${seed} numbers`).integer(numberMax - Math.ceil(span));
    this.#sharedIds = Array.from({ length: sharedCount }, (_, nth) =>
      uuidOf(createSeededRandom(`${seed} shared ${nth}`)),
    );
  }

  /** Chooses by weight among the requests whose placeholders have values. Returns undefined if there is none. */
  next(saved: Values): Arrival | undefined {
    const possible = this.#choices.filter(({ needs }) => needs.every((name) => saved.has(name)));
    let rest = this.#random.next() * possible.reduce((sum, { weight }) => sum + weight, 0);
    const choice = possible.find(({ weight }) => (rest -= weight) < 0);
    if (choice === undefined) return undefined;
    const position = this.#choices.indexOf(choice);
    return { position, values: this.take(position, saved) };
  }

  /** Returns the values of the next arrival at this position. */
  take(position: number, saved: Values): Values {
    return this.valuesOf(position, (this.#choices[position] as Choice).count++, saved);
  }

  /** Returns the positions of the requests that save what this one needs besides `given`, each after its own. */
  providersOf(position: number, given: Values): readonly number[] {
    const chainByName = new Map<string, readonly number[]>([...given.keys()].map((name) => [name, []]));
    const chainOf = ({ needs }: Choice) => [...new Set(needs.flatMap((name) => chainByName.get(name) ?? []))];
    for (const _round of this.#choices) {
      for (const [own, choice] of this.#choices.entries()) {
        if (!choice.needs.every((name) => chainByName.has(name))) continue;
        for (const name of choice.saves) chainByName.set(name, chainByName.get(name) ?? [...chainOf(choice), own]);
      }
    }
    return chainOf(this.#choices[position] as Choice);
  }

  /** Returns the values of a request's nth arrival, from 0. The position -1 is that of `before`. */
  valuesOf(position: number, nth: number, saved: Values): Values {
    const { length } = this.#choices;
    const random = createSeededRandom(`${this.#seed} ${position} ${nth}`);
    const [id, shared] = [uuidOf(random), this.#sharedIds[random.integer(sharedCount)] as string];
    const number = this.#firstNumber + nth * (length + 1) + position + 1;
    return new Map<string, Value>([["shared", shared], ["lbrace", "{"], ...saved, ["id", id], ["number", number]]);
  }

  /** Returns an arrival's position among all. Drills with nearby seeds share their tables, so they get other ranges. */
  ordinalOf(values: Values): number {
    return this.#seed * ordinalsPerSeed + Number(values.get("number")) - this.#firstNumber;
  }
}

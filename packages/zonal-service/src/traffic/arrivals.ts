// Chooses the request of each arrival and its placeholders. The seed determines both, and the ids of one request do not
// depend on the other requests, so its first id is known before any traffic is sent.
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import { userRequestsMax, type RequestSpec } from "../spec.ts";
import { arrivalNames, placeholdersOf, type Values } from "./placeholders.ts";

export interface Arrival {
  readonly request: RequestSpec;
  readonly values: Values;
}

/** Every {number} fits a signed 32-bit integer. */
const numberMax = 2 ** 31 - 1;

export class Arrivals {
  readonly #seed: number;
  readonly #random: Random;
  readonly #choices: readonly { readonly request: RequestSpec; readonly needs: readonly string[]; count: number }[];

  constructor(requests: readonly RequestSpec[], seed: number) {
    this.#seed = seed;
    this.#random = createSeededRandom(`${seed} arrivals`);
    this.#choices = requests.map((request) =>
      ({ request, needs: placeholdersOf(request).filter((name) => !arrivalNames.includes(name)), count: 0 }));
  }

  /** Chooses by weight among the requests whose placeholders have values. Returns undefined if there is none. */
  next(saved: Values): Arrival | undefined {
    const possible = this.#choices.filter(({ needs }) => needs.every((name) => saved.has(name)));
    let rest = this.#random.next() * possible.reduce((sum, { request }) => sum + request.weight, 0);
    const choice = possible.find(({ request }) => (rest -= request.weight) < 0);
    if (choice === undefined) return undefined;
    const own = this.valuesOf(this.#choices.indexOf(choice), choice.count++);
    return { request: choice.request, values: new Map([...saved, ...own]) };
  }

  /** Returns {id} and {number} of a request's nth arrival, from 0. The position -1 is that of `before`. */
  valuesOf(position: number, nth: number): Values {
    const { length } = this.#choices;
    const span = Math.min(numberMax / 2, (length + 1) * userRequestsMax);
    const first = 1 + createSeededRandom(`${this.#seed} numbers`).integer(numberMax - Math.ceil(span));
    const id = uuidOf(createSeededRandom(`${this.#seed} ${position} ${nth}`));
    return new Map<string, string | number>([["id", id], ["number", first + nth * (length + 1) + position + 1]]);
  }
}

/** Returns a UUID of version 4. */
function uuidOf(random: Random): string {
  const hex = [...random.bytes(16)].map((byte) => byte.toString(16).padStart(2, "0")).join("");
  const variant = "89ab".charAt(random.integer(4));
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20)}`;
}

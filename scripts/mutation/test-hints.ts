// Caches which test detected a generated mutation, so that the next run tries that test first. This is only a hint:
// every mutation is tested again.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { root } from "../source-files.ts";
import type { GeneratedMutation } from "./generate.ts";

const place = join(root, "node_modules", ".cache", "azimuth-mutations.json");

const nameOf = ({ file, from, to }: GeneratedMutation): string => `${file}\n${from}\n${to}`;

export class TestHints {
  readonly #testByMutation: Map<string, string>;

  constructor() {
    const text = existsSync(place) ? readFileSync(place, "utf8") : "[]";
    this.#testByMutation = new Map(JSON.parse(text) as [string, string][]);
  }

  testFor(mutation: GeneratedMutation): string | undefined {
    return this.#testByMutation.get(nameOf(mutation));
  }

  note(mutation: GeneratedMutation, test: string): void {
    this.#testByMutation.set(nameOf(mutation), test);
    mkdirSync(dirname(place), { recursive: true });
    writeFileSync(place, JSON.stringify([...this.#testByMutation]));
  }
}

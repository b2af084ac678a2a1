// What a run of the fuzzer has found. The input of each finding is kept in a file, so that it can become a test.
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export class Findings {
  readonly #sentenceByKind = new Map<string, string>();
  readonly #tell: (line: string) => void;
  #folder: string | undefined;

  constructor(tell: (line: string) => void = () => {}) {
    this.#tell = tell;
  }

  get sentences(): readonly string[] {
    return [...this.#sentenceByKind.values()];
  }

  /** Only the first of each kind is kept. */
  add(kind: string, detail: string, input?: string | Buffer): void {
    if (this.#sentenceByKind.has(kind)) return;
    let sentence = `${kind}: ${detail.slice(0, 700)}`;
    if (input !== undefined) {
      const file = join(this.#folder ??= mkdtempSync(join(tmpdir(), "azimuth-fuzz-findings-")), String(this.#sentenceByKind.size + 1));
      writeFileSync(file, input);
      sentence += `\n  The input is in ${file}.`;
    }
    this.#sentenceByKind.set(kind, sentence);
    this.#tell(sentence);
  }
}

// Collects the findings of a fuzzer run. The input of each finding is saved to a file, so that it can become a test.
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

  /** Records a finding, unless there already is one of its kind. */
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
